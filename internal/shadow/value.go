// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/binary"
	"math"
	"reflect"
	"time"
	"unsafe"
)

// A value describes the wire encoding of a type. The encoding is that of protobuf, with special
// fields inside collections:
//
//	struct         group of its fields that changed
//	map            group of fieldKey, then fieldValue; or fieldGone, the key of a removed entry
//	slice, array   group of fieldLength after it shrank, fieldIndex if not the next, fieldValue
//	slice          also fieldRemove and fieldInsert, see Sight.WithListEdits
//	pointer        varint 0 for nil; else a struct, or a group of fieldValue
type value struct {
	plan    *Plan
	kind    kind
	edits   bool     // kindSlice: may be written with fieldRemove and fieldInsert
	steps   float64  // kindSteps, kindPack: steps per unit
	members []member // kindStruct
	key     *value   // kindMap
	elem    *value   // kindArray, kindSlice, kindMap, kindPointer
}

type kind uint8

const (
	kindBool kind = iota
	kindUint
	kindInt
	kindFloat
	kindSteps // a float as a whole number of steps
	kindPack  // 2 to 4 floats, each as 16 bits of steps from 0
	kindText
	kindTime
	kindBytes
	kindStruct
	kindArray
	kindSlice
	kindMap
	kindPointer
)

var kindOf = [...]kind{
	FormBool: kindBool, FormInt: kindInt, FormUint: kindUint, FormFloat: kindFloat, FormString: kindText,
	FormTime: kindTime, FormBytes: kindBytes, FormStruct: kindStruct, FormArray: kindArray, FormSlice: kindSlice,
	FormMap: kindMap, FormPointer: kindPointer,
}

// The wire types of protobuf that are used, and the numbers of fields in collections.
const (
	wireVarint = 0
	wire64     = 1
	wireBytes  = 2
	wireOpen   = 3
	wireClose  = 4
	wire32     = 5

	fieldKey    = 1 << 3
	fieldLength = 1 << 3
	fieldIndex  = 2 << 3
	fieldValue  = 3 << 3
	fieldGone   = 4 << 3
	fieldRemove = 5 << 3 // this many elements at the index
	fieldInsert = 6 << 3 // this many zero elements at the index; a fieldValue follows for each
)

// wire returns the wire type of plain values.
func (v *value) wire() uint64 {
	switch v.kind {
	case kindFloat:
		if v.plan.Size == 4 {
			return wire32
		}
		return wire64
	case kindPack:
		if v.plan.Len == 2 {
			return wire32
		}
		return wire64
	case kindText, kindBytes:
		return wireBytes
	case kindStruct, kindArray, kindSlice, kindMap, kindPointer: // except that a nil pointer is a varint
		return wireOpen
	}
	return wireVarint
}

// appendTag appends a tag, which has one byte in most cases.
func appendTag(b []byte, tag uint64) []byte {
	if tag < 0x80 {
		return append(b, byte(tag))
	}
	return binary.AppendUvarint(b, tag)
}

// plain appends the scalar value at x with its tag.
func (v *value) plain(b []byte, tag uint64, x unsafe.Pointer) []byte {
	if v.kind == kindPack {
		return v.appendPack(b, tag, v.pack(x))
	}
	b = appendTag(b, tag|v.wire())
	switch v.kind {
	case kindBool, kindUint:
		return binary.AppendUvarint(b, v.plan.Bits(x))
	case kindInt:
		return binary.AppendVarint(b, v.plan.Int(x))
	case kindFloat:
		if v.plan.Size == 4 {
			return binary.LittleEndian.AppendUint32(b, *(*uint32)(x))
		}
		return binary.LittleEndian.AppendUint64(b, *(*uint64)(x))
	case kindSteps:
		return binary.AppendVarint(b, v.toSteps(x))
	case kindText:
		return appendText(b, *(*string)(x))
	case kindTime:
		t := (*time.Time)(x)
		if t.IsZero() {
			return append(b, 0)
		}
		ms := t.UnixMilli()
		return binary.AppendUvarint(b, uint64(ms<<1^ms>>63)+1)
	}
	h := (*SliceHeader)(x) // kindBytes
	return append(binary.AppendUvarint(b, uint64(h.Len)), unsafe.Slice((*byte)(h.Data), h.Len)...)
}

// maxSteps is the limit up to which a float64, JavaScript's number type, represents integers
// exactly.
const maxSteps = 1 << 53

// toSteps converts the float at x to a whole number of steps. NaN becomes 0, and values out of
// range are clamped.
func (v *value) toSteps(x unsafe.Pointer) int64 {
	f, _ := v.plan.Float(x)
	f = math.RoundToEven(f * v.steps)
	if f != f {
		return 0
	}
	return int64(min(max(f, -maxSteps), maxSteps))
}

// clamps reports whether a float at x is NaN or out of the range of toSteps or pack.
func (v *value) clamps(x unsafe.Pointer) bool {
	if v.kind == kindSteps {
		f, _ := v.plan.Float(x)
		return !(math.Abs(f*v.steps) <= maxSteps)
	}
	for i := range v.plan.Len {
		f, _ := v.plan.Elem.Float(at(x, uintptr(i)*v.plan.Elem.Size))
		if f *= v.steps; !(f > -0.5 && f < math.MaxUint16+0.5) {
			return true
		}
	}
	return false
}

// A Clamp is a field whose value clients cannot receive.
type Clamp struct {
	Path     string
	Value    any
	Min, Max float64
}

