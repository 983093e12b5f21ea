// SPDX-License-Identifier: MIT

package userjson

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/promoted"
)

// A decoder fills addressable values. Like encoding/json, it keeps the parts that fit, and returns the first error.
type decoder struct {
	depth    int
	isStrict bool
	// namesFloats allows NaN and the infinities.
	namesFloats bool
	// forms is nil unless an event has them. path is then the position in that event.
	forms *messageForms
	path  string
	// Inside a message, numbers has the writer's fields, if they are known.
	isInMessage bool
	numbers     numbering
}

// at returns the decoder of a member or an element.
func (d decoder) at(step string) decoder {
	if d.forms != nil {
		d.path += "/" + step
	}
	return d
}

func isObject(data []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) }

// isStandard reports whether encoding/json can read all values of a type.
func (d decoder) isStandard(l *layout) bool {
	mayHaveName := d.namesFloats && l.reachesFloat
	return !l.reachesWrapper && !mayHaveName
}

func (d decoder) value(data []byte, v reflect.Value) error {
	l := layoutOf(v.Type())
	err := d.byLayout(data, v, l)
	if err == nil || l.former == nil {
		return err
	}
	former := reflect.New(v.Type()).Elem()
	if d.byLayout(data, former, l.former) != nil {
		return err
	}
	v.Set(former)
	return nil
}

func (d decoder) byLayout(data []byte, v reflect.Value, l *layout) error {
	d.depth++
	switch kind := v.Kind(); {
	case !l.reachesWrapper && d.isInMessage, d.namesFloats && l.reachesFloat && v.CanFloat():
		return d.scalars(data, v)
	case d.isStandard(l):
		return json.Unmarshal(data, v.Addr().Interface())
	case d.depth > maxDepth:
		return fmt.Errorf("%v is nested more than %d levels deep", v.Type(), maxDepth)
	case l.custom != nil:
		return d.custom(data, v, l)
	case l.read != nil:
		err := d.wrapper(data, v, l)
		if err != nil && d.plainWrapper(data, v, l) {
			return nil
		}
		return err
	case string(bytes.TrimSpace(data)) == "null":
		return nil
	case l.message != nil:
		return d.message(data, v)
	case kind == reflect.Struct:
		return d.object(data, v, l.members)
	case kind == reflect.Map:
		return d.entries(data, v)
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.value(data, v.Elem())
	}
	return d.list(data, v)
}

func (d decoder) list(data []byte, v reflect.Value) error {
	var elems []json.RawMessage
	err := json.Unmarshal(data, &elems)
	if v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(v.Type(), len(elems), len(elems)))
	}
	for i := range min(v.Len(), len(elems)) {
		err = cmp.Or(err, d.at(strconv.Itoa(i)).value(elems[i], v.Index(i)))
	}
	return err
}

func (d decoder) entries(data []byte, v reflect.Value) error {
	t := v.Type()
	nameType := t.Key()
	isKeyWrapper := layoutOf(t.Key()).read != nil && reflect.PointerTo(t.Key()).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	if isKeyWrapper {
		nameType = reflect.TypeFor[string]()
	}
	hasBoolKeys := d.isInMessage && nameType.Kind() == reflect.Bool
	if hasBoolKeys {
		nameType = reflect.TypeFor[boolKey]()
	}
	entries := reflect.New(reflect.MapOf(nameType, rawType))
	err := json.Unmarshal(data, entries.Interface())
	v.Set(reflect.MakeMap(t))
	for name, raw := range entries.Elem().Seq2() {
		key, elem := name, reflect.New(t.Elem()).Elem()
		if isKeyWrapper {
			key = reflect.New(t.Key()).Elem()
			err = cmp.Or(err, d.key(name.String(), key))
		}
		err = cmp.Or(err, d.at(stepOf(key)).value(raw.Bytes(), elem))
		v.SetMapIndex(key.Convert(t.Key()), elem)
	}
	return err
}

