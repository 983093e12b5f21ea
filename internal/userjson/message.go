// SPDX-License-Identifier: MIT

// A protobuf message has the members that encoding/json writes for it, which external programs and plain structs
// read. Its forms (forms.go) are separate from an event. In a ticket or a result, they are one more member.

package userjson

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
)

// binaryMember names the member with the messageForms. For an embedded message, a dot and the field's name follow.
const binaryMember = "@proto"

type rawObject = map[string]json.RawMessage

// message returns the object of the message v. Without e.forms, the object has its own forms under a name.
func (e encoder) message(v reflect.Value, name string) ([]byte, error) {
	t := protomsg.Of(v.Type())
	m := t.At(v.Addr().UnsafePointer())
	tooDeep := t.CheckDepth(m)
	data, err := json.Marshal(m)
	isStandard := err == nil && !t.HoldsOpaque
	switch {
	case tooDeep != nil && isStandard:
		return data, nil
	case tooDeep != nil:
		return nil, tooDeep
	case !isStandard:
		e.noteNonstandard()
		data, err = json.Marshal(readable(v))
	}
	if err != nil {
		return nil, err
	}
	if e.forms != nil {
		return data, e.forms.add(v, e.path)
	}
	var members rawObject
	var own messageForms
	err = cmp.Or(json.Unmarshal(data, &members), own.add(v, ""))
	if err == nil {
		members[name], err = json.Marshal(own)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(members)
}

// readable converts the parts of a message that encoding/json omits or refuses: the opaque API, bool keys, NaN and infinity.
func readable(v reflect.Value) any {
	switch kind := v.Kind(); {
	case !v.IsValid():
		return nil
	case kind == reflect.Pointer && layoutOf(v.Type().Elem()).message != nil:
		return readable(v.Elem())
	case kind == reflect.Struct:
		return readableMessage(v)
	case kind == reflect.Map:
		entries := make(map[string]any)
		for key, elem := range v.Seq2() {
			entries[fmt.Sprint(key)] = readable(elem)
		}
		return entries
	case kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		elems := make([]any, v.Len())
		for i := range elems {
			elems[i] = readable(v.Index(i))
		}
		return elems
	case v.CanFloat() && (math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)):
		return fmt.Sprint(v)
	}
	return v.Interface()
}

func readableMessage(v reflect.Value) map[string]any {
	members := make(map[string]any)
	for _, f := range protomsg.Of(v.Type()).Fields {
		switch value := f.Get(v); {
		case !value.IsValid(), f.Tag.Get("json") == "-", value.IsZero() && !f.Desc.HasPresence():
		case f.Oneof != "":
			members[f.Oneof] = map[string]any{f.JSONName: readable(value)}
		default:
			members[f.JSONName] = readable(value)
		}
	}
	return members
}

// withInlineMessages adds the members of the embedded messages of the struct v to its object.
func (e encoder) withInlineMessages(data []byte, v reflect.Value, members []member) ([]byte, error) {
	var all rawObject
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, err
	}
	for _, m := range members {
		message := reflect.Indirect(m.in(v, false))
		if !m.isInline || !message.IsValid() {
			continue
		}
		var inner rawObject
		object, err := e.at(m.name).message(message, m.name)
		if err == nil {
			err = json.Unmarshal(object, &inner)
		}
		if err != nil {
			return nil, err
		}
		m.dropHidden(inner, members)
		maps.Copy(all, inner)
	}
	return json.Marshal(all)
}

// dropHidden removes the names that belong to other members of the struct that embeds the message m.
func (m member) dropHidden(object rawObject, members []member) {
	for _, other := range members {
		if other.name != m.name {
			delete(object, other.name)
		}
	}
}

// inlineMessage reads the embedded message m of the struct v.
func (d decoder) inlineMessage(data []byte, v reflect.Value, m member, members []member) error {
	var object rawObject
	if err := json.Unmarshal(data, &object); err != nil {
		return err
	}
	m.dropHidden(object, members)
	message := reflect.New(promoted.Pointee(m.typ))
	err := d.at(m.name).messageMembers(object, message.Elem(), m.name)
	t := protomsg.Of(message.Type().Elem())
	isPresent := object[m.name] != nil || proto.Size(t.At(message.UnsafePointer())) > 0
	for name := range object {
		isPresent = isPresent || slices.ContainsFunc(t.Fields, func(f *protomsg.Field) bool { return strings.EqualFold(cmp.Or(f.Oneof, f.JSONName), name) })
	}
	if !isPresent {
		return err
	}
	if m.typ.Kind() != reflect.Pointer {
		message = message.Elem()
	}
	m.in(v, true).Set(message)
	return err
}

