// SPDX-License-Identifier: MIT

// Protobuf messages, which are stored by their field numbers.

package stored

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Message has the fields of a protobuf message by number.
type Message map[int]MessageField

// MessageField is a field as its .proto file declares it.
type MessageField struct {
	Name string `json:"name"`
	// Type is a scalar type of protobuf, "enum" or a key of Shape.Messages. It may begin with "[]" or "map[K]".
	Type  string `json:"type"`
	Group bool   `json:"group,omitempty"`
	Oneof string `json:"oneof,omitempty"`
	// Default is the value of a field that is not stored, as the struct tag has it. It is empty for the zero value.
	Default string `json:"default,omitempty"`
	// Removed is true if only stored messages still have the field.
	Removed bool `json:"removed,omitempty"`
}

// IsMessage reports whether t is a struct of protoc-gen-go 1.20 or later.
func IsMessage(t types.Type) bool {
	fields, ok := t.Underlying().(*types.Struct)
	return ok && fields.NumFields() > 0 && fields.Field(0).Name() == "state" && declares(t, "ProtoReflect")
}

// IsOlderMessage reports whether t is the message of an older plugin, which counts as a plain struct.
func IsOlderMessage(t types.Type) bool {
	return declares(t, "ProtoMessage") && !declares(t, "ProtoReflect")
}

// IsProtoEnum reports whether a protoc plugin has generated the integer type t.
func IsProtoEnum(t types.Type) bool { return declares(t, "Enum") && declares(t, "Descriptor") }

func declares(t types.Type, method string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && slices.ContainsFunc(slices.Collect(named.Methods()), func(m *types.Func) bool { return m.Name() == method })
}

// A namedStruct is a Go type with its name in a Shape.
type namedStruct struct {
	name string
	typ  types.Type
}

// StructTypes returns the Go types of the shape's structs. It is empty if the shape comes from a lock file.
func (s *Shape) StructTypes() (all []types.Type) {
	for _, st := range s.declared {
		all = append(all, st.typ)
	}
	return all
}

// AddMessages completes a new shape with the fields of its messages. sourceOf type-checks the source of a package,
// because export data may omit the cases of a oneof. AddMessages fails for tags that cannot work with a message.
func (s *Shape) AddMessages(sourceOf func(path string) (*types.Package, error)) error {
	b := messageBuilder{shape: s, sourceOf: sourceOf}
	s.Messages, s.messageTypes = make(map[string]Message), make(map[string]types.Type)
	for _, st := range s.declared {
		if IsMessage(st.typ) {
			b.add(st)
		}
	}
	for _, st := range s.declared {
		b.checkTags(st.name)
	}
	s.HasDefaults = len(s.Messages) > 0
	return errors.Join(b.errs...)
}

type messageBuilder struct {
	shape    *Shape
	sourceOf func(path string) (*types.Package, error)
	errs     []error
}

// nameOf adds a nested message, and returns its name in the shape.
func (b *messageBuilder) nameOf(t *types.Named) string {
	s := b.shape
	i := slices.IndexFunc(s.declared, func(st namedStruct) bool { return st.typ.String() == t.String() })
	if i < 0 {
		i = len(s.declared)
		name := s.unusedName(t.Obj().Name())
		s.declared, s.source[name] = append(s.declared, namedStruct{name, t}), new(sourceStruct)
	}
	b.add(s.declared[i])
	return s.declared[i].name
}

func (b *messageBuilder) add(st namedStruct) {
	if b.shape.Messages[st.name] != nil {
		return
	}
	b.shape.Messages[st.name] = make(Message)
	fields := st.typ.Underlying().(*types.Struct)
	for i := range fields.NumFields() {
		b.addField(st.name, fields, i, "")
		if oneof := reflect.StructTag(fields.Tag(i)).Get("protobuf_oneof"); oneof != "" {
			for _, wrapper := range b.wrappersOf(fields.Field(i).Type()) {
				b.addField(st.name, wrapper, 0, oneof)
			}
		}
	}
}

// wrappersOf returns the structs of the cases of a oneof. They have a method with the name of its interface.
func (b *messageBuilder) wrappersOf(oneof types.Type) (wrappers []*types.Struct) {
	named, ok := oneof.(*types.Named)
	if !ok { // the package does not compile
		return nil
	}
	pkg, err := b.sourceOf(named.Obj().Pkg().Path())
	if err != nil {
		b.errs = append(b.errs, err)
		return nil
	}
	for _, name := range pkg.Scope().Names() {
		t := pkg.Scope().Lookup(name).Type()
		if fields, ok := t.Underlying().(*types.Struct); ok && declares(t, named.Obj().Name()) {
			wrappers = append(wrappers, fields)
		}
	}
	return wrappers
}

