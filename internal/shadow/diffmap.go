// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"unsafe"
)

// diff appends the entries of the live map at x that differ from its shadow at y, and updates the
// shadow. If starts is not nil, it receives the offset of each entry in b.
func (m *mapPlan) diff(b []byte, v *value, x, y unsafe.Pointer, starts *[]int) []byte {
	if m.fast != nil {
		return m.fast.diff(b, v, x, y, starts)
	}
	slot := (*unsafe.Pointer)(y)
	if *slot == nil {
		*slot = unsafe.Pointer(m.newShadow())
	}
	live, shadow := reflect.NewAt(m.typ, x).Elem(), (*shadowMap)(*slot)
	s := m.scratch.Get().(*mapScratch)
	defer m.release(s)
	s.iter.Reset(live)
	for s.iter.Next() {
		s.key.SetIterKey(&s.iter)
		s.val.SetIterValue(&s.iter)
		place, ok := m.find(shadow, s.k)
		if ok && m.elem.Equal(s.v, m.at(shadow, place)) {
			continue
		}
		if !ok {
			place = m.add(shadow, s.k)
		}
		mark(starts, b)
		b = v.key.plain(b, fieldKey, s.k)
		b = v.elem.diff(b, fieldValue, s.v, m.at(shadow, place))
	}
	if live.Len() != shadow.n {
		b = m.diffGone(b, v, live, shadow, s, starts)
	}
	if live.IsNil() {
		*slot = nil
	}
	return b
}

func mark(starts *[]int, b []byte) {
	if starts != nil {
		*starts = append(*starts, len(b))
	}
}

func (m *mapPlan) at(shadow *shadowMap, place int) unsafe.Pointer {
	return at(shadow.base, uintptr(place)*m.elem.Size)
}

// add creates a zero entry for key, and returns its index in the slab.
func (m *mapPlan) add(shadow *shadowMap, key unsafe.Pointer) int {
	place := shadow.n
	if last := len(shadow.free) - 1; last >= 0 {
		place, shadow.free = shadow.free[last], shadow.free[:last]
	}
	m.grow(shadow, place+1)
	shadow.slab.Index(place).SetZero() // copy may leave old elements beyond the end
	m.set(shadow, key, place)
	shadow.n++
	return place
}

// diffGone appends the keys of the shadow that the live map does not have.
func (m *mapPlan) diffGone(b []byte, v *value, live reflect.Value, shadow *shadowMap, s *mapScratch, starts *[]int) []byte {
	s.seen = append(s.seen[:0], make([]bool, shadow.n+len(shadow.free))...)
	s.iter.Reset(live)
	for s.iter.Next() {
		s.key.SetIterKey(&s.iter)
		if place, ok := m.find(shadow, s.k); ok {
			s.seen[place] = true
		}
	}
	for text, place := range shadow.byText {
		if !s.seen[place] {
			s.key.SetString(text)
			delete(shadow.byText, text)
			m.drop(shadow, place)
			mark(starts, b)
			b = v.key.plain(b, fieldGone, s.k)
		}
	}
	for bits, place := range shadow.byInt {
		if !s.seen[place] {
			m.key.SetBits(s.k, bits)
			delete(shadow.byInt, bits)
			m.drop(shadow, place)
			mark(starts, b)
			b = v.key.plain(b, fieldGone, s.k)
		}
	}
	return b
}

func (m *mapPlan) drop(shadow *shadowMap, place int) {
	shadow.slab.Index(place).SetZero()
	shadow.free = append(shadow.free, place)
	shadow.n--
}

func (fastMapOf[K, V]) diff(b []byte, v *value, x, y unsafe.Pointer, starts *[]int) []byte {
	live, shadow := *(*map[K]V)(x), (*map[K]V)(y)
	if *shadow == nil {
		*shadow = make(map[K]V, len(live))
	}
	for k, e := range live {
		if was, ok := (*shadow)[k]; ok && was == e {
			continue
		}
		(*shadow)[k] = e
		mark(starts, b)
		key, elem := k, e // these escape, so only changed entries allocate
		b = v.key.plain(b, fieldKey, unsafe.Pointer(&key))
		b = v.elem.plain(b, fieldValue, unsafe.Pointer(&elem))
	}
	if len(live) != len(*shadow) {
		for k := range *shadow {
			if _, ok := live[k]; !ok {
				delete(*shadow, k)
				mark(starts, b)
				key := k
				b = v.key.plain(b, fieldGone, unsafe.Pointer(&key))
			}
		}
	}
	if live == nil {
		*shadow = nil
	}
	return b
}
