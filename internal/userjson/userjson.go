// SPDX-License-Identifier: MIT

// Package userjson is encoding/json for a game's values, such as events, tickets and room results. It differs in four ways:
// a panic in a method of the value is an error, embedding loses no field, and neither does a protobuf message (message.go).
// A type with an unmarshal method, such as big.Int, is written by its pointer method even where it has no address.
//
// A wrapper is a struct that has its JSON or text methods only from an embedded field, such as struct{ time.Time; N int }.
// encoding/json writes and reads only that field. This package has three forms:
//
//	"2026-01-31T00:00:00Z"                 the other fields are zero; this is also the form that releases stored
//	{"Time":"2026-01-31T00:00:00Z","N":1}  the embedded value is a member
//	{"X":1,"Y":2,"N":1}                    the embedded value is an object, and the names do not collide
//
// As the key of a map, an object is quoted. All other values go to encoding/json unchanged.
package userjson

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"reflect"

	"github.com/troupe-go/troupe/internal/promoted"
)

// maxDepth bounds the nesting of pointers, lists and objects around a wrapper, and ends cycles.
const maxDepth = 1000

// MaxFormsBytes bounds the forms of an event. A bridge sends them as headers, of which NATS stores at most 64 KiB.
const MaxFormsBytes = 48 << 10

// MarshalSeparately returns the JSON of value without additional members, and the forms of its protobuf messages as
// one line of text, or "". Beyond MaxFormsBytes, it omits first the binary forms, and then also the field numbers.
func MarshalSeparately(value any) (data []byte, forms string, err error) {
	defer catch(&err)
	var all messageForms
	if v := reflect.ValueOf(value); holdsWrapper(v, 0) {
		data, err = encoder{forms: &all}.value(copyOf(v))
	}
	if err == nil && !all.isNonstandard { // consumers get exactly the bytes of encoding/json
		data, err = json.Marshal(value)
	}
	if err == nil {
		err = checkDepth(data)
	}
	if err != nil || all.Types == nil {
		return data, "", err
	}
	all.Checksum = crc32.ChecksumIEEE(data)
	text, err := json.Marshal(all)
	if len(text) > MaxFormsBytes {
		all.Binary = nil
		text, err = json.Marshal(all)
	}
	if len(text) > MaxFormsBytes {
		text = nil
	}
	return data, string(text), err
}

// UnmarshalSeparately is Unmarshal for the results of MarshalSeparately. It ignores forms that belong to other data.
func UnmarshalSeparately(data []byte, forms string, target any) (err error) {
	defer catch(&err)
	var d decoder
	if forms != "" {
		d.forms = new(messageForms)
		if json.Unmarshal([]byte(forms), d.forms) != nil || d.forms.Checksum != crc32.ChecksumIEEE(data) {
			d.forms = nil
		}
	}
	return d.value(data, reflect.ValueOf(target).Elem())
}

// Marshal returns the JSON of value, in which each protobuf message has a member with its forms.
// Unlike MarshalSeparately, it accepts NaN and the infinities; see float.go.
func Marshal(value any) (data []byte, err error) {
	defer catch(&err)
	v := reflect.ValueOf(value)
	if holdsWrapper(v, 0) {
		data, err = encoder{}.value(copyOf(v))
	} else {
		data, err = json.Marshal(value)
	}
	if isNonFinite(err) {
		data, err = encoder{namesFloats: true}.value(copyOf(v))
	}
	if err != nil {
		return nil, err
	}
	return data, checkDepth(data)
}

// checkDepth fails for JSON that encoding/json writes, but cannot read.
func checkDepth(data []byte) error {
	const maxDepth = 10_000
	if len(data) > 2*maxDepth && !json.Valid(data) {
		return fmt.Errorf("the value has more than %d levels", maxDepth)
	}
	return nil
}

// Unmarshal decodes data into the zero value that target points to. It ignores unknown members.
func Unmarshal(data []byte, target any) (err error) {
	defer catch(&err)
	v := reflect.ValueOf(target).Elem()
	err = decoder{}.value(data, v)
	if err == nil || !mayNameFloat(data) {
		return err
	}
	v.SetZero()
	return decoder{namesFloats: true}.value(data, v)
}

// UnmarshalStrictly is Unmarshal, but refuses an unknown member beside the embedded value of a wrapper.
func UnmarshalStrictly(data []byte, target any) (err error) {
	defer catch(&err)
	return decoder{isStrict: true}.value(data, reflect.ValueOf(target).Elem())
}

// UnmarshalKey decodes the key of a map into target, which has the method UnmarshalText.
func UnmarshalKey(name string, target any) (err error) {
	defer catch(&err)
	return decoder{isStrict: true}.key(name, reflect.ValueOf(target).Elem())
}

// OmitsFields reports whether t, or the type that it points to, has a promoted marshal method that omits fields.
func OmitsFields(t reflect.Type) bool {
	w := layoutOf(promoted.Pointee(t)).written
	return w != nil && (len(w.own) > 0 || OmitsFields(w.embedded.typ))
}

func catch(err *error) {
	if v := recover(); v != nil {
		*err = fmt.Errorf("panic: %v", v)
	}
}

// copyOf returns an addressable copy of v.
func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}
