// SPDX-License-Identifier: MIT

package codec

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/shadow"
)

// Compile returns the plan of a struct type. It fails with a *shadow.TypeError.
func Compile(t reflect.Type) (*shadow.Plan, error) {
	// shadow.Compile would advise exporting the fields, which is impossible for a library's type, such as a decimal.
	if path, at := opaque(t.PkgPath(), t, "", make(map[reflect.Type]bool)); at != nil {
		return nil, &shadow.TypeError{Path: strings.TrimPrefix(path, "."), Problem: fmt.Sprintf(
			"a %v has no exported value: store it in a string or integer field, "+
				"or tag the field `orm:\"-\"` if it does not need to be stored", at)}
	}
	return shadow.Compile(t, func(name string) []byte { return AppendName(nil, name) })
}

// opaque returns the path and type of the first struct, at or below t, that has
// unexported fields and is declared outside of the package home.
func opaque(home string, t reflect.Type, path string, seen map[reflect.Type]bool) (string, reflect.Type) {
	if seen[t] || t == reflect.TypeFor[time.Time]() || protomsg.Is(t) {
		return "", nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer:
		return opaque(home, t.Elem(), path, seen)
	case reflect.Slice, reflect.Array, reflect.Map:
		return opaque(home, t.Elem(), path+"[]", seen)
	case reflect.Struct:
	default:
		return "", nil
	}
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Name == "_" || slices.Contains(strings.Split(f.Tag.Get("orm"), ","), "-") {
			continue
		}
		if !f.IsExported() {
			if t.PkgPath() != home {
				return path, t
			}
			continue
		}
		if where, at := opaque(home, f.Type, path+"."+f.Name, seen); at != nil {
			return where, at
		}
	}
	return "", nil
}