func (b *messageBuilder) addField(owner string, fields *types.Struct, i int, oneof string) {
	v, tag := fields.Field(i), reflect.StructTag(fields.Tag(i))
	for _, key := range []string{"orm", "live"} {
		if tag.Get(key) != "" && !b.shape.isEvent {
			b.errs = append(b.errs, fmt.Errorf("%s.%s: the tag %s:%q cannot work inside a protobuf message: keep the value in a field outside of the message",
				owner, v.Name(), key, tag.Get(key)))
		}
	}
	parts := strings.Split(tag.Get("protobuf"), ",") // as in "varint,1,opt,name=id"
	name := slices.IndexFunc(parts, func(part string) bool { return strings.HasPrefix(part, "name=") })
	if name < 2 {
		return
	}
	number, _ := strconv.Atoi(parts[1])
	b.shape.messageTypes[owner+"."+parts[1]] = v.Type()
	f := MessageField{
		Name: strings.TrimPrefix(parts[name], "name="), Type: b.typeOf(v.Type(), tag, "protobuf"), Group: parts[0] == "group", Oneof: oneof,
	}
	_, f.Default, _ = strings.Cut(tag.Get("protobuf"), ",def=") // the last option, which may contain commas
	if f.Type == "enum" && f.Default == "" && !slices.Contains(parts, "proto3") {
		f.Default = b.firstValue(v.Type())
	}
	if f.Default == "0" && f.Type != "string" && f.Type != "bytes" {
		f.Default = ""
	}
	b.shape.Messages[owner][number] = f
}

// firstValue returns the number that an enum declares first. It is the default of a proto2 field without its own.
func (b *messageBuilder) firstValue(t types.Type) string {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	enum, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return ""
	}
	pkg, err := b.sourceOf(enum.Obj().Pkg().Path())
	if err != nil {
		b.errs = append(b.errs, err)
		return ""
	}
	var first *types.Const
	for _, name := range pkg.Scope().Names() {
		c, isConstant := pkg.Scope().Lookup(name).(*types.Const)
		isValue := isConstant && c.Type().String() == enum.String() && !strings.HasPrefix(name, "Default_")
		if isValue && (first == nil || c.Pos() < first.Pos()) {
			first = c
		}
	}
	if first == nil {
		return ""
	}
	return first.Val().String()
}

// scalarTypes has the types whose names differ in Go and protobuf, by Go type and encoding.
var scalarTypes = map[string]string{
	"int32 zigzag32": "sint32", "int64 zigzag64": "sint64", "int32 fixed32": "sfixed32", "int64 fixed64": "sfixed64",
	"uint32 fixed32": "fixed32", "uint64 fixed64": "fixed64", "float32 fixed32": "float", "float64 fixed64": "double",
}

// typeOf returns a MessageField.Type. key selects the part of the tag that has the encoding of t.
func (b *messageBuilder) typeOf(t types.Type, tag reflect.StructTag, key string) string {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return b.typeOf(t.Elem(), tag, key)
	case *types.Map:
		return "map[" + b.typeOf(t.Key(), tag, "protobuf_key") + "]" + b.typeOf(t.Elem(), tag, "protobuf_val")
	case *types.Slice:
		if types.Identical(t.Elem(), types.Typ[types.Byte]) {
			return "bytes"
		}
		return "[]" + b.typeOf(t.Elem(), tag, key)
	case *types.Named:
		if _, isStruct := t.Underlying().(*types.Struct); isStruct {
			return b.nameOf(t)
		}
		return "enum"
	}
	encoding, _, _ := strings.Cut(tag.Get(key), ",")
	return cmp.Or(scalarTypes[t.String()+" "+encoding], t.String())
}

// checkTags refuses an index or a history of those fields of a struct that hold a message.
func (b *messageBuilder) checkTags(owner string) {
	source := b.shape.source[owner]
	for _, f := range source.fields {
		if !f.tag.Index && !f.tag.History {
			continue
		}
		feature := "an index"
		if f.tag.History {
			feature = "history"
		}
		if b.shape.holdsMessage(b.shape.Structs[owner][f.tag.Stored], make(map[string]bool)) {
			b.errs = append(b.errs, fmt.Errorf("%s: %s.%s: %s cannot cover a protobuf message: keep those values in fields outside of the message, and tag these",
				source.pos, owner, f.name, feature))
		}
	}
}

func (s *Shape) holdsMessage(typ string, seen map[string]bool) bool {
	name := innermost(typ)
	if seen[name] {
		return false
	}
	seen[name] = true
	for _, inner := range s.Structs[name] {
		if s.holdsMessage(inner, seen) {
			return true
		}
	}
	return s.Messages[name] != nil
}
