// SPDX-License-Identifier: MIT

// The files of reference packages, and the import cycles that they would cause.

package gen

import (
	"cmp"
	"errors"
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/golang"
	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// referenceFile returns the generated file of the reference package of p.
func referenceFile(p *model.Package) (f output, err error) {
	r := p.References
	f.name = filepath.Join(r.Dir, model.ReferencesFile)
	if name := packageOfFiles(r.Dir, f.name); cmp.Or(name, r.Name) != r.Name {
		return f, fmt.Errorf("%s: the folder %s has package %s; rename that package to %[2]s, or name another folder", r.Pos, r.Name, name)
	}
	declared := declaredIn(r.Dir, f.name)
	for _, k := range p.Kinds {
		for _, name := range load.ReferenceNames(k) {
			if declared[name] {
				return f, fmt.Errorf("%s: duplicate name %s.%s: it would be generated for %s; rename it", k.Pos, r.Name, name, k.Type)
			}
		}
	}
	f.content, err = golang.References(p, declared)
	return f, err
}

// checkCycles reports the parameters and results whose types would make a reference package import itself, once files are written.
func checkCycles(p *model.Package, files []output) error {
	if p.References == nil {
		return nil
	}
	g := &importGraph{pkg: p, outputs: files, imports: make(map[string][]string)}
	var errs []error
	for _, k := range p.Kinds {
		for _, m := range k.Methods {
			for _, f := range slices.Concat(m.Args.Fields, m.Reply.Fields) {
				cause, cycle := g.cycleOf(f)
				if cycle != nil {
					errs = append(errs, fmt.Errorf("%s: %s.%s: type %s would cause an import cycle: %s",
						f.Pos, k.Type, m.Name, types.TypeString(cause, (*types.Package).Name), strings.Join(cycle, " -> ")))
				}
			}
		}
	}
	if len(errs) > 0 {
		errs = append(errs, fmt.Errorf("\tMove each of these types into package %s, or into a package that imports neither actors nor references. An alias can stay in its place", p.References.Path))
	}
	return errors.Join(append(errs, g.err)...)
}

// An importGraph has the imports within the module of pkg, as they will be when the outputs are written.
type importGraph struct {
	pkg     *model.Package
	outputs []output
	imports map[string][]string // by path
	err     error               // of files that cannot be read
}

// cycleOf returns a type in the field whose package imports the reference package, and the packages of that cycle.
func (g *importGraph) cycleOf(field *model.Field) (cause types.Type, cycle []string) {
	fields := []*model.Field{field}
	nested := model.MessagesIn(fields)
	for _, m := range g.pkg.Messages {
		if nested[m] {
			fields = append(fields, m.Fields...)
		}
	}
	visited := make(map[string]bool)
	for _, f := range fields {
		for _, path := range golang.ReferenceImports(g.pkg, f) {
			if chain := g.chainToReferences(path, visited); chain != nil {
				return f.Type, append([]string{g.pkg.References.Path}, chain...)
			}
		}
	}
	return nil, nil
}

func (g *importGraph) chainToReferences(from string, visited map[string]bool) []string {
	if from == g.pkg.References.Path {
		return []string{from}
	}
	if visited[from] {
		return nil
	}
	visited[from] = true
	imports := g.importsOf(from)
	if slices.Contains(imports, g.pkg.References.Path) {
		return []string{from, g.pkg.References.Path}
	}
	for _, path := range imports {
		if chain := g.chainToReferences(path, visited); chain != nil {
			return append([]string{from}, chain...)
		}
	}
	return nil
}

func (g *importGraph) importsOf(path string) []string {
	imports, isKnown := g.imports[path]
	folder, isInModule := strings.CutPrefix(path+"/", g.pkg.ModulePath+"/")
	if isKnown || !isInModule {
		return imports
	}
	sources, err := g.sourcesIn(filepath.Join(g.pkg.ModuleDir, folder))
	g.err = errors.Join(g.err, err)
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		// A file that is removed or has a syntax error yields the imports before that error.
		file, _ := parser.ParseFile(token.NewFileSet(), name, sources[name], parser.ImportsOnly)
		for _, spec := range file.Imports {
			imports = append(imports, strings.Trim(spec.Path.Value, "\"`"))
		}
	}
	g.imports[path] = imports
	return imports
}

// sourcesIn returns the Go files of a package by their names, without tests.
func (g *importGraph) sourcesIn(dir string) (map[string][]byte, error) {
	names, err := fs.Glob(os.DirFS(dir), "*.go")
	if err != nil {
		return nil, err
	}
	sources := make(map[string][]byte)
	for _, base := range names {
		isBuilt, _ := build.Default.MatchFile(dir, base) // the compiler reports a damaged file
		if !isBuilt || strings.HasSuffix(base, "_test.go") {
			continue
		}
		name := filepath.Join(dir, base)
		sources[name], err = os.ReadFile(name)
		if err != nil {
			return nil, err
		}
	}
	for _, f := range g.outputs {
		if filepath.Dir(f.name) == dir && filepath.Ext(f.name) == ".go" {
			sources[f.name] = f.content
		}
	}
	return sources, nil
}

// existingReferences returns the generated files in the subfolders of p, also those of an earlier directive.
func existingReferences(p *model.Package) ([]string, error) {
	names, err := fs.Glob(os.DirFS(p.Dir), "[^._]*/"+model.ReferencesFile)
	for i, name := range names {
		names[i] = filepath.Join(p.Dir, name)
	}
	return names, err
}

// generatedSource returns the existing code that has the method numbers of p.
func generatedSource(p *model.Package) (string, error) {
	names, err := existingReferences(p)
	if err != nil {
		return "", err
	}
	var all strings.Builder
	for _, name := range append(names, goFileName(p)) {
		source, err := readOutput(name)
		if err != nil {
			return "", err
		}
		all.Write(source)
	}
	return all.String(), nil
}

// writeReferences writes or removes the file of a reference package, and with it a folder that has no other file.
func writeReferences(f output) error {
	dir := filepath.Dir(f.name)
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = f.write()
	}
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) > 0 {
		return err
	}
	return os.Remove(dir)
}
