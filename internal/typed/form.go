// SPDX-License-Identifier: MIT

package typed

import (
	"reflect"

	"github.com/troupe-go/troupe/internal/protomsg"
)

// Form returns what a person types for a value of a type: "integer", "number", "text", "bool", "time",
// "duration", "bytes", "struct", or "json" for lists and maps.
func Form(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t == timeType:
		return "time"
	case t == durationType:
		return "duration"
	case t.Kind() == reflect.Pointer:
		return Form(t.Elem())
	case hasOwnForm(t), t.Kind() == reflect.String:
		return "text"
	case t.Kind() == reflect.Bool:
		return "bool"
	case zero.CanInt(), zero.CanUint():
		return "integer"
	case zero.CanFloat():
		return "number"
	case isBytes(t):
		return "bytes"
	case t.Kind() == reflect.Struct:
		return "struct"
	}
	return "json"
}

// Fields returns the fields of a struct that Text can set, including those of embedded structs.
func Fields(t reflect.Type) (all []reflect.StructField) {
	if m := protomsg.Of(t); m != nil {
		for _, f := range m.Fields {
			all = append(all, reflect.StructField{Name: f.Name, Type: f.Type, Tag: f.Tag})
		}
		return all
	}
	for _, f := range fieldsOf(t) {
		all = append(all, t.FieldByIndex(f.index))
	}
	return all
}
