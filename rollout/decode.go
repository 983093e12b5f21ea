// SPDX-License-Identifier: MIT

package rollout

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
)

// DecodeJSON reads one JSON file of a version into the value that dst points to. It is for the function of Prepare.
// A field that the file omits keeps its value.
//
// Unlike encoding/json, it refuses a key that is unknown or repeated, and null for a number or a text. A duration
// needs its unit, as in "1h30m". It accepts a byte order mark, UTF-16, GBK and Windows-1252. A field of type any is
// not checked. An error names the
// file and the line.
func DecodeJSON(files map[string][]byte, name string, dst any) error {
	target := reflect.ValueOf(dst)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return fmt.Errorf("%s: DecodeJSON needs a pointer to the result, got %T", name, dst)
	}
	data, found := files[name]
	if !found {
		return fmt.Errorf("%s: the file is missing; the version has %q", name, slices.Sorted(maps.Keys(files)))
	}
	text, _, problem := tablefile.Decode(data)
	if problem != nil {
		return fmt.Errorf("%s: %s", name, strings.ReplaceAll(problem.Text, `"CSV UTF-8"`, "UTF-8"))
	}
	if line, err := typed.File(target.Elem(), []byte(text)); err != nil {
		return fmt.Errorf("%s:%d: %w", name, line, err)
	}
	return nil
}
