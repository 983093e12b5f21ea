// SPDX-License-Identifier: MIT

package typed

import (
	"reflect"
	"slices"
	"strings"
)

// field is a struct field that JSON can set.
type field struct {
	name   string // in JSON
	goName string // as consoles show it
	index  []int
	quoted bool // the tag has the option "string"
}

// fieldsOf lists the fields of a struct and of the structs that it embeds, the outer ones first.
func fieldsOf(t reflect.Type) (all []field) {
	type embedded struct {
		t     reflect.Type
		index []int
	}
	queue := []embedded{{t, nil}}
	for i := 0; i < len(queue); i++ {
		for f := range queue[i].t.Fields() {
			tag := f.Tag.Get("json")
			name, options, _ := strings.Cut(tag, ",")
			index, inner := slices.Concat(queue[i].index, f.Index), f.Type
			if inner.Kind() == reflect.Pointer && f.IsExported() {
				inner = inner.Elem()
			}
			switch {
			case tag == "-":
			case f.Anonymous && name == "" && inner.Kind() == reflect.Struct:
				if !slices.ContainsFunc(queue, func(e embedded) bool { return e.t == inner }) {
					queue = append(queue, embedded{inner, index})
				}
			case f.IsExported():
				if name == "" {
					name = f.Name
				}
				all = append(all, field{name, f.Name, index, slices.Contains(strings.Split(options, ","), "string")})
			}
		}
	}
	return all
}

func findField(all []field, name string) int {
	for _, matches := range []func(f field) bool{
		func(f field) bool { return f.name == name },
		func(f field) bool { return strings.EqualFold(f.name, name) },
		func(f field) bool { return strings.EqualFold(f.goName, name) },
	} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			return i
		}
	}
	return -1
}

// in returns the field in the struct v. It allocates embedded pointers.
func (f field) in(v reflect.Value) reflect.Value {
	for _, step := range f.index {
		if v.Kind() == reflect.Pointer && v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		v = reflect.Indirect(v).Field(step)
	}
	return v
}
