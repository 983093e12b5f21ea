// SPDX-License-Identifier: MIT

package shadow

import (
	"math"
	"reflect"
	"strconv"
	"time"
	"unsafe"
)

// Sum returns a checksum of the value at ptr, which must not be a shadow. It reports false if the
// value has a pointer cycle.
//
// History stores sums, so they must never change. These differences do not affect a sum: secret
// fields; fields with a zero value, so a type can gain fields; the order of fields; nil or empty;
// the order of a list of items; the width of an integer; the zone of a time. A zero value has sum 0.
func (p *Plan) Sum(ptr unsafe.Pointer) (sum uint64, ok bool) {
	var s summer
	sum = s.sum(p, ptr, 0)
	return sum, !s.cycle
}

// Member returns the share of a named member in the sum of a struct. Shares are added.
func Member(name string, sum uint64) uint64 {
	if sum == 0 {
		return 0
	}
	return pair(sumText(name), sum)
}

// pair combines two sums, also zero ones.
func pair(a, b uint64) uint64 { return mix(mix(a+0x9e3779b97f4a7c15) + b) }

// mix is a bijection that keeps 0: the finalizer of SplitMix64.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// sumText is FNV-1a, but 0 for the empty string.
func sumText(s string) uint64 {
	if s == "" {
		return 0
	}
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

type summer struct{ cycle bool }

func (s *summer) sum(p *Plan, ptr unsafe.Pointer, depth int) (sum uint64) {
	if s.cycle = s.cycle || depth > maxImageDepth; s.cycle {
		return 0
	}
	switch p.Form {
	case FormStruct:
		for i := range p.Fields {
			f := &p.Fields[i]
			if member := s.sum(f.Plan, at(ptr, f.Offset), depth); !f.Secret { // a secret may have a cycle
				sum += Member(f.Name, member)
			}
		}
	case FormArray:
		for i := range p.Len {
			if elem := s.sum(p.Elem, at(ptr, uintptr(i)*p.Elem.Size), depth); elem != 0 {
				sum += pair(uint64(i), elem)
			}
		}
	case FormSlice:
		h, ordered := (*SliceHeader)(ptr), !p.Elem.IsItem()
		for i := range h.Len {
			place := uint64(0)
			if ordered {
				place = uint64(i)
			}
			sum += pair(place, s.sum(p.Elem, at(h.Data, uintptr(i)*p.Elem.Size), depth+1))
		}
	case FormMap:
		p.maps.each(ptr, func(key, elem unsafe.Pointer) {
			sum += pair(p.Key.sumLeaf(key), s.sum(p.Elem, elem, depth+1))
		})
	case FormPointer:
		if to := *(*unsafe.Pointer)(ptr); to != nil {
			sum = pair(0, s.sum(p.Elem, to, depth+1))
		}
	default:
		sum = p.sumLeaf(ptr)
	}
	return sum
}

func (p *Plan) sumLeaf(ptr unsafe.Pointer) uint64 {
	switch p.Form {
	case FormInt:
		return uint64(p.Int(ptr))
	case FormFloat:
		f, _ := p.Float(ptr)
		if math.IsNaN(f) { // its bits are not stored
			return math.MaxUint64
		}
		return math.Float64bits(f)
	case FormString:
		return sumText(*(*string)(ptr))
	case FormBytes:
		h := (*SliceHeader)(ptr)
		return sumText(unsafe.String((*byte)(h.Data), h.Len))
	case FormTime:
		if t := (*time.Time)(ptr); !t.IsZero() {
			return pair(uint64(t.Unix()), uint64(t.Nanosecond()))
		}
		return 0
	}
	return p.Bits(ptr)
}

// each calls fn for the entries of a live map. The pointers are valid until fn returns.
func (m *mapPlan) each(ptr unsafe.Pointer, fn func(key, elem unsafe.Pointer)) {
	s := m.scratch.Get().(*mapScratch)
	defer m.release(s)
	for s.iter.Reset(reflect.NewAt(m.typ, ptr).Elem()); s.iter.Next(); {
		s.key.SetIterKey(&s.iter)
		s.val.SetIterValue(&s.iter)
		fn(s.k, s.v)
	}
}

// IsItem reports whether p is a struct with a field tagged item, or a pointer to such a struct.
func (p *Plan) IsItem() bool { return p.item != 0 || p.Form == FormPointer && p.Elem.item != 0 }

// ItemID returns the id of the item at ptr as text. It returns "" for the zero id, and for a value
// that is not an item.
func (p *Plan) ItemID(ptr unsafe.Pointer) string {
	if p.Form == FormPointer {
		p, ptr = p.Elem, *(*unsafe.Pointer)(ptr)
	}
	if p.item == 0 || ptr == nil {
		return ""
	}
	f := &p.Fields[p.item-1]
	switch ptr = at(ptr, f.Offset); {
	case f.Plan.Form == FormString:
		return *(*string)(ptr)
	case f.Plan.Bits(ptr) == 0:
		return ""
	}
	return f.Plan.keyText(ptr)
}

// keyText returns an integer or a string as it is written in a path.
func (p *Plan) keyText(ptr unsafe.Pointer) string {
	switch p.Form {
	case FormString:
		return strconv.Quote(*(*string)(ptr))
	case FormInt:
		return strconv.FormatInt(p.Int(ptr), 10)
	}
	return strconv.FormatUint(p.Bits(ptr), 10)
}

// Items calls fn for the id of each item in the value at ptr, which must not be a shadow or have a
// cycle. It skips secret fields.
func (p *Plan) Items(ptr unsafe.Pointer, fn func(id string)) {
	switch p.Form {
	case FormStruct:
		if id := p.ItemID(ptr); id != "" {
			fn(id)
		}
		for i := range p.Fields {
			if f := &p.Fields[i]; !f.Secret {
				f.Plan.Items(at(ptr, f.Offset), fn)
			}
		}
	case FormArray, FormSlice:
		for list, i := p.listAt(ptr), 0; i < list.Len; i++ {
			p.Elem.Items(p.elemAt(list, i), fn)
		}
	case FormMap:
		p.maps.each(ptr, func(_, elem unsafe.Pointer) { p.Elem.Items(elem, fn) })
	case FormPointer:
		if to := *(*unsafe.Pointer)(ptr); to != nil {
			p.Elem.Items(to, fn)
		}
	}
}

// listAt returns the elements of a slice or an array.
func (p *Plan) listAt(ptr unsafe.Pointer) SliceHeader {
	if p.Form == FormArray {
		return SliceHeader{Data: ptr, Len: p.Len}
	}
	return *(*SliceHeader)(ptr)
}

func (p *Plan) elemAt(list SliceHeader, i int) unsafe.Pointer {
	return at(list.Data, uintptr(i)*p.Elem.Size)
}