// Clamped returns the first field of the struct at live that is NaN, or out of the range of its step or pack.
func (s *Sight) Clamped(live unsafe.Pointer) (Clamp, bool) {
	for i := range s.spots {
		t := &s.spots[i]
		isQuantized := t.kind == kindSteps || t.kind == kindPack
		if !isQuantized || !t.v.clamps(at(live, t.offset)) {
			continue
		}
		c := Clamp{Path: s.details[i].Path, Max: math.MaxUint16 / t.v.steps}
		if t.kind == kindSteps {
			c.Min, c.Max = -maxSteps/t.v.steps, maxSteps/t.v.steps
		}
		if !s.details[i].Secret {
			c.Value = reflect.NewAt(t.v.plan.Type, at(live, t.offset)).Elem().Interface()
		}
		return c, true
	}
	return Clamp{}, false
}

// pack converts each float of the array at x to 16 bits of steps, with the first in the lowest
// bits. NaN becomes 0, and values out of range are clamped.
func (v *value) pack(x unsafe.Pointer) (packed uint64) {
	if v.plan.Size == 8 && v.plan.Len == 2 {
		return uint64(packPlace((*[2]float32)(x), float32(v.steps)))
	}
	for i := range v.plan.Len {
		f, _ := v.plan.Elem.Float(at(x, uintptr(i)*v.plan.Elem.Size))
		f = f*v.steps + 0.5
		if !(f >= 1) { // NaN, too
			continue
		}
		packed |= uint64(min(f, math.MaxUint16)) << (16 * i)
	}
	return packed
}

func packPlace(place *[2]float32, per float32) uint32 {
	return pack16(place[0]*per) | pack16(place[1]*per)<<16
}

func pack16(f float32) uint32 {
	switch f += 0.5; {
	case f >= math.MaxUint16:
		return math.MaxUint16
	case f >= 1:
		return uint32(f)
	}
	return 0 // NaN, too
}

// appendPack appends what pack has returned, with its tag.
func (v *value) appendPack(b []byte, tag, packed uint64) []byte {
	b = appendTag(b, tag|v.wire())
	if v.plan.Len == 2 {
		return binary.LittleEndian.AppendUint32(b, uint32(packed))
	}
	return binary.LittleEndian.AppendUint64(b, packed)
}

// diff appends the changes that turn the shadow at y into the live value at x, and updates the
// shadow. It always writes the field, so callers skip unchanged values. tag is the field number <<
// 3.
func (v *value) diff(b []byte, tag uint64, x, y unsafe.Pointer) []byte {
	if v.kind < kindStruct {
		v.plan.Copy(y, x)
		return v.plain(b, tag, x)
	}
	if v.kind == kindPointer && *(*unsafe.Pointer)(x) == nil {
		*(*unsafe.Pointer)(y) = nil
		return append(appendTag(b, tag|wireVarint), 0)
	}
	b = appendTag(b, tag|wireOpen)
	switch v.kind {
	case kindStruct:
		b = v.diffMembers(b, x, y)
	case kindPointer:
		b = v.diffPointer(b, *(*unsafe.Pointer)(x), (*unsafe.Pointer)(y))
	case kindArray:
		b, _ = v.diffElems(b, x, y, v.plan.Len)
	case kindSlice:
		b = v.diffSlice(b, (*SliceHeader)(x), (*SliceHeader)(y))
	case kindMap:
		b = v.plan.maps.diff(b, v, x, y, nil)
	}
	return appendTag(b, tag|wireClose)
}

func (v *value) diffMembers(b []byte, x, y unsafe.Pointer) []byte {
	for i := range v.members {
		m := &v.members[i]
		p, q := at(x, m.offset), at(y, m.offset)
		if !m.v.plan.Equal(p, q) {
			b = m.v.diff(b, m.number<<3, p, q)
		}
	}
	return b
}

func (v *value) diffPointer(b []byte, x unsafe.Pointer, y *unsafe.Pointer) []byte {
	fresh := *y == nil
	if fresh {
		v.plan.growPointer(y)
	}
	if v.elem.kind == kindStruct {
		return v.elem.diffMembers(b, x, *y)
	}
	if fresh || !v.elem.plan.Equal(x, *y) {
		b = v.elem.diff(b, fieldValue, x, *y)
	}
	return b
}

// diffElems appends those of the first n elements that differ. next is the index that the
// reader expects after them.
func (v *value) diffElems(b []byte, x, y unsafe.Pointer, n int) (out []byte, next int) {
	size := v.elem.plan.Size
	for i := range n {
		p, q := at(x, uintptr(i)*size), at(y, uintptr(i)*size)
		if v.elem.plan.Equal(p, q) {
			continue
		}
		if i != next {
			b = binary.AppendUvarint(append(b, fieldIndex), uint64(i))
		}
		b, next = v.elem.diff(b, fieldValue, p, q), i+1
	}
	return b, next
}

func (v *value) diffSlice(b []byte, x, y *SliceHeader) []byte {
	if a := (alignment{elem: v.elem.plan, live: x, shadow: y}); v.edits && a.pays() {
		return v.diffEdits(b, a)
	}
	if x.Len < y.Len {
		b = binary.AppendUvarint(append(b, fieldLength), uint64(x.Len))
		v.plan.cutSlice(y, x.Len)
	}
	b, next := v.diffElems(b, x.Data, y.Data, y.Len)
	if x.Len > y.Len {
		before := y.Len
		v.plan.extendSlice(y, x.Len)
		if next != before {
			b = binary.AppendUvarint(append(b, fieldIndex), uint64(before))
		}
		for i := before; i < x.Len; i++ { // including zero elements, because the reader appends only what it receives
			off := uintptr(i) * v.elem.plan.Size
			b = v.elem.diff(b, fieldValue, at(x.Data, off), at(y.Data, off))
		}
	}
	if x.Data == nil {
		*y = SliceHeader{}
	} else if y.Data == nil {
		v.plan.growSlice(y, 0)
	}
	return b
}
