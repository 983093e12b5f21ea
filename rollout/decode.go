// SPDX-License-Identifier: MIT

package rollout

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/userfile"
)

// DecodeJSON reads one JSON file of a version into the value that dst points to. It is for the function of Prepare.
// A field that the file omits keeps its value.
//
// Unlike encoding/json, it refuses a key that is unknown or repeated, and null for a number or a text. A duration
// needs its unit, as in "1h30m". The file must be UTF-8, or UTF-16 with a byte order mark. A field of
// type any takes any JSON value. An error names the file and the line.
func DecodeJSON(files map[string][]byte, name string, dst any) error {
	target := reflect.ValueOf(dst)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return fmt.Errorf("%s: DecodeJSON needs a pointer to the result, got %T", name, dst)
	}
	data, found := files[name]
	if !found {
		return fmt.Errorf("%s: the file is missing; the version has %q", name, slices.Sorted(maps.Keys(files)))
	}
	text, err := userfile.Decode(data, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if offset, err := typed.File(target.Elem(), text); err != nil {
		return fmt.Errorf("%s:%d: %w", name, userfile.LineAfter(text[:offset]), err)
	}
	return nil
}
