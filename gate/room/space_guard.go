// SPDX-License-Identifier: MIT

// The refusal of values that are elements of a slice. A space knows a value by its address. A deletion, a sort or
// an append gives an element another address, so its events, which may be secret, would go to another value.

package room

import (
	"log/slog"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/ormtag"
)

// A sliceGuard checks whether a new value of a space lies in a slice of the room's state. It reads only
// the fields whose types can lead to such a slice. Most states have none, and cost nothing.
type sliceGuard struct {
	log       *slog.Logger
	state     reflect.Value // invalid if no field can lead to such a slice
	valueType reflect.Type
	fields    map[reflect.Type][]guardedField // by struct type
	logged    map[string]bool                 // by field name

	hasSearched bool // slices is up to date
	slices      []valueSlice
	visited     map[visitedPointer]bool
}

// A guardedField can lead to a slice of values.
type guardedField struct {
	index    int
	name     string // such as "ZoneData.Monsters"
	isStored bool
}

// A valueSlice is the memory of a slice whose elements are values, or contain them.
type valueSlice struct {
	first unsafe.Pointer
	size  uintptr
	field string
	elem  reflect.Type
}

type visitedPointer struct {
	address unsafe.Pointer
	typ     reflect.Type
}

func newSliceGuard(r *roomCore, valueType reflect.Type) sliceGuard {
	state := reflect.ValueOf(r.doc).Elem().FieldByName("Data") // of Room.Doc
	return guardSlicesOf(state, valueType, r.Logger())
}

func guardSlicesOf(state reflect.Value, valueType reflect.Type, log *slog.Logger) sliceGuard {
	g := sliceGuard{valueType: valueType}
	if g.leadsToSlice(state.Type(), map[reflect.Type]bool{}) {
		g.log, g.state = log, state
		g.fields, g.logged, g.visited = map[reflect.Type][]guardedField{}, map[string]bool{}, map[visitedPointer]bool{}
	}
	return g
}

// forgetSlices must be called after the state may have changed.
func (g *sliceGuard) forgetSlices() {
	clear(g.slices)
	g.hasSearched, g.slices = false, g.slices[:0]
}

// admits reports whether value lies outside of the state's slices. It logs the first refusal for each field.
func (g *sliceGuard) admits(value unsafe.Pointer) bool {
	if !g.state.IsValid() {
		return true
	}
	if !g.hasSearched {
		g.search(g.state, guardedField{isStored: true})
		clear(g.visited)
		g.hasSearched = true
	}
	for _, s := range g.slices {
		if uintptr(value)-uintptr(s.first) >= s.size {
			continue
		}
		if !g.logged[s.field] {
			g.logged[s.field] = true
			g.log.Error("room: Area and SpaceOf refuse values that are elements of a slice, so clients do not receive them",
				"field", s.field, "remedy", "store pointers: replace []"+s.elem.String()+" with []*"+s.elem.String())
		}
		return false
	}
	return true
}

// search adds the slices of values that v leads to. in is the innermost field that contains v. Behind a field that is
// not stored, it follows no pointer or map, because these can belong to other goroutines.
func (g *sliceGuard) search(v reflect.Value, in guardedField) {
	switch v.Kind() {
	case reflect.Struct:
		for _, f := range g.fieldsOf(v.Type()) {
			f.isStored = f.isStored && in.isStored
			g.search(v.Field(f.index), f)
		}
	case reflect.Pointer:
		if p := (visitedPointer{v.UnsafePointer(), v.Type()}); in.isStored && !v.IsNil() && !g.visited[p] {
			g.visited[p] = true
			g.search(v.Elem(), in)
		}
	case reflect.Map:
		for entries := v.MapRange(); in.isStored && entries.Next(); {
			g.search(entries.Value(), in)
		}
	case reflect.Slice, reflect.Array:
		elem := v.Type().Elem()
		if v.Kind() == reflect.Slice && v.Cap() > 0 && g.containsValue(elem) {
			g.slices = append(g.slices, valueSlice{v.UnsafePointer(), uintptr(v.Cap()) * elem.Size(), in.name, elem})
		}
		if elem.Kind() == reflect.Struct && len(g.fieldsOf(elem)) == 0 {
			return
		}
		for i := range v.Len() {
			g.search(v.Index(i), in)
		}
	}
}

func (g *sliceGuard) fieldsOf(t reflect.Type) []guardedField {
	fields, isKnown := g.fields[t]
	if isKnown {
		return fields
	}
	for f := range t.Fields() {
		if g.leadsToSlice(f.Type, map[reflect.Type]bool{}) {
			tag, err := ormtag.Parse(f.Name, f.Tag.Get("orm"))
			fields = append(fields, guardedField{index: f.Index[0], name: t.Name() + "." + f.Name, isStored: err == nil && !tag.Skip})
		}
	}
	g.fields[t] = fields
	return fields
}

func (g *sliceGuard) leadsToSlice(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Slice:
		return g.containsValue(t.Elem()) || g.leadsToSlice(t.Elem(), seen)
	case reflect.Pointer, reflect.Array, reflect.Map:
		return g.leadsToSlice(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if g.leadsToSlice(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

// containsValue reports whether a value can be a part of the memory of t.
func (g *sliceGuard) containsValue(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return g.containsValue(t.Elem())
	case reflect.Struct:
		if t.ConvertibleTo(g.valueType) {
			return true
		}
		for f := range t.Fields() {
			if g.containsValue(f.Type) {
				return true
			}
		}
	}
	return false
}
