// SPDX-License-Identifier: MIT

package load

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"sort"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// scanner turns one loaded package into its model.
type scanner struct {
	pkg      *packages.Package
	fset     *token.FileSet
	errs     *Errors
	warnings *Errors

	libraries libraries
	docs      map[token.Pos]*ast.CommentGroup  // by position of the declared name
	inherited map[methodName]*ast.CommentGroup // of methods of other packages
	messages  map[string]*model.Message        // by types.Type string with full paths
	names     map[string]bool                  // of messages

	registered map[types.Object][]registration // by type
}

func (s *scanner) reset() {
	s.docs = declarationDocs(s.pkg.Syntax)
	s.messages = make(map[string]*model.Message)
	s.names = make(map[string]bool)
}

func (s *scanner) scan() *model.Package {
	s.reset()
	s.registered = s.registrations()
	p := &model.Package{
		Name: s.pkg.Name, Path: s.pkg.PkgPath, Types: s.pkg.Types,
		Dir: filepath.Dir(s.pkg.GoFiles[0]),
	}
	p.ModuleDir, p.ModulePath = p.Dir, p.Path
	if s.pkg.Module != nil {
		p.ModuleDir, p.ModulePath = s.pkg.Module.Dir, s.pkg.Module.Path
	}
	scope := s.pkg.Types.Scope()
	for _, name := range scope.Names() {
		obj, ok := scope.Lookup(name).(*types.TypeName)
		switch {
		case !ok || obj.IsAlias():
		case embedsActor(obj.Type()):
			if k := s.kind(obj); k != nil {
				p.Kinds = append(p.Kinds, k)
			}
		default:
			s.marked(p, obj)
		}
	}
	sort.SliceStable(p.Kinds, func(i, j int) bool { return p.Kinds[i].Name < p.Kinds[j].Name })
	for i := 1; i < len(p.Kinds); i++ {
		if a, b := p.Kinds[i-1], p.Kinds[i]; a.Name == b.Name {
			s.errs.add(b.Pos, "types %s and %s are both kind %q; name one with //troupe:kind", a.Type, b.Type, a.Name)
		}
	}
	p.References = s.references(p)
	s.checkDeclarations(p)
	s.checkOverrides()
	s.checkPromotedCodecs()
	for _, m := range s.messages {
		p.Messages = append(p.Messages, m)
	}
	sort.Slice(p.Messages, func(i, j int) bool { return p.Messages[i].Name < p.Messages[j].Name })
	p.Palette = s.palette()
	p.Payloads = s.payloads()
	checkPlacement(s.pkg, s.fset, s.errs)
	return p
}

// declarationDocs maps the names of functions and types to their comments.
func declarationDocs(files []*ast.File) map[token.Pos]*ast.CommentGroup {
	docs := make(map[token.Pos]*ast.CommentGroup)
	for _, file := range files {
		for _, decl := range file.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				docs[d.Name.Pos()] = d.Doc
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						if docs[t.Name.Pos()] = t.Doc; t.Doc == nil {
							docs[t.Name.Pos()] = d.Doc
						}
					}
				}
			}
		}
	}
	return docs
}

func isTroupe(obj types.Object, name string) bool {
	return obj.Pkg() != nil && obj.Pkg().Path() == model.TroupePath && obj.Name() == name
}

func (s *scanner) position(pos token.Pos) token.Position { return s.fset.Position(pos) }

func (s *scanner) kind(obj *types.TypeName) *model.Kind {
	pos := s.position(obj.Pos())
	d, err := parseDirectives(s.docs[obj.Pos()], "kind", "ignore")
	if err != nil {
		s.errs.add(pos, "%s: %v", obj.Name(), err)
		return nil
	}
	named := obj.Type().(*types.Named)
	if d.ignore || hasMethod(named, "TroupeMethods") {
		return nil // described by hand, or no actor of its own
	}
	if named.TypeParams().Len() > 0 {
		s.errs.add(pos, "%s: generic actor types are not supported; declare a type for each instance, or mark it //troupe:ignore", obj.Name())
		return nil
	}
	k := &model.Kind{Type: obj.Name(), Room: embeddedFromRoom(named, "Room") != nil, Pos: pos}
	s.nameKind(k, obj, &d, pos)
	if k.Name == "" {
		k.Name = strings.ToLower(k.Type)
	}
	s.checkActor(named)
	s.checkHooks(named)
	s.checkRoomWiring(named)
	for _, fn := range s.exportedMethods(named) {
		m := s.method(k, fn)
		if m == nil {
			continue
		}
		// The library has calls and one-way messages, but no other forms of a handler.
		hasOtherForms := m.Durable || m.Step || k.Broadcasts()
		if !hasOtherForms {
			m.Shared = s.libraries.handlerOf(named, fn)
		}
		k.Methods = append(k.Methods, m)
	}
	s.checkFallbacks(k, named)
	s.checkNames(k)
	return k
}

// marked describes obj as a message or a view if it has the directive.
func (s *scanner) marked(p *model.Package, obj *types.TypeName) {
	pos := s.position(obj.Pos())
	d, err := parseDirectives(s.docs[obj.Pos()], "message", "live", "ignore", "event")
	if err != nil {
		s.errs.add(pos, "%s: %v", obj.Name(), err)
		return
	}
	if d.view > 0 {
		if v := s.view(obj, d); v != nil {
			p.Views = append(p.Views, v)
		}
	}
	if !d.message {
		return
	}
	named := obj.Type().(*types.Named)
	st, ok := named.Underlying().(*types.Struct)
	switch {
	case !ok:
		s.errs.add(pos, "%s: //troupe:message applies only to structs", obj.Name())
		return
	case named.TypeParams().Len() > 0:
		s.errs.add(pos, "%s: generic messages are not supported", obj.Name())
		return
	case hasMethod(named, "AppendWire") || hasMethod(named, "ParseWire"):
		s.errs.add(pos, "%s: duplicate name: AppendWire and ParseWire would be generated", obj.Name())
		return
	}
	if m, err := s.message(named, st, obj.Name(), pos); err == nil {
		m.Marked, m.Client = true, d.access == model.Client
	}
}

func hasMethod(named *types.Named, name string) bool {
	for i := range named.NumMethods() {
		if named.Method(i).Name() == name {
			return true
		}
	}
	return false
}

// isCandidate reports whether a method could be a handler by its name and package.
func isCandidate(fn *types.Func) bool {
	if !fn.Exported() || fn.Pkg() == nil { // the method of an embedded error has no package
		return false
	}
	return fn.Pkg().Path() != model.TroupePath && lifecycle[fn.Name()] == ""
}

// exportedMethods returns the methods that *T has by itself or from embedded
// types other than troupe's, in order of the source: by package, name of the
// file and place in it. Positions in the file set alone would not do, since
// packages.Load parses files in parallel.
func (s *scanner) exportedMethods(t types.Type) []*types.Func {
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	set := types.NewMethodSet(t)
	var fns []*types.Func
	for i := range set.Len() {
		fn := set.At(i).Obj().(*types.Func)
		if isCandidate(fn) {
			fns = append(fns, fn)
		}
	}
	slices.SortStableFunc(fns, func(a, b *types.Func) int {
		at, bt := s.position(a.Pos()), s.position(b.Pos())
		return cmp.Or(
			cmp.Compare(a.Pkg().Path(), b.Pkg().Path()),
			cmp.Compare(filepath.Base(at.Filename), filepath.Base(bt.Filename)),
			cmp.Compare(at.Offset, bt.Offset),
		)
	})
	return fns
}
