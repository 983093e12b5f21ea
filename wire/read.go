// SPDX-License-Identifier: MIT

package wire

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The functions of this file read the value at b[i], which is in range or the end of b. They return
// where the next one begins, or a negative number that Refused explains.

// Errors that generated code detects itself.
const (
	BadRange = badRange
	BadType  = badType
)

// Next reads the tag of a field, and its value if the wire type is varint. For invalid input,
// the tag is 0.
func Next(b []byte, i int) (tag, v uint64, next int) {
	tag = uint64(b[i])
	i++
	if tag < 8 || tag >= 0x80 {
		if tag, i = tagAt(b, i-1); i < 0 {
			return 0, 0, i
		}
	}
	if tag&7 != 0 {
		return tag, 0, i
	}
	if i < len(b) && b[i] < 0x80 {
		return tag, uint64(b[i]), i + 1
	}
	if len(b)-i >= 8 {
		w := binary.LittleEndian.Uint64(b[i:])
		if last := ^w & 0x8080808080808080; last != 0 {
			return tag, joined(w & (last ^ (last - 1))), i + bits.TrailingZeros64(last)/8 + 1
		}
	}
	v, i = VarintAt(b, i)
	return tag, v, i
}

func tagAt(b []byte, i int) (uint64, int) {
	v, next := VarintAt(b, i)
	if num := v >> 3; next > 0 && (num == 0 || num > maxNumber) {
		return 0, badTag
	}
	return v, next
}

// VarintAt reads a varint.
func VarintAt(b []byte, i int) (uint64, int) {
	if len(b)-i >= 8 {
		w := binary.LittleEndian.Uint64(b[i:])
		if last := ^w & 0x8080808080808080; last != 0 {
			return joined(w & (last ^ (last - 1))), i + bits.TrailingZeros64(last)/8 + 1
		}
	}
	v, n := varint(b[i:])
	if n < 0 {
		return 0, n
	}
	return v, i + n
}

// joined returns the number of which each byte of w has seven bits.
func joined(w uint64) uint64 {
	w = w&0x007f007f007f007f | w&0x7f007f007f007f00>>1
	w = w&0x00003fff00003fff | w&0x3fff00003fff0000>>2
	return w&0x000000000fffffff | w&0x0fffffff00000000>>4
}

// Fixed32At reads four bytes.
func Fixed32At(b []byte, i int) (uint32, int) {
	if len(b)-i < 4 {
		return 0, badTruncated
	}
	return binary.LittleEndian.Uint32(b[i:]), i + 4
}

// Fixed64At reads eight bytes.
func Fixed64At(b []byte, i int) (uint64, int) {
	if len(b)-i < 8 {
		return 0, badTruncated
	}
	return binary.LittleEndian.Uint64(b[i:]), i + 8
}

// Float32At reads four bytes.
func Float32At(b []byte, i int) (float32, int) {
	v, next := Fixed32At(b, i)
	return math.Float32frombits(v), next
}

// Float64At reads eight bytes.
func Float64At(b []byte, i int) (float64, int) {
	v, next := Fixed64At(b, i)
	return math.Float64frombits(v), next
}

// BytesAt reads a length and returns the bytes that follow, which are a part of b.
func BytesAt(b []byte, i int) ([]byte, int) {
	var size uint64
	if i < len(b) && b[i] < 0x80 {
		size = uint64(b[i])
		i++
	} else if size, i = VarintAt(b, i); i < 0 {
		return nil, i
	}
	if size > uint64(len(b)-i) {
		return nil, badTruncated
	}
	end := i + int(size)
	return b[i:end:end], end
}

// StringAt reads a length and a copy of the bytes that follow, which must be valid UTF-8.
func StringAt(b []byte, i int) (string, int) {
	raw, next := BytesAt(b, i)
	if !utf8.Valid(raw) {
		return "", badUTF8
	}
	return string(raw), next
}

