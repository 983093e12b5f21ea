// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"time"
	"unsafe"
)

// ErrWire is returned by Apply for bytes that Diff cannot have written.
var ErrWire = errors.New("changes do not match the value's type")

// Apply applies changes, written by Diff, to the value at x, which has the type of s. It skips
// unknown fields, because the sender may be newer. After an error the value is partly changed.
func (s *Sight) Apply(x unsafe.Pointer, changes []byte) error {
	r := reader{b: changes}
	r.members(s.root, x, 0)
	return r.err
}

// ApplyRecord is like Apply for changes that end with a zero byte or, if one is true, after their
// first field. It returns the remaining bytes. If earlier changes were lost, the resulting value is
// wrong, but no error is returned.
func (s *Sight) ApplyRecord(x unsafe.Pointer, b []byte, one bool) (rest []byte, err error) {
	r := reader{b: b, ends: true}
	if !one {
		r.members(s.root, x, 0)
	} else if tag, ok := r.next(0); ok {
		r.field(s.root, x, tag)
	}
	return r.b, r.err
}

// A reader decodes changes. After an error, b is empty and all reads return zero.
type reader struct {
	b    []byte
	ends bool // the outermost fields end with a zero byte, not at the end of b
	err  error
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrWire, fmt.Sprintf(format, args...))
	}
	r.b = nil
}

func (r *reader) uvarint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.fail("truncated or overlong number")
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) bytes(n uint64) []byte {
	if n > uint64(len(r.b)) {
		r.fail("%d bytes are announced, %d left", n, len(r.b))
		return nil
	}
	out := r.b[:n]
	r.b = r.b[n:]
	return out
}

// next returns the tag of the next field, or false at the end of the group. end is the tag that
// closes the group, or 0 for the outermost fields.
func (r *reader) next(end uint64) (tag uint64, ok bool) {
	if len(r.b) == 0 {
		if end != 0 || r.ends {
			r.fail("unterminated group")
		}
		return 0, false
	}
	tag = r.uvarint()
	return tag, r.err == nil && tag != end
}

// skip passes over the value of an unknown field.
func (r *reader) skip(tag uint64, depth int) {
	switch tag & 7 {
	case wireVarint:
		r.uvarint()
	case wire64:
		r.bytes(8)
	case wire32:
		r.bytes(4)
	case wireBytes:
		r.bytes(r.uvarint())
	case wireOpen:
		if depth > 100 {
			r.fail("groups are nested more than 100 deep")
			return
		}
		for {
			inner, ok := r.next(tag + 1)
			if !ok {
				return
			}
			r.skip(inner, depth+1)
		}
	default:
		r.fail("tag %d", tag)
	}
}

func (r *reader) members(v *value, x unsafe.Pointer, end uint64) {
	for {
		tag, ok := r.next(end)
		if !ok {
			return
		}
		r.field(v, x, tag)
	}
}

// field decodes the field with the given tag into the struct at x.
func (r *reader) field(v *value, x unsafe.Pointer, tag uint64) {
	if m := v.member(tag >> 3); m != nil && m.v.takes(tag) {
		r.value(m.v, tag, at(x, m.offset))
	} else {
		r.skip(tag, 0)
	}
}

func (v *value) member(number uint64) *member {
	for i := range v.members {
		if v.members[i].number == number {
			return &v.members[i]
		}
	}
	return nil
}

// takes reports whether the wire type of tag is valid for v.
func (v *value) takes(tag uint64) bool {
	switch {
	case v.kind < kindStruct:
		return tag&7 == v.wire()
	case v.kind == kindPointer && tag&7 == wireVarint:
		return true
	}
	return tag&7 == wireOpen
}

// value decodes the value that follows tag into x.
func (r *reader) value(v *value, tag uint64, x unsafe.Pointer) {
	switch v.kind {
	case kindStruct:
		r.members(v, x, tag+1)
	case kindPointer:
		r.pointer(v, tag, (*unsafe.Pointer)(x))
	case kindArray, kindSlice:
		r.elems(v, tag+1, x)
	case kindMap:
		r.entries(v, tag+1, reflect.NewAt(v.plan.Type, x).Elem())
	default:
		r.plain(v, x)
	}
}

func (r *reader) plain(v *value, x unsafe.Pointer) {
	switch v.kind {
	case kindBool, kindUint:
		r.number(v, x, r.uvarint())
	case kindInt:
		r.number(v, x, uint64(unzigzag(r.uvarint())))
	case kindFloat:
		if b := r.bytes(uint64(v.plan.Size)); len(b) == 4 {
			v.plan.SetBits(x, uint64(binary.LittleEndian.Uint32(b)))
		} else if len(b) == 8 {
			v.plan.SetBits(x, binary.LittleEndian.Uint64(b))
		}
	case kindSteps:
		reflect.NewAt(v.plan.Type, x).Elem().SetFloat(float64(unzigzag(r.uvarint())) / v.steps)
	case kindPack:
		r.unpack(v, x)
	case kindText:
		*(*string)(x) = string(r.bytes(r.uvarint()))
	case kindTime:
		*(*time.Time)(x) = time.Time{}
		if ms := r.uvarint(); ms != 0 {
			*(*time.Time)(x) = time.UnixMilli(unzigzag(ms - 1)).UTC()
		}
	case kindBytes:
		reflect.NewAt(v.plan.Type, x).Elem().SetBytes([]byte(string(r.bytes(r.uvarint()))))
	}
}