func (d decoder) key(name string, v reflect.Value) error {
	data := []byte(name)
	if layoutOf(v.Type()).read != nil && isObject(data) && json.Valid(data) {
		return d.value(data, v)
	}
	return v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText(data)
}

func (d decoder) object(data []byte, v reflect.Value, members []member) error {
	fields := make([]reflect.StructField, len(members))
	for i, m := range members {
		fields[i] = m.field(i, m.typ)
		if !d.isStandard(layoutOf(m.typ)) {
			fields[i].Type = rawType
		}
	}
	flat := reflect.New(reflect.StructOf(fields))
	data, err := withCurrentNames(data, members)
	if err != nil {
		return err
	}
	err = json.Unmarshal(data, flat.Interface())
	for i, m := range members {
		switch value := flat.Elem().Field(i); {
		case m.isInline:
			err = cmp.Or(err, d.inlineMessage(data, v, m, members))
		case value.IsZero():
		case value.Type() == m.typ:
			m.in(v, true).Set(value)
		default:
			err = cmp.Or(err, d.at(m.name).value(value.Bytes(), m.in(v, true)))
		}
	}
	return err
}

func (d decoder) wrapper(data []byte, v reflect.Value, l *layout) error {
	w := l.read
	embedded := w.embedded.in(v, false)
	if !isObject(data) || len(w.own) == 0 {
		return d.value(data, embedded)
	}
	data, err := withCurrentNames(data, w.own)
	if err != nil {
		return err
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(data, &members); err != nil {
		return err
	}
	if nested, ok := d.nestedValue(members, w); ok {
		if d.value(nested, embedded) == nil {
			return d.object(data, v, w.own)
		}
		embedded.SetZero() // the member belongs to the embedded object
	}
	own := make(map[string]json.RawMessage)
	for name, value := range members {
		isOfEmbedded := l.written != nil && w.embeddedHas(name)
		if hasMember(w.own, name) && !isOfEmbedded {
			own[name] = value
			delete(members, name)
		}
	}
	if len(own) == 0 {
		return d.value(data, embedded)
	}
	data, _ = json.Marshal(own) // the values are valid JSON
	err = d.object(data, v, w.own)
	if len(members) == 0 {
		return err
	}
	data, _ = json.Marshal(members)
	return cmp.Or(err, d.value(data, embedded))
}

// plainWrapper reads a wrapper that was stored as a plain struct, and reports whether it could. Go 1.26 did that with
// an embedded json.Number, and earlier releases did not know UnmarshalJSONFrom.
func (d decoder) plainWrapper(data []byte, v reflect.Value, l *layout) bool {
	if d.isStrict || !isObject(data) || unmarshalers.of(v.Type()) != "UnmarshalJSONFrom" {
		return false
	}
	// If the embedded type has an object as its form, it has refused the content.
	embedded, err := json.Marshal(reflect.New(promoted.Pointee(l.read.embedded.typ)).Interface())
	if err != nil || isObject(embedded) {
		return false
	}
	var members rawObject
	if json.Unmarshal(data, &members) != nil {
		return false
	}
	hasEmbedded := func(m member) bool { return m.index[0] == l.read.embedded.index[0] && members[m.name] != nil }
	plain := reflect.New(v.Type()).Elem()
	if !slices.ContainsFunc(l.members, hasEmbedded) || d.object(data, plain, l.members) != nil {
		return false
	}
	v.Set(plain)
	return true
}

// nestedValue returns the member that may be the whole embedded value.
func (d decoder) nestedValue(members map[string]json.RawMessage, w *wrapper) (nested []byte, ok bool) {
	hasOwn := false
	for name, value := range members {
		switch {
		case strings.EqualFold(name, w.embedded.name):
			nested = value
		case hasMember(w.own, name):
			hasOwn = true
		case d.isStrict, w.embeddedHas(name):
			return nil, false
		}
	}
	return nested, nested != nil && (hasOwn || !w.embeddedHas(w.embedded.name))
}
