// SPDX-License-Identifier: MIT

// The document types of a package: those that it declares with orm.Document, and those that it
// holds in an orm.Doc.

package load

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// documentFinder finds the document types of packages. It searches each module at most once.
type documentFinder struct {
	modules map[string][]declaration     // by directory
	sources map[string]*packages.Package // by path
}

// find returns the document types of the scanner's package, in the order of their keys. A package
// without an orm.Doc or an actor has none: the package that loads a document locks it.
func (f *documentFinder) find(ctx context.Context, s *scanner) ([]*stored.Declaration, error) {
	held := s.heldDocuments()
	if len(held) == 0 && len(s.actors()) == 0 {
		return nil, nil
	}
	components, err := s.components(ctx, "Doc[")
	if err != nil {
		return nil, err
	}
	for _, component := range components {
		maps.Copy(held, component.heldDocuments())
	}
	all := declarations(s.pkg)
	for _, id := range slices.Sorted(maps.Keys(held)) {
		declares := func(d declaration) bool { return types.TypeString(d.typ, nil) == id }
		if slices.ContainsFunc(all, declares) {
			continue
		}
		elsewhere, err := f.inModule(ctx, s.pkg.Module)
		if err != nil {
			return nil, err
		}
		for _, d := range elsewhere {
			if declares(d) {
				all = append(all, d)
			}
		}
		if !slices.ContainsFunc(all, declares) {
			all = append(all, declaration{pkg: s.pkg, typ: held[id]})
		}
	}
	var found []*stored.Declaration
	for _, d := range all {
		described, err := d.describe(func(path string) (*packages.Package, error) { return f.source(ctx, d.pkg.Dir, path) })
		if err != nil {
			return nil, err
		}
		if d.call != nil && (described.Incomplete || described.IndirectVersion > 0) {
			s.warnings.add(d.pkg.Fset.Position(d.call.Pos()), "warning: the lock file cannot record all options of document %s; "+
				"pass orm.Version and the upgrades with constants directly to orm.Document", described.Key())
		}
		found = append(found, described)
	}
	return newestOfEach(found), nil
}

// source returns a package that creates options of a document, with its syntax.
func (f *documentFinder) source(ctx context.Context, dir, path string) (*packages.Package, error) {
	if f.sources[path] == nil {
		loaded, _, err := loadTypes(ctx, dir, []string{path})
		if err != nil {
			return nil, err
		}
		f.sources[path] = loaded[0]
	}
	return f.sources[path], nil
}

// newestOfEach keeps the highest version of each name, because tools may also declare earlier
// versions. Different structs that share a name and a version are keyed by their Go types.
func newestOfEach(all []*stored.Declaration) []*stored.Declaration {
	slices.SortStableFunc(all, func(a, b *stored.Declaration) int {
		return cmp.Or(cmp.Compare(b.Version, a.Version), cmp.Compare(a.GoType, b.GoType))
	})
	byKey := make(map[string]*stored.Declaration)
	for _, d := range all {
		if first := byKey[d.Key()]; first != nil && first.Version == d.Version && first.GoType != d.GoType {
			d.Name = ""
		}
		if byKey[d.Key()] == nil {
			byKey[d.Key()] = d
		}
	}
	return slices.SortedFunc(maps.Values(byKey), func(a, b *stored.Declaration) int { return cmp.Compare(a.Key(), b.Key()) })
}

// heldDocuments returns T, by its full name, for each orm.Doc[T] that the package names, or that one
// of its actors contains through a struct of another package.
func (s *scanner) heldDocuments() map[string]types.Type {
	held := make(map[string]types.Type)
	for _, t := range s.libraryInstances() {
		if data := types.Unalias(t.TypeArgs().At(0)); isConcreteStruct(data) && holdsDocument(t) {
			held[types.TypeString(data, nil)] = data
		}
	}
	return held
}

// holdsDocument reports whether the first type argument of t is a document type.
func holdsDocument(t *types.Named) bool { return isORM(t.Obj(), "Doc") || isRoomBase(t) }

