// SPDX-License-Identifier: MIT

// The search for documents whose place depends on the values in an actor.
//
// An actor can point to objects that other goroutines change, and reading such a map would end the process. The
// search therefore follows only the interfaces in the actor's own struct, and types that lead to an orm.Doc or to
// a module's interface. It does not enter other actors, or a struct with a mutex.

package docfield

import (
	"reflect"
	"slices"
	"sync"
	"unsafe"

	"github.com/troupe-go/troupe/internal/show"
)

// A container is a field of an actor, or of a struct inside it, that can lead to documents.
type container struct {
	name   string
	typ    reflect.Type
	offset uintptr
}

// isNil is a shortcut for a field at an address. All containers but arrays begin with a pointer.
func (c *container) isNil(field unsafe.Pointer) bool {
	return c.typ.Kind() != reflect.Array && *(*unsafe.Pointer)(field) == nil
}

func containersOf(t reflect.Type, prefix string, offset uintptr) (all []container) {
	if isDoc(t) || isShared(t) {
		return nil
	}
	for sf := range t.Fields() {
		name := prefix + sf.Name
		switch {
		case sf.Type.Kind() == reflect.Struct:
			all = append(all, containersOf(sf.Type, name+".", offset+sf.Offset)...)
		case canHoldModules(sf.Type) || leadsToDoc(sf.Type, map[reflect.Type]bool{}):
			all = append(all, container{name, sf.Type, offset + sf.Offset})
		}
	}
	return all
}

// canHoldModules reports whether t is an interface, or a collection of interfaces that have methods.
func canHoldModules(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map:
		return t.Elem().Kind() == reflect.Interface && t.Elem().NumMethod() > 0
	}
	return t.Kind() == reflect.Interface
}

// isShared reports whether other goroutines are likely to use a struct.
func isShared(t reflect.Type) bool {
	for sf := range t.Fields() {
		switch sf.Type {
		case reflect.TypeFor[sync.Mutex](), reflect.TypeFor[*sync.Mutex](), reflect.TypeFor[sync.RWMutex](), reflect.TypeFor[*sync.RWMutex]():
			return true
		}
	}
	return t.PkgPath() == rootPackage
}

func leadsToDoc(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return leadsToDoc(t.Elem(), seen)
	case reflect.Map:
		return leadsToDoc(t.Elem(), seen) || leadsToDoc(t.Key(), seen)
	case reflect.Interface:
		return takesOwner(t)
	case reflect.Struct:
		return isDoc(t) || len(fieldsWithDocs(t, seen)) > 0
	}
	return false
}

// takesOwner reports whether a method of an interface has an actor or an orm.Owner as a parameter, as that of
// a module does.
func takesOwner(t reflect.Type) bool {
	for method := range t.Methods() {
		for parameter := range method.Type.Ins() {
			if parameter.Implements(reflect.TypeFor[interface{ Fenced() }]()) {
				return true
			}
		}
	}
	return false
}

