// SPDX-License-Identifier: MIT

// encoding/json/v2 reads pointers, lists and maps, and asks decoder.unmarshal about each value. That method reads
// scalars, and matches the members of a struct: json/v2 knows neither the Go names that the console shows, nor
// all structs that encoding/json accepts.

package typed

import (
	"bytes"
	"encoding"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/userjson"
)

// maxDepth bounds the nesting of recursive types, and with it the length of an error.
const maxDepth = 100

// origin selects the rules for a text.
type origin uint8

const (
	fromProgram origin = iota
	fromPerson         // null is no number, and times have several forms
	fromFile           // as fromPerson, and every duration needs its unit
)

// JSON sets dst to a value that a program has sent. It reads what encoding/json writes. It refuses
// unknown and repeated members and arrays of another length. A null leaves a value unchanged.
// Numbers may be quoted, and durations may be strings such as "1h30m".
func JSON(dst reflect.Value, data []byte) error { return decode(dst, data, fromProgram) }

// File is JSON for the UTF-8 text of a file that a person has edited. With an error, it returns its offset in data.
func File(dst reflect.Value, data []byte) (offset int64, err error) {
	if syntax := syntaxError(data); syntax != nil {
		return syntax.ByteOffset, fmt.Errorf("invalid JSON: %w", syntax.Err)
	}
	return newDecoder(data, fromFile).run(dst)
}

func decode(dst reflect.Value, data []byte, from origin) error {
	if err := checkSyntax(data); err != nil {
		return err
	}
	_, err := newDecoder(data, from).run(dst)
	return err
}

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
	if err := checkSyntax(data); err != nil {
		return nil, err
	}
	d := newDecoder(data, fromProgram, jsontext.AllowDuplicateNames(true))
	if d.PeekKind() != '{' {
		return nil, errors.New("want a JSON object")
	}
	var all []Member
	err := d.members(func(name string) error {
		value, err := d.ReadValue()
		all = append(all, Member{name, json.RawMessage(value)})
		return err
	})
	return all, err
}

// decoder reads JSON whose syntax is valid.
type decoder struct {
	*jsontext.Decoder
	data []byte
	from origin
	// allowsNanoseconds is true if a duration may be a number, as encoding/json writes it.
	allowsNanoseconds bool
	// fieldAt has an entry for the depth of each open struct or message: the field that is being read, or "".
	fieldAt map[int]string
}

func newDecoder(data []byte, from origin, options ...jsontext.Options) *decoder {
	options = append(options, allowsLoneSurrogates)
	return &decoder{Decoder: jsontext.NewDecoder(bytes.NewBuffer(data), options...), data: data, from: from, fieldAt: map[int]string{}}
}

// run reads the whole text.
func (d *decoder) run(dst reflect.Value) (offset int64, err error) {
	d.allowsNanoseconds = d.from != fromFile && dst.Type() != durationType
	err = jsonv2.UnmarshalDecode(d.Decoder, dst.Addr().Interface(),
		jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(d.unmarshal)),
		json.FormatByteArrayAsArray(true), json.FormatBytesWithLegacySemantics(true))
	if err != nil {
		return d.explain(err)
	}
	return 0, nil
}

// rest returns the input from the next value on.
func (d *decoder) rest() []byte { return bytes.TrimLeft(d.data[d.InputOffset():], " \t\r\n,:") }

// members calls read before each value of the object that comes next.
func (d *decoder) members(read func(name string) error) error {
	if _, err := d.ReadToken(); err != nil {
		return err
	}
	depth := d.StackDepth()
	for d.PeekKind() != '}' {
		d.fieldAt[depth] = ""
		name, err := d.ReadToken()
		if err == nil {
			err = read(name.String())
		}
		if err != nil {
			return err
		}
	}
	delete(d.fieldAt, depth)
	_, err := d.ReadToken()
	return err
}

