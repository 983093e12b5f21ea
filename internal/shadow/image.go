// SPDX-License-Identifier: MIT

package shadow

import (
	"bytes"
	"reflect"
	"unsafe"
)

// An Image is a before-image of a value: a shallow copy of the value and of every slice, map and
// pointer target that its fields lead to, as far as its reach goes.
//
// Restoring from a deep copy would be wrong. After "a.Worn = a.Bag[3]" it would write the old
// a.Worn into the item in the bag, and after "a.Worn = template" into memory that others share. An
// Image writes only to the memory that it was taken from, so pointers keep their identity.
type Image struct {
	blocks     []blockImage
	maps       []mapImage
	extensions []extensionsImage
	// visited has the memory behind fields that are not stored, which may form cycles.
	visited map[visit]bool
	// memory is nil unless the image is a result of Plan.Borrow.
	memory imageMemory
	// firstBlocks backs blocks, so that a small document needs no allocation for the list.
	firstBlocks [4]blockImage
}

type visit struct {
	at    unsafe.Pointer
	count int
	reach *reach
}

// blockImage is a run of values, and its copy.
type blockImage struct {
	typ         reflect.Type
	count       int
	live, saved unsafe.Pointer
}

// mapImage is a map with its entries, in two slices.
type mapImage struct{ live, keys, values reflect.Value }

// maxImageDepth limits the nesting of stored references, so that a cycle is not a stack overflow.
const maxImageDepth = 2000

// unstoredDepth is the depth of all memory behind a field that is not stored.
const unstoredDepth = -1

// Capture returns an image of the value at live, or nil if its stored fields contain a cycle. p is a
// result of Compile.
func (p *Plan) Capture(live unsafe.Pointer) *Image {
	im := new(Image)
	im.blocks = im.firstBlocks[:0]
	if !im.block(p.reach, live, 1, 0) {
		return nil
	}
	return im
}

// enter returns the depth of memory that a value at depth refers to, or false if the image has it.
func (im *Image) enter(v visit, depth int) (int, bool) {
	switch {
	case depth != unstoredDepth:
		return depth + 1, true
	case im.visited[v]:
		return 0, false
	case im.visited == nil:
		im.visited = make(map[visit]bool)
	}
	im.visited[v] = true
	return unstoredDepth, true
}

// block adds n values and the memory that they refer to.
func (im *Image) block(r *reach, first unsafe.Pointer, n, depth int) bool {
	if first == nil || n == 0 || r.typ.Size() == 0 {
		return true
	}
	if r.message != nil { // only its body may be copied
		return im.references(r, first, n, depth)
	}
	depth, fresh := im.enter(visit{first, n, r}, depth)
	if !fresh {
		return true
	}
	im.blocks = append(im.blocks, blockImage{r.typ, n, first, im.memory.copyOf(r, first, n)})
	return im.references(r, first, n, depth)
}

// shallowCopy returns a copy of n values. The first two cases take one allocation instead of three.
func shallowCopy(r *reach, first unsafe.Pointer, n int) unsafe.Pointer {
	switch {
	case r.pointerFree:
		saved := bytes.Clone(unsafe.Slice((*byte)(first), uintptr(n)*r.typ.Size()))
		return unsafe.Pointer(&saved[0])
	case n == 1:
		saved := reflect.New(r.typ)
		saved.Elem().Set(reflect.NewAt(r.typ, first).Elem())
		return saved.UnsafePointer()
	}
	live := reflect.SliceAt(r.typ, first, n)
	saved := reflect.MakeSlice(live.Type(), n, n)
	reflect.Copy(saved, live)
	return saved.UnsafePointer()
}

// references adds the memory that n values refer to.
func (im *Image) references(r *reach, first unsafe.Pointer, n, depth int) bool {
	if !r.leads() {
		return true
	}
	ok := depth <= maxImageDepth
	for i := 0; ok && i < n; i++ {
		value := at(first, uintptr(i)*r.typ.Size())
		switch r.typ.Kind() {
		case reflect.Interface:
			ok = im.oneof(r, (*oneofHeader)(value), depth)
		case reflect.Struct:
			if r.message != nil {
				ok = im.message(r, value, depth)
			}
			for _, f := range r.parts {
				inner := depth
				if f.unstored {
					inner = unstoredDepth
				}
				ok = ok && im.references(f.reach, at(value, f.offset), 1, inner)
			}
		case reflect.Array:
			ok = im.references(r.elem, value, r.typ.Len(), depth)
		case reflect.Slice:
			h := (*SliceHeader)(value)
			ok = im.block(r.elem, h.Data, h.Len, depth)
		case reflect.Map:
			ok = im.mapping(r, value, depth)
		default:
			ok = im.block(r.elem, *(*unsafe.Pointer)(value), 1, depth)
		}
	}
	return ok
}

func (im *Image) mapping(r *reach, slot unsafe.Pointer, depth int) bool {
	header := *(*unsafe.Pointer)(slot) // a copy: the slot may get another map
	if header == nil {
		return true
	}
	depth, fresh := im.enter(visit{at: header, reach: r}, depth)
	if !fresh {
		return true
	}
	live := reflect.NewAt(r.typ, unsafe.Pointer(&header)).Elem()
	n := live.Len()
	m := mapImage{live, im.memory.slice(r.typ.Key(), n), im.memory.slice(r.typ.Elem(), n)}
	for i, entries := 0, live.MapRange(); entries.Next(); i++ {
		m.keys.Index(i).SetIterKey(entries)
		m.values.Index(i).SetIterValue(entries)
	}
	im.maps = append(im.maps, m)
	return im.references(r.elem, m.values.UnsafePointer(), n, depth)
}

// Restore undoes all changes since Capture. Unchanged memory is not written, so other goroutines may
// read it meanwhile.
func (im *Image) Restore() {
	for _, b := range im.blocks {
		if !sameBytes(b.live, b.saved, uintptr(b.count)*b.typ.Size()) {
			reflect.Copy(reflect.SliceAt(b.typ, b.live, b.count), reflect.SliceAt(b.typ, b.saved, b.count))
		}
	}
	for _, e := range im.extensions {
		e.restore()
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