// fieldsWithDocs returns the indexes of the fields that lead to a Doc. If seen is not nil, it omits the paths
// through those types.
func fieldsWithDocs(t reflect.Type, seen map[reflect.Type]bool) (indexes []int) {
	if isActor(t) || isShared(t) {
		return nil
	}
	for i := range t.NumField() {
		excluded := seen
		if excluded == nil {
			excluded = map[reflect.Type]bool{}
		}
		if leadsToDoc(t.Field(i).Type, excluded) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// A shape is the cached analysis of a type.
type shape struct {
	leadsToDoc bool
	doc        *docLayout // nil unless the type is a Doc
	fields     []int      // of another struct, those that lead to a Doc
}

type target struct {
	typ     reflect.Type
	address unsafe.Pointer
}

// A scan is one call of Checker.Check.
type scan struct {
	checker *Checker
	actor   unsafe.Pointer
	limit   int
	field   string // of the current container
	// Modules can point to each other. The first targets need no allocation.
	firstEntered [8]target
	enteredCount int
	entered      map[target]bool
	// copied is the innermost struct that visitStruct has copied.
	copied   reflect.Value
	problems []Problem
}

func (s *scan) shapeOf(t reflect.Type) *shape {
	if known, ok := s.checker.shapes.Load(t); ok {
		return known.(*shape)
	}
	made := &shape{leadsToDoc: leadsToDoc(t, map[reflect.Type]bool{})}
	if isDoc(t) {
		made.doc = new(layoutOf(t))
	} else if t.Kind() == reflect.Struct {
		made.fields = fieldsWithDocs(t, nil)
	}
	s.checker.shapes.Store(t, made)
	return made
}

func (s *scan) visit(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		if !v.IsNil() && s.shapeOf(v.Elem().Type()).leadsToDoc {
			s.visit(v.Elem())
		}
	case reflect.Pointer:
		if !v.IsNil() && !s.isInActor(v.UnsafePointer()) && s.enter(v) {
			s.visit(v.Elem())
		}
	case reflect.Slice, reflect.Array:
		if v.Len() == 0 || v.Kind() == reflect.Slice && !s.enter(v) {
			return
		}
		for i := range min(v.Len(), s.limit) {
			s.visit(v.Index(i))
		}
	case reflect.Map:
		if v.Len() > 0 && s.enter(v) {
			s.visitMap(v)
		}
	case reflect.Struct:
		s.visitStruct(v)
	}
}

// isInActor reports whether an address is in the actor's own struct, whose documents and containers the Checker already lists.
func (s *scan) isInActor(address unsafe.Pointer) bool {
	return isWithin(address, s.actor, s.checker.actorBytes)
}

// enter reports whether the scan meets the target of a pointer, slice or map for the first time.
func (s *scan) enter(v reflect.Value) bool {
	at := target{v.Type(), v.UnsafePointer()}
	if slices.Contains(s.firstEntered[:s.enteredCount], at) || s.entered[at] {
		return false
	}
	if s.enteredCount < len(s.firstEntered) {
		s.firstEntered[s.enteredCount] = at
		s.enteredCount++
		return true
	}
	if s.entered == nil {
		s.entered = map[target]bool{}
	}
	s.entered[at] = true
	return true
}

func (s *scan) visitMap(v reflect.Value) {
	t := v.Type()
	inKeys := s.shapeOf(t.Key()).leadsToDoc
	inValues := s.shapeOf(t.Elem()).leadsToDoc || canHoldModules(t)
	entries := v.MapRange()
	for n := 0; n < s.limit && entries.Next(); n++ {
		if inKeys {
			s.visit(entries.Key())
		}
		if inValues {
			s.visit(entries.Value())
		}
	}
}

func (s *scan) visitStruct(v reflect.Value) {
	if !v.CanAddr() { // a value in a map or an interface
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
		defer func(outer reflect.Value) { s.copied = outer }(s.copied)
		s.copied = copied
	}
	shape := s.shapeOf(v.Type())
	for _, i := range shape.fields {
		s.visit(show.Open(v.Field(i)))
	}
	if shape.doc != nil {
		s.check(shape.doc, v.Addr().UnsafePointer())
	}
}

func (s *scan) check(layout *docLayout, doc unsafe.Pointer) {
	unsaved, copied := layout.check(doc)
	if !unsaved || slices.ContainsFunc(s.checker.probes, func(p probe) bool { return p.find(s.actor) == doc }) {
		return
	}
	if s.copied.IsValid() && isWithin(doc, s.copied.Addr().UnsafePointer(), s.copied.Type().Size()) {
		doc = nil
	}
	s.problems = append(s.problems, Problem{Field: s.field, Nested: true, Data: layout.typ, Copied: copied, layout: layout, doc: doc})
}

func isWithin(address, start unsafe.Pointer, size uintptr) bool {
	return uintptr(start) <= uintptr(address) && uintptr(address) < uintptr(start)+size
}
