// SPDX-License-Identifier: MIT

// Package shadow detects changes in a value by comparing its memory with a private copy, the
// shadow. The value itself is called the live value.
//
//   - A [Plan] compares and copies the persistent fields of a type.
//   - A [Sight] encodes changes of the fields with a `live` tag, which are synchronized to clients.
//     A [Look] holds the result.
//   - A [Snapshot] finds the fields that a turn has changed, and can undo the turn.
//   - An [Image] restores a value to an earlier state, including the fields that are not stored.
//   - A [Selection] lists the changed fields and map entries, with their values.
//
// The functions take unsafe pointers, which must point to the type that was compiled.
package shadow

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/ormtag"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
)

// A Plan is a type compiled for comparing, copying, encoding and decoding with little reflection at
// run time. It is created once per type, and is read-only except for Last.
//
// Comparing works on memory. Three classes of leaves matter:
//
//	flat   no pointers, no padding, equal exactly when the bytes are equal
//	quick  equal when the bytes are equal, perhaps also when not: strings
//	       (headers are compared; strings are immutable) and times
//	deep   slices, maps, pointers: the shadow has its own memory, so the bytes
//	       always differ and the contents decide
//
// Adjacent flat and quick leaves form a run. An unchanged run costs one memequal. Only a run whose
// bytes differ is compared leaf by leaf. Floats are compared by their bits, so NaN equals itself
// and -0 differs from 0.
type Plan struct {
	Type reflect.Type
	Form Form
	Size uintptr
	flat bool
	// quick: no deep leaf inside.
	quick bool
	// finished: flat, quick, leaves and steps are computed. Only finish uses it.
	finished bool

	Elem *Plan // array, slice, map, pointer
	Key  *Plan // map
	maps *mapPlan
	Len  int // array length
	// Last is the length of the most recently decoded slice, as a capacity hint for the next.
	Last atomic.Int64

	Fields  []Field        // struct: what is encoded
	ByName  map[string]int // struct: index into Fields
	Removed []string       // struct: stored names that are declared as removed
	item    int            // struct: 1 + the index of the field tagged item, or 0
	leaves  []leaf         // struct: flattened, for copying
	steps   []step         // struct: for comparing
	reach   *reach         // the type given to Compile: for Capture
	images  sync.Pool      // of *Image: for Borrow
	// isPartial marks the plan of a Sight for a struct with hidden fields. In a shared shadow, another plan owns these.
	isPartial bool

	Message *Message    // FormMessage
	cases   []oneofCase // FormOneof
}

// Form is how a value is laid out and encoded.
type Form uint8

const (
	FormBool Form = iota + 1
	FormInt
	FormUint
	FormFloat
	FormString
	FormTime
	FormBytes
	FormStruct
	FormArray
	FormSlice
	FormMap
	FormPointer
	FormMessage // the struct of a protobuf message
	FormOneof   // only in the body of a message
)

// Field is a member of a struct as it is encoded.
type Field struct {
	Name   string // in the stored document
	Label  string // for people and queries; differs from Name after a rename with was=
	Prefix []byte // what an encoder writes in front of the value
	Offset uintptr
	Index  bool
	Plan   *Plan
	// History and OmitZero are options of the orm tag. Secret is that of the troupe tag.
	History, OmitZero, Secret bool

	position int32 // among the fields of the Go struct
}

// leaf is a part of a struct's memory that is copied as a unit. Adjacent flat leaves without
// padding between them are merged.
type leaf struct {
	offset, size uintptr
	plan         *Plan // nil for merged flat leaves
}

// step is one stage of comparing a struct: a run (deep nil) or a deep leaf.
type step struct {
	offset, size uintptr
	leaves       []leaf // the run's leaves, if it has quick ones
	exact        bool   // differing bytes mean different: flat, no padding
	deep         *Plan
}

var timeType = reflect.TypeFor[time.Time]()

// compiler creates plans. seen ends the recursion for recursive types.
type compiler struct {
	prefix func(name string) []byte
	seen   map[reflect.Type]*Plan
	// bodies compiles the contents of messages. Only that compiler has oneofs: the wrappers of each interface.
	bodies *compiler
	oneofs map[reflect.Type][]reflect.Type
	// omitsHidden leaves out the fields for which isHidden is true, except in messages.
	omitsHidden bool
}

// finish finishes all plans.
func (c *compiler) finish() {
	for _, p := range c.seen {
		p.finish()
	}
	if c.bodies != nil && !c.isInMessage() {
		c.bodies.finish()
	}
}

// A TypeError says which field keeps a type from being compiled.
type TypeError struct {
	Path    string // "Bag[].Name"
	Problem string
}

// Error returns "path: problem".
func (e *TypeError) Error() string { return e.Path + ": " + e.Problem }

