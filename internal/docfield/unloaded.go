// SPDX-License-Identifier: MIT

package docfield

import (
	"reflect"
	"unsafe"
)

// Probe reads the state of one orm.Doc in actors of one type, at the cost of one load if the Doc is loaded.
type Probe struct {
	// Name is Field.Name.
	Name string
	// pointers has the offsets of the pointers that lead to the struct with the Doc, each from the
	// target of the previous one. data and owner are offsets in that struct.
	pointers    []uintptr
	data, owner uintptr
	typ         reflect.Type // of the data
}

// ownerField is the pointer in an orm.Doc that is nil unless the Doc is loaded.
const ownerField = "unit"

// Probes returns a Probe for each orm.Doc among the fields of a pointer type.
func Probes(actor reflect.Type, fields []Field) (probes []Probe) {
	for _, f := range fields {
		owner, ok := f.Type.FieldByName(ownerField)
		if !f.Persistent || !ok {
			continue
		}
		p, t, offset := Probe{Name: f.Name, typ: f.Data}, actor.Elem(), uintptr(0)
		for _, i := range f.index {
			sf := t.Field(i)
			t, offset = sf.Type, offset+sf.Offset
			if t.Kind() == reflect.Pointer {
				p.pointers = append(p.pointers, offset)
				t, offset = t.Elem(), 0
			}
		}
		data, _ := f.Type.FieldByName("Data")
		p.data, p.owner = offset+data.Offset, offset+owner.Offset
		probes = append(probes, p)
	}
	return probes
}

// ChangedWithoutLoad reports whether the Doc in an actor's struct is not loaded, although its data
// differs from the zero value.
func (p *Probe) ChangedWithoutLoad(actor unsafe.Pointer) bool {
	at := actor
	for _, offset := range p.pointers {
		at = *(*unsafe.Pointer)(unsafe.Add(at, offset))
		if at == nil {
			return false
		}
	}
	if *(*unsafe.Pointer)(unsafe.Add(at, p.owner)) != nil {
		return false
	}
	data := unsafe.Add(at, p.data)
	for _, b := range unsafe.Slice((*byte)(data), p.typ.Size()) {
		if b != 0 {
			return !reflect.NewAt(p.typ, data).Elem().IsZero() // the byte may be padding
		}
	}
	return false
}
