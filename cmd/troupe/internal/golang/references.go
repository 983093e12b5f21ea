// SPDX-License-Identifier: MIT

// The two files of a package with //troupe:references.

package golang

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// References returns the formatted source of the reference package of p. Its other files declare the given names.
func References(p *model.Package, declared map[string]bool) ([]byte, error) {
	im := referenceImports(p)
	for name, isDeclared := range declared {
		im.taken[name] = im.taken[name] || isDeclared
	}
	e := &emitter{im: im, codecSuffix: "_ref"}
	kinds, err := e.kinds(p)
	if err != nil {
		return nil, err
	}
	used := model.MessagesIn(p.HandlerFields())
	for _, m := range p.Messages {
		if used[m] {
			e.nested(m)
		}
	}
	return e.file(fmt.Sprintf("// Package %s has the typed references to the actors of package %s.\n", p.References.Name, p.Name), kinds)
}

// ReferenceImports returns the paths of the packages that the reference package of p imports for a field,
// without those for the fields of its struct.
func ReferenceImports(p *model.Package, f *model.Field) []string {
	im := referenceImports(p)
	im.typeName(f.Type)
	im.typeName(f.Elem.Type)
	if f.Key != nil {
		im.typeName(f.Key.Type)
	}
	if f.Elem.Msg != nil {
		im.typeName(f.Elem.Msg.Type)
	}
	return slices.Sorted(maps.Keys(im.names))
}

func referenceImports(p *model.Package) *imports {
	im := newImports(types.NewPackage(p.References.Path, p.References.Name))
	im.avoidsAliases = true
	return im
}

// withoutAliases replaces the aliases in t, so that a type which has moved out of a package can leave an alias there.
func (im *imports) withoutAliases(t types.Type) types.Type {
	switch t := t.(type) {
	case *types.Alias:
		if im.canName(t.Rhs()) {
			return im.withoutAliases(t.Rhs())
		}
	case *types.Pointer:
		return types.NewPointer(im.withoutAliases(t.Elem()))
	case *types.Slice:
		return types.NewSlice(im.withoutAliases(t.Elem()))
	case *types.Array:
		return types.NewArray(im.withoutAliases(t.Elem()), t.Len())
	case *types.Map:
		return types.NewMap(im.withoutAliases(t.Key()), im.withoutAliases(t.Elem()))
	}
	return t
}

// canName reports whether this file may refer to t, and to its elements.
func (im *imports) canName(t types.Type) bool {
	switch t := t.(type) {
	case *types.Alias:
		return im.canUse(t.Obj()) || im.canName(t.Rhs())
	case *types.Named:
		return im.canUse(t.Obj())
	case *types.Map:
		return im.canName(t.Key()) && im.canName(t.Elem())
	case interface{ Elem() types.Type }:
		return im.canName(t.Elem())
	case *types.Basic:
		return true
	}
	return false
}

func (im *imports) canUse(name *types.TypeName) bool {
	if !name.Exported() {
		return false
	}
	path := name.Pkg().Path() + "/"
	allowedPrefix := path[:strings.LastIndex(path, "/internal/")+1]
	return strings.HasPrefix(im.self.Path(), allowedPrefix)
}

// dispatchers prints the code that stays in the package of the actors: the methods of its types.
func (e *emitter) dispatchers(p *model.Package) {
	troupe, references := e.im.use(model.TroupePath, "troupe"), e.im.use(p.References.Path, p.References.Name)
	for _, k := range p.Kinds {
		e.p(`// TroupeMethods implements troupe.Dispatcher. If it does not compile, the handlers have changed: run "troupe gen".`)
		e.p("func (m *%s) TroupeMethods() []%s.AnyMethod { return %s.%[1]sMethods(m) }\n", k.Type, troupe, references)
	}
	var fields []*model.Field
	for _, m := range p.Messages {
		if m.Marked {
			fields = append(fields, m.Fields...)
		}
	}
	used := model.MessagesIn(fields)
	for _, m := range p.Messages {
		if m.Marked || used[m] {
			e.nested(m)
		}
	}
}
