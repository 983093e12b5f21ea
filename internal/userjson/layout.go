// SPDX-License-Identifier: MIT

package userjson

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/syncmap"
)

// A layout describes the JSON of a type. It is immutable.
type layout struct {
	members       []member       // of a struct
	message       *protomsg.Type // nil for other types, and for a message with JSON methods
	written, read *wrapper       // nil unless that method is promoted, and omits fields or has a pointer to allocate
	custom        *custom        // nil for most types
	// former is not nil if the promoted unmarshal method is missing, or belongs to another field than the marshal
	// method. read is then the same as written, and former has the wrapper with which earlier releases read the struct.
	former *layout
	// needsAddress is true if the type is only readable after a marshal method with a pointer receiver has written it.
	// skipsMethod is true if encoding/json would get such a type without an address, here or below.
	needsAddress, skipsMethod bool
	// losesFields is true if encoding/json loses a field of this struct. reachesWrapper also covers the types in it.
	losesFields, reachesWrapper    bool
	reachesInterface, reachesFloat bool
}

// A wrapper divides the members of a struct.
type wrapper struct {
	embedded member
	own      []member
}

// A member is a field of a struct, or of a struct that it embeds.
type member struct {
	name, options string
	formerName    string // under which Go 1.26 wrote the member, or ""
	index         []int
	typ           reflect.Type
	// isOpaque is true for an embedded struct that only its methods can encode, such as time.Time.
	isOpaque bool
	// isInline is true for an embedded message, whose members are among those of the struct.
	isInline bool
}

// layouts maps reflect.Type to *layout. Like the types, it belongs to the process.
var layouts syncmap.Map

func layoutOf(t reflect.Type) *layout {
	if l, ok := layouts.Load(t); ok {
		return l.(*layout)
	}
	l := shallowLayout(t)
	l.needsAddress = needsAddress(t, l)
	l.search(t, false, make(map[visit]bool))
	if l.written != nil && (l.read == nil || l.read.embedded.index[0] != l.written.embedded.index[0]) {
		l.former = new(*l)
		l.read = l.written
	}
	layouts.Store(t, l)
	return l
}

func needsAddress(t reflect.Type, l *layout) bool {
	// As a member, the embedded value is written by its method in either case.
	isEmbedded := func(m member) bool { return l.written != nil && slices.Equal(m.index, l.written.embedded.index) }
	return marshalers.hasPointerReceiver(t) && HasUnmarshaler(t) && !slices.ContainsFunc(l.members, isEmbedded)
}

type visit struct {
	typ           reflect.Type
	isAddressable bool
}

// search sets skipsMethod, reachesWrapper, reachesInterface and reachesFloat for the types at and below t.
func (l *layout) search(t reflect.Type, isAddressable bool, seen map[visit]bool) {
	if seen[visit{t, isAddressable}] {
		return
	}
	seen[visit{t, isAddressable}] = true
	inner := shallowLayout(t)
	l.reachesWrapper = l.reachesWrapper || inner.losesFields
	l.skipsMethod = l.skipsMethod || !isAddressable && needsAddress(t, inner)
	if declaresMethod(t) {
		return
	}
	switch t.Kind() {
	case reflect.Interface:
		l.reachesInterface = true
	case reflect.Float32, reflect.Float64:
		l.reachesFloat = true
	case reflect.Map:
		l.search(t.Key(), false, seen)
		l.search(t.Elem(), false, seen)
	case reflect.Pointer, reflect.Slice:
		l.search(t.Elem(), true, seen)
	case reflect.Array:
		l.search(t.Elem(), isAddressable, seen)
	case reflect.Struct:
		for _, m := range inner.members {
			l.search(m.typ, isAddressable, seen)
		}
	}
}

func shallowLayout(t reflect.Type) *layout {
	l := new(layout)
	if t.Kind() != reflect.Struct {
		return l
	}
	if declaresMethod(t) {
		if c := customOf(t); c != nil {
			return &layout{custom: c, members: membersOf(t, -1), losesFields: true}
		}
		return l
	}
	if protomsg.Is(t) {
		return &layout{message: protomsg.Of(t), losesFields: true}
	}
	l.written, l.read = wrapperOf(t, marshalers), wrapperOf(t, unmarshalers)
	isWrapper := l.written != nil || l.read != nil
	if isWrapper || marshalers.of(t)+unmarshalers.of(t) == "" {
		l.members = membersOf(t, -1)
	}
	l.losesFields = isWrapper || slices.ContainsFunc(l.members, func(m member) bool { return m.isOpaque || m.formerName != "" })
	return l
}

