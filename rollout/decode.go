// SPDX-License-Identifier: MIT

package rollout

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
)

// DecodeJSON reads one JSON file of a version into the value that dst points to. It is for the function of Prepare.
// A field that the file omits keeps its value.
//
// Unlike encoding/json, it refuses a key that is unknown or repeated, and null for a number or a text. A duration
// needs its unit, as in "1h30m". The file must be UTF-8 or UTF-16, with or without a byte order mark. A field of
// type any is not checked. An error names the file and the line.
func DecodeJSON(files map[string][]byte, name string, dst any) error {
	target := reflect.ValueOf(dst)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return fmt.Errorf("%s: DecodeJSON needs a pointer to the result, got %T", name, dst)
	}
	data, found := files[name]
	if !found {
		return fmt.Errorf("%s: the file is missing; the version has %q", name, slices.Sorted(maps.Keys(files)))
	}
	text, guessed, problem := tablefile.Decode(data)
	if problem != nil {
		return fmt.Errorf("%s: %s", name, strings.ReplaceAll(problem.Text, `"CSV UTF-8"`, "UTF-8"))
	}
	if guessed != "" { // a few words are valid in many code pages, and no report could mention the guess
		return fmt.Errorf("%s:%d: the text is not UTF-8; save the file as UTF-8", name, firstLineBeyondASCII(data))
	}
	if line, err := typed.File(target.Elem(), []byte(text)); err != nil {
		return fmt.Errorf("%s:%d: %w", name, line, err)
	}
	return nil
}

func firstLineBeyondASCII(data []byte) int {
	first := slices.IndexFunc(data, func(b byte) bool { return b >= utf8.RuneSelf })
	return 1 + bytes.Count(data[:first], []byte("\n"))
}
