// SPDX-License-Identifier: MIT

package shadow

import (
	"time"
	"unsafe"
)

// SliceHeader is a slice as the runtime lays it out. Writing Data through it
// has a write barrier, because the field is a pointer.
type SliceHeader struct {
	Data     unsafe.Pointer
	Len, Cap int
}

// Equal reports whether the live value at a equals the shadow at b. It
// allocates nothing, except for protobuf extensions and lazy fields. b must have been written by p.Copy.
func (p *Plan) Equal(a, b unsafe.Pointer) bool {
	if p.flat {
		return sameBytes(a, b, p.Size)
	}
	switch p.Form {
	case FormString:
		return *(*string)(a) == *(*string)(b)
	case FormTime:
		return SameTime((*time.Time)(a), (*time.Time)(b))
	case FormStruct:
		return p.equalStruct(a, b)
	case FormArray:
		return p.equalElems(a, b, p.Len)
	case FormBytes, FormSlice:
		x, y := (*SliceHeader)(a), (*SliceHeader)(b)
		if x.Len != y.Len || (x.Data == nil) != (y.Data == nil) {
			return false
		}
		return p.equalElems(x.Data, y.Data, x.Len)
	case FormMap:
		return p.maps.equal(a, b)
	case FormMessage:
		return p.Message.equal(a, b)
	case FormOneof:
		return p.equalOneof((*oneofHeader)(a), (*oneofHeader)(b))
	default: // FormPointer
		x, y := *(*unsafe.Pointer)(a), *(*unsafe.Pointer)(b)
		if x == nil || y == nil {
			return x == y
		}
		return p.Elem.Equal(x, y)
	}
}

func (p *Plan) equalStruct(a, b unsafe.Pointer) bool {
	for i := range p.steps {
		if !p.steps[i].equal(a, b) {
			return false
		}
	}
	return true
}

// equal compares one step of the structs at a and b.
func (s *step) equal(a, b unsafe.Pointer) bool {
	x, y := at(a, s.offset), at(b, s.offset)
	if s.deep != nil {
		return s.deep.Equal(x, y)
	}
	return sameBytes(x, y, s.size) || !s.exact && equalLeaves(s.leaves, a, b)
}

// equalLeaves compares the leaves of a run whose bytes differ. The run may still be equal: strings
// may have moved, times may have been normalized, and padding does not count.
func equalLeaves(leaves []leaf, a, b unsafe.Pointer) bool {
	for i := range leaves {
		l := &leaves[i]
		x, y := at(a, l.offset), at(b, l.offset)
		if l.plan == nil {
			if !sameBytes(x, y, l.size) {
				return false
			}
		} else if !l.plan.Equal(x, y) {
			return false
		}
	}
	return true
}

func (p *Plan) equalElems(a, b unsafe.Pointer, n int) bool {
	if n == 0 {
		return true
	}
	e := p.Elem
	if e.quick {
		if sameBytes(a, b, uintptr(n)*e.Size) {
			return true
		}
		if e.flat {
			return false
		}
	}
	for i := range n {
		off := uintptr(i) * e.Size
		if !e.Equal(at(a, off), at(b, off)) {
			return false
		}
	}
	return true
}

// sameBytes compares n bytes of memory.
func sameBytes(a, b unsafe.Pointer, n uintptr) bool {
	return unsafe.String((*byte)(a), int(n)) == unsafe.String((*byte)(b), int(n))
}

// SameTime reports whether two times are stored the same way: same instant,
// same offset, same zone. Monotonic clock readings do not count.
func SameTime(a, b *time.Time) bool {
	if *a == *b { // identical representation is the fast path
		return true
	}
	if !a.Equal(*b) {
		return false
	}
	if a.Location() == b.Location() {
		return true
	}
	_, x := a.Zone()
	_, y := b.Zone()
	return x == y && zoneName(a) == zoneName(b)
}

// zoneName returns the name that distinguishes zones with equal offsets.
// time.Local is stored as its offset and has none.
func zoneName(t *time.Time) string {
	if t.Location() == time.Local {
		return ""
	}
	return t.Location().String()
}
