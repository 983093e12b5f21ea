// SPDX-License-Identifier: MIT

package docfield

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"
)

// A docLayout describes an instantiation of orm.Doc.
type docLayout struct {
	typ reflect.Type // of Data
	// data and loadedAt are the offsets of these fields.
	data, loadedAt uintptr
}

func layoutOf(doc reflect.Type) docLayout {
	data, _ := doc.FieldByName("Data")
	core, _ := doc.FieldByName("core")
	loadedAt, _ := core.Type.FieldByName("loadedAt")
	return docLayout{typ: data.Type, data: data.Offset, loadedAt: core.Offset + loadedAt.Offset}
}

// check reports whether a Doc has data that no save will write, and whether that is because the Doc was copied
// after its load. It costs one comparison for a loaded Doc.
func (l *docLayout) check(doc unsafe.Pointer) (unsaved, copied bool) {
	data, loadedAt := unsafe.Add(doc, l.data), *(*unsafe.Pointer)(unsafe.Add(doc, l.loadedAt))
	switch loadedAt {
	case data:
		return false, false
	case nil:
		return !IsZero(l.typ, data), false
	}
	return Differ(l.typ, data, loadedAt), true
}

func bytesAt(t reflect.Type, value unsafe.Pointer) []byte {
	return unsafe.Slice((*byte)(value), t.Size())
}

// IsZero reports whether the value of type t at an address is zero.
func IsZero(t reflect.Type, value unsafe.Pointer) bool {
	hasBits := slices.ContainsFunc(bytesAt(t, value), func(b byte) bool { return b != 0 })
	return !hasBits || reflect.NewAt(t, value).Elem().IsZero() // the bits may be padding
}

// Differ reports whether a shallow copy of type t no longer equals its original.
func Differ(t reflect.Type, copied, original unsafe.Pointer) bool {
	if bytes.Equal(bytesAt(t, copied), bytesAt(t, original)) {
		return false
	}
	return !reflect.DeepEqual(reflect.NewAt(t, copied).Interface(), reflect.NewAt(t, original).Interface())
}

// A probe finds one orm.Doc in actors of one type, without reflection.
type probe struct {
	docLayout
	name string
	// pointers has the offsets of the pointers that lead to the struct with the Doc, each from the
	// target of the previous one. offset is that of the Doc in that struct.
	pointers []uintptr
	offset   uintptr
}

func probeOf(actor reflect.Type, f Field) probe {
	p, t := probe{docLayout: layoutOf(f.Type), name: f.Name}, actor
	for _, i := range f.index {
		sf := t.Field(i)
		t = sf.Type
		p.offset += sf.Offset
		if t.Kind() == reflect.Pointer {
			p.pointers = append(p.pointers, p.offset)
			t, p.offset = t.Elem(), 0
		}
	}
	return p
}

// find returns the address of the Doc, or nil if a pointer that leads to it is nil.
func (p *probe) find(actor unsafe.Pointer) unsafe.Pointer {
	at := actor
	for _, offset := range p.pointers {
		at = *(*unsafe.Pointer)(unsafe.Add(at, offset))
		if at == nil {
			return nil
		}
	}
	return unsafe.Add(at, p.offset)
}
