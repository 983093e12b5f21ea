// SPDX-License-Identifier: MIT

package fixbuild

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
)

// dependency is a package of the program, of any module, that is not in the standard library.
type dependency struct {
	path, dir string
	deps      []string // what it imports, directly or not
}

// dependencies lists the packages of the program as it was built.
func (m *maker) dependencies(ctx context.Context) ([]dependency, error) {
	main := m.program.main
	if m.was.pkgs[main] == nil { // it was built from a list of files
		main = "./..."
	}
	const format = "{{if not .Standard}}{{.ImportPath}}\t{{.Dir}}\t{{join .Deps \" \"}}{{end}}"
	text, err := m.run(ctx, "go", slices.Concat(
		[]string{"list", "-deps", "-buildvcs=false", "-pgo=off", "-overlay", m.overlay, "-f", format}, m.tagged(), []string{main})...)
	if err != nil {
		return nil, err
	}
	var list []dependency
	for line := range strings.Lines(text) {
		if parts := strings.Split(line, "\t"); len(parts) == 3 {
			list = append(list, dependency{parts[0], parts[1], strings.Fields(parts[2])})
		}
	}
	return list, nil
}

// changedOutside returns the Go files of the whole repository that differ from Options.Base.
func (m *maker) changedOutside(ctx context.Context) (files []string, err error) {
	up, err := m.run(ctx, "git", "rev-parse", "--show-cdup")
	if err != nil {
		return nil, err
	}
	names, err := m.run(ctx, "git", "-c", "diff.relative=false", "diff", "--name-only", "-z", "--no-renames", m.options.Base, "--", ":/")
	for name := range strings.SplitSeq(names, "\x00") {
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			files = append(files, filepath.Join(m.root, strings.TrimSpace(up), filepath.FromSlash(name)))
		}
	}
	return files, err
}

// otherModules reports the program's packages that have changed outside of its main module.
func (p *plan) otherModules(t *tree, deps []dependency, files []string) {
	for _, dep := range deps {
		if t.pkgs[dep.path] == nil && slices.ContainsFunc(files, func(name string) bool { return filepath.Dir(name) == dep.dir }) {
			p.say("old", dep.path, "has changed, but only the program's main module can be fixed")
		}
	}
}
