// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"sync"
	"unsafe"

	"github.com/troupe-go/troupe/internal/protomsg"
)

// A reach is a type compiled for an Image. It describes how to find the memory that a value refers
// to.
//
// Unlike a Plan, it includes the fields that are not stored. Those can have any type, and can refer to
// memory of other goroutines or of a library, which an Image must neither read nor restore. A reach
// therefore ends at interfaces, functions and channels, at structs that synchronize, and at structs
// that another package keeps private.
type reach struct {
	typ   reflect.Type
	elem  *reach       // array, slice, map, pointer
	parts []reachField // struct: the fields that lead to further memory
	// pointerFree: the garbage collector need not see a copy of the type.
	pointerFree bool

	message *Message                  // of a stored message
	cases   map[unsafe.Pointer]*reach // oneof: the wrappers, by oneofHeader.table
}

type reachField struct {
	offset   uintptr
	reach    *reach
	unstored bool
}

// leads reports whether values of the type refer to memory that an Image captures.
func (r *reach) leads() bool { return r.elem != nil || len(r.parts) > 0 || r.cases != nil }

// HasUnstoredMemory reports whether an Image also has memory behind fields that are not stored. p is a result of Compile.
func (p *Plan) HasUnstoredMemory() bool { return p.reach.leadsToUnstored(make(map[*reach]bool)) }

func (r *reach) leadsToUnstored(seen map[*reach]bool) bool {
	if r == nil || seen[r] {
		return false
	}
	seen[r] = true
	for _, f := range r.parts {
		if f.unstored && f.reach.leads() || f.reach.leadsToUnstored(seen) {
			return true
		}
	}
	return r.elem.leadsToUnstored(seen)
}

// reachKey identifies a reach. home is the package of the innermost enclosing stored struct, whose
// unexported fields may be followed.
type reachKey struct {
	typ      reflect.Type
	home     string
	unstored bool
}

type reaches map[reachKey]*reach

func (seen reaches) compile(k reachKey) *reach {
	if r, ok := seen[k]; ok {
		return r
	}
	t := k.typ
	r := &reach{typ: t, pointerFree: isPointerFree(t)}
	seen[k] = r
	inner := func(t reflect.Type) reachKey { return reachKey{t, k.home, k.unstored} }
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		if k.unstored && (synchronizes(t.Elem()) || t.Kind() == reflect.Pointer && isPrivate(t.Elem(), k.home)) {
			break
		}
		r.elem = seen.compile(inner(t.Elem()))
	case reflect.Array:
		if refers(t) {
			r.elem = seen.compile(inner(t.Elem()))
		}
	case reflect.Struct:
		if t == timeType || k.unstored && (synchronizes(t) || isPrivate(t, k.home)) {
			break
		}
		if !k.unstored && protomsg.Is(t) {
			seen.message(r)
			break
		}
		if !k.unstored && t.PkgPath() != "" {
			k.home = t.PkgPath()
		}
		locked := hasLock(t) // it may guard the fields that are not stored
		for f := range t.Fields() {
			if opt, _ := ormTag(f); f.Name != "_" && refers(f.Type) && (!opt.Skip || !locked) {
				part := inner(f.Type)
				part.unstored = part.unstored || opt.Skip
				r.parts = append(r.parts, reachField{f.Offset, seen.compile(part), part.unstored})
			}
		}
	}
	return r
}

// isPointerFree reports whether t consists only of booleans and numbers.
func isPointerFree(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isPointerFree(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if !isPointerFree(f.Type) {
				return false
			}
		}
		return true
	}
	return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Complex128
}

// refers reports whether a value of t contains a pointer, slice or map.
func refers(t reflect.Type) bool {
	return contains(t, func(t reflect.Type) bool {
		return t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map
	})
}

// synchronizes reports whether t is a struct that several goroutines may share: one with a lock, an
// atomic value or a channel. An orm.Doc counts as a lock, as it does for go vet.
func synchronizes(t reflect.Type) bool {
	return t.Kind() != reflect.Chan && t.Kind() != reflect.Pointer && contains(t, func(t reflect.Type) bool {
		if t.Kind() == reflect.Pointer {
			return t.Elem().PkgPath() == "sync"
		}
		return t.Kind() == reflect.Chan || t.PkgPath() == "sync" || t.PkgPath() == "sync/atomic" || t.Name() == "noCopy"
	})
}

// hasLock reports whether a field of the struct t is a lock, or refers to one.
func hasLock(t reflect.Type) bool {
	for f := range t.Fields() {
		if locker := reflect.TypeFor[sync.Locker](); f.Type.Implements(locker) || reflect.PointerTo(f.Type).Implements(locker) {
			return true
		}
	}
	return false
}

// contains reports whether match holds for t or for a type that is part of its memory.
func contains(t reflect.Type, match func(reflect.Type) bool) bool {
	switch {
	case t == timeType:
	case match(t):
		return true
	case t.Kind() == reflect.Array:
		return contains(t.Elem(), match)
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			if contains(f.Type, match) {
				return true
			}
		}
	}
	return false
}

// isPrivate reports whether t is a struct with an unexported field of another package than home.
func isPrivate(t reflect.Type, home string) bool {
	if t.Kind() != reflect.Struct || t == timeType {
		return false
	}
	for f := range t.Fields() {
		if !f.IsExported() && f.PkgPath != home {
			return true
		}
	}
	return false
}
