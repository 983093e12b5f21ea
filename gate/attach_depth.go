// SPDX-License-Identifier: MIT

// The limit on the nesting of requests. It applies to the decoded value, and so to every Codec.

package gate

import (
	"fmt"
	"reflect"
	"sync"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/wire"
	"google.golang.org/protobuf/proto"
)

// maxRequestDepth is the deepest request that a handler can store, or pass on as an argument of a message.
const maxRequestDepth = wire.MaxDepth - 1

var errRequestDepth = fmt.Errorf("it has more than %d levels", maxRequestDepth)

// decode returns the request in a frame's body.
func (r *routeInfo) decode(codec Codec, body []byte) (request any, err error) {
	request = r.newRequest()
	if err := codec.Unmarshal(body, request); err != nil {
		return nil, err
	}
	if r.hasAnyDepth() && !fitsLevels(reflect.ValueOf(request).Elem(), maxRequestDepth) {
		return nil, errRequestDepth
	}
	return request, nil
}

func lazyHasAnyDepth(t reflect.Type) func() bool {
	return sync.OnceValue(func() bool { return hasAnyDepth(t, make(map[reflect.Type]bool)) })
}

// hasAnyDepth reports whether t contains an interface, or a type that contains itself. isOpen has an entry for
// each type that was visited, which is true for those that contain t.
func hasAnyDepth(t reflect.Type, isOpen map[reflect.Type]bool) bool {
	if open, seen := isOpen[t]; seen {
		return open
	}
	isOpen[t] = true
	defer func() { isOpen[t] = false }()
	switch t.Kind() {
	case reflect.Interface:
		return true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasAnyDepth(t.Elem(), isOpen)
	case reflect.Struct:
		if m := protomsg.Of(t); m != nil {
			return m.IsRecursive
		}
		for f := range t.Fields() {
			if isDecoded(f) && hasAnyDepth(f.Type, isOpen) {
				return true
			}
		}
	}
	return false
}

func isDecoded(f reflect.StructField) bool { return f.IsExported() || f.Anonymous }

// fitsLevels reports whether v has at most so many levels. A struct and a map are a level. So is a list or a pointer
// that leads to further lists, pointers or interfaces, because those can be nested without a struct.
func fitsLevels(v reflect.Value, levels int) bool {
	if levels < 0 {
		return false
	}
	switch v.Kind() {
	case reflect.Interface:
		return fitsLevels(v.Elem(), levels)
	case reflect.Pointer:
		return v.IsNil() || fitsLevels(v.Elem(), levelsInside(v.Type(), levels))
	case reflect.Slice, reflect.Array:
		inside := levelsInside(v.Type(), levels)
		for i := range v.Len() {
			if !fitsLevels(v.Index(i), inside) {
				return false
			}
		}
	case reflect.Map:
		for _, elem := range v.Seq2() {
			if !fitsLevels(elem, levels-1) {
				return false
			}
		}
	case reflect.Struct:
		return structFitsLevels(v, levels)
	}
	return true
}

// levelsInside returns the levels that are left for the elements of a list or a pointer.
func levelsInside(t reflect.Type, levels int) int {
	elem := t.Elem()
	if elem.Kind() == reflect.Pointer {
		elem = elem.Elem()
	}
	switch elem.Kind() {
	case reflect.Interface, reflect.Pointer, reflect.Slice, reflect.Array:
		return levels - 1
	}
	return levels
}

func structFitsLevels(v reflect.Value, levels int) bool {
	if v.CanAddr() && v.CanInterface() && protomsg.Is(v.Type()) { // its fields and extensions may be unexported
		return protomsg.IsWithin(v.Addr().Interface().(proto.Message).ProtoReflect(), levels)
	}
	if levels == 0 {
		return false
	}
	for i := range v.NumField() {
		if isDecoded(v.Type().Field(i)) && !fitsLevels(v.Field(i), levels-1) {
			return false
		}
	}
	return true
}