// Compile returns the plan of a struct type, or a *TypeError. prefix makes the
// Prefix of each field from its name.
func Compile(t reflect.Type, prefix func(name string) []byte) (*Plan, error) {
	c := &compiler{prefix: prefix, seen: make(map[reflect.Type]*Plan)}
	if t.Kind() != reflect.Struct || t == timeType {
		return nil, c.fail("", "a document must be a struct, not "+t.String())
	}
	p, err := c.compile(t, "")
	if err != nil {
		return nil, err
	}
	c.finish()
	p.reach = make(reaches).compile(reachKey{typ: t})
	return p, nil
}

// finish computes how values of p are compared and copied, after finishing the types that p
// contains by value. It runs after all types are compiled, because the plan of a recursive type is
// incomplete while its elements are compiled.
func (p *Plan) finish() {
	if p.finished {
		return
	}
	p.finished = true
	switch p.Form {
	case FormArray:
		p.Elem.finish()
		p.flat = p.Elem.flat
	case FormStruct:
		for _, f := range p.Fields {
			f.Plan.finish()
		}
		p.layout()
	}
	p.quick = p.isQuick()
}

func (c *compiler) fail(path, problem string) error { return typeError(path, problem) }

func typeError(path, problem string) error {
	return &TypeError{Path: strings.TrimPrefix(path, "."), Problem: problem}
}

func (c *compiler) compile(t reflect.Type, path string) (*Plan, error) {
	if p, ok := c.seen[t]; ok {
		return p, nil
	}
	p := &Plan{Type: t, Size: t.Size()}
	c.seen[t] = p
	var err error
	switch t.Kind() {
	case reflect.Bool:
		p.Form, p.flat = FormBool, true
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		p.Form, p.flat = FormInt, true
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		p.Form, p.flat = FormUint, true
	case reflect.Float32, reflect.Float64:
		p.Form, p.flat = FormFloat, true
	case reflect.String:
		p.Form = FormString
	case reflect.Struct:
		if t == timeType {
			p.Form = FormTime
			break
		}
		if protomsg.Is(t) {
			err = c.message(p, path)
			break
		}
		p.Form = FormStruct
		err = c.structFields(p, path)
	case reflect.Array:
		p.Form, p.Len = FormArray, t.Len()
		p.Elem, err = c.compile(t.Elem(), path+"[]")
	case reflect.Slice:
		p.Form = FormSlice
		if t.Elem().Kind() == reflect.Uint8 {
			p.Form = FormBytes
		}
		p.Elem, err = c.compile(t.Elem(), path+"[]")
	case reflect.Map:
		p.Form = FormMap
		err = c.mapParts(p, path)
	case reflect.Pointer:
		p.Form = FormPointer
		err = c.pointerParts(p, path)
	case reflect.Interface:
		err = c.oneof(p, path)
	case reflect.Func, reflect.Chan, reflect.UnsafePointer, reflect.Uintptr:
		err = c.fail(path, fmt.Sprintf("a %s is not data: tag it `orm:\"-\"` to leave it out", t.Kind()))
	default:
		err = c.fail(path, fmt.Sprintf("%s is not supported", t))
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Plan) isQuick() bool {
	switch p.Form {
	case FormBytes, FormSlice, FormMap, FormPointer, FormMessage, FormOneof:
		return false
	case FormArray:
		return p.Elem.quick
	case FormStruct:
		for _, s := range p.steps {
			if s.deep != nil {
				return false
			}
		}
	}
	return true
}

func (c *compiler) pointerParts(p *Plan, path string) (err error) {
	switch p.Type.Elem().Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		if c.isInMessage() { // a list of the opaque API
			break
		}
		// null could mean either of two things.
		return c.fail(path, fmt.Sprintf("%s: a pointer to something that can be nil itself", p.Type))
	}
	p.Elem, err = c.compile(p.Type.Elem(), path)
	return err
}

func (c *compiler) mapParts(p *Plan, path string) (err error) {
	switch p.Type.Key().Kind() {
	case reflect.String,
		reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
	default:
		if c.isInMessage() { // bool
			break
		}
		return c.fail(path, fmt.Sprintf("map key %s: keys are strings or integers", p.Type.Key()))
	}
	if p.Key, err = c.compile(p.Type.Key(), path+"[key]"); err != nil {
		return err
	}
	if p.Elem, err = c.compile(p.Type.Elem(), path+"[]"); err != nil {
		return err
	}
	p.maps = newMapPlan(p.Type, p.Key, p.Elem)
	return nil
}

