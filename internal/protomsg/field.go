// SPDX-License-Identifier: MIT

package protomsg

import (
	"reflect"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/troupe-go/troupe/internal/promoted"
)

// A Field is a field of a message. Its methods take the struct of that message.
type Field struct {
	// Name is the Go name in the open API, and JSONName the name that encoding/json uses there.
	Name, JSONName string
	Tag            reflect.StructTag
	// Type is that of the field's getter: a scalar, a slice, a map, or a pointer to a message.
	Type reflect.Type
	Desc protoreflect.FieldDescriptor
	// Slot is the field of the struct that leads to the value. The cases of a oneof share it.
	Slot reflect.StructField
	// For a case, Oneof is the Go name of its oneof, and Wrapper the pointer type in the Slot.
	Oneof   string
	Wrapper reflect.Type

	owner *Type
}

func (f *Field) slotIn(message reflect.Value) reflect.Value {
	return promoted.Field(message, f.Slot.Index[0])
}

// Get returns the field's value, which shares the memory of the message. The value is invalid if the field has
// presence and is not set. Unlike ProtoReflect, Get leaves the memory of a zero message zero.
func (f *Field) Get(message reflect.Value) reflect.Value {
	message = addressable(message)
	f.owner.Expand(message.Addr().UnsafePointer())
	switch slot := f.slotIn(message); {
	case f.Desc.HasPresence() && !f.isSet(message):
		return reflect.Value{}
	case f.Oneof != "":
		return slot.Elem().Elem().Field(0)
	case slot.Type() == f.Type:
		return slot
	case slot.IsNil(): // a list of the opaque API
		return reflect.Zero(f.Type)
	default:
		return slot.Elem()
	}
}

func (f *Field) isSet(message reflect.Value) bool {
	switch slot := f.slotIn(message); {
	case f.Oneof != "":
		return !slot.IsNil() && slot.Elem().Type() == f.Wrapper && !slot.Elem().IsNil()
	case !f.owner.IsOpaque || f.Desc.Message() != nil:
		return !slot.IsNil()
	}
	return !message.Field(f.owner.presence).IsZero() && f.owner.At(message.Addr().UnsafePointer()).ProtoReflect().Has(f.Desc)
}

// Set assigns a value of f.Type in an addressable message. A nil pointer clears the field. Set does not write
// to the memory that the message shares with a shallow copy.
func (f *Field) Set(message, value reflect.Value) {
	m := f.owner.At(message.Addr().UnsafePointer()).ProtoReflect()
	if value.Kind() == reflect.Pointer && value.IsNil() {
		m.Clear(f.Desc)
		return
	}
	if value.Kind() == reflect.Slice && value.IsNil() { // nil bytes would count as not set
		value = reflect.MakeSlice(f.Type, 0, 0)
	}
	f.slotIn(message).SetZero()
	m.Set(f.Desc, m.NewField(f.Desc))
	f.Get(message).Set(value)
}
