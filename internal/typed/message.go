// SPDX-License-Identifier: MIT

// Protobuf messages and enums. Both the JSON of protobuf and that of encoding/json are accepted.

package typed

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
)

// isWellKnown reports whether t is a message for which the JSON of protobuf may have a special form.
func isWellKnown(t reflect.Type) bool {
	m := protomsg.Of(t)
	return m != nil && m.Desc.FullName().Parent() == "google.protobuf"
}

func (d *decoder) message(dst reflect.Value) error {
	t := protomsg.Of(dst.Type())
	if isWellKnown(t.Go) {
		raw, err := newDecoder(d.rest(), d.from).ReadValue()
		if err == nil && protojson.Unmarshal(raw, t.At(dst.Addr().UnsafePointer())) == nil { // its errors repeat values
			return d.SkipValue()
		}
		if d.PeekKind() != '{' || bytes.Contains(raw, []byte(`"@type"`)) {
			return d.skipAndRefuse(fmt.Errorf("want %v in the JSON of protobuf%s", t.Go, wellKnownExamples[string(t.Desc.Name())]))
		}
		dst.SetZero()
	}
	if d.PeekKind() != '{' {
		return d.skipAndRefuse(want(t.Go))
	}
	r := messageReader{decoder: d, dst: dst, given: make(map[string]*protomsg.Field)}
	return r.object(t.Fields, true)
}

var wellKnownExamples = map[string]string{
	"Timestamp": `, such as "2026-01-31T18:30:00Z"`,
	"Duration":  `, such as "90s"`,
	"Any":       `, with an "@type" that this server knows`,
}

// A messageReader fills one message.
type messageReader struct {
	*decoder
	dst   reflect.Value
	given map[string]*protomsg.Field // by the name of the field, or of its oneof
}

// object reads some of fields. With allowsOneofs, a member may name a oneof, and have the case in an object.
func (r *messageReader) object(fields []*protomsg.Field, allowsOneofs bool) error {
	return r.members(func(name string) error {
		if f := fieldNamed(fields, name); f != nil {
			return r.field(f)
		}
		cases := slices.DeleteFunc(slices.Clone(fields), func(f *protomsg.Field) bool { return f.Oneof == "" || !isSameName(f.Oneof, name) })
		isOneof := allowsOneofs && len(cases) > 0
		switch {
		case name == "@proto", isOneof && r.PeekKind() == 'n': // a copied ticket has both
			return r.SkipValue()
		case isOneof && r.PeekKind() == '{':
			return r.object(cases, false)
		}
		names := make([]string, len(fields))
		for i, f := range fields {
			names[i] = string(f.Desc.Name())
		}
		return refusef("unknown member %.64q; the members are %s", name, strings.Join(names, ", "))
	})
}

func (r *messageReader) field(f *protomsg.Field) error {
	value := reflect.New(f.Type).Elem()
	holdsAnyJSON := f.Desc.Message() != nil && f.Desc.Message().FullName() == "google.protobuf.Value" && !f.Desc.IsList()
	isBlank := r.from != fromProgram && isScalar(f.Type) && bytes.HasPrefix(r.rest(), []byte(`""`)) // an empty input of the console's form
	target := value
	switch {
	case holdsAnyJSON:
		value.Set(reflect.New(f.Type.Elem()))
		target = value.Elem()
	case f.Desc.HasPresence() && (isBlank || r.PeekKind() == 'n'):
		return r.SkipValue()
	}
	slot := cmp.Or(f.Oneof, f.Name)
	if other := r.given[slot]; other == f {
		return refusef("member %q is given twice", f.Desc.Name())
	} else if other != nil {
		return refusef("%s and %s belong to one oneof: give only one of them", other.Desc.Name(), f.Desc.Name())
	}
	r.given[slot] = f
	if err := r.readField(target, string(f.Desc.Name())); err != nil {
		return err
	}
	f.Set(r.dst, value)
	return nil
}

// fieldNamed prefers the exact name in the .proto file. It returns nil if no field matches.
func fieldNamed(fields []*protomsg.Field, name string) (found *protomsg.Field) {
	for _, f := range fields {
		if name == string(f.Desc.Name()) || name == f.Name {
			return f
		}
		if name == f.Desc.JSONName() || isSameName(name, f.JSONName) {
			found = cmp.Or(found, f)
		}
	}
	return found
}

func isSameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

// enterMessage goes to a field. The name of a oneof, which the console shows around its case, is no step.
func (p *Path) enterMessage(t *protomsg.Type, name string) error {
	for _, f := range t.Fields {
		switch {
		case show.Secret(f.Tag), show.Secret(f.Slot.Tag):
		case f.Name == name:
			p.add(Step{field: f}, f.Type)
			return nil
		case f.Oneof == name && name != "":
			return nil
		}
	}
	return fmt.Errorf("%w: %.64s", ErrNoField, name)
}

func isEnum(t reflect.Type) bool { return protomsg.EnumValues(t) != nil }

// setEnum reports whether dst is an enum with a value of that name, and sets it.
func setEnum(dst reflect.Value, name string) (ok bool) {
	for _, v := range protomsg.EnumValues(dst.Type()) {
		if v.Name == name || !ok && strings.EqualFold(v.Name, name) {
			dst.SetInt(v.Number)
			ok = true
		}
	}
	return ok
}

func enumForm(t reflect.Type) string {
	const maxNames = 20
	var names []string
	for _, v := range protomsg.EnumValues(t) {
		names = append(names, v.Name)
	}
	if len(names) > maxNames {
		names = append(names[:maxNames], "...")
	}
	return "a number, or one of " + strings.Join(names, ", ")
}
