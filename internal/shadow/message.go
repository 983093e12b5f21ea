// SPDX-License-Identifier: MIT

// Plans of protobuf messages.

package shadow

import (
	"fmt"
	"reflect"
	"strings"
	"unsafe"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
)

// A Message is the part of a plan for the struct of a protobuf message.
//
// Package proto writes a message's state and size cache even when it only reads the message, possibly on
// another goroutine. The fields between those two are the body, which is compared and copied like a plain struct.
type Message struct {
	*protomsg.Type
	// Body is the plan of the memory at Offset. Its fields have their names of the open API.
	Body   *Plan
	Offset uintptr

	bodyType   reflect.Type
	extensions uintptr // offset of the map of extensions, or 0
}

// describeMessage returns a Message without its Body.
func describeMessage(t reflect.Type) *Message {
	m := &Message{Type: protomsg.Of(t)}
	var fields []reflect.StructField
	for sf := range t.Fields() {
		f := reflect.StructField{Name: protomsg.GoName(sf.Name), Type: sf.Type}
		switch {
		case sf.Name == "state", sf.Name == "sizeCache":
			continue
		case sf.Name == "unknownFields":
			f.Name = "XXX_unrecognized" // as documents with messages of older plugins have it
		case sf.Name != "XXX_presence" && !strings.Contains(string(sf.Tag), "protobuf"):
			f.Name, f.PkgPath = "_", t.PkgPath()
		}
		if sf.Name == "extensionFields" {
			m.extensions = sf.Offset
		}
		if fields == nil {
			m.Offset = sf.Offset
		}
		fields = append(fields, f)
	}
	m.bodyType = reflect.StructOf(fields)
	return m
}

// checkLayout refuses a struct whose private fields may hold values that the body does not cover.
func checkLayout(t reflect.Type) error {
	knownKinds := map[string]reflect.Kind{
		"state": reflect.Struct, "sizeCache": reflect.Int32, "unknownFields": reflect.Slice, "extensionFields": reflect.Map,
		"weakFields": reflect.Map, "XXX_presence": reflect.Array, "XXX_lazyUnmarshalInfo": reflect.Pointer, "XXX_raceDetectHookData": reflect.Struct,
	}
	for sf := range t.Fields() {
		kind, isKnown := knownKinds[sf.Name]
		isOfRuntime := strings.HasPrefix(promoted.Pointee(sf.Type).PkgPath(), "google.golang.org/protobuf/internal/")
		hasOtherKind := isKnown && kind != sf.Type.Kind()
		isNew := !isKnown && isOfRuntime
		if hasOtherKind || isNew {
			return fmt.Errorf("its private field %s is unknown, so changes could be missed: upgrade troupe, or use an older version of protobuf and protoc-gen-go", sf.Name)
		}
	}
	return nil
}

// message compiles the body with a second compiler, because a body may have types that other structs may not.
func (c *compiler) message(p *Plan, path string) (err error) {
	if c.bodies == nil {
		c.bodies = &compiler{prefix: c.prefix, seen: make(map[reflect.Type]*Plan), oneofs: make(map[reflect.Type][]reflect.Type)}
		c.bodies.bodies = c.bodies
	}
	if err := checkLayout(p.Type); err != nil {
		return c.fail(path, err.Error())
	}
	m := describeMessage(p.Type)
	p.Form, p.Message = FormMessage, m
	for _, f := range m.Fields {
		if f.Tag.Get("orm") != "" {
			return c.fail(path+"."+f.Name, "an orm tag cannot work inside a protobuf message: keep the value in a field outside of the message")
		}
		if f.Oneof != "" {
			c.bodies.oneofs[f.Slot.Type] = m.wrappersOf(f.Slot.Type)
		}
	}
	m.Body, err = c.bodies.compile(m.bodyType, path)
	if err == nil {
		m.Body.Removed = []string{"XXX_NoUnkeyedLiteral", "XXX_sizecache"}
	}
	return err
}

func (c *compiler) isInMessage() bool { return c.bodies == c }

func (m *Message) wrappersOf(oneof reflect.Type) (wrappers []reflect.Type) {
	for _, f := range m.Fields {
		if f.Oneof != "" && f.Slot.Type == oneof {
			wrappers = append(wrappers, f.Wrapper)
		}
	}
	return wrappers
}

