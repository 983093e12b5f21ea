// SPDX-License-Identifier: MIT

// A quick test for the values that decoders refuse: invalid UTF-8, a time outside of the years 1 to 9999, and
// too many levels. It reads the Go value, so it needs no encoding, and allocates only for maps.

package wire

import (
	"reflect"
	"time"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/protomsg"
	prim "github.com/troupe-go/troupe/wire"
)

// IsNeverRefused reports whether decoders accept every value of the type.
func (c *Codec) IsNeverRefused() bool { return c.screen == nil }

// MayBeRefused reports false if decoders accept the encoding of the value at p. If it reports true, only
// Parse can tell.
func (c *Codec) MayBeRefused(p unsafe.Pointer) bool { return c.screen != nil && c.screen.doubts(p, 1) }

// A screen tests the values of one type. It is nil for a type whose values all pass.
type screen struct {
	typ reflect.Type
	// always is true for a type that a screen cannot read.
	always    bool
	isTime    bool
	kind      reflect.Kind
	size      uintptr // of an element
	key, elem *screen
	fields    []screenedField
	cases     map[reflect.Type]*screen // of a oneof, by the type of the pointer
}

type screenedField struct {
	offset uintptr
	*screen
}

// screens compiles types. An entry is nil if its type needs no screen.
type screens map[reflect.Type]*screen

func (all screens) of(t reflect.Type) *screen {
	if s, seen := all[t]; seen {
		return s
	}
	s := &screen{typ: t, kind: t.Kind(), isTime: t == timeType}
	all[t] = s // a type that contains itself needs a screen for its depth
	isNeeded := s.kind == reflect.String || s.isTime
	switch {
	case isNeeded:
	case s.kind == reflect.Struct:
		all.addFields(s)
		isNeeded = s.always || len(s.fields) > 0
	case s.kind == reflect.Map:
		s.key, s.elem = all.of(t.Key()), all.of(t.Elem())
		isNeeded = s.key != nil || s.elem != nil
	case s.kind == reflect.Pointer, s.kind == reflect.Slice, s.kind == reflect.Array:
		s.elem, s.size = all.of(t.Elem()), t.Elem().Size()
		isNeeded = s.elem != nil
	}
	if !isNeeded {
		all[t] = nil
	}
	return all[t]
}

func (all screens) addFields(s *screen) {
	if m := protomsg.Of(s.typ); m != nil {
		all.addMessageFields(s, m)
		return
	}
	pointer := reflect.PointerTo(s.typ)
	_, isOlderMessage := pointer.MethodByName("ProtoMessage")
	if isOlderMessage || pointer.Implements(reflect.TypeFor[proto.Message]()) {
		s.always = true
		return
	}
	for _, sf := range encodedFields(s.typ) {
		if inner := all.of(sf.Type); inner != nil {
			s.fields = append(s.fields, screenedField{sf.Offset, inner})
		}
	}
}

func (all screens) addMessageFields(s *screen, m *protomsg.Type) {
	s.always = m.IsOpaque || m.Desc.ExtensionRanges().Len() > 0 || m.Desc.RequiredNumbers().Len() > 0
	if s.always {
		return
	}
	oneofs := make(map[string]*screen)
	for _, f := range m.Fields {
		if f.Oneof == "" {
			if inner := all.of(f.Slot.Type); inner != nil {
				s.fields = append(s.fields, screenedField{f.Slot.Offset, inner})
			}
			continue
		}
		inner := all.of(f.Wrapper.Elem())
		if inner == nil {
			continue
		}
		if oneofs[f.Oneof] == nil {
			oneofs[f.Oneof] = &screen{kind: reflect.Interface, cases: make(map[reflect.Type]*screen)}
			s.fields = append(s.fields, screenedField{f.Slot.Offset, oneofs[f.Oneof]})
		}
		oneofs[f.Oneof].cases[f.Wrapper] = inner
	}
}

// doubts tests the value at p, which has at most depth levels above and including itself.
func (s *screen) doubts(p unsafe.Pointer, depth int) bool {
	if s.always || depth > prim.MaxDepth/2 { // depth omits the levels of structs without a screen
		return true
	}
	switch s.kind {
	case reflect.String:
		return !utf8.ValidString(*(*string)(p))
	case reflect.Pointer:
		target := *(*unsafe.Pointer)(p)
		return target != nil && s.elem.doubts(target, depth)
	case reflect.Slice:
		list := *(*[]struct{})(p)
		return s.doubtsElements(unsafe.Pointer(unsafe.SliceData(list)), len(list), depth)
	case reflect.Array:
		return s.doubtsElements(p, s.typ.Len(), depth)
	case reflect.Map:
		entries := *(*unsafe.Pointer)(p)
		return entries != nil && s.doubtsEntries(entries, depth+1)
	case reflect.Interface:
		wrapper := reflect.ValueOf(*(*interface{ isOneof() })(p))
		if !wrapper.IsValid() || wrapper.IsNil() {
			return false
		}
		inner := s.cases[wrapper.Type()]
		return inner != nil && inner.doubts(wrapper.UnsafePointer(), depth)
	}
	if s.isTime {
		year := (*time.Time)(p).UTC().Year()
		return year < 1 || year > 9999
	}
	for _, f := range s.fields {
		if f.doubts(unsafe.Add(p, f.offset), depth+1) {
			return true
		}
	}
	return false
}

func (s *screen) doubtsElements(first unsafe.Pointer, count, depth int) bool {
	for i := range uintptr(count) {
		if s.elem.doubts(unsafe.Add(first, i*s.size), depth) {
			return true
		}
	}
	return false
}

func (s *screen) doubtsEntries(entries unsafe.Pointer, depth int) bool {
	key, elem := reflect.New(s.typ.Key()), reflect.New(s.typ.Elem())
	for it := reflect.NewAt(s.typ, unsafe.Pointer(&entries)).Elem().MapRange(); it.Next(); {
		key.Elem().SetIterKey(it)
		elem.Elem().SetIterValue(it)
		doubtsKey := s.key != nil && s.key.doubts(key.UnsafePointer(), depth)
		doubtsValue := s.elem != nil && s.elem.doubts(elem.UnsafePointer(), depth)
		if doubtsKey || doubtsValue {
			return true
		}
	}
	return false
}
