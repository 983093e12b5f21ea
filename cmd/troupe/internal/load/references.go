// SPDX-License-Identifier: MIT

// Reference packages: the directive //troupe:references, and the loading of code that imports them.

package load

import (
	"fmt"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

var plainPackageName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

// isImportableName reports whether all packages can import a folder and a package with this name.
func isImportableName(name string) bool {
	isSpecial := slices.Contains([]string{"main", "init", "internal", "testdata", "vendor", "documentation"}, name) || strings.HasSuffix(name, "_test")
	return plainPackageName.MatchString(name) && !token.IsKeyword(name) && !isSpecial
}

// references returns the reference package of p, or nil.
func (s *scanner) references(p *model.Package) (found *model.References) {
	for _, file := range s.pkg.Syntax {
		if file.Doc == nil {
			continue
		}
		for _, c := range file.Doc.List {
			word, name := cutDirective(c.Text)
			pos := s.position(c.Pos())
			switch {
			case word != "references":
			case !isImportableName(name):
				s.errs.add(pos, "//troupe:references needs the name of a subfolder that other packages can import, such as %sref", p.Name)
			case found != nil && found.Name != name:
				s.errs.add(pos, "//troupe:references names %s, but %s names %s; delete one of them", name, found.Pos, found.Name)
			case len(p.Kinds) == 0: // an error would keep the lock file from following a moved actor
				s.warnings.add(pos, "warning: //troupe:references has no effect, because package %s has no actor", p.Name)
			default:
				found = &model.References{Name: name, Path: p.Path + "/" + name, Dir: filepath.Join(p.Dir, name), Pos: pos}
			}
		}
	}
	for _, k := range p.Kinds {
		if found != nil && !token.IsExported(k.Type) {
			s.errs.add(k.Pos, "%s: its references in package %s would be unexported; export the type", k.Type, found.Name)
		}
	}
	return found
}

// referenceFiles returns the generated files of the reference packages among loaded and its dependencies.
func referenceFiles(loaded []*packages.Package) map[*packages.Package]string {
	files := make(map[*packages.Package]string)
	for pkg := range packages.Postorder(loaded) {
		for _, name := range pkg.GoFiles {
			if filepath.Base(name) == model.ReferencesFile {
				files[pkg] = name
			}
		}
	}
	return files
}

// hideReferences loads the patterns again if the generated file of a reference package has affected the result.
// The first run has no such file, and all runs must write the same lock file.
func hideReferences(config *packages.Config, patterns []string, loaded []*packages.Package) ([]*packages.Package, error) {
	var compiled []string
	hasCycle := hasImportCycle(loaded)
	files := referenceFiles(loaded)
	for pkg, name := range files {
		switch {
		case hasCycle && config.Overlay[name] == nil: // the go command reads the imports of an outdated file
			config.Overlay[name] = fmt.Appendf(nil, "%s\n\npackage %s\n", Header, pkg.Name)
		case len(pkg.Syntax) == 0:
			compiled = append(compiled, pkg.PkgPath)
		}
	}
	isAffected := len(compiled) > 0 || hasCycle && len(files) > 0
	if !isAffected {
		return loaded, nil
	}
	// parseFile reads each package that a pattern names. That is much faster than an overlay, which disables all export data.
	loaded, err := loadConfig(config, slices.Concat(patterns, compiled))
	return slices.DeleteFunc(loaded, func(pkg *packages.Package) bool { return slices.Contains(compiled, pkg.PkgPath) }), err
}

func hasImportCycle(loaded []*packages.Package) bool {
	for pkg := range packages.Postorder(loaded) {
		if slices.ContainsFunc(pkg.Errors, func(e packages.Error) bool { return strings.Contains(e.Msg, "import cycle") }) {
			return true
		}
	}
	return false
}
