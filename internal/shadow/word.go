// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/binary"
	"slices"
	"unsafe"
)

// word returns the bits of the number of width bytes at x.
func word(x unsafe.Pointer, width uint8) uint64 {
	switch width {
	case 4:
		return uint64(*(*uint32)(x))
	case 8:
		return *(*uint64)(x)
	case 1:
		return uint64(*(*uint8)(x))
	}
	return uint64(*(*uint16)(x))
}

func setWord(x unsafe.Pointer, width uint8, v uint64) {
	switch width {
	case 4:
		*(*uint32)(x) = uint32(v)
	case 8:
		*(*uint64)(x) = v
	case 1:
		*(*uint8)(x) = uint8(v)
	default:
		*(*uint16)(x) = uint16(v)
	}
}

// maxWord is the maximum encoded size of a number with its tag.
const maxWord = 2 * binary.MaxVarintLen64

// appendWord appends the number with the bits v, and its tag.
func (t *spot) appendWord(b []byte, v uint64) []byte {
	if cap(b)-len(b) < maxWord {
		b = slices.Grow(b, 4*maxWord)
	}
	n := len(b)
	p := b[n : n+maxWord] // one bounds check for the code below
	at := 1
	if t.front < 0x80 {
		p[0] = byte(t.front)
	} else {
		at = binary.PutUvarint(p, t.front)
	}
	switch t.kind {
	case kindFloat:
		if t.width == 4 {
			binary.LittleEndian.PutUint32(p[at:], uint32(v))
			return b[:n+at+4]
		}
		binary.LittleEndian.PutUint64(p[at:], v)
		return b[:n+at+8]
	case kindInt:
		unused := 64 - 8*uint(t.width)
		signed := int64(v<<unused) >> unused
		v = uint64(signed<<1) ^ uint64(signed>>63)
	}
	for ; v >= 0x80; at++ {
		p[at] = byte(v) | 0x80
		v >>= 7
	}
	p[at] = byte(v)
	return b[:n+at+1]
}