// holdsMessage reports whether a message is among the stored parts of t.
func holdsMessage(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] || protomsg.Is(t) {
		return !seen[t]
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return holdsMessage(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if opt, _ := ormTag(f); !opt.Skip && f.IsExported() && holdsMessage(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

// equal is equalStruct with shortcuts, because a body has many short runs and nil references.
func (m *Message) equal(live, shadow unsafe.Pointer) bool {
	m.Expand(live)
	a, b, steps := at(live, m.Offset), at(shadow, m.Offset), m.Body.steps
	for i := range steps {
		s := &steps[i]
		x, y := at(a, s.offset), at(b, s.offset)
		var same bool
		switch {
		case s.deep == nil:
			same = sameShortRun(x, y, s.size) || sameBytes(x, y, s.size) || equalLeaves(s.leaves, a, b)
		case *(*unsafe.Pointer)(x) == nil: // the first word of a nil pointer, slice, map or oneof
			same = *(*unsafe.Pointer)(y) == nil
		case s.deep.Form == FormOneof:
			same = s.deep.equalOneof((*oneofHeader)(x), (*oneofHeader)(y))
		default:
			same = s.deep.Equal(x, y)
		}
		if !same {
			return false
		}
	}
	return m.extensions == 0 || m.sameExtensions(*m.extensionsAt(live), *m.extensionsAt(shadow))
}

// sameShortRun is sameBytes without a call. It reports false unless size is 4 or 8.
func sameShortRun(a, b unsafe.Pointer, size uintptr) bool {
	if size == 8 {
		return *(*[8]byte)(a) == *(*[8]byte)(b)
	}
	return size == 4 && *(*[4]byte)(a) == *(*[4]byte)(b)
}

func (m *Message) copy(shadow, live unsafe.Pointer) {
	m.Expand(live)
	m.Body.Copy(at(shadow, m.Offset), at(live, m.Offset))
	if m.extensions != 0 {
		*m.extensionsAt(shadow) = m.cloneExtensions(*m.extensionsAt(live))
	}
}

// extensionsAt returns the address of the map of extensions. Only package proto can read its entries.
func (m *Message) extensionsAt(message unsafe.Pointer) *unsafe.Pointer {
	return (*unsafe.Pointer)(at(message, m.extensions))
}

// withOnly returns a message that has nothing but a map of extensions.
func (m *Message) withOnly(extensions unsafe.Pointer) proto.Message {
	message := reflect.New(m.Go).UnsafePointer()
	*m.extensionsAt(message) = extensions
	return m.At(message)
}

func (m *Message) sameExtensions(a, b unsafe.Pointer) bool {
	return a == b || proto.Equal(m.withOnly(a), m.withOnly(b))
}

func (m *Message) cloneExtensions(extensions unsafe.Pointer) unsafe.Pointer {
	if extensions == nil {
		return nil
	}
	return *m.extensionsAt(reflect.ValueOf(proto.Clone(m.withOnly(extensions))).UnsafePointer())
}

// oneofHeader is the interface value of a oneof as the runtime lays it out. table identifies the case.
type oneofHeader struct{ table, wrapper unsafe.Pointer }

// A oneofCase has the plan of the pointer to a wrapper.
type oneofCase struct {
	table unsafe.Pointer
	plan  *Plan
}

func tableOf(oneof, wrapper reflect.Type) unsafe.Pointer {
	value := reflect.New(oneof)
	value.Elem().Set(reflect.Zero(wrapper))
	return (*oneofHeader)(value.UnsafePointer()).table
}

// oneof compiles an interface type.
func (c *compiler) oneof(p *Plan, path string) error {
	switch {
	case c.oneofs[p.Type] != nil:
	case c.isInMessage():
		return c.fail(path, fmt.Sprintf("%v belongs to a message of an older protoc plugin: regenerate it with the current protoc-gen-go", p.Type))
	default:
		return c.fail(path, "an interface value has no fixed type: use a struct with one pointer per case")
	}
	p.Form = FormOneof
	for _, wrapper := range c.oneofs[p.Type] {
		plan, err := c.compile(wrapper, path)
		if err != nil {
			return err
		}
		p.cases = append(p.cases, oneofCase{tableOf(p.Type, wrapper), plan})
	}
	return nil
}

// caseOf returns nil if no case is set.
func (p *Plan) caseOf(h *oneofHeader) *Plan {
	for _, c := range p.cases {
		if c.table == h.table {
			return c.plan
		}
	}
	return nil
}

func (p *Plan) equalOneof(live, shadow *oneofHeader) bool {
	if live.table != shadow.table {
		return false
	}
	set := p.caseOf(live)
	if set == nil {
		return true
	}
	x, y := live.wrapper, shadow.wrapper
	if x == nil || y == nil {
		return x == y
	}
	return set.Elem.flat && sameShortRun(x, y, set.Elem.Size) || set.Elem.Equal(x, y)
}

func (p *Plan) copyOneof(shadow, live *oneofHeader) {
	if shadow.table != live.table {
		*shadow = oneofHeader{table: live.table}
	}
	if set := p.caseOf(live); set != nil {
		set.copyPointer(&shadow.wrapper, live.wrapper)
	}
}
