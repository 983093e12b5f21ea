// SPDX-License-Identifier: MIT

package main

import (
	"encoding/binary"
	"fmt"
	"math"
)

// The types of MessagePack that the game uses. A fixed type has its size in the low bits.
const (
	packFixedMap    = 0x80
	packFixedArray  = 0x90
	packFixedString = 0xa0
	packNil         = 0xc0
	packFloat64     = 0xcb
	packUint8       = 0xcc
	packUint16      = 0xcd
	packUint32      = 0xce
	packMap16       = 0xde
)

// pack appends a string of up to 31 bytes, a positive int32 or a float32 in MessagePack.
func pack(b []byte, value any) []byte {
	switch v := value.(type) {
	case string:
		return append(append(b, packFixedString+byte(len(v))), v...)
	case int32:
		return binary.BigEndian.AppendUint32(append(b, packUint32), uint32(v))
	case float32:
		return binary.BigEndian.AppendUint64(append(b, packFloat64), math.Float64bits(float64(v)))
	}
	panic(fmt.Sprintf("cannot pack a %T", value))
}

// packObject appends a map of up to 15 members.
func packObject(b []byte, keysAndValues ...any) []byte {
	b = append(b, packFixedMap+byte(len(keysAndValues)/2))
	for _, v := range keysAndValues {
		b = pack(b, v)
	}
	return b
}

func unpackObject(data []byte) map[string]any {
	r := reader{data}
	return r.packed().(map[string]any)
}

// A reader consumes a message. It panics on a malformed one, which fails the sample.
type reader struct{ rest []byte }

func (r *reader) take(n int) []byte {
	part := r.rest[:n]
	r.rest = r.rest[n:]
	return part
}

func (r *reader) byte() byte { return r.take(1)[0] }

// float32 reads a number in little-endian order.
func (r *reader) float32() float32 {
	return math.Float32frombits(binary.LittleEndian.Uint32(r.take(4)))
}

// uint16 reads a number in little-endian order.
func (r *reader) uint16() int { return int(binary.LittleEndian.Uint16(r.take(2))) }

// index reads a reference or an index of a Colyseus schema. Unlike MessagePack, it is little-endian.
func (r *reader) index() int {
	first := r.byte()
	switch first {
	case packUint8:
		return int(r.byte())
	case packUint16:
		return r.uint16()
	}
	return int(first)
}

// packed reads a value in MessagePack. All numbers become float64.
func (r *reader) packed() any {
	first := r.byte()
	switch {
	case first < packFixedMap:
		return float64(first)
	case first < packFixedArray:
		return r.members(int(first - packFixedMap))
	case first >= packFixedString && first < packNil:
		return string(r.take(int(first - packFixedString)))
	case first == packUint8:
		return float64(r.byte())
	case first == packUint16:
		return float64(binary.BigEndian.Uint16(r.take(2)))
	case first == packUint32:
		return float64(binary.BigEndian.Uint32(r.take(4)))
	case first == packFloat64:
		return math.Float64frombits(binary.BigEndian.Uint64(r.take(8)))
	case first == packMap16:
		return r.members(int(binary.BigEndian.Uint16(r.take(2))))
	}
	panic(fmt.Sprintf("unexpected MessagePack type %#x", first))
}

func (r *reader) members(count int) map[string]any {
	object := make(map[string]any, count)
	for range count {
		key := r.packed().(string)
		object[key] = r.packed()
	}
	return object
}
