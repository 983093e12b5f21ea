// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// api holds the importable packages of the public modules, by module path.
type api map[string][]*types.Package

// loader type-checks declarations from source. It compiles nothing, so its cost does not
// depend on the build cache or on compiler flags.
type loader struct {
	fset *token.FileSet
	// files are cached by path. All commits share the standard library and most dependencies.
	files map[string]*ast.File
}

func newLoader() *loader {
	return &loader{fset: token.NewFileSet(), files: make(map[string]*ast.File)}
}

// loadCommit returns the API of a commit of the repository in root.
func (l *loader) loadCommit(root, commit string) (_ api, err error) {
	tmp, err := os.MkdirTemp("", "api")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	dir := filepath.Join(tmp, "old")
	if err := repo.Export(root, commit, dir); err != nil {
		return nil, err
	}
	return l.load(dir)
}

// load returns the API of the workspace in root. Its go.work must list every public module.
func (l *loader) load(root string) (api, error) {
	config := &packages.Config{Mode: packages.NeedName | packages.NeedModule, Dir: root, Env: append(os.Environ(), "GOWORK=", "CGO_ENABLED=0")}
	paths, err := importable(config)
	if err != nil {
		return nil, err
	}
	config.Mode |= packages.NeedFiles | packages.NeedImports | packages.NeedDeps
	public, err := packages.Load(config, paths...)
	if err != nil {
		return nil, err
	}
	for p := range packages.Postorder(public) {
		if err := l.check(p); err != nil {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, err)
		}
	}
	found := make(api)
	for _, p := range public {
		found[p.Module.Path] = append(found[p.Module.Path], p.Types)
	}
	return found, nil
}

// importable returns the paths of the packages that users can import.
func importable(config *packages.Config) ([]string, error) {
	dirs, err := repo.Public(config.Dir)
	if err != nil {
		return nil, err
	}
	var patterns []string
	for _, dir := range dirs {
		patterns = append(patterns, "./"+dir+"/...")
	}
	all, err := packages.Load(config, patterns...)
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, dir := range dirs {
		empty := true
		for _, p := range all {
			if p.Module == nil || p.Module.Path != repo.ModulePath(dir) {
				continue
			}
			empty = false
			if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
				paths = append(paths, p.PkgPath)
			}
		}
		if empty {
			return nil, fmt.Errorf("module %s has no packages, or go.work does not list it", dir)
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no public packages", config.Dir)
	}
	return paths, nil
}

// check sets p.Types. The imports of p must be checked first.
func (l *loader) check(p *packages.Package) (err error) {
	if len(p.Errors) > 0 {
		return p.Errors[0]
	}
	if p.PkgPath == "unsafe" {
		p.Types = types.Unsafe
		return nil
	}
	files := make([]*ast.File, len(p.GoFiles))
	for i, name := range p.GoFiles {
		if files[i], err = l.parse(name); err != nil {
			return err
		}
	}
	config := types.Config{IgnoreFuncBodies: true, Importer: imports(p.Imports)}
	p.Types, err = config.Check(p.PkgPath, l.fset, files, nil)
	return err
}

// parse returns the declarations of a file. It drops function bodies to save memory.
func (l *loader) parse(name string) (*ast.File, error) {
	if f := l.files[name]; f != nil {
		return f, nil
	}
	f, err := parser.ParseFile(l.fset, name, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
			fn.Body.List = nil
		}
	}
	l.files[name] = f
	return f, nil
}

// imports is a types.Importer for the imports of one package.
type imports map[string]*packages.Package

func (m imports) Import(path string) (*types.Package, error) {
	if p := m[path]; p != nil {
		return p.Types, nil
	}
	return nil, fmt.Errorf("package %s was not loaded", path)
}