// TextAt is StringAt for a client, which shows U+FFFD in place of invalid UTF-8.
func TextAt(b []byte, i int) (string, int) {
	raw, next := BytesAt(b, i)
	if !utf8.Valid(raw) {
		return strings.ToValidUTF8(string(raw), "\uFFFD"), next
	}
	return string(raw), next
}

// CloneAt is BytesAt for a copy of the bytes; nil if there are none.
func CloneAt(b []byte, i int) ([]byte, int) {
	raw, next := BytesAt(b, i)
	return Clone(raw), next
}

// CopyAt reads exactly len(to) bytes into to.
func CopyAt(to, b []byte, i int) int {
	raw, next := BytesAt(b, i)
	if next > 0 && len(raw) != len(to) {
		return badLength
	}
	copy(to, raw)
	return next
}

// SkipAt skips the value of an unknown field whose tag Next has read. A field number up to
// known is an error: that field is known, but has the wrong wire type.
func SkipAt(b []byte, i int, tag, known uint64) int {
	if num := tag >> 3; num > 0 && num <= known {
		return badType
	}
	if tag&7 == 0 {
		return i
	}
	n := Skip(b[i:], tag)
	if n < 0 {
		return n
	}
	return i + n
}

// CountAt returns the number of consecutive fields with that tag, which is at least 1. The
// content of the first is at b[i]. All must be length-delimited.
func CountAt(b []byte, i int, tag uint64) int {
	if _, i = BytesAt(b, i); i < 0 {
		return 1
	}
	return 1 + CountFields(b[i:], tag)
}

// Signed is the set of signed integer types that are encoded as varints.
type Signed interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64
}

