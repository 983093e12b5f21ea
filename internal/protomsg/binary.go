// SPDX-License-Identifier: MIT

// The binary form in which messages are stored.

package protomsg

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxDepth bounds the nesting of messages. Package proto overflows the stack on a cycle.
const maxDepth = 500

// CheckDepth fails for a message of this type that has a cycle. Only other messages may be encoded or cloned.
func (t *Type) CheckDepth(m proto.Message) error {
	if t.IsRecursive && !IsWithin(m.ProtoReflect(), maxDepth) {
		return fmt.Errorf("%v has a cycle, or more than %d levels of messages", t.Go, maxDepth)
	}
	return nil
}

// IsWithin reports whether m has at most so many levels of messages, including itself.
func IsWithin(m protoreflect.Message, levels int) bool {
	ok := levels > 0
	check := func(v protoreflect.Value) bool {
		ok = ok && IsWithin(v.Message(), levels-1)
		return ok
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil, f.IsMap() && f.MapValue().Message() == nil:
		case f.IsMap():
			v.Map().Range(func(_ protoreflect.MapKey, elem protoreflect.Value) bool { return check(elem) })
		case f.IsList():
			for i := range v.List().Len() {
				check(v.List().Get(i))
			}
		default:
			check(v)
		}
		return ok
	})
	return ok
}

// Marshal returns the same bytes for equal messages. Required fields may be missing. It fails for invalid UTF-8.
// Unknown fields come first, so that a newer version reads the case of a oneof that this version has set.
func Marshal(m proto.Message) ([]byte, error) {
	data, err := proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(m)
	if err != nil {
		return nil, err
	}
	if desc := m.ProtoReflect().Descriptor(); hasUnknown(data, desc) {
		return appendUnknownFirst(make([]byte, 0, len(data)), data, desc), nil
	}
	return data, nil
}

// MarshalReplacing is Marshal for a copy of m after ReplaceStrings.
func MarshalReplacing(m proto.Message, replace func(string) string) ([]byte, error) {
	m = proto.Clone(m)
	ReplaceStrings(m, replace)
	return Marshal(m)
}

// Unmarshal reads a result of Marshal. It keeps unknown fields, and fails for a value that m cannot represent.
func Unmarshal(data []byte, m proto.Message) error {
	if err := (proto.UnmarshalOptions{AllowPartial: true, NoLazyDecoding: true}).Unmarshal(data, m); err != nil {
		return err
	}
	return checkFits(data, m.ProtoReflect().Descriptor())
}

// ReplaceStrings replaces each string of a message, including map keys, at any depth.
func ReplaceStrings(m proto.Message, replace func(string) string) {
	replaced(protoreflect.ValueOfMessage(m.ProtoReflect()), replace)
}

// replaced returns the replacement of a string. It changes other values in place.
func replaced(v protoreflect.Value, replace func(string) string) protoreflect.Value {
	switch x := v.Interface().(type) {
	case string:
		return protoreflect.ValueOfString(replace(x))
	case protoreflect.Message:
		for f, value := range x.Range {
			x.Set(f, replaced(value, replace))
		}
	case protoreflect.List:
		for i := range x.Len() {
			x.Set(i, replaced(x.Get(i), replace))
		}
	case protoreflect.Map:
		var keys, values []protoreflect.Value
		for key, value := range x.Range {
			keys, values = append(keys, replaced(key.Value(), replace)), append(values, replaced(value, replace))
			x.Clear(key)
		}
		for i, key := range keys {
			x.Set(key.MapKey(), values[i])
		}
	}
	return v
}