// readField reads the value of a member. name becomes a part of the path in an error.
func (d *decoder) readField(dst reflect.Value, name string) error {
	d.fieldAt[d.StackDepth()] = name
	return jsonv2.UnmarshalDecode(d.Decoder, dst.Addr().Interface())
}

// unmarshal gets a pointer to each value and key. errors.ErrUnsupported leaves the value to json/v2.
func (d *decoder) unmarshal(_ *jsontext.Decoder, target any) error {
	dst, next := reflect.ValueOf(target).Elem(), d.PeekKind()
	t, kind := dst.Type(), dst.Kind()
	parent, tokens := d.StackIndex(d.StackDepth())
	isList := (kind == reflect.Slice || kind == reflect.Array) && next == '['
	switch {
	case parent == '{' && tokens%2 == 0:
		return d.key(dst)
	case d.StackDepth() > maxDepth:
		return d.skipAndRefuse(fmt.Errorf("nested more than %d levels deep", maxDepth))
	case next == 'n' && !hasOwnForm(t):
		return d.null(t)
	case hasOwnForm(t):
	case kind == reflect.Pointer, isList, kind == reflect.Map && next == '{':
		dst.SetZero() // json/v2 would write into a default that the caller may share
		return errors.ErrUnsupported
	case protomsg.Is(t):
		return d.message(dst)
	case kind == reflect.Struct && next == '{':
		return d.fields(dst)
	}
	raw, err := d.ReadValue()
	if err != nil {
		return err
	}
	return refuse(d.leaf(dst, raw))
}

func (d *decoder) null(t reflect.Type) error {
	if err := d.SkipValue(); err != nil {
		return err
	}
	canBeNil := slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface}, t.Kind())
	if d.from != fromProgram && !canBeNil {
		return refusef("null is not a value: %w", want(t))
	}
	return nil
}

func (d *decoder) leaf(dst reflect.Value, raw jsontext.Value) error {
	t, quoted := dst.Type(), raw.Kind() == '"'
	switch {
	case t == timeType && quoted && d.from != fromProgram:
		return setScalar(dst, unquoted(raw))
	case t == durationType && !quoted && d.allowsNanoseconds:
	case isScalar(t) && !hasOwnForm(t):
		return setScalar(dst, unquoted(raw))
	}
	if userjson.UnmarshalStrictly(raw, dst.Addr().Interface()) == nil {
		return nil
	}
	if isEnum(t) { // the method of a proto2 enum refuses a quoted number
		return setScalar(dst, unquoted(raw))
	}
	if t == timeType && d.from == fromProgram {
		return errors.New("want time.Time: RFC 3339, such as 2026-01-31T18:30:00Z")
	}
	return want(t)
}

// unquoted returns the content of a string, and the JSON of any other value.
func unquoted(raw jsontext.Value) string {
	if text, err := jsontext.AppendUnquote(nil, raw); err == nil {
		return string(text)
	}
	return string(raw)
}

func (d *decoder) key(dst reflect.Value) error {
	name, err := d.ReadToken()
	if err != nil {
		return err
	}
	if err := Key(dst, name.String()); err != nil {
		return refusef("key: %w", err)
	}
	return nil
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

func (d *decoder) fields(dst reflect.Value) error {
	all := fieldsOf(dst.Type())
	seen := make([]bool, len(all))
	return d.members(func(name string) error {
		i := findField(all, name)
		if i < 0 {
			names := make([]string, len(all))
			for i, f := range all {
				names[i] = f.name
			}
			return refusef("unknown member %.64q; the members are %s", name, strings.Join(names, ", "))
		}
		f := all[i]
		if seen[i] {
			return refusef("member %q is given twice", f.name)
		}
		seen[i] = true
		value := f.in(dst)
		if err := d.readField(value, f.name); err != nil {
			return err
		}
		if f.quoted && value.Kind() == reflect.String {
			if inner, err := strconv.Unquote(value.String()); err == nil {
				value.SetString(inner)
			}
		}
		return nil
	})
}
