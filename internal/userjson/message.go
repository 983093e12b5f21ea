// SPDX-License-Identifier: MIT

// A protobuf message has the members that encoding/json writes for it, which external programs, plain structs and
// older nodes read. One more member has its field numbers and its binary form, which survives a rename:
//
//	{"@proto":"id=1,attack=2;CAcQAw==","Sort":{"Attack":3},"id":7}

package userjson

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/protomsg"
)

// binaryMember names the member with the binary form. For an embedded message, a dot and the field's name follow.
const binaryMember = "@proto"

type rawObject = map[string]json.RawMessage

var binaryMembers = regexp.MustCompile(`"` + binaryMember + `[.\w]*":"[^"]*",?`)

// Size returns the size of a result of Marshal for a limit. It omits the binary forms of messages, but is at least 1/8 of the length.
func Size(data []byte) int {
	if !bytes.Contains(data, []byte(binaryMember)) {
		return len(data)
	}
	return max(len(binaryMembers.ReplaceAll(data, nil)), len(data)/8)
}

// messageObject returns the members of the message v, with its binary form under a name.
func messageObject(v reflect.Value, name string) (members rawObject, err error) {
	t := protomsg.Of(v.Type())
	m := t.At(v.Addr().UnsafePointer())
	if err := t.CheckDepth(m); err != nil {
		return nil, err
	}
	binary, err := protomsg.Marshal(m)
	if err != nil { // like encoding/json
		binary, err = protomsg.MarshalReplacing(m, func(s string) string { return string([]rune(s)) })
	}
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(m)
	if err != nil || t.HoldsOpaque {
		data, err = json.Marshal(readable(v))
	}
	if err == nil {
		err = json.Unmarshal(data, &members)
	}
	if err != nil {
		return nil, err
	}
	numbers := make([]string, len(t.Fields))
	for i, f := range t.Fields {
		numbers[i] = fmt.Sprintf("%s=%d", f.Desc.Name(), f.Desc.Number())
	}
	members[name], err = json.Marshal(strings.Join(numbers, ",") + ";" + base64.StdEncoding.EncodeToString(binary))
	return members, err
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
		case !value.IsValid(), value.IsZero() && !f.Desc.HasPresence():
		case f.Oneof != "":
			members[f.Oneof] = map[string]any{f.JSONName: readable(value)}
		default:
			members[f.JSONName] = readable(value)
		}
	}
	return members
}

// withInlineMessages adds the members of the embedded messages of the struct v to its object.
func withInlineMessages(data []byte, v reflect.Value, members []member) ([]byte, error) {
	var all rawObject
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, err
	}
	for _, m := range members {
		message := reflect.Indirect(m.in(v, false))
		if !m.isInline || !message.IsValid() {
			continue
		}
		inner, err := messageObject(message, m.name)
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
	if len(object) == 0 {
		return nil
	}
	message := m.in(v, true)
	if message.Kind() == reflect.Pointer {
		message.Set(reflect.New(m.typ.Elem()))
	}
	return d.messageMembers(object, reflect.Indirect(message), m.name)
}

func (d decoder) message(data []byte, v reflect.Value) error {
	var members rawObject
	if err := json.Unmarshal(data, &members); err != nil {
		return err
	}
	return d.messageMembers(members, v, binaryMember)
}

// messageMembers reads the binary form in the member with a name, or else the other members.
func (d decoder) messageMembers(members rawObject, v reflect.Value, name string) error {
	t := protomsg.Of(v.Type())
	if members[name] == nil {
		return d.namedFields(members, v, "")
	}
	var text string
	err := json.Unmarshal(members[name], &text)
	numbers, encoded, ok := strings.Cut(text, ";")
	binary, malformed := base64.StdEncoding.DecodeString(encoded)
	switch {
	case err != nil || !ok || malformed != nil:
		return fmt.Errorf("the member %s of a %v is malformed", name, t.Go)
	case hasOtherNumbers(t, numbers):
		return d.namedFields(members, v, "")
	}
	return protomsg.Unmarshal(binary, t.At(v.Addr().UnsafePointer()))
}

// hasOtherNumbers reports whether t is not a version of the writer's message, but another one with some of its names.
func hasOtherNumbers(t *protomsg.Type, numbers string) bool {
	for pair := range strings.SplitSeq(numbers, ",") {
		name, number, _ := strings.Cut(pair, "=")
		differs := func(f *protomsg.Field) bool {
			return string(f.Desc.Name()) == name && strconv.Itoa(int(f.Desc.Number())) != number
		}
		if slices.ContainsFunc(t.Fields, differs) {
			return true
		}
	}
	return false
}

// namedFields reads the fields of a message, or the cases of one of its oneofs.
func (d decoder) namedFields(members rawObject, v reflect.Value, oneof string) (err error) {
	fields := protomsg.Of(v.Type()).Fields
	for _, name := range slices.Sorted(maps.Keys(members)) {
		data := members[name]
		i := slices.IndexFunc(fields, func(f *protomsg.Field) bool { return f.Oneof == oneof && strings.EqualFold(f.JSONName, name) })
		isOneof := name != "" && slices.ContainsFunc(fields, func(f *protomsg.Field) bool { return f.Oneof == name })
		switch {
		case string(data) == "null":
		case i >= 0:
			value := reflect.New(fields[i].Type).Elem()
			err = cmp.Or(err, d.value(data, value))
			fields[i].Set(v, value)
		case isOneof && oneof == "":
			var cases rawObject
			err = cmp.Or(err, json.Unmarshal(data, &cases))
			err = cmp.Or(err, d.namedFields(cases, v, name))
		}
	}
	return err
}
