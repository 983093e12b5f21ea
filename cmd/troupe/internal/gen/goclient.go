// SPDX-License-Identifier: MIT

package gen

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/troupe-go/troupe/cmd/troupe/internal/export"
	"github.com/troupe-go/troupe/cmd/troupe/internal/golang"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// goClient returns the Go client that o asks for, and makes its folder unless o only checks.
func goClient(s *export.Surface, pkgs []*model.Package, o Options) (output, error) {
	name := o.Go
	if !filepath.IsAbs(name) {
		name = filepath.Join(o.Dir, name)
	}
	name, err := filepath.Abs(name)
	if err != nil {
		return output{}, err
	}
	if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
		return output{}, fmt.Errorf("-go %s: the file name must end with .go, and not with _test.go", o.Go)
	}
	dir := filepath.Dir(name)
	for _, p := range pkgs {
		if p.Dir == dir || p.References != nil && p.References.Dir == dir {
			return output{}, fmt.Errorf("-go %s: package %s already declares these messages; write the Go client to a separate directory, such as %s",
				o.Go, p.Name, filepath.Join(filepath.Dir(o.Go), p.Name+"client", filepath.Base(o.Go)))
		}
	}
	source, err := golang.Client(s.Standalone(packageIn(dir, name), declaredIn(dir, name)))
	if err != nil {
		return output{}, err
	}
	if !o.Check {
		err = os.MkdirAll(dir, 0o755)
	}
	return output{name, source}, err
}

// packageIn returns the name of the package in dir as its files have it, apart from
// the one that is written, or one made from the folder's name.
func packageIn(dir, except string) string {
	if name := packageOfFiles(dir, except); name != "" {
		return name
	}
	name := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, filepath.Base(dir))
	if !token.IsIdentifier(name) {
		return "client"
	}
	return name
}

// packageOfFiles returns the package of the Go files in dir, apart from the file that is written, or "".
func packageOfFiles(dir, except string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // the pattern is good, unless dir is odd
	for _, name := range files {
		if name == except || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly); err == nil {
			return f.Name.Name
		}
	}
	return ""
}

// declaredIn returns the package-level names of the Go files in dir, apart from the file that is written.
func declaredIn(dir, except string) map[string]bool {
	declared := make(map[string]bool)
	files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // as in packageOfFiles
	for _, name := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil || name == except || strings.HasSuffix(f.Name.Name, "_test") {
			continue
		}
		ast.Inspect(f, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.File, *ast.GenDecl:
				return true
			case *ast.FuncDecl:
				declared[node.Name.Name] = declared[node.Name.Name] || node.Recv == nil
			case *ast.TypeSpec:
				declared[node.Name.Name] = true
			case *ast.ValueSpec:
				for _, name := range node.Names {
					declared[name.Name] = true
				}
			}
			return false
		})
	}
	return declared
}
