// SPDX-License-Identifier: MIT

package deepcopy

import (
	"reflect"
	"unsafe"

	"google.golang.org/protobuf/proto"
)

// Detach turns the shallow copy at value into a deep one: it replaces all data that the value refers to with
// copies, and only reads the originals. The copy of a cycle is a cycle. Map keys are not followed.
func (p *Plan) Detach(value unsafe.Pointer) {
	var c copier
	c.detach(p, value)
}

// A copier is one call of Detach.
type copier struct {
	// copies has the address of the copy of each pointer, slice or map whose plan may recur.
	copies map[original]unsafe.Pointer
}

type original struct {
	typ     reflect.Type
	address unsafe.Pointer
	length  int
}

type sliceHeader struct {
	data             unsafe.Pointer
	length, capacity int
}

func (c *copier) detach(p *Plan, value unsafe.Pointer) {
	switch p.form {
	case formStruct:
		for _, f := range p.fields {
			c.detach(f.plan, unsafe.Add(value, f.offset))
		}
	case formArray:
		c.detachElements(p, value, p.typ.Len())
	case formPointer:
		c.detachPointer(p, (*unsafe.Pointer)(value))
	case formSlice:
		c.detachSlice(p, (*sliceHeader)(value))
	case formMap:
		c.detachMap(p, (*unsafe.Pointer)(value))
	case formInterface:
		c.detachInterface(p, p.valueAt(value))
	case formMessage:
		if v := p.valueAt(value); !v.IsNil() {
			v.Set(p.cloneMessage(v))
		}
	case formMessageStruct:
		v := reflect.NewAt(p.typ, value)
		v.Elem().Set(p.cloneMessage(v).Elem())
	}
}

func (p *Plan) valueAt(address unsafe.Pointer) reflect.Value {
	return reflect.NewAt(p.typ, address).Elem()
}

// reuse replaces the address of an original with that of its copy, and reports whether there is one.
func (c *copier) reuse(p *Plan, address *unsafe.Pointer, length int) bool {
	if !p.mayRecur {
		return false
	}
	copied, ok := c.copies[original{p.typ, *address, length}]
	if ok {
		*address = copied
	}
	return ok
}

// replace replaces the address of an original with that of its new copy.
func (c *copier) replace(p *Plan, address *unsafe.Pointer, length int, copied unsafe.Pointer) {
	if p.mayRecur {
		if c.copies == nil {
			c.copies = make(map[original]unsafe.Pointer)
		}
		c.copies[original{p.typ, *address, length}] = copied
	}
	*address = copied
}

func (c *copier) detachElements(p *Plan, first unsafe.Pointer, count int) {
	if p.elem == nil {
		return
	}
	for i := range uintptr(count) {
		c.detach(p.elem, unsafe.Add(first, i*p.elemSize))
	}
}

func (c *copier) detachPointer(p *Plan, target *unsafe.Pointer) {
	switch {
	case *target == nil || c.reuse(p, target, 0):
	case p.isFlat:
		*target = cloneFlat(*target, p.elemSize)
	default:
		copied := reflect.New(p.typ.Elem())
		copied.Elem().Set(reflect.NewAt(p.typ.Elem(), *target).Elem())
		c.replace(p, target, 0, copied.UnsafePointer())
		c.detachElements(p, *target, 1)
	}
}

func (c *copier) detachSlice(p *Plan, s *sliceHeader) {
	s.capacity = s.length
	switch {
	case s.data == nil || c.reuse(p, &s.data, s.length):
	case s.length == 0:
		s.data = unsafe.Pointer(new(struct{}))
	case p.isFlat:
		s.data = cloneFlat(s.data, uintptr(s.length)*p.elemSize)
	default:
		copied := reflect.MakeSlice(p.typ, s.length, s.length)
		reflect.Copy(copied, p.valueAt(unsafe.Pointer(s)))
		c.replace(p, &s.data, s.length, copied.UnsafePointer())
		c.detachElements(p, s.data, s.length)
	}
}

// cloneFlat copies memory without pointers. The runtime aligns an allocation for every such type whose size divides it.
func cloneFlat(from unsafe.Pointer, size uintptr) unsafe.Pointer {
	copied := make([]byte, size)
	copy(copied, unsafe.Slice((*byte)(from), size))
	return unsafe.Pointer(unsafe.SliceData(copied))
}

func (c *copier) detachMap(p *Plan, m *unsafe.Pointer) {
	switch {
	case *m == nil || c.reuse(p, m, 0):
	case p.cloneMap != nil:
		*m = p.cloneMap(*m)
	default:
		c.detachEntries(p, m)
	}
}

func (c *copier) detachEntries(p *Plan, m *unsafe.Pointer) {
	from := reflect.ValueOf(p.valueAt(unsafe.Pointer(m)).Interface()) // no longer refers to m
	copied := reflect.MakeMapWithSize(p.typ, from.Len())
	c.replace(p, m, 0, copied.UnsafePointer())
	if from.Len() == 0 {
		return
	}
	key, elem := reflect.New(p.typ.Key()).Elem(), reflect.New(p.typ.Elem())
	for entries := from.MapRange(); entries.Next(); {
		key.SetIterKey(entries)
		elem.Elem().SetIterValue(entries)
		c.detachElements(p, elem.UnsafePointer(), 1)
		copied.SetMapIndex(key, elem.Elem())
	}
}

func (c *copier) detachInterface(p *Plan, v reflect.Value) {
	if v.IsNil() {
		return
	}
	t := v.Elem().Type()
	inner := p.cache.For(t, p.home)
	if inner == nil || keepsIdentity(t) {
		return
	}
	copied := reflect.New(t)
	copied.Elem().Set(v.Elem())
	c.detach(inner, copied.UnsafePointer())
	v.Set(copied.Elem())
}

// cloneMessage takes and returns a pointer to a message. It returns the original if that has a cycle, on which
// package proto would end the process, or if the clone has another type. No document can store such a message.
func (p *Plan) cloneMessage(pointer reflect.Value) reflect.Value {
	m := pointer.Interface().(proto.Message)
	if p.message != nil && p.message.CheckDepth(m) != nil {
		return pointer
	}
	if cloned := reflect.ValueOf(proto.Clone(m)); cloned.Type() == pointer.Type() {
		return cloned
	}
	return pointer
}
