// SPDX-License-Identifier: MIT

package userjson

import (
	"encoding"
	"encoding/json"
	"reflect"
)

// A custom describes a struct that declares a method, but that encoding/json alone cannot handle.
type custom struct {
	// writer and reader name the methods. They are "" if the struct only inherits a newer one, and so has plain members.
	writer, reader string
	// former is not nil if earlier releases, which did not know the newer methods, stored the struct as a wrapper.
	former *layout
}

// customOf returns nil if encoding/json calls the right methods of t, which declares one.
func customOf(t reflect.Type) *custom {
	if t.Kind() != reflect.Struct {
		return nil
	}
	c := &custom{writer: marshalers.of(t), reader: unmarshalers.of(t)}
	if isNewer(c.writer) && isPromoted(t, c.writer) {
		c.writer = ""
	}
	if isNewer(c.reader) && isPromoted(t, c.reader) {
		c.reader = ""
	}
	written, read := wrapperOf(t, marshalers.older()), wrapperOf(t, unmarshalers.older())
	if written != nil && read != nil {
		c.former = &layout{written: written, read: read}
	}
	if c.former == nil && !marshalers.inheritsNewer(t) && !unmarshalers.inheritsNewer(t) && !hidesMarshalText(t) {
		return nil
	}
	return c
}

func (e encoder) custom(v reflect.Value, l *layout) ([]byte, error) {
	switch l.custom.writer {
	case "":
		return e.object(v, l.members)
	case "MarshalJSON":
		data, err := v.Addr().Interface().(json.Marshaler).MarshalJSON()
		if err != nil {
			return nil, err
		}
		return json.Marshal(json.RawMessage(data))
	case "MarshalText":
		text, err := textOf(v.Addr())
		if err != nil {
			return nil, err
		}
		return json.Marshal(string(text))
	}
	return e.addressable(true).standard(v)
}

func (d decoder) custom(data []byte, v reflect.Value, l *layout) error {
	err := d.byMethod(data, v, l)
	if err != nil && !d.isStrict && d.formerCustom(data, v, l.custom) {
		return nil
	}
	return err
}

// formerCustom reads a value that an earlier release has stored, and reports whether it could.
func (d decoder) formerCustom(data []byte, v reflect.Value, c *custom) bool {
	value := reflect.New(v.Type()).Elem()
	ok := false
	switch {
	case c.former != nil:
		ok = d.wrapper(data, value, c.former) == nil
	case unmarshalers.inheritsNewer(v.Type()): // it has stored only the embedded value
		ok = json.Unmarshal(data, value.Addr().Interface()) == nil
	}
	if ok {
		v.Set(value)
	}
	return ok
}

func (d decoder) byMethod(data []byte, v reflect.Value, l *layout) error {
	switch l.custom.reader {
	case "":
		return d.object(data, v, l.members)
	case "UnmarshalJSON":
		return v.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(data)
	case "UnmarshalText":
		var text *string
		if err := json.Unmarshal(data, &text); err != nil || text == nil {
			return err
		}
		return v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText([]byte(*text))
	}
	return json.Unmarshal(data, v.Addr().Interface())
}
