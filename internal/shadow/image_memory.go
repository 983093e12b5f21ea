// SPDX-License-Identifier: MIT

// The memory that an Image keeps from one capture to the next.

package shadow

import (
	"reflect"
	"unsafe"
)

// bulkCopyFrom is the number of values from which one copy repays the allocation of its slice headers.
const bulkCopyFrom = 16

// imageMemory has the copies of a reused Image, by their type.
type imageMemory map[reflect.Type]*arena

// An arena hands out the elements of a slice.
type arena struct {
	values reflect.Value
	used   int
	// wanted counts the elements of the present capture, including those of outgrown slices.
	wanted int
}

// take returns a slice, and the index from which it has n elements for the caller.
func (m imageMemory) take(typ reflect.Type, n int) (values reflect.Value, first int) {
	a := m[typ]
	if a == nil {
		a = new(arena)
		m[typ] = a
	}
	a.wanted += n
	if !a.values.IsValid() || a.used+n > a.values.Len() {
		size := a.wanted + a.wanted/2
		a.values, a.used = reflect.MakeSlice(reflect.SliceOf(typ), size, size), 0
	}
	a.used += n
	return a.values, a.used - n
}

// slice returns n elements with arbitrary values. If m is nil, they are new.
func (m imageMemory) slice(typ reflect.Type, n int) reflect.Value {
	if m == nil {
		return reflect.MakeSlice(reflect.SliceOf(typ), n, n)
	}
	values, first := m.take(typ, n)
	return values.Slice(first, first+n)
}

// copyOf returns a shallow copy of n values. m may be nil.
func (m imageMemory) copyOf(r *reach, live unsafe.Pointer, n int) unsafe.Pointer {
	if m == nil {
		return shallowCopy(r, live, n)
	}
	values, first := m.take(r.typ, n)
	saved, size := at(values.UnsafePointer(), uintptr(first)*r.typ.Size()), r.typ.Size()
	switch {
	case r.pointerFree:
		copy(unsafe.Slice((*byte)(saved), uintptr(n)*size), unsafe.Slice((*byte)(live), uintptr(n)*size))
	case n >= bulkCopyFrom:
		reflect.Copy(values.Slice(first, first+n), reflect.SliceAt(r.typ, live, n))
	default:
		for i := range n {
			values.Index(first + i).Set(reflect.NewAt(r.typ, at(live, uintptr(i)*size)).Elem())
		}
	}
	return saved
}

// Borrow is Capture with the memory of an image that was passed to Return, so that repeated images of
// a large value allocate almost nothing. The garbage collector frees that memory while it is unused.
func (p *Plan) Borrow(live unsafe.Pointer) *Image {
	im, isReused := p.images.Get().(*Image)
	if !isReused {
		im = &Image{memory: imageMemory{}}
	}
	if !im.block(p.reach, live, 1, 0) {
		return nil
	}
	return im
}

// Return ends the use of a result of Borrow, which may be nil.
func (p *Plan) Return(im *Image) {
	if im == nil {
		return
	}
	im.blocks, im.maps, im.extensions = im.blocks[:0], im.maps[:0], nil
	clear(im.visited)
	for _, a := range im.memory {
		a.used, a.wanted = 0, 0
	}
	p.images.Put(im)
}