// structFields compiles the fields of p.
func (c *compiler) structFields(p *Plan, path string) error {
	p.ByName = make(map[string]int)
	names := make(ormtag.Names)
	for i := range p.Type.NumField() {
		sf := p.Type.Field(i)
		opt, err := ormTag(sf)
		at := path + "." + sf.Name
		switch {
		case err != nil:
			return c.fail(at, err.Error())
		case c.omitsHidden && isHidden(sf):
			continue
		case (opt.History || opt.Item) && (opt.Skip || sf.Name == "_"):
			return c.fail(at, "a field that is not stored cannot be tagged history or item")
		case (opt.History || opt.Item) && show.Secret(sf.Tag):
			return c.fail(at, "a secret field cannot be tagged history or item")
		case opt.History && holdsMessage(sf.Type, make(map[reflect.Type]bool)):
			return c.fail(at, "history cannot record a protobuf message: keep the values that need a history in fields outside of the message")
		case sf.Name == "_":
		case opt.Skip:
			continue
		case !sf.IsExported():
			return c.fail(at, "the field is not exported: export it, or tag it `orm:\"-\"` to leave it out")
		}
		if err := names.Add(sf.Name, opt); err != nil {
			return c.fail(at, err.Error())
		}
		if sf.Name == "_" {
			p.Removed = append(p.Removed, opt.Removed...)
			continue
		}
		fp, err := c.compile(sf.Type, at)
		if err != nil {
			return err
		}
		p.ByName[opt.Stored] = len(p.Fields)
		p.Fields = append(p.Fields, Field{
			Name: opt.Stored, Label: opt.Label, Prefix: c.prefix(opt.Stored), Offset: sf.Offset, Index: opt.Index, Plan: fp,
			History: opt.History, OmitZero: opt.OmitZero, Secret: show.Secret(sf.Tag), position: int32(i),
		})
		switch {
		case !opt.Item:
		case p.item != 0:
			return c.fail(at, "a second field is tagged item")
		case fp.Form != FormInt && fp.Form != FormUint && fp.Form != FormString:
			return c.fail(at, fmt.Sprintf("a field tagged item is an integer or a string, not a %s", sf.Type))
		default:
			p.item = len(p.Fields)
		}
	}
	return nil
}

// layout flattens nested structs into leaves, and groups the leaves into steps. An excluded field
// ends a run, because it is not copied and its bytes may always differ.
func (p *Plan) layout() {
	var all []leaf
	for _, f := range p.Fields {
		if f.Plan.Form != FormStruct {
			all = append(all, leaf{f.Offset, f.Plan.Size, f.Plan})
			continue
		}
		for _, l := range f.Plan.leaves {
			l.offset += f.Offset
			all = append(all, l)
		}
	}
	for _, l := range all {
		last := len(p.leaves) - 1
		if last >= 0 && l.isFlat() && p.leaves[last].isFlat() && p.leaves[last].end() == l.offset {
			p.leaves[last] = leaf{p.leaves[last].offset, p.leaves[last].size + l.size, nil}
			continue
		}
		p.leaves = append(p.leaves, l)
	}
	p.flat = len(p.leaves) == 0 && p.Size == 0 ||
		len(p.leaves) == 1 && p.leaves[0].isFlat() && p.leaves[0].size == p.Size
	for _, l := range p.leaves {
		p.addStep(l)
	}
}

func (l leaf) end() uintptr { return l.offset + l.size }

func (l leaf) isFlat() bool { return l.plan == nil || l.plan.flat }

// addStep appends l to the last run if only padding (at most 7 bytes) lies between them. Otherwise
// it starts a new step.
func (p *Plan) addStep(l leaf) {
	if l.plan != nil && !l.plan.quick {
		p.steps = append(p.steps, step{offset: l.offset, size: l.size, deep: l.plan})
		return
	}
	last := len(p.steps) - 1
	if last < 0 || p.steps[last].deep != nil || !p.adjoins(p.steps[last].end(), l.offset) {
		p.steps = append(p.steps, step{offset: l.offset, size: l.size, leaves: []leaf{l}, exact: l.isFlat()})
		return
	}
	s := &p.steps[last]
	s.exact = s.exact && l.isFlat() && s.end() == l.offset
	s.size = l.end() - s.offset
	s.leaves = append(s.leaves, l)
}

func (s step) end() uintptr { return s.offset + s.size }

// adjoins reports whether only padding lies between from and to.
func (p *Plan) adjoins(from, to uintptr) bool { return !skippedBetween(p.Type, 0, from, to) }

// skippedBetween reports whether a field of t that is left out lies in
// [from, to), offsets counted from base.
func skippedBetween(t reflect.Type, base, from, to uintptr) bool {
	for i := range t.NumField() {
		sf := t.Field(i)
		start, end := base+sf.Offset, base+sf.Offset+sf.Type.Size()
		if end <= from || start >= to || start == end {
			continue
		}
		opt, _ := ormTag(sf)
		if opt.Skip || sf.Name == "_" {
			return true
		}
		if sf.Type.Kind() == reflect.Struct && sf.Type != timeType && skippedBetween(sf.Type, start, from, to) {
			return true
		}
	}
	return false
}

// at returns the address n bytes after p.
func at(p unsafe.Pointer, n uintptr) unsafe.Pointer { return unsafe.Add(p, n) }
