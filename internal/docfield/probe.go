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
	docType reflect.Type
	typ     reflect.Type // of Data
	// data and loadedAt are the offsets of these fields.
	data, loadedAt uintptr
}

func layoutOf(doc reflect.Type) docLayout {
	data, _ := doc.FieldByName("Data")
	core, _ := doc.FieldByName("core")
	loadedAt, _ := core.Type.FieldByName("loadedAt")
	return docLayout{docType: doc, typ: data.Type, data: data.Offset, loadedAt: core.Offset + loadedAt.Offset}
}

// check reports whether a Doc has data that no save will write, and whether that is because the Doc was copied
// after its load. It costs one comparison for a loaded Doc.
func (l *docLayout) check(doc unsafe.Pointer) (unsaved, copied bool) {
	data := unsafe.Add(doc, l.data)
	switch *l.originOf(data) {
	case data:
		return false, false
	case nil:
		return !IsZero(l.typ, data), false
	}
	return l.checkCopy(data), true
}

// originOf returns the field loadedAt of the Doc that contains data.
func (l *docLayout) originOf(data unsafe.Pointer) *unsafe.Pointer {
	return (*unsafe.Pointer)(unsafe.Add(data, int(l.loadedAt)-int(l.data)))
}

// checkCopy reports whether a copy of a Doc has changed. A new copy is compared with the loaded Doc. It then gets
// a reference Doc of its own, so that later changes of the loaded Doc do not count as its changes.
func (l *docLayout) checkCopy(data unsafe.Pointer) (hasChanged bool) {
	origin := l.originOf(data)
	loaded := *l.originOf(*origin)
	if loaded == data { // the game has assigned the copy to the loaded Doc again
		*origin = data
		return false
	}
	if Differ(l.typ, data, *origin) {
		return true
	}
	if loaded == *origin {
		reference := unsafe.Add(reflect.New(l.docType).UnsafePointer(), l.data)
		l.copyData(reference, data)
		*l.originOf(reference), *origin = loaded, reference
	}
	return false
}

// discard gives a Doc its last checked value, which is zero unless the Doc is a copy.
func (l *docLayout) discard(doc unsafe.Pointer) {
	data := unsafe.Add(doc, l.data)
	if origin := *l.originOf(data); origin != nil {
		l.copyData(data, origin)
		l.checkCopy(data)
	} else {
		reflect.NewAt(l.typ, data).Elem().SetZero()
	}
}

func (l *docLayout) copyData(to, from unsafe.Pointer) {
	reflect.NewAt(l.typ, to).Elem().Set(reflect.NewAt(l.typ, from).Elem())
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
