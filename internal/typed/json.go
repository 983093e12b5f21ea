// SPDX-License-Identifier: MIT

package typed

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/userjson"
)

// maxDepth bounds the nesting of recursive types, and with it the length of an error.
const maxDepth = 100

// JSON sets dst, which is zero, to a value that a program has sent. It reads what encoding/json
// writes. It refuses unknown and repeated members and arrays of another length. A null leaves a
// value zero. Numbers may be quoted, and durations may be strings such as "1h30m".
func JSON(dst reflect.Value, data []byte) error { return decode(dst, data, false) }

// Member is a member of a JSON object.
type Member struct {
	Name  string
	Value json.RawMessage
}

// Members returns the members of an object in order, including repeated ones. Empty data and null
// have none.
func Members(data []byte) ([]Member, error) {
	if data = bytes.TrimSpace(data); len(data) == 0 || string(data) == "null" {
		return nil, nil
	}
	d, err := newDecoder(data, false)
	if err != nil {
		return nil, err
	}
	if d.peek() != '{' {
		return nil, errors.New("want a JSON object")
	}
	var all []Member
	err = d.members(func(name string) error {
		all = append(all, Member{name, d.raw()})
		return nil
	})
	return all, err
}

// decoder reads JSON that is known to be valid, so reading tokens cannot fail.
type decoder struct {
	*json.Decoder
	data   []byte
	person bool // the text was typed
	isFile bool // a duration needs its unit
}

func newDecoder(data []byte, person bool) (*decoder, error) {
	if !utf8.Valid(data) {
		return nil, errEncoding
	}
	var syntax *json.SyntaxError
	if err := json.Unmarshal(data, new(json.RawMessage)); errors.As(err, &syntax) {
		if strings.HasPrefix(syntax.Error(), "unexpected end") {
			return nil, errors.New("the JSON is incomplete")
		}
		return nil, fmt.Errorf("invalid JSON at byte %d; names and strings need double quotes", syntax.Offset)
	}
	return &decoder{json.NewDecoder(bytes.NewReader(data)), data, person, false}, nil
}

func decode(dst reflect.Value, data []byte, person bool) error {
	d, err := newDecoder(data, person)
	if err != nil {
		return err
	}
	return d.value(dst, 0)
}

// peek returns the first byte of the next value.
func (d *decoder) peek() byte { return d.rest()[0] }

// rest returns the input from the next value on.
func (d *decoder) rest() []byte { return bytes.TrimLeft(d.data[d.InputOffset():], " \t\r\n,:") }

// over returns a decoder that reads a result of raw again.
func (d *decoder) over(raw []byte) *decoder {
	return &decoder{json.NewDecoder(bytes.NewReader(raw)), raw, d.person, d.isFile}
}

func (d *decoder) raw() (raw json.RawMessage) {
	_ = d.Decode(&raw)
	return raw
}

// elements calls read before each value of the array or object that comes next.
func (d *decoder) elements(read func(i int) error) error {
	_, _ = d.Token()
	for i := 0; d.More(); i++ {
		if err := read(i); err != nil {
			return err
		}
	}
	_, _ = d.Token()
	return nil
}

func (d *decoder) members(read func(name string) error) error {
	return d.elements(func(int) error {
		token, _ := d.Token()
		name, _ := token.(string)
		return read(name)
	})
}

func (d *decoder) value(dst reflect.Value, depth int) error {
	t, first := dst.Type(), d.peek()
	switch kind := t.Kind(); {
	case depth > maxDepth:
		return fmt.Errorf("nested more than %d levels deep", maxDepth)
	case first == 'n' && !hasOwnForm(t):
		d.raw()
		if d.person && !slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface}, kind) {
			return fmt.Errorf("null is not a value: %w", want(t))
		}
		return nil
	case kind == reflect.Pointer:
		dst.Set(reflect.New(t.Elem()))
		return d.value(dst.Elem(), depth+1)
	case hasOwnForm(t):
	case protomsg.Is(t):
		return d.message(dst, depth)
	case kind == reflect.Struct && first == '{':
		return d.fields(dst, depth)
	case kind == reflect.Map && first == '{':
		return d.entries(dst, depth)
	case (kind == reflect.Slice || kind == reflect.Array) && first == '[':
		return d.list(dst, depth)
	}
	return d.leaf(dst, d.raw(), depth)
}

func (d *decoder) leaf(dst reflect.Value, raw []byte, depth int) error {
	t, text := dst.Type(), string(raw)
	quoted := raw[0] == '"' && json.Unmarshal(raw, &text) == nil
	switch {
	case t == timeType && quoted && d.person:
		return setScalar(dst, text)
	case t == durationType && !quoted && depth > 0 && !d.isFile: // nanoseconds, as encoding/json writes them
	case isScalar(t) && !hasOwnForm(t):
		return setScalar(dst, text)
	}
	if userjson.UnmarshalStrictly(raw, dst.Addr().Interface()) == nil {
		return nil
	}
	if isEnum(t) { // the method of a proto2 enum refuses a quoted number
		return setScalar(dst, text)
	}
	if t == timeType && !d.person {
		return errors.New("want time.Time: RFC 3339, such as 2026-01-31T18:30:00Z")
	}
	return want(t)
}

