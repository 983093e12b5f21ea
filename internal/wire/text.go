// SPDX-License-Identifier: MIT

package wire

import (
	"bytes"
	"reflect"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/protomsg"
	prim "github.com/troupe-go/troupe/wire"
)

// mapKeyNumber is the number of the key in the entry of a map.
const mapKeyNumber = 1

// ReplaceInvalidText returns a copy of a result of Append, in whose strings U+FFFD replaces invalid UTF-8. It does not
// change protobuf messages, or anything behind a refused field.
func (c *Codec) ReplaceInvalidText(b []byte) []byte { return withValidText(b, c.plan.find) }

// AppendWithValidMessages is Append with U+FFFD in place of the invalid UTF-8 in protobuf messages. It does not change v.
func (c *Codec) AppendWithValidMessages(b []byte, v reflect.Value) []byte {
	return c.Append(b, withValidMessages(v, 0))
}

// withValidMessages returns an addressable copy of v, which has depth structs above it.
func withValidMessages(v reflect.Value, depth int) reflect.Value {
	t := v.Type()
	valid := reflect.New(t).Elem()
	valid.Set(v)
	if depth > prim.MaxDepth || v.IsZero() {
		return valid
	}
	switch t.Kind() {
	case reflect.Pointer:
		if m, ok := v.Interface().(proto.Message); ok && protomsg.Is(t.Elem()) {
			m = proto.Clone(m)
			protomsg.ReplaceStrings(m, func(s string) string { return strings.ToValidUTF8(s, "\uFFFD") })
			valid.Set(reflect.ValueOf(m))
		} else {
			valid.Set(withValidMessages(v.Elem(), depth).Addr())
		}
	case reflect.Struct:
		for _, sf := range encodedFields(t) {
			if sf.IsExported() {
				valid.FieldByIndex(sf.Index).Set(withValidMessages(v.FieldByIndex(sf.Index), depth+1))
			}
		}
	case reflect.Slice, reflect.Array:
		if kind := t.Elem().Kind(); kind != reflect.Pointer && kind != reflect.Struct {
			break
		}
		if t.Kind() == reflect.Slice {
			valid.Set(reflect.MakeSlice(t, v.Len(), v.Len()))
		}
		for i := range v.Len() {
			valid.Index(i).Set(withValidMessages(v.Index(i), depth))
		}
	case reflect.Map:
		valid.Set(reflect.MakeMapWithSize(t, v.Len()))
		for key, elem := range v.Seq2() {
			valid.SetMapIndex(key, withValidMessages(elem, depth))
		}
	}
	return valid
}

func withValidText(b []byte, find func(number uint64) *field) (valid []byte) {
	for len(b) > 0 {
		number, typ, size := protowire.ConsumeField(b)
		if size < 0 {
			return append(valid, b...)
		}
		whole, f := b[:size], find(uint64(number))
		b = b[size:]
		if f == nil || typ != protowire.BytesType {
			valid = append(valid, whole...)
			continue
		}
		_, _, tagSize := protowire.ConsumeTag(whole)
		content, _ := protowire.ConsumeBytes(whole[tagSize:])
		switch {
		case f.shape == mapping:
			entry := map[uint64]*field{mapKeyNumber: {elem: *f.key}, mapValueNumber: {elem: f.elem}}
			content = withValidText(content, func(number uint64) *field { return entry[number] })
		case f.elem.kind == kindString:
			content = bytes.ToValidUTF8(content, []byte("\uFFFD"))
		case f.elem.plan != nil:
			content = withValidText(content, f.elem.plan.find)
		}
		valid = protowire.AppendBytes(append(valid, whole[:tagSize]...), content)
	}
	return valid
}
