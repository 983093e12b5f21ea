// SPDX-License-Identifier: MIT

package wire

import "google.golang.org/protobuf/encoding/protowire"

// mapValueNumber is the number of the value in the entry of a map.
const mapValueNumber = 2

// HasUnknownFields reports whether Parse skips a field of b, at any depth. Parse must have accepted b.
func (c *Codec) HasUnknownFields(b []byte) bool { return hasUnknownFields(b, c.plan) }

func hasUnknownFields(b []byte, m *message) bool {
	return anyField(b, func(num protowire.Number, content []byte) bool {
		f := m.find(uint64(num))
		switch {
		case f == nil:
			return true
		case f.elem.plan == nil:
			return false
		case f.shape == mapping:
			return anyField(content, func(num protowire.Number, value []byte) bool {
				return num == mapValueNumber && hasUnknownFields(value, f.elem.plan)
			})
		}
		return hasUnknownFields(content, f.elem.plan)
	})
}

// anyField reports whether a field of b matches. content is nil unless the field is length-delimited.
func anyField(b []byte, matches func(num protowire.Number, content []byte) bool) bool {
	for len(b) > 0 {
		num, typ, size := protowire.ConsumeField(b)
		if size < 0 {
			return false
		}
		var content []byte
		if typ == protowire.BytesType {
			_, _, tagSize := protowire.ConsumeTag(b)
			content, _ = protowire.ConsumeBytes(b[tagSize:])
		}
		if matches(num, content) {
			return true
		}
		b = b[size:]
	}
	return false
}