func (d decoder) message(data []byte, v reflect.Value) error {
	var members rawObject
	if err := json.Unmarshal(data, &members); err != nil {
		return err
	}
	return d.messageMembers(members, v, binaryMember)
}

// messageMembers reads a version of the writer's message by its field numbers, and any other message by its names.
// The member with a name may have the forms.
func (d decoder) messageMembers(members rawObject, v reflect.Value, name string) error {
	t := protomsg.Of(v.Type())
	forms, path := d.forms, d.path
	if members[name] != nil {
		forms, path = new(messageForms), ""
		if json.Unmarshal(members[name], forms) != nil {
			return fmt.Errorf("the member %s of a %v is malformed", name, t.Go)
		}
	}
	if fullName := t.Desc.FullName(); forms != nil && !forms.Types[fullName].contradicts(t) {
		if binary, ok := forms.Binary[fullName][path]; ok {
			return protomsg.Unmarshal(binary, t.At(v.Addr().UnsafePointer()))
		}
		d.numbers = forms.Types[fullName]
	}
	if d.numbers == nil && !t.HoldsOpaque && !d.isInMessage {
		data, _ := json.Marshal(members) // the values are valid JSON
		if json.Unmarshal(data, v.Addr().Interface()) == nil {
			return nil
		}
		v.SetZero() // encoding/json cannot read a oneof
	}
	d.forms, d.isInMessage = nil, true
	return d.fields(members, v, "")
}

// fields reads the fields of a message, or the cases of one of its oneofs.
func (d decoder) fields(members rawObject, v reflect.Value, oneof string) (err error) {
	fields := protomsg.Of(v.Type()).Fields
	for _, name := range slices.Sorted(maps.Keys(members)) {
		data, inner := members[name], d
		i := slices.IndexFunc(fields, func(f *protomsg.Field) bool { return f.Oneof == oneof && strings.EqualFold(f.JSONName, name) })
		isOneof := name != "" && slices.ContainsFunc(fields, func(f *protomsg.Field) bool { return f.Oneof == name })
		inner.numbers = nil
		if written := d.numbers[name]; written != nil {
			i = slices.IndexFunc(fields, func(f *protomsg.Field) bool { return f.Desc.Number() == written.Number })
			isOneof, inner.numbers = written.Number == 0, written.Fields
		}
		switch {
		case string(data) == "null":
		case i >= 0:
			value := reflect.New(fields[i].Type).Elem()
			err = cmp.Or(err, inner.value(data, value))
			fields[i].Set(v, value)
		case isOneof && oneof == "":
			var cases rawObject
			err = cmp.Or(err, json.Unmarshal(data, &cases))
			err = cmp.Or(err, inner.fields(cases, v, name))
		}
	}
	return err
}

// scalars reads a part of a message that holds no message. It also accepts the results of readable, and of the tag option "string".
func (d decoder) scalars(data []byte, v reflect.Value) error {
	err := json.Unmarshal(data, v.Addr().Interface())
	var text string
	switch {
	case err == nil:
		return nil
	case v.Kind() == reflect.Map:
		return d.entries(data, v)
	case v.Kind() == reflect.Slice:
		return d.list(data, v)
	case json.Unmarshal(data, &text) != nil:
	case v.CanFloat():
		if number, invalid := strconv.ParseFloat(text, 64); invalid == nil {
			v.SetFloat(number)
			return nil
		}
	case json.Unmarshal([]byte(text), v.Addr().Interface()) == nil:
		return nil
	}
	return err
}

// boolKey reads the key of a message's map, because encoding/json has no bool keys.
type boolKey bool

func (k *boolKey) UnmarshalText(text []byte) error { return json.Unmarshal(text, (*bool)(k)) }
