// SPDX-License-Identifier: MIT

// The search for NaN and the infinities in the request of a client. It reads the encoding instead of the Go
// value, so it treats maps and protobuf messages like structs, without reflection or allocation.

package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
	prim "github.com/troupe-go/troupe/wire"
)

// ErrNotFinite is the cause of a refusal by Floats.Check.
var ErrNotFinite = errors.New("a number is NaN or infinite")

var errFloatDepth = errors.New("the value has too many levels")

// Floats describes where the encoding of a type has floats. It is immutable, and nil for a type without floats.
type Floats struct{ fields []floatField }

// A floatField is a float, a list of floats, or a message that contains floats.
type floatField struct {
	name     string
	number   protowire.Number
	wireType protowire.Type // of one value
	inner    *Floats        // nil unless it is a message
}

// Check fails with ErrNotFinite if the encoded value b has NaN or an infinity at any depth. It may also
// fail for bytes that the decoder refuses.
func (f *Floats) Check(b []byte) error {
	if f == nil {
		return nil
	}
	return f.check(b, 1)
}

func (f *Floats) check(b []byte, depth int) error {
	if depth > 2*prim.MaxDepth { // an entry of a map adds a level
		return errFloatDepth
	}
	for len(b) > 0 {
		number, wireType, tagSize := protowire.ConsumeTag(b)
		if tagSize < 0 {
			return protowire.ParseError(tagSize)
		}
		size := protowire.ConsumeFieldValue(number, wireType, b[tagSize:])
		if size < 0 {
			return protowire.ParseError(size)
		}
		if field := f.find(number); field != nil {
			err := field.check(wireType, b[tagSize:tagSize+size], depth)
			if err != nil {
				return err
			}
		}
		b = b[tagSize+size:]
	}
	return nil
}

func (f *Floats) find(number protowire.Number) *floatField {
	for i := range f.fields {
		if f.fields[i].number == number {
			return &f.fields[i]
		}
	}
	return nil
}

// check tests the well-formed value that follows a tag.
func (f *floatField) check(wireType protowire.Type, b []byte, depth int) error {
	isPacked := f.inner == nil && wireType == protowire.BytesType
	switch {
	case wireType != f.wireType && !isPacked: // a decoder skips or refuses it
		return nil
	case wireType == protowire.BytesType:
		b, _ = protowire.ConsumeBytes(b)
	case wireType == protowire.StartGroupType:
		b, _ = protowire.ConsumeGroup(f.number, b)
	}
	if f.inner != nil {
		return f.inner.check(b, depth+1)
	}
	if !areFinite(b, f.wireType) {
		return fmt.Errorf("%s: %w", f.name, ErrNotFinite)
	}
	return nil
}

// areFinite tests a sequence of floats. NaN and the infinities have all bits of the exponent set.
func areFinite(b []byte, wireType protowire.Type) bool {
	size, exponent := 8, uint16(0x7ff0)
	if wireType == protowire.Fixed32Type {
		size, exponent = 4, 0x7f80
	}
	for ; len(b) >= size; b = b[size:] {
		if binary.LittleEndian.Uint16(b[size-2:])&exponent == exponent {
			return false
		}
	}
	return true
}

// FloatsOf returns the Floats of a protobuf message, including those of its registered extensions.
func FloatsOf(message protoreflect.MessageDescriptor) *Floats {
	c := floatCompiler{seen: make(map[any]*Floats)}
	return c.result(c.descriptor(message))
}

func floatsOfPlan(plan *message) *Floats {
	c := floatCompiler{seen: make(map[any]*Floats)}
	return c.result(c.plan(plan))
}

type floatCompiler struct {
	seen     map[any]*Floats // by plan, field of a map, Go type or name of a message
	hasFloat bool
}

// result drops a recursive type without floats, whose Floats have only each other.
func (c *floatCompiler) result(root *Floats) *Floats {
	if !c.hasFloat {
		return nil
	}
	return root
}

// once returns the fields that fill adds, or nil. It ends the recursion of a type that contains itself.
func (c *floatCompiler) once(key any, fill func(*Floats)) *Floats {
	f, seen := c.seen[key]
	if seen {
		return f
	}
	f = new(Floats)
	c.seen[key] = f
	fill(f)
	if len(f.fields) == 0 {
		c.seen[key] = nil
	}
	return c.seen[key]
}

// add keeps a field that is a float, or has inner floats.
func (c *floatCompiler) add(to *Floats, field floatField, isFloat bool) {
	c.hasFloat = c.hasFloat || isFloat
	if isFloat || field.inner != nil {
		to.fields = append(to.fields, field)
	}
}

func (c *floatCompiler) plan(m *message) *Floats {
	return c.once(m, func(to *Floats) {
		for i := range m.fields {
			c.addField(to, &m.fields[i])
		}
	})
}

func (c *floatCompiler) addField(to *Floats, f *field) {
	if f.shape == mapping {
		entry := c.once(f, func(entry *Floats) { c.addField(entry, &field{name: f.name, num: mapValueNumber, elem: f.elem}) })
		c.add(to, floatField{number: f.num, wireType: protowire.BytesType, inner: entry}, false)
		return
	}
	found := floatField{name: f.name, number: f.num, wireType: f.elem.wireType()}
	switch {
	case f.elem.plan != nil:
		found.inner = c.plan(f.elem.plan)
	case f.elem.kind == kindProto:
		found.inner = c.once(f.elem.typ, func(inner *Floats) { c.addMessage(inner, f.elem.typ.Elem(), f.elem.wrapper) })
	}
	c.add(to, found, f.elem.kind == kindFloat)
}

// addMessage adds the fields of the struct t, which is a protobuf message, or has the wrapper w.
func (c *floatCompiler) addMessage(to *Floats, t reflect.Type, w *wrapper) {
	for ; w != nil; w = w.inner {
		c.addField(to, &w.own)
		t = promoted.Pointee(t.Field(w.index).Type)
	}
	if m := protomsg.Of(t); m != nil {
		c.addDescribed(to, m.Desc)
	}
}

func (c *floatCompiler) descriptor(m protoreflect.MessageDescriptor) *Floats {
	return c.once(m.FullName(), func(to *Floats) { c.addDescribed(to, m) })
}

func (c *floatCompiler) addDescribed(to *Floats, m protoreflect.MessageDescriptor) {
	for _, f := range fieldsAndExtensions(m) {
		found := floatField{name: string(f.Name()), number: f.Number(), wireType: protowire.BytesType}
		switch f.Kind() {
		case protoreflect.FloatKind:
			found.wireType = protowire.Fixed32Type
		case protoreflect.DoubleKind:
			found.wireType = protowire.Fixed64Type
		case protoreflect.MessageKind:
			found.inner = c.descriptor(f.Message())
		case protoreflect.GroupKind:
			found.wireType, found.inner = protowire.StartGroupType, c.descriptor(f.Message())
		}
		c.add(to, found, f.Kind() == protoreflect.FloatKind || f.Kind() == protoreflect.DoubleKind)
	}
}

func fieldsAndExtensions(m protoreflect.MessageDescriptor) (all []protoreflect.FieldDescriptor) {
	for i := range m.Fields().Len() {
		all = append(all, m.Fields().Get(i))
	}
	protoregistry.GlobalTypes.RangeExtensionsByMessage(m.FullName(), func(extension protoreflect.ExtensionType) bool {
		all = append(all, extension.TypeDescriptor())
		return true
	})
	return all
}
