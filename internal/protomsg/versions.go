// SPDX-License-Identifier: MIT

// The binary form between versions of a message. Package proto truncates a number that does not fit, merges the
// elements of a list that it knows as a single field, and writes unknown fields last, where an unknown case of a
// oneof replaces the known one. Each of these would lose a value when an older version saves the message.

package protomsg

import (
	"fmt"
	"iter"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// An encodedField is one field of a binary form.
type encodedField struct {
	// desc is nil if the message has no field with this number.
	desc   protoreflect.FieldDescriptor
	number protowire.Number
	typ    protowire.Type
	// whole has the tag and the value. content is the value without a length or the end of a group.
	whole, content []byte
}

// encodedFields iterates over a valid binary form.
func encodedFields(data []byte, message protoreflect.MessageDescriptor) iter.Seq[encodedField] {
	return func(yield func(encodedField) bool) {
		fields := message.Fields()
		for len(data) > 0 {
			number, typ, size := protowire.ConsumeField(data)
			if size < 0 {
				return
			}
			_, _, tagSize := protowire.ConsumeTag(data)
			f := encodedField{fields.ByNumber(number), number, typ, data[:size], data[tagSize:size]}
			switch typ {
			case protowire.BytesType:
				f.content, _ = protowire.ConsumeBytes(f.content)
			case protowire.StartGroupType:
				f.content, _ = protowire.ConsumeGroup(number, f.content)
			}
			if !yield(f) {
				return
			}
			data = data[size:]
		}
	}
}

// wireType returns the wire type of one value of a field.
func wireType(f protoreflect.FieldDescriptor) protowire.Type {
	switch f.Kind() {
	case protoreflect.StringKind, protoreflect.BytesKind, protoreflect.MessageKind:
		return protowire.BytesType
	case protoreflect.GroupKind:
		return protowire.StartGroupType
	case protoreflect.Fixed32Kind, protoreflect.Sfixed32Kind, protoreflect.FloatKind:
		return protowire.Fixed32Type
	case protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind, protoreflect.DoubleKind:
		return protowire.Fixed64Type
	}
	return protowire.VarintType
}

// isPacked reports whether f is a list of numbers in a numeric field.
func (f encodedField) isPacked() bool {
	return f.desc != nil && f.typ == protowire.BytesType && f.typ != wireType(f.desc) && f.desc.Message() == nil
}

// isKnown reports whether package proto reads f into a field of the struct.
func (f encodedField) isKnown() bool {
	if f.desc == nil {
		return false
	}
	isPackedList := f.desc.IsList() && f.isPacked()
	return f.typ == wireType(f.desc) || isPackedList
}

// checkFits fails if the message cannot represent a value of its valid binary form, at any depth.
func checkFits(data []byte, message protoreflect.MessageDescriptor) error {
	var previous protowire.Number
	for f := range encodedFields(data, message) {
		if !f.isKnown() && !f.isPacked() {
			continue
		}
		isList := f.number == previous || f.isPacked()
		if isList && f.desc.Cardinality() != protoreflect.Repeated {
			return fmt.Errorf("%s is a single field, but a list is stored; a newer version may have made it repeated", f.desc.FullName())
		}
		previous = f.number
		var err error
		if f.desc.Message() != nil {
			err = checkFits(f.content, f.desc.Message())
		} else if wireType(f.desc) == protowire.VarintType {
			err = checkRange(f.content, f.desc)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkRange fails if one of the varints does not fit the type of its field.
func checkRange(varints []byte, f protoreflect.FieldDescriptor) error {
	for len(varints) > 0 {
		v, size := protowire.ConsumeVarint(varints)
		if size < 0 {
			return protowire.ParseError(size)
		}
		fits := true
		switch f.Kind() {
		case protoreflect.BoolKind:
			fits = v <= 1
		case protoreflect.Int32Kind, protoreflect.EnumKind:
			fits = int64(v) == int64(int32(v))
		case protoreflect.Uint32Kind, protoreflect.Sint32Kind:
			fits = v <= math.MaxUint32
		}
		if !fits {
			return fmt.Errorf("%s has type %v, which its stored number does not fit; a newer version may have a wider type", f.FullName(), f.Kind())
		}
		varints = varints[size:]
	}
	return nil
}

// hasUnknown reports whether a binary form has an unknown field at any depth.
func hasUnknown(data []byte, message protoreflect.MessageDescriptor) bool {
	for f := range encodedFields(data, message) {
		if !f.isKnown() || f.desc.Message() != nil && hasUnknown(f.content, f.desc.Message()) {
			return true
		}
	}
	return false
}

// appendUnknownFirst appends a binary form in which the known fields follow the unknown ones, at any depth.
//
// It omits a list in a single field, because checkFits would refuse the result. A stored message never has such a
// field after its load, but a message from a client can.
func appendUnknownFirst(b, data []byte, message protoreflect.MessageDescriptor) []byte {
	for f := range encodedFields(data, message) {
		if !f.isKnown() && !f.isPacked() {
			b = append(b, f.whole...)
		}
	}
	for f := range encodedFields(data, message) {
		switch {
		case !f.isKnown():
		case f.desc.Message() == nil:
			b = append(b, f.whole...)
		case f.typ == protowire.StartGroupType:
			b = protowire.AppendTag(b, f.number, f.typ)
			b = appendUnknownFirst(b, f.content, f.desc.Message())
			b = protowire.AppendTag(b, f.number, protowire.EndGroupType)
		default:
			b = protowire.AppendTag(b, f.number, f.typ)
			b = protowire.AppendBytes(b, appendUnknownFirst(nil, f.content, f.desc.Message()))
		}
	}
	return b
}