func (d *decoder) list(dst reflect.Value, depth int) error {
	t, n := dst.Type(), 0
	if t.Kind() == reflect.Slice {
		dst.Set(reflect.MakeSlice(t, 0, 0))
	}
	err := d.elements(func(i int) error {
		if n++; t.Kind() == reflect.Slice {
			dst.Grow(1)
			dst.SetLen(n)
		} else if i >= t.Len() {
			d.raw()
			return nil
		}
		if err := d.value(dst.Index(i), depth+1); err != nil {
			return fmt.Errorf("element %d: %w", n, err)
		}
		return nil
	})
	if err == nil && n != dst.Len() {
		return fmt.Errorf("want %d elements for %s, got %d", dst.Len(), t, n)
	}
	return err
}

// entries reads a map. Errors give the position of an entry, since keys are data.
func (d *decoder) entries(dst reflect.Value, depth int) error {
	t := dst.Type()
	dst.Set(reflect.MakeMap(t))
	return d.members(func(name string) error {
		key, value := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		err := Key(key, name)
		switch {
		case err != nil:
			err = fmt.Errorf("key: %w", err)
		case dst.MapIndex(key).IsValid():
			err = errors.New("the key is given twice")
		default:
			err = d.value(value, depth+1)
		}
		if err != nil {
			return fmt.Errorf("entry %d: %w", dst.Len()+1, err)
		}
		dst.SetMapIndex(key, value)
		return nil
	})
}

// Key sets dst to the map key that has the given name in a JSON object.
func Key(dst reflect.Value, name string) error {
	own, ok := dst.Addr().Interface().(encoding.TextUnmarshaler)
	switch t := dst.Type(); {
	case ok:
		if userjson.UnmarshalKey(name, own) != nil {
			return want(t)
		}
	case t.Kind() == reflect.String:
		dst.SetString(name)
	case t == durationType && setInteger(dst, name):
	case isScalar(t):
		return setScalar(dst, name)
	default:
		return fmt.Errorf("a %s cannot be given as a key", t)
	}
	return nil
}

// field is a struct field that JSON can set.
type field struct {
	name   string // in JSON
	goName string // as consoles show it
	index  []int
	quoted bool // the tag has the option "string"
}

// fieldsOf lists the fields of a struct and of the structs that it embeds, the outer ones first.
func fieldsOf(t reflect.Type) (all []field) {
	type embedded struct {
		t     reflect.Type
		index []int
	}
	queue := []embedded{{t, nil}}
	for i := 0; i < len(queue); i++ {
		for f := range queue[i].t.Fields() {
			tag := f.Tag.Get("json")
			name, options, _ := strings.Cut(tag, ",")
			index, inner := slices.Concat(queue[i].index, f.Index), f.Type
			if inner.Kind() == reflect.Pointer && f.IsExported() {
				inner = inner.Elem()
			}
			switch {
			case tag == "-":
			case f.Anonymous && name == "" && inner.Kind() == reflect.Struct:
				if !slices.ContainsFunc(queue, func(e embedded) bool { return e.t == inner }) {
					queue = append(queue, embedded{inner, index})
				}
			case f.IsExported():
				if name == "" {
					name = f.Name
				}
				all = append(all, field{name, f.Name, index, slices.Contains(strings.Split(options, ","), "string")})
			}
		}
	}
	return all
}

func findField(all []field, name string) int {
	for _, matches := range []func(f field) bool{
		func(f field) bool { return f.name == name },
		func(f field) bool { return strings.EqualFold(f.name, name) },
		func(f field) bool { return strings.EqualFold(f.goName, name) },
	} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			return i
		}
	}
	return -1
}

func (d *decoder) fields(dst reflect.Value, depth int) error {
	all := fieldsOf(dst.Type())
	seen := make([]bool, len(all))
	return d.members(func(name string) error {
		i := findField(all, name)
		if i < 0 {
			names := make([]string, len(all))
			for i, f := range all {
				names[i] = f.name
			}
			return fmt.Errorf("unknown member %.64q; the members are %s", name, strings.Join(names, ", "))
		}
		f, at := all[i], dst
		if seen[i] {
			return fmt.Errorf("member %q is given twice", f.name)
		}
		seen[i] = true
		for _, step := range f.index {
			if at.Kind() == reflect.Pointer {
				if at.IsNil() {
					at.Set(reflect.New(at.Type().Elem()))
				}
				at = at.Elem()
			}
			at = at.Field(step)
		}
		if err := d.value(at, depth+1); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		if f.quoted && at.Kind() == reflect.String {
			if inner, err := strconv.Unquote(at.String()); err == nil {
				at.SetString(inner)
			}
		}
		return nil
	})
}
