// SPDX-License-Identifier: MIT

package userjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

var rawType = reflect.TypeFor[json.RawMessage]()

// An encoder has the position of a value. All values that it gets are addressable, because of unexported embedded types.
type encoder struct {
	depth int
	// isAddressable is true where encoding/json would call a method with a pointer receiver.
	isAddressable bool
	// namesFloats allows NaN and the infinities.
	namesFloats bool
	// forms collects the messages of an event, and is nil for other values. path is the position in that event.
	forms *messageForms
	path  string
}

// at returns the encoder of a member or an element.
func (e encoder) at(step string) encoder {
	if e.forms != nil {
		e.path += "/" + step
	}
	return e
}

func (e encoder) addressable(is bool) encoder {
	e.isAddressable = is
	return e
}

func (e encoder) noteNonstandard() {
	if e.forms != nil {
		e.forms.isNonstandard = true
	}
}

// isStandard reports whether encoding/json can write all of v.
func (e encoder) isStandard(v reflect.Value) bool {
	if holdsWrapper(e.argument(v), 0) {
		return false
	}
	if !e.namesFloats || !layoutOf(v.Type()).reachesFloat {
		return true
	}
	_, err := e.standard(v)
	return !isNonFinite(err)
}

func (e encoder) value(v reflect.Value) ([]byte, error) {
	if !e.isAddressable && layoutOf(v.Type()).needsAddress {
		e.noteNonstandard()
		e.isAddressable = true
	}
	if e.isStandard(v) {
		return e.standard(v)
	}
	e.depth++
	if e.depth > maxDepth {
		return nil, fmt.Errorf("%v is cyclic, or nested more than %d levels deep", v.Type(), maxDepth)
	}
	switch kind := v.Kind(); {
	case v.CanFloat():
		return nameOf(v.Float()), nil
	case kind == reflect.Struct:
		return e.structure(v)
	case kind == reflect.Array:
		return e.list(v)
	case v.IsNil():
		return []byte("null"), nil
	case kind == reflect.Slice:
		return e.addressable(true).list(v)
	case kind == reflect.Pointer:
		return e.addressable(true).value(v.Elem())
	case kind == reflect.Map:
		return e.addressable(false).entries(v)
	}
	return e.addressable(false).value(copyOf(v.Elem()))
}

func (e encoder) standard(v reflect.Value) ([]byte, error) {
	return json.Marshal(e.argument(v).Interface())
}

// argument returns v as encoding/json gets it.
func (e encoder) argument(v reflect.Value) reflect.Value {
	if e.isAddressable {
		return v.Addr()
	}
	return v
}

func (e encoder) list(v reflect.Value) (_ []byte, err error) {
	elems := make([]json.RawMessage, v.Len())
	for i := range elems {
		elems[i], err = e.at(strconv.Itoa(i)).value(v.Index(i))
		if err != nil {
			return nil, err
		}
	}
	return json.Marshal(elems)
}

func (e encoder) entries(v reflect.Value) ([]byte, error) {
	keyType := v.Type().Key()
	isKeyWrapper := hasText(keyType) && (layoutOf(keyType).written != nil || layoutOf(keyType).custom != nil)
	if isKeyWrapper {
		keyType = reflect.TypeFor[string]()
	}
	entries := reflect.MakeMap(reflect.MapOf(keyType, rawType))
	for key, elem := range v.Seq2() {
		data, err := e.at(stepOf(key)).value(copyOf(elem))
		if err == nil && isKeyWrapper {
			key, err = e.key(key)
		}
		if err != nil {
			return nil, err
		}
		entries.SetMapIndex(key, reflect.ValueOf(data))
	}
	return json.Marshal(entries.Interface())
}

// key returns a wrapper as a string.
func (e encoder) key(v reflect.Value) (reflect.Value, error) {
	data, err := e.value(copyOf(v))
	switch l := layoutOf(v.Type()); {
	case err != nil, isObject(data) && l.custom == nil:
	case l.written != nil && !hasText(l.written.embedded.typ): // the text is that of another field
		data, err = l.written.nest(data)
	default:
		data, err = textOf(v)
	}
	return reflect.ValueOf(string(data)), err
}

