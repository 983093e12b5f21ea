// SPDX-License-Identifier: MIT

// Package deepcopy copies the data that a message refers to, so that its sender and its receiver share none.
//
// It accepts every type, and the copy has the type and the value of the original. The other copiers cannot do
// that: a shadow is no Go value and omits fields, and an encoding changes some values and refuses many types.
//
// A copy ends at objects, which keep their identity; see object.go.
package deepcopy

import (
	"reflect"
	"unsafe"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/syncmap"
)

// A Plan is a type compiled for copying. It is immutable. The plan of a type is nil if an assignment copies all of its data.
type Plan struct {
	typ  reflect.Type
	form form
	// mayRecur reports that a pointer, slice or map of this type can lead to itself.
	mayRecur bool

	elem     *Plan   // array, pointer, slice, map
	elemSize uintptr // array, pointer, slice
	// isFlat reports that the elements of a pointer or slice consist of numbers and booleans.
	isFlat   bool
	fields   []field                             // struct: those that have a plan
	cloneMap func(unsafe.Pointer) unsafe.Pointer // nil unless the map has a common layout
	message  *protomsg.Type                      // nil for a message that protoc-gen-go has not generated

	// An interface finds the plans of its values with these.
	cache *Cache
	home  string
}

type form uint8

const (
	formStruct form = iota
	formArray
	formPointer
	formSlice
	formMap
	formInterface
	formMessage       // a pointer to a protobuf message
	formMessageStruct // the struct of a protobuf message
)

type field struct {
	offset uintptr
	plan   *Plan
}

// A Cache compiles each type once. The zero Cache is ready, and any goroutine may use it.
type Cache struct {
	plans syncmap.Map // cacheKey to *Plan
}

type cacheKey struct {
	typ  reflect.Type
	home string
}

// For returns the plan of t, which may be nil. home is the path of the package whose unexported fields are data.
func (c *Cache) For(t reflect.Type, home string) *Plan {
	if known, ok := c.plans.Load(cacheKey{t, home}); ok {
		return known.(*Plan)
	}
	planner := planner{cache: c, home: home, references: make(map[reflect.Type]*Plan)}
	p := planner.plan(t)
	for _, reference := range planner.references {
		reference.mayRecur = reference.elem.leadsTo(reference, make(map[*Plan]bool))
	}
	c.plans.Store(cacheKey{t, home}, p)
	return p
}

// A planner compiles one type.
type planner struct {
	cache *Cache
	home  string
	// references has the plans of pointers, slices and maps. Every recursive type passes through one of them.
	references map[reflect.Type]*Plan
}

func (c *planner) plan(t reflect.Type) *Plan {
	switch t.Kind() {
	case reflect.Struct:
		return c.planStruct(t)
	case reflect.Array:
		if elem := c.plan(t.Elem()); elem != nil && t.Len() > 0 {
			return &Plan{typ: t, form: formArray, elem: elem, elemSize: t.Elem().Size()}
		}
	case reflect.Pointer:
		if isMessage(t) {
			return &Plan{typ: t, form: formMessage, message: protomsg.Of(t.Elem())}
		}
		if t.Elem().Size() > 0 && !isObject(t.Elem(), c.home) {
			return c.planReference(t, formPointer)
		}
	case reflect.Slice:
		if t.Elem().Size() > 0 && !holds(t.Elem(), synchronizes) {
			return c.planReference(t, formSlice)
		}
	case reflect.Map:
		return c.planReference(t, formMap)
	case reflect.Interface:
		if !keepsIdentity(t) {
			return &Plan{typ: t, form: formInterface, cache: c.cache, home: c.home}
		}
	}
	return nil
}

func (c *planner) planStruct(t reflect.Type) *Plan {
	if message := protomsg.Of(t); message != nil {
		return &Plan{typ: t, form: formMessageStruct, message: message}
	}
	if hasMutex(t) {
		return nil
	}
	var fields []field
	for f := range t.Fields() {
		if !isData(f, c.home) {
			continue
		}
		if p := c.plan(f.Type); p != nil {
			fields = append(fields, field{f.Offset, p})
		}
	}
	if len(fields) == 0 {
		return nil
	}
	return &Plan{typ: t, form: formStruct, fields: fields}
}

func (c *planner) planReference(t reflect.Type, form form) *Plan {
	if p, ok := c.references[t]; ok {
		return p
	}
	p := &Plan{typ: t, form: form, elemSize: t.Elem().Size(), isFlat: isFlat(t.Elem())}
	c.references[t] = p
	p.elem = c.plan(t.Elem())
	if form == formMap {
		p.cloneMap = mapCloner(t)
	}
	return p
}

// leadsTo reports whether a value of p, which may be nil, can contain one of target.
func (p *Plan) leadsTo(target *Plan, seen map[*Plan]bool) bool {
	if p == nil || seen[p] {
		return false
	}
	seen[p] = true
	if p == target || p.form == formInterface {
		return true
	}
	for _, f := range p.fields {
		if f.plan.leadsTo(target, seen) {
			return true
		}
	}
	return p.elem.leadsTo(target, seen)
}

// isMessage reports whether the pointer type t is a protobuf message. A struct that only embeds a message is not.
func isMessage(t reflect.Type) bool {
	if t.Elem().Kind() != reflect.Struct || !t.Implements(reflect.TypeFor[proto.Message]()) {
		return false
	}
	_, isEmbedded := promoted.From(t.Elem(), "ProtoReflect")
	return !isEmbedded
}

// isFlat reports whether t consists only of numbers and booleans.
func isFlat(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isFlat(t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			if !isFlat(f.Type) {
				return false
			}
		}
		return true
	}
	return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Complex128
}
