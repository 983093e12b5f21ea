// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"time"
	"unsafe"
)

// Copy makes the shadow at dst equal to the live value at src, deeply, and
// reuses the shadow's memory. dst is zero or was written by Copy before.
//
// A shadow looks like the document's type but is not one: where the document
// has a map, it may have a pointer to a shadowMap. Only this package may read
// it.
func (p *Plan) Copy(dst, src unsafe.Pointer) {
	if p.flat {
		copyBytes(dst, src, p.Size)
		return
	}
	switch p.Form {
	case FormString:
		*(*string)(dst) = *(*string)(src)
	case FormTime:
		*(*time.Time)(dst) = *(*time.Time)(src)
	case FormStruct:
		for i := range p.leaves {
			p.leaves[i].copy(dst, src)
		}
	case FormArray:
		p.copyElems(dst, src, p.Len)
	case FormBytes, FormSlice:
		p.copySlice((*SliceHeader)(dst), (*SliceHeader)(src))
	case FormMap:
		p.maps.copy(dst, src)
	case FormMessage:
		p.Message.copy(dst, src)
	case FormOneof:
		p.copyOneof((*oneofHeader)(dst), (*oneofHeader)(src))
	default: // FormPointer
		p.copyPointer((*unsafe.Pointer)(dst), *(*unsafe.Pointer)(src))
	}
}

// copy copies one leaf of the structs at dst and src.
func (l *leaf) copy(dst, src unsafe.Pointer) {
	if l.plan == nil {
		copyBytes(at(dst, l.offset), at(src, l.offset), l.size)
	} else {
		l.plan.Copy(at(dst, l.offset), at(src, l.offset))
	}
}

func (p *Plan) copyElems(dst, src unsafe.Pointer, n int) {
	e := p.Elem
	if e.flat {
		copyBytes(dst, src, uintptr(n)*e.Size)
		return
	}
	for i := range n {
		off := uintptr(i) * e.Size
		e.Copy(at(dst, off), at(src, off))
	}
}

func (p *Plan) copySlice(dst, src *SliceHeader) {
	if src.Data == nil {
		*dst = SliceHeader{}
		return
	}
	if dst.Data == nil || dst.Cap < src.Len {
		p.growSlice(dst, src.Len)
	}
	if src.Len < dst.Len {
		p.cutSlice(dst, src.Len)
	}
	dst.Len = src.Len
	p.copyElems(dst.Data, src.Data, src.Len)
}

// cutSlice shortens dst to n elements, and clears the removed ones so that they keep nothing alive.
func (p *Plan) cutSlice(dst *SliceHeader, n int) {
	if !p.Elem.flat {
		reflect.NewAt(p.Type, unsafe.Pointer(dst)).Elem().Slice(n, dst.Len).Clear()
	}
	dst.Len = n
}

// extendSlice extends dst to n elements, with zero values.
func (p *Plan) extendSlice(dst *SliceHeader, n int) {
	if dst.Cap < n {
		p.growSlice(dst, n)
	}
	before := dst.Len
	dst.Len = n
	reflect.NewAt(p.Type, unsafe.Pointer(dst)).Elem().Slice(before, n).Clear()
}

// growSlice gives dst a capacity of at least n. It keeps the old elements, whose memory is reused.
func (p *Plan) growSlice(dst *SliceHeader, n int) {
	room := n
	if dst.Cap > 0 {
		room += n / 4 // it has grown before and will again
	}
	fresh := reflect.MakeSlice(p.Type, dst.Len, room)
	if dst.Data != nil {
		reflect.Copy(fresh, reflect.NewAt(p.Type, unsafe.Pointer(dst)).Elem())
	}
	*dst = SliceHeader{Data: fresh.UnsafePointer(), Len: dst.Len, Cap: room}
}

func (p *Plan) copyPointer(dst *unsafe.Pointer, src unsafe.Pointer) {
	if src == nil {
		*dst = nil
		return
	}
	if *dst == nil {
		p.growPointer(dst)
	}
	p.Elem.Copy(*dst, src)
}

// growPointer makes dst point to a zero value.
func (p *Plan) growPointer(dst *unsafe.Pointer) {
	*dst = reflect.New(p.Elem.Type).UnsafePointer()
}

// copyBytes copies memory without pointers.
func copyBytes(dst, src unsafe.Pointer, n uintptr) {
	copy(unsafe.Slice((*byte)(dst), n), unsafe.Slice((*byte)(src), n))
}