func wrapperOf(t reflect.Type, direction methods) *wrapper {
	method := direction.of(t)
	f, ok := promoted.From(t, method)
	if !ok {
		return nil
	}
	name, _ := tagOf(f)
	if f.Tag.Get("json") == "-" { // encoding/json calls a promoted method despite this tag
		name = ""
	}
	w := &wrapper{embedded: member{name: cmp.Or(name, f.Name), index: f.Index, typ: f.Type}}
	w.own = slices.DeleteFunc(membersOf(t, f.Index[0]), func(m member) bool {
		return m.typ.Kind() == reflect.Func || m.typ.Kind() == reflect.Chan
	})
	needsAllocation := f.Type.Kind() == reflect.Pointer // encoding/json would call the method on nil
	mayHavePlainForm := method == "UnmarshalJSONFrom"   // see decoder.plainWrapper
	if len(w.own) == 0 && !needsAllocation && !mayHavePlainForm && !embeddedLosesFields(f.Type, direction) {
		return nil
	}
	return w
}

func embeddedLosesFields(t reflect.Type, direction methods) bool {
	return wrapperOf(t, direction) != nil || declaresMethod(t) && customOf(t) != nil
}

// membersOf lists the members of a struct, without its field of the index except. An outer name hides an inner one.
func membersOf(t reflect.Type, except int) (all []member) {
	structs := []member{{typ: t}}
	for i := 0; i < len(structs); i++ { // the loop appends the embedded structs
		for f := range promoted.Pointee(structs[i].typ).Fields() {
			tag, inner := f.Tag.Get("json"), promoted.Pointee(f.Type)
			name, options := tagOf(f)
			m := member{name: cmp.Or(name, f.Name), options: options, index: slices.Concat(structs[i].index, f.Index), typ: f.Type}
			if m.name != f.Name && !wasValidName(tag) {
				m.formerName = f.Name
			}
			embedsStruct := f.Anonymous && inner.Kind() == reflect.Struct
			m.isOpaque = embedsStruct && name == "" && isOpaque(inner)
			switch {
			case tag == "-", m.index[0] == except, !f.IsExported() && !embedsStruct:
			case embedsStruct && name == "" && protomsg.Is(inner) && !declaresMethod(inner):
				m.name, m.isInline = binaryMember+"."+f.Name, true
				all = append(all, m)
			case embedsStruct && name == "" && !m.isOpaque:
				if !slices.ContainsFunc(structs, func(s member) bool { return s.typ == f.Type }) {
					structs = append(structs, m)
				}
			case !slices.ContainsFunc(all, func(outer member) bool { return outer.name == m.name }):
				all = append(all, m)
			}
		}
	}
	slices.SortFunc(all, func(a, b member) int { return slices.Compare(a.index, b.index) })
	return all
}

func isOpaque(t reflect.Type) bool {
	isMember := func(f reflect.StructField) bool { return f.IsExported() && !f.Anonymous }
	return marshalers.of(t) != "" && !slices.ContainsFunc(reflect.VisibleFields(t), isMember)
}

func hasMember(members []member, name string) bool {
	return slices.ContainsFunc(members, func(m member) bool { return strings.EqualFold(m.name, name) })
}

// embeddedHas reports whether the embedded type has a field with the name of a member.
func (w *wrapper) embeddedHas(name string) bool {
	t := promoted.Pointee(w.embedded.typ)
	return t.Kind() == reflect.Struct && hasMember(membersOf(t, -1), name)
}

// in returns the member in the addressable struct v. Behind a nil pointer, it is invalid unless allocate is true.
func (m member) in(v reflect.Value, allocate bool) reflect.Value {
	for _, i := range m.index {
		if v.Kind() == reflect.Pointer && v.IsNil() {
			if !allocate {
				return reflect.Value{}
			}
			v.Set(reflect.New(v.Type().Elem()))
		}
		v = promoted.Field(reflect.Indirect(v), i)
	}
	return v
}

// field returns field number i of a struct without embedding, in which encoding/json applies the member's tag.
func (m member) field(i int, t reflect.Type) reflect.StructField {
	tag := m.name
	if m.options != "" || m.name == "-" {
		tag += "," + m.options
	}
	return reflect.StructField{Name: "F" + strconv.Itoa(i), Type: t, Tag: reflect.StructTag("json:" + strconv.Quote(tag))}
}

// holdsWrapper is layout.reachesWrapper or skipsMethod, but also searches the values of interfaces. It is true for a cycle.
func holdsWrapper(v reflect.Value, depth int) bool {
	if !v.IsValid() {
		return false
	}
	l := layoutOf(v.Type())
	if l.reachesWrapper || l.skipsMethod || depth > maxDepth {
		return true
	}
	if !l.reachesInterface {
		return false
	}
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		return holdsWrapper(v.Elem(), depth+1)
	case reflect.Struct:
		return slices.ContainsFunc(l.members, func(m member) bool {
			field, err := v.FieldByIndexErr(m.index) // fails behind a nil pointer
			return err == nil && holdsWrapper(field, depth+1)
		})
	}
	for _, elem := range v.Seq2() {
		if holdsWrapper(elem, depth+1) {
			return true
		}
	}
	return false
}