func (e encoder) structure(v reflect.Value) ([]byte, error) {
	l := layoutOf(v.Type())
	if l.message != nil {
		return e.message(v, binaryMember)
	}
	if l.losesFields {
		e.noteNonstandard()
	}
	if l.custom != nil {
		return e.custom(v, l)
	}
	hasMethod := e.isAddressable || slices.ContainsFunc(marshalers, v.Type().Implements)
	if l.written != nil && hasMethod {
		return e.wrapper(v, l.written)
	}
	return e.object(v, l.members)
}

func (e encoder) wrapper(v reflect.Value, w *wrapper) ([]byte, error) {
	embedded, err := e.value(w.embedded.in(v, false))
	isSet := func(m member) bool {
		field := m.in(v, false)
		return field.IsValid() && !field.IsZero()
	}
	if err != nil {
		return nil, err
	}
	own := []byte("{}")
	if slices.ContainsFunc(w.own, isSet) {
		own, err = e.object(v, w.own)
	}
	switch {
	case err != nil:
		return nil, err
	case string(own) == "{}" && w.canStandAlone(embedded):
		return embedded, nil
	case string(own) == "{}":
		return w.nest(embedded)
	case !w.canMerge(embedded):
		embedded, err = w.nest(embedded)
		if err != nil {
			return nil, err
		}
	}
	return slices.Concat(embedded[:len(embedded)-1], []byte(","), own[1:]), nil
}

// nest returns an object with the embedded value as its only member.
func (w *wrapper) nest(embedded []byte) ([]byte, error) {
	return json.Marshal(rawObject{w.embedded.name: embedded})
}

// canStandAlone reports whether a decoder passes all of the embedded value to the embedded field.
func (w *wrapper) canStandAlone(embedded []byte) bool {
	var members rawObject
	if len(w.own) == 0 || !isObject(embedded) || json.Unmarshal(embedded, &members) != nil {
		return true
	}
	for name := range members {
		if w.usesName(name) && !w.embeddedHas(name) {
			return false
		}
	}
	return true
}

func (w *wrapper) usesName(name string) bool {
	return hasMember(w.own, name) || strings.EqualFold(name, w.embedded.name)
}

// canMerge reports whether the embedded value is an object whose members a decoder can tell from the wrapper's own.
func (w *wrapper) canMerge(embedded []byte) bool {
	var members map[string]json.RawMessage
	if json.Unmarshal(embedded, &members) != nil || len(members) == 0 {
		return false
	}
	for name := range members {
		if w.usesName(name) {
			return false
		}
	}
	return !slices.ContainsFunc(w.own, func(m member) bool { return w.embeddedHas(m.name) })
}

func (e encoder) object(v reflect.Value, members []member) ([]byte, error) {
	var fields []reflect.StructField
	var values []reflect.Value
	for _, m := range members {
		value := m.in(v, false)
		if !value.IsValid() || m.isInline {
			continue
		}
		if m.isOpaque || !e.isStandard(value) {
			if m.omits(value) {
				continue
			}
			data, err := e.at(m.name).addressable(e.isAddressable || m.isOpaque).value(value)
			if err != nil {
				return nil, err
			}
			value = reflect.ValueOf(json.RawMessage(data))
		}
		fields = append(fields, m.field(len(fields), value.Type()))
		values = append(values, value)
	}
	flat := reflect.New(reflect.StructOf(fields)).Elem()
	for i, value := range values {
		flat.Field(i).Set(value)
	}
	data, err := e.standard(flat)
	if err == nil && slices.ContainsFunc(members, func(m member) bool { return m.isInline }) {
		return e.withInlineMessages(data, v, members)
	}
	return data, err
}

// omits applies the options omitzero and omitempty. It does not call IsZero, which a wrapper may also inherit.
func (m member) omits(v reflect.Value) bool {
	options := strings.Split(m.options, ",")
	isEmpty := v.Kind() == reflect.Pointer && v.IsNil()
	if v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
		isEmpty = v.Len() == 0
	}
	omitsZero := slices.Contains(options, "omitzero") && v.IsZero()
	omitsEmpty := slices.Contains(options, "omitempty") && isEmpty
	return omitsZero || omitsEmpty
}
