// SPDX-License-Identifier: MIT

// The exported names of an API, and which of them lack a use.

package main

import (
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// name is an exported name. owner is the type of a method or field, and otherwise empty.
type name struct{ path, owner, ident string }

func (n name) String() string {
	return strings.TrimSuffix(n.path+"."+n.owner, ".") + "." + n.ident
}

type declaration struct {
	object  types.Object
	isField bool
	isJSON  bool // a field that encoding/json needs to be exported
}

type names map[name]declaration

// exported returns the names of an API, including promoted methods and fields.
func exported(a api) names {
	all := make(names)
	for _, packages := range a {
		for _, p := range packages {
			for _, ident := range p.Scope().Names() {
				object := p.Scope().Lookup(ident)
				all.add(p.Path(), "", declaration{object: object})
				if _, isType := object.(*types.TypeName); isType && object.Exported() {
					for _, d := range members(object.Type()) {
						all.add(p.Path(), ident, d)
					}
				}
			}
		}
	}
	return all
}

func (all names) add(path, owner string, d declaration) {
	if d.object.Exported() {
		all[name{path, owner, d.object.Name()}] = d
	}
}

// deleteGenerated deletes the names that the library's generated files declare. Only generated code uses them.
func (all names) deleteGenerated(fset *token.FileSet) {
	maps.DeleteFunc(all, func(_ name, d declaration) bool {
		return strings.HasSuffix(fset.Position(d.object.Pos()).Filename, "_troupe.go")
	})
}

// deleteExamples deletes the names of packages in examples, which are their own demonstration.
func (all names) deleteExamples() {
	maps.DeleteFunc(all, func(n name, _ declaration) bool { return strings.Contains(n.path+"/", "/examples/") })
}

func members(t types.Type) []declaration {
	list := fields(t, nil)
	for _, method := range typeutil.IntuitiveMethodSet(t, nil) {
		list = append(list, declaration{object: method.Obj()})
	}
	return list
}

// fields returns the fields of a struct and of its embedded structs. outer are the structs that embed t.
func fields(t types.Type, outer []*types.Struct) (list []declaration) {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok || slices.Contains(outer, s) {
		return nil
	}
	for i := range s.NumFields() {
		field, tag := s.Field(i), reflect.StructTag(s.Tag(i)).Get("json")
		if field.Embedded() {
			list = append(list, fields(field.Type(), append(outer, s))...)
		}
		list = append(list, declaration{object: field, isField: true, isJSON: tag != "" && tag != "-"})
	}
	return list
}

// standardMethods are called by the standard library, so a program does not name them.
var standardMethods = []string{"Error", "Is", "Unwrap", "String", "MarshalJSON", "UnmarshalJSON", "MarshalText", "UnmarshalText"}

// unusedNames returns the added names that the manual does not use, sorted. docs/contributing/compatibility.md has the rules.
func unusedNames(added names, m manual) (list []string) {
	used, promoted := make(objectSet), make(map[name]bool)
	for n, d := range added {
		_, isOwnerNew := added[name{n.path, "", n.owner}]
		switch {
		case d.isField && isOwnerNew: // the type is reported instead
			used[d.object] = true
		case isOwnerNew && isPromotedFromPublicPackage(n, d):
			promoted[n] = true
		case isOwnerNew && isRequiredByInterface(n, d):
			used[d.object] = true
		case d.isJSON, n.owner != "" && !d.isField && slices.Contains(standardMethods, n.ident), m.uses(n, d.object.Pkg().Name()):
			used[d.object] = true
			used.addTypes(d.object.Type())
			used.addTypes(d.object.Type().Underlying())
		}
	}
	for n, d := range added {
		if !used[d.object] && !promoted[n] {
			list = append(list, n.String())
		}
	}
	slices.Sort(list)
	return list
}

// isPromotedFromPublicPackage reports whether a member comes from an embedded type of another public
// package. That package's own name for it is checked instead.
func isPromotedFromPublicPackage(n name, d declaration) bool {
	origin := d.object.Pkg().Path()
	return n.owner != "" && origin != n.path && !strings.Contains(origin+"/", "/internal/")
}

// isRequiredByInterface reports whether a method is part of an interface of its package that its type implements.
func isRequiredByInterface(n name, d declaration) bool {
	scope := d.object.Pkg().Scope()
	owner := scope.Lookup(n.owner)
	if owner == nil || d.isField {
		return false
	}
	for _, ident := range scope.Names() {
		candidate := scope.Lookup(ident)
		iface, isInterface := candidate.Type().Underlying().(*types.Interface)
		if !isInterface || !candidate.Exported() || !types.Implements(types.NewPointer(owner.Type()), iface) {
			continue
		}
		if types.NewMethodSet(iface).Lookup(nil, n.ident) != nil {
			return true
		}
	}
	return false
}

type objectSet map[types.Object]bool

// addTypes adds the named types that t consists of: its elements, parameters, results and exported fields.
func (s objectSet) addTypes(t types.Type) {
	switch t := t.(type) {
	case *types.Alias:
		s[t.Obj()] = true
		s.addTypes(t.Rhs())
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			s.addTypes(argument)
		}
		if !s[t.Obj()] {
			s[t.Obj()] = true
			s.addTypes(t.Underlying())
		}
	case *types.Map:
		s.addTypes(t.Key())
		s.addTypes(t.Elem())
	case interface{ Elem() types.Type }:
		s.addTypes(t.Elem())
	case *types.Signature:
		s.addTypes(t.Params())
		s.addTypes(t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			s.addTypes(v.Type())
		}
	case *types.Struct:
		for field := range t.Fields() {
			if field.Exported() {
				s.addTypes(field.Type())
			}
		}
	}
}
