// SPDX-License-Identifier: MIT

package fixbuild

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/scanner"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// tree is the source of a module, now or as it was.
type tree struct {
	root, module string
	tags         []string
	toolTags     []string // nil: those of this process
	// instead has the text of files that differ from those on disk, by their path below root with
	// slashes; nil: there is none.
	instead map[string][]byte
	fset    *token.FileSet
	decls   map[string]*decl // by symbol
	pkgs    map[string]*pkg  // by import path, "main" packages by their directory
}

// pkg is a package of the module.
type pkg struct {
	path, name, dir string // dir: below root, with slashes
	main, cgo       bool
	embeds, imports []string
}

// key returns the key in tree.decls of a declaration of the package.
func (k *pkg) key(name string) string {
	if k.main {
		return k.dir + ":main." + name // there may be several programs
	}
	return k.path + "." + name
}

type declKind uint8

const (
	isFunc declKind = iota
	isType
	isConst
	isVar
)

// decl is a top-level declaration.
type decl struct {
	symbol  string // as the program has it
	kind    declKind
	pkg     *pkg
	file    string // its base name
	from    int    // its lines
	to      int
	text    string // its tokens, and what its imports are
	head    string // of a function: its types
	fn      *ast.FuncDecl
	value   ast.Expr          // of a variable; nil: none
	imports map[string]string // of its file: paths by name
}

// read parses all packages of the module that the program's platform builds.
func (t *tree) read() error {
	t.fset, t.decls, t.pkgs = token.NewFileSet(), make(map[string]*decl), make(map[string]*pkg)
	c := build.Default
	c.GOOS, c.GOARCH, c.CgoEnabled, c.BuildTags = "linux", "amd64", true, t.tags
	if t.toolTags != nil {
		c.ToolTags = t.toolTags
	}
	c.ReadDir = t.readDir
	c.OpenFile = func(name string) (io.ReadCloser, error) {
		text, err := t.readFile(name)
		return io.NopCloser(bytes.NewReader(text)), err
	}
	return filepath.WalkDir(t.root, func(dir string, e os.DirEntry, err error) error {
		if err != nil || !e.IsDir() {
			return err
		}
		if n := e.Name(); dir != t.root && (strings.HasPrefix(n, ".") || strings.HasPrefix(n, "_") || n == "testdata" || n == "vendor" || n == "node_modules" || exists(filepath.Join(dir, "go.mod"))) {
			return filepath.SkipDir
		}
		p, err := c.ImportDir(dir, 0)
		if err != nil {
			if len(p.GoFiles) == 0 {
				return nil // no package for this platform
			}
			return fmt.Errorf("%s: %w", dir, err)
		}
		return t.add(dir, p)
	})
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func (t *tree) add(dir string, p *build.Package) error {
	rel := t.below(dir)
	own := &pkg{path: strings.TrimSuffix(t.module+"/"+rel, "/."), name: p.Name, dir: rel, main: p.Name == "main", cgo: len(p.CgoFiles) > 0, embeds: p.EmbedPatterns, imports: p.Imports}
	t.pkgs[own.path] = own
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file := filepath.Join(dir, name)
		text, err := t.readFile(file)
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(t.fset, file, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		(&sourceFile{t, own, name, text, parsed, importsOf(parsed)}).declare()
	}
	return nil
}

// below returns a path below root, with slashes.
func (t *tree) below(name string) string {
	rel, err := filepath.Rel(t.root, name)
	if err != nil {
		return name
	}
	return filepath.ToSlash(rel)
}

func (t *tree) readFile(name string) ([]byte, error) {
	if text, ok := t.instead[t.below(name)]; ok {
		if text == nil {
			return nil, fs.ErrNotExist
		}
		return text, nil
	}
	return os.ReadFile(name)
}

// readDir lists a directory as it is in the tree.
func (t *tree) readDir(dir string) ([]fs.FileInfo, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var infos []fs.FileInfo
	for _, e := range entries {
		if text, ok := t.instead[t.below(filepath.Join(dir, e.Name()))]; ok && text == nil {
			continue
		}
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		infos = append(infos, info)
	}
	for name, text := range t.instead {
		if text != nil && path.Dir(name) == t.below(dir) && !slices.ContainsFunc(infos, func(i fs.FileInfo) bool { return i.Name() == path.Base(name) }) {
			infos = append(infos, gone(path.Base(name)))
		}
	}
	slices.SortFunc(infos, func(a, b fs.FileInfo) int { return strings.Compare(a.Name(), b.Name()) })
	return infos, nil
}

// gone is a file that is in the tree and not on disk.
type gone string

func (g gone) Name() string     { return string(g) }
func (gone) Size() int64        { return 0 }
func (gone) Mode() fs.FileMode  { return 0o644 }
func (gone) ModTime() time.Time { return time.Time{} }
func (gone) IsDir() bool        { return false }
func (gone) Sys() any           { return nil }

// sourceFile is a file while it is read.
type sourceFile struct {
	tree    *tree
	pkg     *pkg
	name    string
	text    []byte
	ast     *ast.File
	imports map[string]string // names in the file: paths
}

var majorVersion = regexp.MustCompile(`^v[0-9]+$`)

func importsOf(f *ast.File) map[string]string {
	names := make(map[string]string)
	for _, i := range f.Imports {
		at := strings.Trim(i.Path.Value, "\"`")
		name := path.Base(at)
		if majorVersion.MatchString(name) {
			name = path.Base(path.Dir(at))
		}
		if i.Name != nil {
			name = i.Name.Name
		}
		if name == "." {
			name += at // in force everywhere
		}
		names[name] = at
	}
	return names
}

// initName is how inits are told apart: by file and order, as the program runs them.
func (f *sourceFile) initName(n int) string {
	return fmt.Sprintf("%s.init (%s, %d)", f.symbolPath(), f.name, n+1)
}

// symbolPath begins the names of the package's symbols.
func (f *sourceFile) symbolPath() string {
	if f.pkg.main {
		return "main" // as the linker calls it; there is one in a program
	}
	return f.pkg.path
}

func (f *sourceFile) declare() {
	inits := 0
	for _, d := range f.ast.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			name := f.symbolPath() + "." + receiver(d) + d.Name.Name
			if d.Recv == nil && d.Name.Name == "init" {
				name = f.initName(inits)
				inits++
			}
			if d.Name.Name != "_" {
				f.put(&decl{symbol: name, kind: isFunc, fn: d, text: f.tokens(d), head: f.signature(d)}, d)
			}
		case *ast.GenDecl:
			f.declareGroup(d)
		}
	}
}

