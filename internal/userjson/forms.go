// SPDX-License-Identifier: MIT

// The field numbers and binary forms of protobuf messages, by which a reader finds the value of a renamed field.

package userjson

import (
	"encoding/hex"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/troupe-go/troupe/internal/protomsg"
)

// messageForms describes the outermost messages of a value. It is stored as JSON.
type messageForms struct {
	// Checksum is the CRC-32 of the event that the forms belong to.
	Checksum uint32                              `json:"crc,omitempty"`
	Types    map[protoreflect.FullName]numbering `json:"types"`
	// Binary has the messages by type and path. A message that is missing is read from its JSON.
	Binary map[protoreflect.FullName]map[string][]byte `json:"binary,omitempty"`

	// isNonstandard is true if encoding/json would lose a field of the value.
	isNonstandard bool
}

// A numbering has the writer's fields of a message, or the cases of a oneof, by their names in JSON.
type numbering map[string]*numberedField

type numberedField struct {
	Number   protoreflect.FieldNumber `json:"n,omitempty"` // 0 for a oneof
	Encoding string                   `json:"e,omitempty"`
	Fields   numbering                `json:"f,omitempty"`
}

// add records the message v, which has no cycle.
func (f *messageForms) add(v reflect.Value, path string) error {
	t := protomsg.Of(v.Type())
	name, m := t.Desc.FullName(), t.At(v.Addr().UnsafePointer())
	if f.Types == nil {
		f.Types, f.Binary = make(map[protoreflect.FullName]numbering), make(map[protoreflect.FullName]map[string][]byte)
	}
	if f.Types[name] == nil {
		f.Types[name], f.Binary[name] = make(numbering), make(map[string][]byte)
	}
	isEquivalent := f.Types[name].add(v.Addr())
	if !isEquivalent {
		return nil
	}
	binary, err := protomsg.Marshal(m)
	if err != nil { // like encoding/json
		binary, err = protomsg.MarshalReplacing(m, func(s string) string { return string([]rune(s)) })
	}
	f.Binary[name][path] = binary
	return err
}

// add records the fields of a pointer to a message, or of a list or map of them. It reports false if the binary
// form would contradict the JSON: for a nil element, a message with JSON methods, or a field that a tag omits.
func (n numbering) add(v reflect.Value) (isEquivalent bool) {
	isEquivalent = true
	if v.Kind() != reflect.Pointer {
		for _, elem := range v.Seq2() {
			isEquivalent = n.add(elem) && isEquivalent
		}
		return isEquivalent
	}
	t := layoutOf(v.Type().Elem()).message
	if t == nil || v.IsNil() {
		return false
	}
	for _, f := range t.Fields {
		value, owner := f.Get(v.Elem()), n
		switch {
		case f.Tag.Get("json") == "-":
			isEquivalent = false
			continue
		case f.Oneof != "" && !value.IsValid():
			continue
		case f.Oneof != "":
			owner = n.field(f.Oneof).Fields
		}
		field := owner.field(f.JSONName)
		field.Number, field.Encoding = f.Desc.Number(), encodingOf(f.Desc)
		if value.IsValid() && structIn(f.Type) != nil {
			isEquivalent = field.Fields.add(value) && isEquivalent
		}
	}
	return isEquivalent
}

// field returns an entry, which it creates if necessary.
func (n numbering) field(name string) *numberedField {
	if n[name] == nil {
		n[name] = &numberedField{Fields: make(numbering)}
	}
	return n[name]
}

// contradicts reports whether t gives one of the writer's names another number or encoding, at any depth.
func (n numbering) contradicts(t *protomsg.Type) bool {
	for name, written := range n {
		switch {
		case written == nil:
			return true
		case written.Number == 0:
			if written.Fields.contradicts(t) {
				return true
			}
		case slices.ContainsFunc(t.Fields, func(f *protomsg.Field) bool { return written.contradicts(name, f) }):
			return true
		}
	}
	return false
}

func (w *numberedField) contradicts(name string, f *protomsg.Field) bool {
	if f.Desc.Number() != w.Number {
		return strings.EqualFold(f.JSONName, name)
	}
	if encodingOf(f.Desc) != w.Encoding {
		return true
	}
	inner := structIn(f.Type)
	if inner == nil || len(w.Fields) == 0 {
		return false
	}
	t := layoutOf(inner).message
	return t == nil || w.Fields.contradicts(t)
}

// encodingOf returns the same text for the types that can read each other's binary form.
func encodingOf(f protoreflect.FieldDescriptor) string {
	if f.IsMap() {
		return encodingOf(f.MapKey()) + ":" + encodingOf(f.MapValue())
	}
	switch f.Kind() {
	case protoreflect.BoolKind, protoreflect.EnumKind, protoreflect.Int32Kind, protoreflect.Int64Kind, protoreflect.Uint32Kind, protoreflect.Uint64Kind:
		return ""
	case protoreflect.Sint32Kind, protoreflect.Sint64Kind:
		return "sint"
	case protoreflect.StringKind, protoreflect.BytesKind, protoreflect.MessageKind:
		return "len"
	}
	return f.Kind().String()
}

// structIn returns the struct of the messages that a field of type t holds, or nil.
func structIn(t reflect.Type) reflect.Type {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return structIn(t.Elem())
	case reflect.Struct:
		return t
	}
	return nil
}

// stepOf returns a map key as a part of a path. Texts are in hexadecimal, so that any key is safe in a header.
func stepOf(key reflect.Value) string {
	switch {
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10)
	case key.Kind() == reflect.String:
		return "x" + hex.EncodeToString([]byte(key.String()))
	}
	var text []byte
	if layoutOf(key.Type()).written != nil {
		text, _ = encoder{}.value(copyOf(key)) // encoding the map reports these errors
	} else if !key.IsZero() && hasText(reflect.TypeOf(key.Interface())) {
		text, _ = textOf(key)
	}
	return "x" + hex.EncodeToString(text)
}
