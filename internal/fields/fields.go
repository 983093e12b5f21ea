// SPDX-License-Identifier: MIT

// Package fields reads the fields of small records of our own: frames between
// nodes, tokens, rows of the embedded store. encoding/binary writes them.
package fields

import "encoding/binary"

// Reader takes fields off the front of Rest. After a field that is short or
// malformed, Bad stays set, Rest is empty, and every further field is zero: look
// at Bad once, at the end. Nothing is allocated before its length was compared
// with what is there.
type Reader struct {
	Rest []byte
	Bad  bool
}

// Fail marks the record as malformed.
func (r *Reader) Fail() { r.Bad, r.Rest = true, nil }

// Require fails unless ok: for what no writer writes.
func (r *Reader) Require(ok bool) {
	if !ok {
		r.Fail()
	}
}

// Take returns the next n bytes. They alias the input; appending to them does
// not write into it.
func (r *Reader) Take(n uint64) []byte {
	if n > uint64(len(r.Rest)) {
		r.Fail()
		return nil
	}
	b := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return b
}

// Byte returns the next byte.
func (r *Reader) Byte() byte {
	if len(r.Rest) == 0 {
		r.Fail()
		return 0
	}
	b := r.Rest[0]
	r.Rest = r.Rest[1:]
	return b
}

// Uint32 returns four bytes, little-endian.
func (r *Reader) Uint32() uint32 {
	if b := r.Take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Uint64 returns eight bytes, little-endian.
func (r *Reader) Uint64() uint64 {
	if b := r.Take(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Uvarint returns what binary.AppendUvarint wrote.
func (r *Reader) Uvarint() uint64 {
	if b := r.Rest; len(b) > 0 && b[0] < 0x80 {
		r.Rest = b[1:]
		return uint64(b[0])
	}
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 {
		r.Fail()
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

// Varint returns what binary.AppendVarint wrote.
func (r *Reader) Varint() int64 {
	u := r.Uvarint()
	return int64(u>>1) ^ -int64(u&1)
}

// Bytes returns a field that its length precedes, see Take.
func (r *Reader) Bytes() []byte { return r.Take(r.Uvarint()) }

// Text is Bytes as a string.
func (r *Reader) Text() string { return string(r.Bytes()) }

// AppendText writes what Text reads.
func AppendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