func (f *sourceFile) declareGroup(d *ast.GenDecl) {
	var last *ast.ValueSpec // the constants that have a value of their own
	for i, spec := range d.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			f.put(&decl{symbol: f.symbolPath() + "." + spec.Name.Name, kind: isType, text: f.tokens(spec)}, spec)
		case *ast.ValueSpec:
			if len(spec.Values) > 0 || last == nil {
				last = spec
			}
			for n, name := range spec.Names {
				if name.Name == "_" {
					continue
				}
				v := &decl{symbol: f.symbolPath() + "." + name.Name, kind: isVar}
				if d.Tok == token.CONST {
					v.kind, v.text = isConst, f.constant(last, n, i)
				} else {
					v.text = f.tokens(spec)
					if n < len(spec.Values) {
						v.value = spec.Values[n]
					} else if len(spec.Values) > 0 {
						v.value = spec.Values[0]
					}
				}
				f.put(v, spec)
			}
		}
	}
}

// constant returns what the value of a constant depends on: the n-th of a line i.
func (f *sourceFile) constant(spec *ast.ValueSpec, n, i int) string {
	var text string
	if spec.Type != nil {
		text = f.tokens(spec.Type)
	}
	if n < len(spec.Values) {
		value := f.tokens(spec.Values[n])
		if slices.Contains(strings.Fields(value), "iota") {
			value += fmt.Sprint("at ", i)
		}
		text += "= " + value
	}
	return text
}

func (f *sourceFile) put(d *decl, n ast.Node) {
	d.pkg, d.file, d.imports = f.pkg, f.name, f.imports
	d.from, d.to = f.tree.fset.Position(n.Pos()).Line, f.tree.fset.Position(n.End()).Line
	f.tree.decls[f.pkg.key(strings.TrimPrefix(d.symbol, f.symbolPath()+"."))] = d
}

// receiver is how the compiler writes it: "", "T." or "(*T).".
func receiver(d *ast.FuncDecl) string {
	if d.Recv == nil || len(d.Recv.List) == 0 {
		return ""
	}
	t := ast.Unparen(d.Recv.List[0].Type)
	star, pointer := t.(*ast.StarExpr)
	if pointer {
		t = ast.Unparen(star.X)
	}
	switch x := t.(type) {
	case *ast.IndexExpr:
		t = x.X
	case *ast.IndexListExpr:
		t = x.X
	}
	name := "?"
	if id, ok := t.(*ast.Ident); ok {
		name = id.Name
	}
	if pointer {
		return "(*" + name + ")."
	}
	return name + "."
}

// isGeneric reports whether a function has type parameters, or its receiver.
func isGeneric(d *ast.FuncDecl) (generic bool) {
	if d.Recv != nil {
		ast.Inspect(d.Recv, func(n ast.Node) bool {
			switch n.(type) {
			case *ast.IndexExpr, *ast.IndexListExpr:
				generic = true
			}
			return true
		})
	}
	return generic || d.Type.TypeParams != nil
}

// signature has the types of a function, without the names of parameters.
func (f *sourceFile) signature(d *ast.FuncDecl) string {
	var b strings.Builder
	for _, list := range []*ast.FieldList{d.Recv, d.Type.TypeParams, d.Type.Params, d.Type.Results} {
		b.WriteString("( ")
		if list != nil {
			for _, field := range list.List {
				for range max(len(field.Names), 1) {
					b.WriteString(f.tokens(field.Type) + ", ")
				}
			}
		}
		b.WriteString(") ")
	}
	return b.String()
}

// tokens returns code without comments and layout, and what the imported names in it mean.
func (f *sourceFile) tokens(n ast.Node) string {
	start := f.tree.fset.File(n.Pos()).Base()
	text := f.text[int(n.Pos())-start : int(n.End())-start]
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	var b strings.Builder
	for {
		_, tok, lit := s.Scan()
		if tok == token.EOF {
			break
		}
		if tok == token.SEMICOLON || lit == "" {
			lit = tok.String()
		}
		b.WriteString(lit + " ")
	}
	var meant []string
	ast.Inspect(n, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			if id, ok := s.X.(*ast.Ident); ok && f.imports[id.Name] != "" {
				meant = append(meant, id.Name+" is "+f.imports[id.Name])
			}
		}
		return true
	})
	for name := range f.imports {
		if strings.HasPrefix(name, ".") {
			meant = append(meant, name)
		}
	}
	slices.Sort(meant)
	return b.String() + strings.Join(slices.Compact(meant), " ")
}
