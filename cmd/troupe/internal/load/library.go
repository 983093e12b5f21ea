// SPDX-License-Identifier: MIT

// The generated code that the library ships: which parts a game can use, and the models of its packages.

package load

import (
	"context"
	"fmt"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// libraries has the available packages with shared code, by their Source.
type libraries map[string]*model.Library

// availableLibraries returns the libraries that loaded can import. A vendor folder can
// lack one. The game then gets its own copy of that code.
func availableLibraries(loaded []*packages.Package) libraries {
	available := make(libraries)
	for pkg := range packages.Postorder(loaded) {
		for _, l := range model.Libraries {
			if l.Source != pkg.PkgPath {
				continue
			}
			_, err := os.Stat(libraryFile(l, pkg))
			if err == nil {
				available[l.Source] = l
			}
		}
	}
	return available
}

// libraryFile returns the name of the generated file of l, which is in a subfolder of source.
func libraryFile(l *model.Library, source *packages.Package) string {
	return filepath.Join(source.Dir, strings.TrimPrefix(l.Path, l.Source), l.Name()+generatedSuffix)
}

// codecsOf returns the shared codecs of the struct t, or nil.
func (all libraries) codecsOf(t types.Type) *model.Shared {
	named, ok := t.(*types.Named)
	if !ok {
		return nil
	}
	l, name := all[named.Obj().Pkg().Path()], named.Obj().Name()
	if l == nil || !slices.Contains(l.Structs, name) {
		return nil
	}
	return &model.Shared{Library: l, Name: name}
}

// handlerOf returns the shared code of fn, which is a method of actor, or nil.
func (all libraries) handlerOf(actor *types.Named, fn *types.Func) *model.Shared {
	l := all[model.RoomPath]
	if l == nil {
		return nil
	}
	for _, name := range l.Actors {
		base := embeddedFromRoom(actor, name)
		if base == nil {
			continue
		}
		found, _, _ := types.LookupFieldOrMethod(base, true, nil, fn.Name())
		if inherited, ok := found.(*types.Func); ok && inherited.Origin() == fn.Origin() {
			return &model.Shared{Library: l, Name: name + fn.Name()}
		}
	}
	return nil
}

// Libraries describes each of model.Libraries, seen from dir. The keys are the names of their generated files.
func Libraries(ctx context.Context, dir string) (map[string]*model.Package, error) {
	all := make(libraries)
	var patterns []string
	for _, l := range model.Libraries {
		all[l.Source] = l
		patterns = append(patterns, l.Source)
	}
	loaded, fset, err := loadTypes(ctx, dir, patterns)
	if err != nil {
		return nil, err
	}
	var errs Errors
	files := make(map[string]*model.Package)
	for _, pkg := range loaded {
		s := &scanner{pkg: pkg, fset: fset, errs: &errs, warnings: &errs, libraries: all}
		l := all[pkg.PkgPath]
		files[libraryFile(l, pkg)], err = s.library(l)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", l.Path, err)
		}
	}
	return files, errs.result()
}

// library describes l. The scanner has its Source.
func (s *scanner) library(l *model.Library) (*model.Package, error) {
	s.reset()
	p := &model.Package{Name: l.Name(), Path: l.Path, Types: types.NewPackage(l.Path, l.Name())}
	for _, name := range slices.Concat(l.Structs, l.Actors) {
		obj, ok := s.pkg.Types.Scope().Lookup(name).(*types.TypeName)
		if !ok {
			return nil, fmt.Errorf("package %s has no type %s", l.Source, name)
		}
		if slices.Contains(l.Actors, name) {
			p.Kinds = append(p.Kinds, s.sharedHandlers(l, obj))
			continue
		}
		m, err := s.message(obj.Type(), obj.Type().Underlying().(*types.Struct), name, s.position(obj.Pos()))
		if err == nil { // otherwise s.errs has it
			p.Messages = append(p.Messages, m)
		}
	}
	for _, m := range s.messages {
		if m.Shared == nil {
			return nil, fmt.Errorf("the shared code needs the codecs of %s; add that struct to model.Libraries", m.Type)
		}
	}
	return p, nil
}

// sharedHandlers describes the handlers that games inherit from the type obj.
func (s *scanner) sharedHandlers(l *model.Library, obj *types.TypeName) *model.Kind {
	k := &model.Kind{Type: obj.Name(), Room: obj.Name() == "Room"}
	for _, fn := range s.exportedMethods(obj.Type()) {
		if m := s.method(k, fn.Origin()); m != nil {
			m.Shared = &model.Shared{Library: l, Name: k.Type + m.Name}
			k.Methods = append(k.Methods, m)
		}
	}
	return k
}
