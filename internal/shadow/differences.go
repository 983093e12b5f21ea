// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"strconv"
	"unsafe"
)

// A Difference is one value that differs from its shadow: a field, an entry of a collection, or a
// field of a struct that is in both versions of a collection.
type Difference struct {
	Field int    // index into Sight.Details
	Path  string // "Gold", "Place.X", "Bag[7]", `Parts["a"].Power`
	// Before is the zero reflect.Value for a new entry, and After for a removed one. They may be
	// read only until the callback returns.
	Before, After reflect.Value
}

// Differences calls fn for the changes that Diff would find, except in secret fields. It does not
// update the shadow. It allocates, and is meant for inspecting a running program.
func (s *Sight) Differences(live, shadow unsafe.Pointer, fn func(Difference)) {
	for i := range s.runs {
		r := &s.runs[i]
		if !r.deep && sameBytes(at(live, r.offset), at(shadow, r.offset), r.size) {
			continue
		}
		for j := r.from; j < r.to; j++ {
			t, d := &s.spots[j], &s.details[j]
			x, y := at(live, t.offset), at(shadow, t.offset)
			if !d.Secret && !t.same(x, y) {
				w := differing{field: j, fn: fn}
				w.value(t.v, d.Path, x, y)
			}
		}
	}
}

// differing reports the differences within one field.
type differing struct {
	field int
	fn    func(Difference)
}

// report reports one difference. live is nil for a removed entry, and shadow for a new one.
func (w *differing) report(p *Plan, path string, live, shadow unsafe.Pointer) {
	d := Difference{Field: w.field, Path: path}
	if live != nil {
		d.After = reflect.NewAt(p.Type, live).Elem()
	}
	if shadow != nil {
		d.Before = p.restored(shadow)
	}
	w.fn(d)
}

func (w *differing) value(v *value, path string, x, y unsafe.Pointer) {
	if v.plan.Equal(x, y) {
		return
	}
	switch v.kind {
	case kindStruct:
		for i := range v.members {
			if m := &v.members[i]; !m.secret {
				w.value(m.v, path+"."+m.name, at(x, m.offset), at(y, m.offset))
			}
		}
	case kindArray:
		w.elems(v, path, x, y, v.plan.Len, v.plan.Len)
	case kindSlice:
		now, was := (*SliceHeader)(x), (*SliceHeader)(y)
		w.elems(v, path, now.Data, was.Data, now.Len, was.Len)
	case kindMap:
		v.plan.maps.differing(x, y, func(key, now, was unsafe.Pointer) {
			w.entry(v.elem, path+"["+v.key.name(key)+"]", now, was)
		})
	case kindPointer:
		now, was := *(*unsafe.Pointer)(x), *(*unsafe.Pointer)(y)
		w.entry(v.elem, path, now, was)
	default:
		w.report(v.plan, path, x, y)
	}
}

func (w *differing) elems(v *value, path string, x, y unsafe.Pointer, now, was int) {
	size := v.elem.plan.Size
	for i := range max(now, was) {
		var p, q unsafe.Pointer
		if i < now {
			p = at(x, uintptr(i)*size)
		}
		if i < was {
			q = at(y, uintptr(i)*size)
		}
		w.entry(v.elem, path+"["+strconv.Itoa(i)+"]", p, q)
	}
}

// entry is like value, but x or y may be nil.
func (w *differing) entry(v *value, path string, x, y unsafe.Pointer) {
	if x != nil && y != nil {
		w.value(v, path, x, y)
	} else {
		w.report(v.plan, path, x, y)
	}
}

// name formats a map key for a path.
func (v *value) name(key unsafe.Pointer) string {
	switch v.kind {
	case kindText:
		return strconv.Quote(*(*string)(key))
	case kindInt:
		return strconv.FormatInt(v.plan.Int(key), 10)
	}
	return strconv.FormatUint(v.plan.Bits(key), 10)
}

