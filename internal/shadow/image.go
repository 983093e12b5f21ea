// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"unsafe"
)

// An Image is a before-image of a value: a shallow copy of the value and of every slice, map and
// pointer target that its stored fields lead to.
//
// Restoring from a deep copy would be wrong. After "a.Worn = a.Bag[3]" it would write the old
// a.Worn into the item in the bag, and after "a.Worn = template" into memory that others share. An
// Image writes only to the memory that it was taken from, so pointers keep their identity.
type Image struct {
	blocks []blockImage
	maps   []mapImage
}

// blockImage is a run of values. live and saved are slices of the same type and length.
type blockImage struct {
	live, saved reflect.Value
	size        uintptr
}

// mapImage is a map with its entries, in two slices.
type mapImage struct{ live, keys, values reflect.Value }

// maxImageDepth limits the nesting of references, so that a cycle is not a stack overflow.
const maxImageDepth = 2000

// Capture returns an image of the value at live, or nil if the value contains a cycle.
func (p *Plan) Capture(live unsafe.Pointer) *Image {
	im := new(Image)
	if !im.block(p, live, 1, 0) {
		return nil
	}
	return im
}

// block adds n values and the memory that they refer to.
func (im *Image) block(p *Plan, first unsafe.Pointer, n, depth int) bool {
	if first == nil || n == 0 || p.Size == 0 {
		return true
	}
	live := reflect.SliceAt(p.Type, first, n)
	saved := reflect.MakeSlice(live.Type(), n, n)
	reflect.Copy(saved, live)
	im.blocks = append(im.blocks, blockImage{live, saved, uintptr(n) * p.Size})
	return im.references(p, first, n, depth+1)
}

// references adds the memory that n values refer to.
func (im *Image) references(p *Plan, first unsafe.Pointer, n, depth int) bool {
	if p.quick {
		return true
	}
	ok := depth <= maxImageDepth
	for i := 0; ok && i < n; i++ {
		value := at(first, uintptr(i)*p.Size)
		switch p.Form {
		case FormStruct:
			for j := range p.steps {
				s := &p.steps[j]
				ok = ok && (s.deep == nil || im.references(s.deep, at(value, s.offset), 1, depth))
			}
		case FormArray:
			ok = im.references(p.Elem, value, p.Len, depth)
		case FormBytes, FormSlice:
			h := (*SliceHeader)(value)
			ok = im.block(p.Elem, h.Data, h.Len, depth)
		case FormMap:
			ok = im.mapping(p, value, depth)
		default: // FormPointer
			ok = im.block(p.Elem, *(*unsafe.Pointer)(value), 1, depth)
		}
	}
	return ok
}

func (im *Image) mapping(p *Plan, slot unsafe.Pointer, depth int) bool {
	header := *(*unsafe.Pointer)(slot) // a copy: the slot may get another map
	if header == nil {
		return true
	}
	live := reflect.NewAt(p.Type, unsafe.Pointer(&header)).Elem()
	n := live.Len()
	m := mapImage{live, reflect.MakeSlice(reflect.SliceOf(p.Key.Type), n, n), reflect.MakeSlice(p.maps.slab, n, n)}
	for i, entries := 0, live.MapRange(); entries.Next(); i++ {
		m.keys.Index(i).SetIterKey(entries)
		m.values.Index(i).SetIterValue(entries)
	}
	im.maps = append(im.maps, m)
	return im.references(p.Elem, m.values.UnsafePointer(), n, depth+1)
}

// Restore undoes all changes since Capture. Fields that are not stored get their old values too,
// but the memory that they refer to is not restored. Unchanged memory is not written, so other
// goroutines may read it meanwhile.
func (im *Image) Restore() {
	for _, b := range im.blocks {
		if !sameBytes(b.live.UnsafePointer(), b.saved.UnsafePointer(), b.size) {
			reflect.Copy(b.live, b.saved)
		}
	}
	for _, m := range im.maps {
		if !m.changed() {
			continue
		}
		m.live.Clear()
		for i := range m.keys.Len() {
			m.live.SetMapIndex(m.keys.Index(i), m.values.Index(i))
		}
	}
}

func (m mapImage) changed() bool {
	if m.live.Len() != m.keys.Len() {
		return true
	}
	elem := m.live.Type().Elem()
	now := reflect.New(elem)
	for i := range m.keys.Len() {
		value := m.live.MapIndex(m.keys.Index(i))
		if !value.IsValid() {
			return true
		}
		now.Elem().Set(value)
		if !sameBytes(now.UnsafePointer(), m.values.Index(i).Addr().UnsafePointer(), elem.Size()) {
			return true
		}
	}
	return false
}
