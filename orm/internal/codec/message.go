// SPDX-License-Identifier: MIT

// A protobuf message is stored like a []byte with its binary form. That form has numbers instead of names, and keeps unknown fields.

package codec

import (
	"bytes"
	"encoding/base64"
	"unsafe"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/shadow"
)

func (e *encoder) message(t *shadow.Message, ptr unsafe.Pointer) *Error {
	m := t.At(ptr)
	if err := t.CheckDepth(m); err != nil {
		return refuse("%v", err)
	}
	data, err := protomsg.Marshal(m)
	if err != nil || bytes.Contains(data, []byte(brokenMark)) {
		data, err = protomsg.MarshalReplacing(m, Storable)
	}
	if err != nil {
		return refuse("%v", err)
	}
	e.buf = append(base64.StdEncoding.AppendEncode(append(e.buf, '"'), data), '"')
	return nil
}

func (d *decoder) message(t *shadow.Message, ptr unsafe.Pointer) *Error {
	if d.peek() == '{' && !t.IsOpaque {
		return d.formerStruct(t, ptr)
	}
	if d.word("null") { // the field was a []byte
		return nil
	}
	text, bad := d.text(d.buf)
	if bad != nil {
		return bad
	}
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		err = protomsg.Unmarshal(data, t.At(ptr))
	}
	if err != nil {
		return d.fail("not a valid %v: %v", t.Go, err)
	}
	if bytes.Contains(data, []byte(brokenMark)) {
		protomsg.ReplaceStrings(t.At(ptr), func(stored string) string {
			original, _ := restore(stored)
			return original
		})
	}
	return nil
}

// formerStruct reads a message that was stored as a plain struct, as those of older protoc plugins are. It refuses
// unknown members, because the binary form cannot keep them.
func (d *decoder) formerStruct(t *shadow.Message, ptr unsafe.Pointer) *Error {
	lenient, skipped := d.lenient, d.skipped
	d.lenient = false
	bad := d.structure(t.Body, unsafe.Add(ptr, t.Offset))
	d.lenient, d.skipped = lenient, skipped
	return bad
}
