// SPDX-License-Identifier: MIT

package typed

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
)

// Arguments fills dst, a struct with a field for each of the parameters names, from a JSON object that has
// a member for each parameter, in any letter case. Missing parameters are zero. If the only parameter is
// a struct or a message, the object may be that value. Errors name the member and contain no values.
func Arguments(dst reflect.Value, names []string, data []byte) error {
	data = bytes.TrimPrefix(data, []byte("\ufeff")) // not userfile.Decode: the root package must not link x/text
	members, err := Members(data)
	if err != nil || len(members) == 0 {
		return err
	}
	names = names[:min(len(names), dst.NumField())]
	parameter := func(m Member) int {
		if i := slices.Index(names, m.Name); i >= 0 {
			return i
		}
		return slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, m.Name) })
	}
	named := slices.ContainsFunc(members, func(m Member) bool { return parameter(m) >= 0 })
	isObject := func(t reflect.Type) bool { return t.Kind() == reflect.Struct || protomsg.Is(promoted.Pointee(t)) }
	if !named && dst.NumField() == 1 && isObject(dst.Field(0).Type()) {
		return JSON(dst.Field(0), data)
	}
	seen := make([]bool, len(names))
	for _, m := range members {
		i := parameter(m)
		switch {
		case i < 0:
			return fmt.Errorf("unknown member %.64q; the parameters are %q", m.Name, names)
		case seen[i]:
			return fmt.Errorf("member %q is given twice", names[i])
		}
		seen[i] = true
		if dst.Field(i).Kind() == reflect.String && m.Value[0] != '"' && string(m.Value) != "null" {
			dst.Field(i).SetString(string(m.Value)) // such as an order number without quotes
		} else if err := JSON(dst.Field(i), m.Value); err != nil {
			return fmt.Errorf("%s: %w", names[i], err)
		}
	}
	return nil
}