// opaque reports whether a shadow of p may contain a shadowMap, and so is not a valid value of p.Type.
func (p *Plan) opaque() bool {
	switch p.Form {
	case FormMessage: // restored omits it: neither views nor history have messages
		return true
	case FormMap:
		return p.maps.fast == nil
	case FormSlice, FormArray, FormPointer:
		return p.Elem.opaque()
	case FormStruct:
		for _, f := range p.Fields {
			if f.Plan.opaque() {
				return true
			}
		}
	}
	return p.isPartial
}

// restored returns the value that a shadow is the copy of. It may share the shadow's memory.
func (p *Plan) restored(shadow unsafe.Pointer) reflect.Value {
	if !p.opaque() {
		return reflect.NewAt(p.Type, shadow).Elem()
	}
	out := reflect.New(p.Type).Elem()
	switch p.Form {
	case FormStruct:
		for _, f := range p.Fields {
			field := reflect.NewAt(f.Plan.Type, at(out.Addr().UnsafePointer(), f.Offset)).Elem()
			field.Set(f.Plan.restored(at(shadow, f.Offset)))
		}
	case FormArray, FormSlice:
		from, n := shadow, p.Len
		if p.Form == FormSlice {
			h := (*SliceHeader)(shadow)
			if h.Data == nil {
				return out
			}
			from, n = h.Data, h.Len
			out.Set(reflect.MakeSlice(p.Type, n, n))
		}
		for i := range n {
			out.Index(i).Set(p.Elem.restored(at(from, uintptr(i)*p.Elem.Size)))
		}
	case FormPointer:
		if to := *(*unsafe.Pointer)(shadow); to != nil {
			out.Set(reflect.New(p.Elem.Type))
			out.Elem().Set(p.Elem.restored(to))
		}
	case FormMap:
		if from := *(**shadowMap)(shadow); from != nil {
			out.Set(reflect.MakeMap(p.Type))
			p.maps.all(from, func(key reflect.Value, place int) {
				out.SetMapIndex(key, p.Elem.restored(p.maps.at(from, place)))
			})
		}
	}
	return out
}

// all calls fn for each entry of a shadow.
func (m *mapPlan) all(shadow *shadowMap, fn func(key reflect.Value, place int)) {
	key := reflect.New(m.typ.Key()).Elem()
	for text, place := range shadow.byText {
		key.SetString(text)
		fn(key, place)
	}
	for bits, place := range shadow.byInt {
		m.key.SetBits(key.Addr().UnsafePointer(), bits)
		fn(key, place)
	}
}

// differing calls fn for every key of the live map at x or its shadow at y. It passes nil for the
// side that lacks the key.
func (m *mapPlan) differing(x, y unsafe.Pointer, fn func(key, now, was unsafe.Pointer)) {
	if m.fast != nil {
		m.fast.differing(x, y, fn)
		return
	}
	live, shadow := reflect.NewAt(m.typ, x).Elem(), *(**shadowMap)(y)
	key, elem := reflect.New(m.typ.Key()), reflect.New(m.typ.Elem())
	for iter := live.MapRange(); iter.Next(); {
		key.Elem().SetIterKey(iter)
		elem.Elem().SetIterValue(iter)
		var was unsafe.Pointer
		if shadow != nil {
			if place, ok := m.find(shadow, key.UnsafePointer()); ok {
				was = m.at(shadow, place)
			}
		}
		fn(key.UnsafePointer(), elem.UnsafePointer(), was)
	}
	if shadow != nil {
		m.all(shadow, func(key reflect.Value, place int) {
			if !live.MapIndex(key).IsValid() {
				fn(key.Addr().UnsafePointer(), nil, m.at(shadow, place))
			}
		})
	}
}

func (fastMapOf[K, V]) differing(x, y unsafe.Pointer, fn func(key, now, was unsafe.Pointer)) {
	live, shadow := *(*map[K]V)(x), *(*map[K]V)(y)
	for k, now := range live {
		if was, ok := shadow[k]; ok {
			fn(unsafe.Pointer(&k), unsafe.Pointer(&now), unsafe.Pointer(&was))
		} else {
			fn(unsafe.Pointer(&k), unsafe.Pointer(&now), nil)
		}
	}
	for k, was := range shadow {
		if _, ok := live[k]; !ok {
			fn(unsafe.Pointer(&k), nil, unsafe.Pointer(&was))
		}
	}
}