// libraryInstances returns the instances of troupe's generic types that the package names, or that its actors contain.
func (s *scanner) libraryInstances() (found []*types.Named) {
	seen := make(map[types.Type]bool)
	var visit func(t types.Type)
	visit = func(t types.Type) {
		t = types.Unalias(t)
		if seen[t] {
			return
		}
		seen[t] = true
		switch t := t.(type) {
		case *types.Named:
			if !isLibrary(t.Obj().Pkg()) || t.Obj().Pkg() == s.pkg.Types {
				visit(t.Underlying())
			} else if t.TypeArgs().Len() > 0 {
				found = append(found, t)
			}
		case *types.Struct:
			for field := range t.Fields() {
				visit(field.Type())
			}
		case interface{ Elem() types.Type }:
			visit(t.Elem())
		}
	}
	for name, instance := range s.pkg.TypesInfo.Instances {
		if generic := s.pkg.TypesInfo.Uses[name]; generic != nil && generic.Pkg() != s.pkg.Types && isLibrary(generic.Pkg()) {
			visit(instance.Type)
		}
	}
	for _, actor := range s.actors() {
		visit(actor.Type())
	}
	return found
}

// inModule returns the declarations in all packages of a module, such as those of its main package.
func (f *documentFinder) inModule(ctx context.Context, module *packages.Module) ([]declaration, error) {
	if module == nil {
		return nil, nil
	}
	if found, searched := f.modules[module.Dir]; searched {
		return found, nil
	}
	loaded, err := loadWithText(ctx, module, "Document[", "./...")
	if err != nil {
		return nil, err
	}
	var found []declaration
	for _, pkg := range loaded {
		found = append(found, declarations(pkg)...)
	}
	f.modules[module.Dir] = found
	return found, nil
}

// components returns the packages of the same module that the scanner's package imports at any depth,
// whose source contains text, and that may work for its actors, because they have no actors themselves.
func (s *scanner) components(ctx context.Context, text string) (found []*scanner, err error) {
	var imports []string
	for _, pkg := range s.pkg.Types.Imports() {
		if s.pkg.Module != nil && !isLibrary(pkg) && strings.HasPrefix(pkg.Path()+"/", s.pkg.Module.Path+"/") {
			imports = append(imports, pkg.Path())
		}
	}
	if len(imports) == 0 {
		return nil, nil
	}
	loaded, err := loadWithText(ctx, s.pkg.Module, text, imports...)
	for _, pkg := range loaded {
		if component := (&scanner{pkg: pkg}); len(component.actors()) == 0 {
			found = append(found, component)
		}
	}
	return found, err
}

// loadWithText type-checks those packages of a module whose source contains text, among the packages
// that match the patterns and their dependencies.
func loadWithText(ctx context.Context, module *packages.Module, text string, patterns ...string) ([]*packages.Package, error) {
	const mode = packages.NeedName | packages.NeedFiles | packages.NeedModule | packages.NeedImports | packages.NeedDeps
	listed, err := packages.Load(&packages.Config{Context: ctx, Dir: module.Dir, Mode: mode}, patterns...)
	if err != nil {
		return nil, fmt.Errorf("list packages: %w", err)
	}
	var paths []string
	for pkg := range packages.Postorder(listed) {
		if pkg.Module == nil || pkg.Module.Path != module.Path {
			continue
		}
		for _, name := range pkg.GoFiles {
			source, err := os.ReadFile(name)
			if err != nil {
				return nil, err
			}
			if bytes.Contains(source, []byte(text)) {
				paths = append(paths, pkg.PkgPath)
				break
			}
		}
	}
	if len(paths) == 0 {
		return nil, nil
	}
	loaded, _, err := loadTypes(ctx, module.Dir, paths)
	return loaded, err
}

func isORM(obj types.Object, name string) bool {
	return obj != nil && obj.Pkg() != nil && obj.Pkg().Path() == stored.ORMPath && obj.Name() == name
}

// isLibrary reports whether a package belongs to troupe, whose own documents a game does not lock.
func isLibrary(pkg *types.Package) bool {
	return pkg != nil && strings.HasPrefix(pkg.Path()+"/", model.TroupePath+"/")
}

// isConcreteStruct reports whether t is a struct without a type parameter among its type arguments.
func isConcreteStruct(t types.Type) bool {
	if named, ok := types.Unalias(t).(*types.Named); ok {
		for arg := range named.TypeArgs().Types() {
			if _, generic := arg.(*types.TypeParam); generic {
				return false
			}
		}
	}
	_, ok := t.Underlying().(*types.Struct)
	return ok
}
