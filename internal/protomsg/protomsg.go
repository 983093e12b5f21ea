// SPDX-License-Identifier: MIT

// Package protomsg describes the structs that protoc-gen-go generates, and gives the same access to the fields of its
// open and opaque APIs. The structs of plugins before version 1.20 have no ProtoReflect, and count as plain structs.
package protomsg

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/syncmap"
)

// A Type describes the struct of a message. It is immutable.
type Type struct {
	Go   reflect.Type
	Desc protoreflect.MessageDescriptor
	// Fields has the fields in the order of the struct. Each case of a oneof is a field.
	Fields []*Field
	// IsOpaque is true for the opaque API. HoldsOpaque also covers nested messages.
	IsOpaque, HoldsOpaque bool
	// IsRecursive is true if a value can contain a cycle.
	IsRecursive bool

	presence   int     // index of the opaque API's presence bits in the struct, or 0
	lazyOffset uintptr // of the pointer to the input that is not decoded yet, or 0
}

// Is reports whether t is the struct of a message. A struct that only embeds a message is not.
func Is(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t.NumField() > 0 && t.Field(0).Type.Name() == "MessageState" &&
		reflect.PointerTo(t).Implements(reflect.TypeFor[proto.Message]())
}

// types maps reflect.Type to *Type. Like the types, it belongs to the process.
var types syncmap.Map

// Of returns the description of t, or nil unless Is reports true.
func Of(t reflect.Type) *Type {
	if !Is(t) {
		return nil
	}
	known, ok := types.Load(t)
	if !ok {
		m := describe(t)
		m.search(m, make(map[reflect.Type]bool))
		known, _ = types.LoadOrStore(t, m)
	}
	return known.(*Type)
}

func describe(t reflect.Type) *Type {
	m := &Type{Go: t, IsOpaque: strings.HasPrefix(t.Field(0).Tag.Get("protogen"), "opaque.")}
	m.Desc = m.At(nil).ProtoReflect().Descriptor()
	for sf := range t.Fields() {
		switch {
		case sf.Name == "XXX_presence":
			m.presence = sf.Index[0]
		case sf.Name == "XXX_lazyUnmarshalInfo":
			m.lazyOffset = sf.Offset
		case sf.Tag.Get("protobuf_oneof") != "":
			m.addCases(sf)
		case sf.Tag.Get("protobuf") != "":
			m.addField(sf)
		}
	}
	return m
}

// GoName returns the name that a field of a generated struct has in the open API.
func GoName(field string) string { return strings.TrimPrefix(field, "xxx_hidden_") }

func (t *Type) addField(sf reflect.StructField) {
	number, _ := strconv.Atoi(strings.Split(sf.Tag.Get("protobuf"), ",")[1]) // as in "varint,1,opt,name=id"
	desc := t.Desc.Fields().ByNumber(protoreflect.FieldNumber(number))
	name, _, _ := strings.Cut(sf.Tag.Get("json"), ",")
	f := &Field{Name: GoName(sf.Name), JSONName: cmp.Or(name, string(desc.Name())), Tag: sf.Tag, Type: sf.Type, Desc: desc, Slot: sf, owner: t}
	if inner := promoted.Pointee(sf.Type); inner.Kind() != reflect.Struct {
		f.Type = inner
	}
	t.Fields = append(t.Fields, f)
}

// addCases finds the wrapper of each case by setting the case in a new message.
func (t *Type) addCases(sf reflect.StructField) {
	cases := t.Desc.Oneofs().ByName(protoreflect.Name(sf.Tag.Get("protobuf_oneof"))).Fields()
	for i := range cases.Len() {
		sample, desc := reflect.New(t.Go), cases.Get(i)
		m := t.At(sample.UnsafePointer()).ProtoReflect()
		m.Set(desc, m.NewField(desc))
		wrapper := sample.Elem().Field(sf.Index[0]).Elem().Type()
		inner := wrapper.Elem().Field(0)
		t.Fields = append(t.Fields, &Field{
			Name: inner.Name, JSONName: inner.Name, Tag: inner.Tag, Type: inner.Type, Desc: desc, Slot: sf,
			Oneof: GoName(sf.Name), Wrapper: wrapper, owner: t,
		})
	}
}

// search sets HoldsOpaque and IsRecursive for the messages at and below at. isOuter has the types that it has met.
func (t *Type) search(at *Type, isOuter map[reflect.Type]bool) {
	isOuter[at.Go] = true
	t.HoldsOpaque = t.HoldsOpaque || at.IsOpaque
	t.IsRecursive = t.IsRecursive || at.Desc.ExtensionRanges().Len() > 0
	for _, f := range at.Fields {
		inner := f.Type
		for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, inner.Kind()) {
			inner = inner.Elem()
		}
		isCycle, isSeen := isOuter[inner]
		switch {
		case isSeen:
			t.IsRecursive = t.IsRecursive || isCycle
		case Is(inner):
			t.search(describe(inner), isOuter)
		case inner.Kind() == reflect.Struct: // of an older plugin
			t.IsRecursive = true
		}
	}
	isOuter[at.Go] = false
}

// At returns the message at an address.
func (t *Type) At(ptr unsafe.Pointer) proto.Message {
	return reflect.NewAt(t.Go, ptr).Interface().(proto.Message)
}

// Expand decodes the lazy fields of the message at ptr, so that its struct has all values.
func (t *Type) Expand(ptr unsafe.Pointer) {
	if t.lazyOffset != 0 {
		t.expand(ptr)
	}
}

func (t *Type) expand(ptr unsafe.Pointer) {
	if *(*unsafe.Pointer)(unsafe.Add(ptr, t.lazyOffset)) == nil {
		return
	}
	m := t.At(ptr).ProtoReflect()
	for _, f := range t.Fields {
		if f.Desc.Message() != nil && !f.Desc.IsMap() {
			m.Get(f.Desc)
		}
	}
}

// Members is v.Fields, except that it presents a message like a struct of the open API. A oneof is one
// member, and the value of a field that is not set is invalid.
func Members(v reflect.Value) iter.Seq2[reflect.StructField, reflect.Value] {
	t := Of(v.Type())
	if t == nil || !t.IsOpaque || !v.CanInterface() {
		return v.Fields()
	}
	v = addressable(v)
	return func(yield func(reflect.StructField, reflect.Value) bool) {
		for _, f := range t.Fields {
			value := f.Get(v)
			if f.Oneof != "" {
				if f.Desc.ContainingOneof().Fields().Get(0) != f.Desc {
					continue
				}
				value = f.slotIn(v)
			}
			if !yield(reflect.StructField{Name: GoName(f.Slot.Name), Type: f.Slot.Type, Tag: f.Slot.Tag}, value) {
				return
			}
		}
	}
}

func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// An EnumValue is a named number of an enum.
type EnumValue struct {
	Name   string
	Number int64
}

// EnumValues returns the values of a generated enum, and nil for other types.
func EnumValues(t reflect.Type) (all []EnumValue) {
	if t.Kind() != reflect.Int32 || !t.Implements(reflect.TypeFor[protoreflect.Enum]()) {
		return nil
	}
	values := reflect.Zero(t).Interface().(protoreflect.Enum).Descriptor().Values()
	for i := range values.Len() {
		all = append(all, EnumValue{string(values.Get(i).Name()), int64(values.Get(i).Number())})
	}
	return all
}
