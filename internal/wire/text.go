// SPDX-License-Identifier: MIT

package wire

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// mapKeyNumber is the number of the key in the entry of a map.
const mapKeyNumber = 1

// ReplaceInvalidText returns a copy of a result of Append, in whose strings U+FFFD replaces invalid UTF-8. It does not
// change protobuf messages, or anything behind a refused field.
func (c *Codec) ReplaceInvalidText(b []byte) []byte { return withValidText(b, c.plan.find) }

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