// Unsigned is the set of unsigned integer types that are encoded as varints.
type Unsigned interface {
	~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// The functions for lists append what is at b[i] to s: many numbers or, if the wire type of the tag
// is that of a single one, one. A single varint was read already, and is v.

// Numbers reads a list of varints.
func Numbers[S ~[]E, E Signed | Unsigned](s S, b []byte, i int, tag, v uint64) (S, int) {
	if tag&7 == 0 {
		if uint64(E(v)) != v {
			return s, badRange
		}
		return append(s, E(v)), i
	}
	packed, next := BytesAt(b, i)
	s = slices.Grow(s, CountVarints(packed))
	for at := 0; at < len(packed); {
		if packed[at] < 0x80 {
			v = uint64(packed[at])
			at++
		} else if v, at = VarintAt(packed, at); at < 0 {
			return s, at
		}
		if uint64(E(v)) != v {
			return s, badRange
		}
		s = append(s, E(v))
	}
	return s, next
}

// ZigZags reads a list of numbers that AppendZigZag has written.
func ZigZags[S ~[]E, E Signed](s S, b []byte, i int, tag, v uint64) (S, int) {
	if tag&7 == 0 {
		if int64(E(ZigZag(v))) != ZigZag(v) {
			return s, badRange
		}
		return append(s, E(ZigZag(v))), i
	}
	packed, next := BytesAt(b, i)
	s = slices.Grow(s, CountVarints(packed))
	for at := 0; at < len(packed); {
		if v, at = VarintAt(packed, at); at < 0 {
			return s, at
		}
		if int64(E(ZigZag(v))) != ZigZag(v) {
			return s, badRange
		}
		s = append(s, E(ZigZag(v)))
	}
	return s, next
}

// Bools reads a list of booleans. Any number other than 0 is true.
func Bools[S ~[]E, E ~bool](s S, b []byte, i int, tag, v uint64) (S, int) {
	if tag&7 == 0 {
		return append(s, v != 0), i
	}
	packed, next := BytesAt(b, i)
	s = slices.Grow(s, CountVarints(packed))
	for at := 0; at < len(packed); {
		if v, at = VarintAt(packed, at); at < 0 {
			return s, at
		}
		s = append(s, v != 0)
	}
	return s, next
}

// Fixed32s reads a list of numbers that AppendFixed32 has written.
func Fixed32s[S ~[]E, E ~int32 | ~uint32](s S, b []byte, i int, tag uint64) (S, int) {
	packed, next := fixedAt(b, i, tag, 4)
	s = slices.Grow(s, len(packed)/4)
	for ; len(packed) > 0; packed = packed[4:] {
		s = append(s, E(binary.LittleEndian.Uint32(packed)))
	}
	return s, next
}

// Fixed64s reads a list of numbers that AppendFixed64 has written.
func Fixed64s[S ~[]E, E ~int64 | ~uint64 | ~int | ~uint](s S, b []byte, i int, tag uint64) (S, int) {
	packed, next := fixedAt(b, i, tag, 8)
	s = slices.Grow(s, len(packed)/8)
	for ; len(packed) > 0; packed = packed[8:] {
		v := binary.LittleEndian.Uint64(packed)
		if uint64(E(v)) != v {
			return s, badRange
		}
		s = append(s, E(v))
	}
	return s, next
}

// Float32s reads a list of numbers that AppendFloat32 has written.
func Float32s[S ~[]E, E ~float32](s S, b []byte, i int, tag uint64) (S, int) {
	packed, next := fixedAt(b, i, tag, 4)
	s = slices.Grow(s, len(packed)/4)
	for ; len(packed) > 0; packed = packed[4:] {
		s = append(s, E(math.Float32frombits(binary.LittleEndian.Uint32(packed))))
	}
	return s, next
}

// Float64s reads a list of numbers that AppendFloat64 has written.
func Float64s[S ~[]E, E ~float64](s S, b []byte, i int, tag uint64) (S, int) {
	packed, next := fixedAt(b, i, tag, 8)
	s = slices.Grow(s, len(packed)/8)
	for ; len(packed) > 0; packed = packed[8:] {
		s = append(s, E(math.Float64frombits(binary.LittleEndian.Uint64(packed))))
	}
	return s, next
}

// fixedAt returns one or many numbers of so many bytes each.
func fixedAt(b []byte, i int, tag uint64, size int) ([]byte, int) {
	if tag&7 == 2 {
		packed, next := BytesAt(b, i)
		if len(packed)%size != 0 {
			return nil, badTruncated
		}
		return packed, next
	}
	if len(b)-i < size {
		return nil, badTruncated
	}
	return b[i : i+size], i + size
}

// Strings reads one element of a list of strings, and reserves capacity for the elements that
// follow.
func Strings[S ~[]E, E ~string](s S, b []byte, i int, tag uint64) (S, int) {
	v, next := StringAt(b, i)
	if next < 0 {
		return s, next
	}
	if len(s) == cap(s) {
		s = slices.Grow(s, 1+CountFields(b[next:], tag))
	}
	return append(s, E(v)), next
}

// Texts is Strings with TextAt.
func Texts[S ~[]E, E ~string](s S, b []byte, i int, tag uint64) (S, int) {
	v, next := TextAt(b, i)
	if next < 0 {
		return s, next
	}
	if len(s) == cap(s) {
		s = slices.Grow(s, 1+CountFields(b[next:], tag))
	}
	return append(s, E(v)), next
}

// Refused returns the error for a field with that tag whose reader returned n, a negative number.
// The message is described as "Receipt 1:Gold 2:Item".
func Refused(message string, tag uint64, n int) error {
	err := Cause(tag, n)
	name, fields, _ := strings.Cut(message, " ")
	_, rest, known := strings.Cut(" "+fields, " "+strconv.FormatUint(tag>>3, 10)+":")
	if !known {
		return err
	}
	field, _, _ := strings.Cut(rest, " ")
	return InField(name+"."+field, err)
}

// Cause is Refused without the name of the field.
func Cause(tag uint64, n int) error {
	if n == badType {
		return WrongType(tag)
	}
	return Error(n)
}
