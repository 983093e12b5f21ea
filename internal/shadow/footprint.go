// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"unsafe"
)

// A footprint is a plan compiled for a Snapshot. Its offsets are flattened through structs and arrays.
type footprint struct {
	plan *Plan
	// pointers has all words that the garbage collector follows, also those of fields that are not stored.
	pointers []uintptr
	// lengths has the length words of the stored strings and slices.
	lengths []uintptr
	texts   []uintptr
	// references has the stored slices, maps, pointers, messages and oneofs.
	references []reference
	// maxBytes bounds the encoding of one value, without the contents of its texts and references.
	maxBytes int64

	key, elem *footprint   // of a reference; the elem of a message is its body
	cases     []*footprint // of a oneof, in the order of Plan.cases
	storage   *mapStorage  // of a map; nil if the runtime's layout is not known
}

type reference struct {
	offset uintptr
	to     *footprint
}

// Upper bounds of stored encodings. They hold for JSON, and for the binary form of a protobuf message in base64.
const (
	maxNumberBytes    = 25
	maxTimeBytes      = 128
	maxContainerBytes = 32
	maxBytesPerByte   = 2
	maxBytesPerChar   = 6
)

const wordBytes = unsafe.Sizeof(uintptr(0))

// footprints compiles the footprints of one type.
type footprints struct {
	seen map[*Plan]*footprint
	// readsMaps allows the use of the runtime's map layout.
	readsMaps bool
}

func (c *footprints) compile(p *Plan) *footprint {
	if f, ok := c.seen[p]; ok {
		return f
	}
	f := &footprint{plan: p, pointers: appendPointers(nil, p.Type, 0)}
	c.seen[p] = f
	c.flatten(f, p, 0)
	switch p.Form {
	case FormBytes, FormSlice, FormPointer:
		f.elem = c.compile(p.Elem)
	case FormMap:
		f.key, f.elem = c.compile(p.Key), c.compile(p.Elem)
		if c.readsMaps {
			f.storage = storageOf(p.Type)
		}
	case FormMessage:
		f.elem = c.compile(p.Message.Body)
	case FormOneof:
		for _, one := range p.cases {
			f.cases = append(f.cases, c.compile(one.plan.Elem))
		}
	}
	return f
}

// flatten adds the stored parts of the value of p at offset to f.
func (c *footprints) flatten(f *footprint, p *Plan, offset uintptr) {
	switch p.Form {
	case FormBool, FormInt, FormUint, FormFloat:
		f.maxBytes += maxNumberBytes
		return
	case FormTime:
		f.maxBytes += maxTimeBytes
	case FormString:
		f.texts, f.lengths = append(f.texts, offset), append(f.lengths, offset+wordBytes)
	case FormStruct:
		for _, field := range p.Fields {
			f.maxBytes += int64(len(field.Prefix)) + 1
			c.flatten(f, field.Plan, offset+field.Offset)
		}
	case FormArray:
		for i := range uintptr(p.Len) {
			c.flatten(f, p.Elem, offset+i*p.Elem.Size)
		}
	case FormBytes, FormSlice:
		f.lengths = append(f.lengths, offset+wordBytes)
		f.references = append(f.references, reference{offset, c.compile(p)})
	default:
		f.references = append(f.references, reference{offset, c.compile(p)})
	}
	f.maxBytes += maxContainerBytes
}

// appendPointers appends the offsets of the pointers in a value of t.
func appendPointers(list []uintptr, t reflect.Type, offset uintptr) []uintptr {
	if isPointerFree(t) {
		return list
	}
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			list = appendPointers(list, f.Type, offset+f.Offset)
		}
		return list
	case reflect.Array:
		for i := range uintptr(t.Len()) {
			list = appendPointers(list, t.Elem(), offset+i*t.Elem().Size())
		}
		return list
	case reflect.Interface:
		return append(list, offset, offset+wordBytes)
	}
	return append(list, offset)
}

// sameShape reports whether two values refer to the same memory, so that only their numbers can differ.
func (f *footprint) sameShape(a, b unsafe.Pointer) bool {
	return sameWords(f.pointers, a, b) && sameWords(f.lengths, a, b)
}

func sameWords(offsets []uintptr, a, b unsafe.Pointer) bool {
	for _, offset := range offsets {
		if *(*uintptr)(at(a, offset)) != *(*uintptr)(at(b, offset)) {
			return false
		}
	}
	return true
}
