// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/shadow"
)

// compileType is compilePlan with an error of its own for types that keep their value to
// themselves, such as decimals of a library: nobody can export the fields of those.
func compileType(name string, t reflect.Type) (*shadow.Plan, error) {
	home := t.PkgPath()
	if path, at := opaque(home, t, "", make(map[reflect.Type]bool)); at != nil {
		return nil, &FieldError{Type: name, Path: strings.TrimPrefix(path, "."), Err: ErrType, Problem: fmt.Sprintf(
			"a %v has no exported value: store it in a string or integer field, "+
				"or tag the field `orm:\"-\"` if it does not need to be stored", at)}
	}
	return compilePlan(name, t)
}

// opaque returns the first field, at or below t, whose type is a struct of another package
// than home with fields that are not exported.
func opaque(home string, t reflect.Type, path string, seen map[reflect.Type]bool) (string, reflect.Type) {
	if seen[t] || t == reflect.TypeFor[time.Time]() {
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