func (r *reader) unpack(v *value, x unsafe.Pointer) {
	size := uint64(4)
	if v.wire() == wire64 {
		size = 8
	}
	b := r.bytes(size)
	for i := 0; i < v.plan.Len && len(b) > 2*i; i++ {
		f := float64(binary.LittleEndian.Uint16(b[2*i:])) / v.steps
		if e := at(x, uintptr(i)*v.plan.Elem.Size); v.plan.Elem.Size == 4 {
			*(*float32)(e) = float32(f)
		} else {
			*(*float64)(e) = f
		}
	}
}

func (r *reader) number(v *value, x unsafe.Pointer, n uint64) {
	if v.kind == kindBool && n > 1 || v.kind != kindBool && !v.plan.Fits(int64(n)) && (v.kind == kindInt || v.plan.Size < 8) {
		r.fail("%d does not fit into %s", n, v.plan.Type)
		return
	}
	v.plan.SetBits(x, n)
}

func unzigzag(u uint64) int64 { return int64(u>>1) ^ -int64(u&1) }

func (r *reader) pointer(v *value, tag uint64, x *unsafe.Pointer) {
	if tag&7 == wireVarint {
		if r.uvarint() != 0 {
			r.fail("a pointer that is neither nil nor a value")
		}
		*x = nil
		return
	}
	if *x == nil {
		v.plan.growPointer(x)
	}
	if v.elem.kind == kindStruct {
		r.members(v.elem, *x, tag+1)
		return
	}
	for {
		inner, ok := r.next(tag + 1)
		if !ok {
			return
		}
		if inner>>3 != fieldValue>>3 || !v.elem.takes(inner) {
			r.skip(inner, 0)
			continue
		}
		r.value(v.elem, inner, *x)
	}
}

func (r *reader) elems(v *value, end uint64, x unsafe.Pointer) {
	list := reflect.NewAt(v.plan.Type, x).Elem()
	for i := 0; ; {
		tag, ok := r.next(end)
		switch {
		case !ok:
			return
		case tag == fieldLength && v.kind == kindSlice:
			n := r.index(list.Len())
			list.Slice(n, list.Len()).Clear()
			list.SetLen(n)
			i = min(i, n)
		case tag == fieldRemove && v.kind == kindSlice:
			removeElems(list, i, r.index(list.Len()-i))
		case tag == fieldInsert && v.kind == kindSlice:
			if n := r.uvarint(); n > uint64(len(r.b)) {
				r.fail("%d elements are inserted, %d bytes left", n, len(r.b))
			} else {
				insertElems(list, i, int(n))
			}
		case tag == fieldIndex && v.kind == kindArray:
			i = int(min(r.uvarint(), uint64(list.Len())))
		case v.kind == kindArray && i == list.Len(): // the server's array is longer
			r.skip(tag, 0)
		case tag == fieldIndex:
			i = r.index(list.Len())
		case tag>>3 == fieldValue>>3 && v.elem.takes(tag):
			if i == list.Len() {
				list.Set(reflect.Append(list, reflect.Zero(list.Type().Elem())))
			}
			r.value(v.elem, tag, list.Index(i).Addr().UnsafePointer())
			i++
		default:
			r.skip(tag, 0)
		}
	}
}

func removeElems(list reflect.Value, at, n int) {
	end := list.Len()
	reflect.Copy(list.Slice(at, end), list.Slice(at+n, end))
	list.Slice(end-n, end).Clear()
	list.SetLen(end - n)
}

func insertElems(list reflect.Value, at, n int) {
	end := list.Len()
	list.Grow(n)
	list.SetLen(end + n)
	reflect.Copy(list.Slice(at+n, end+n), list.Slice(at, end))
	list.Slice(at, at+n).Clear()
}

// index reads an index into a list of n elements. A larger index is an error, except in a record:
// earlier records may have been lost, so the index is clamped to n.
func (r *reader) index(n int) int {
	i := r.uvarint()
	if i > uint64(n) && !r.ends {
		r.fail("index %d in a list of %d", i, n)
	}
	return int(min(i, uint64(n)))
}

func (r *reader) entries(v *value, end uint64, m reflect.Value) {
	key, elem := reflect.New(m.Type().Key()), reflect.New(m.Type().Elem())
	for {
		tag, ok := r.next(end)
		switch {
		case !ok:
			return
		case tag == fieldKey|v.key.wire():
			r.plain(v.key, key.UnsafePointer())
			elem.Elem().SetZero()
			if was := m.MapIndex(key.Elem()); was.IsValid() {
				elem.Elem().Set(was)
			}
		case tag == fieldGone|v.key.wire():
			r.plain(v.key, key.UnsafePointer())
			m.SetMapIndex(key.Elem(), reflect.Value{})
		case tag>>3 == fieldValue>>3 && v.elem.takes(tag):
			r.value(v.elem, tag, elem.UnsafePointer())
			if m.IsNil() {
				m.Set(reflect.MakeMap(m.Type()))
			}
			m.SetMapIndex(key.Elem(), elem.Elem())
		default:
			r.skip(tag, 0)
		}
	}
}
