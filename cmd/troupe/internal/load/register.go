// SPDX-License-Identifier: MIT

package load

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// registration is what a call such as troupe.Stub[Guild]("guild") says of a type.
type registration struct {
	kind string
	form model.Form
}

func (r registration) String() string { return string(r.form) + " " + r.kind }

// constructors are the functions of package troupe that declare a kind.
var constructors = map[string]model.Form{
	"Virtual": model.Virtual, "Stub": model.Stub, "Singleton": model.Singleton,
	"Pool": model.Pool, "Local": model.Local,
}

// registrations finds the calls that declare the package's own types, with a name
// that is a constant. What differs is listed once, in order of the source.
func (s *scanner) registrations() map[types.Object][]registration {
	found := make(map[types.Object][]registration)
	for _, file := range s.pkg.Syntax {
		ast.Inspect(file, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				if obj, r := s.registration(call); obj != nil && !slices.Contains(found[obj], r) {
					found[obj] = append(found[obj], r)
				}
			}
			return true
		})
	}
	return found
}

func (s *scanner) registration(call *ast.CallExpr) (types.Object, registration) {
	index, ok := call.Fun.(*ast.IndexExpr)
	if !ok || len(call.Args) == 0 {
		return nil, registration{}
	}
	name, ok := index.X.(*ast.Ident) // a dot import
	if selector, is := index.X.(*ast.SelectorExpr); is {
		name, ok = selector.Sel, true
	}
	if !ok {
		return nil, registration{}
	}
	info := s.pkg.TypesInfo
	fn, form := info.Uses[name], constructors[name.Name]
	if form == "" || fn == nil || !isTroupe(fn, name.Name) {
		return nil, registration{}
	}
	named, ok := types.Unalias(info.TypeOf(index.Index)).(*types.Named)
	value := info.Types[call.Args[0]].Value
	if !ok || value == nil || value.Kind() != constant.String {
		return nil, registration{}
	}
	return named.Obj(), registration{constant.StringVal(value), form}
}

// nameKind sets the name and form of k: those of its directive, else those it is
// registered with in this package, else the type's name and virtual. Only the form of
// a directive has to agree: two versions of an actor have one name when they run.
func (s *scanner) nameKind(k *model.Kind, obj types.Object, d *directives, pos token.Position) {
	calls := s.registered[obj]
	said := registration{d.kind, d.form}
	switch {
	case d.kind != "" && len(calls) > 0 && !slices.ContainsFunc(calls, func(r registration) bool { return r.form == said.form }):
		s.errs.add(pos, "%s: //troupe:kind declares %v, but it is registered as %v", k.Type, said, calls[0])
	case d.kind == "" && len(calls) > 1:
		s.errs.add(pos, "%s is registered as %v and as %v: use //troupe:kind to choose the registration that generated references use", k.Type, calls[0], calls[1])
	case d.kind == "" && len(calls) == 1:
		said = calls[0]
	}
	k.Name, k.Form = said.kind, said.form
}
