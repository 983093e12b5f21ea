// SPDX-License-Identifier: MIT

// Package docfield finds the documents in the struct of an actor. Jobs, the queue, accounts and the
// console share it, so that they agree on the documents of a kind.
package docfield

import (
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/show"
)

const rootPackage = "github.com/troupe-go/troupe"

// Field is a field of an actor that has an exported field Data, such as an orm.Doc or a live.Value.
type Field struct {
	// Name is the path of the field without embedded structs, such as "bag.doc".
	Name string
	// Type is the struct type of the field, and Data the type of its document.
	Type, Data reflect.Type
	// Persistent is true for an orm.Doc.
	Persistent bool
	// Secret is true if the field, or one that leads to it, is tagged as secret.
	Secret bool

	index   []int
	nested  bool // in a struct that is not embedded
	pointer bool // behind a pointer
}

// Of returns the documents of an actor's type, in the order of their declaration. It finds an orm.Doc
// also in nested structs and behind pointers, but not in maps, slices, interfaces or other actors.
func Of(actor reflect.Type) []Field {
	if actor.Kind() == reflect.Pointer {
		actor = actor.Elem()
	}
	s := search{entered: map[reflect.Type]bool{actor: true}}
	s.walk(actor, Field{})
	var fields []Field
	for _, f := range s.found {
		// A component often points to a document that the actor holds.
		holds := func(other Field) bool { return other.Type == f.Type && !other.pointer }
		listed := func(other Field) bool { return other.Type == f.Type }
		if !f.pointer || !slices.ContainsFunc(s.found, holds) && !slices.ContainsFunc(fields, listed) {
			fields = append(fields, f)
		}
	}
	return fields
}

type search struct {
	entered map[reflect.Type]bool // through a pointer
	found   []Field
}

// walk searches the struct t. outer.Name is the prefix of the names in it.
func (s *search) walk(t reflect.Type, outer Field) {
	for sf := range t.Fields() {
		f := outer
		f.Name, f.Type, f.index = outer.Name+sf.Name, sf.Type, slices.Concat(outer.index, sf.Index)
		f.Secret = outer.Secret || show.Secret(sf.Tag)
		isPointer := sf.Type.Kind() == reflect.Pointer
		if isPointer {
			f.Type, f.pointer = sf.Type.Elem(), true
		}
		if f.Type.Kind() != reflect.Struct || f.Type.PkgPath() == rootPackage && isRuntime(f.Type) {
			continue
		}
		if isPointer {
			if s.entered[f.Type] || isActor(f.Type) {
				continue
			}
			s.entered[f.Type] = true
		}
		f.Persistent = isDoc(f.Type)
		data, hasData := f.Type.FieldByName("Data")
		switch {
		case f.Persistent, hasData && len(data.Index) == 1 && !f.Indirect():
			f.Data, f.Secret = data.Type, f.Secret || show.Secret(data.Tag)
			s.found = append(s.found, f)
			if f.Persistent {
				continue
			}
			f.Name, f.nested = f.Name+".", true
		case sf.Anonymous:
			f.Name = outer.Name
		default:
			f.Name, f.nested = f.Name+".", true
		}
		s.walk(f.Type, f)
	}
}

func isDoc(t reflect.Type) bool {
	return t.PkgPath() == rootPackage+"/orm" && strings.HasPrefix(t.Name(), "Doc[")
}

// isRuntime reports whether a type of the root package leads to the whole node.
func isRuntime(t reflect.Type) bool { return t.Name() == "Node" || t.Name() == "cell" }

func isActor(t reflect.Type) bool {
	f, ok := t.FieldByName("Actor")
	return ok && f.Anonymous && f.Type.PkgPath() == rootPackage
}

// Indirect reports whether the field is in a nested struct or behind a pointer.
func (f Field) Indirect() bool { return f.nested || f.pointer }

// In returns the field in the addressable struct of an actor. It reports false if the actor has not
// loaded the document, and then returns a zero value.
func (f Field) In(actor reflect.Value) (_ reflect.Value, loaded bool) {
	v, err := actor.FieldByIndexErr(f.index)
	if err != nil || f.Persistent && (v.IsZero() || reflect.Indirect(v).IsZero()) {
		return reflect.New(f.Type).Elem(), false
	}
	return show.Open(reflect.Indirect(v)), true
}

// PersistentTypes returns the distinct document types of the orm.Doc fields.
func PersistentTypes(fields []Field) (types []reflect.Type) {
	for _, f := range fields {
		if f.Persistent && !slices.Contains(types, f.Data) {
			types = append(types, f.Data)
		}
	}
	return types
}
