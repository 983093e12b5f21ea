// SPDX-License-Identifier: MIT

package fixbuild

import (
	"debug/buildinfo"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// testedGo has the Go releases with which hot fixes have passed their tests. Only a program with an earlier troupe can be
// built with Go 1.26. docs/contributing/maintaining.md describes how to add a release.
var testedGo = []string{"go1.26", "go1.27"}

// finalRelease matches a published release, with the suffixes of experiments and distributors. It does not match a
// release candidate or a development version.
var finalRelease = regexp.MustCompile(`^(go1\.[0-9]+)\.[0-9]+($|[ -])`)

// checkTested accepts the patch releases of testedGo.
func checkTested(version string) error {
	match := finalRelease.FindStringSubmatch(version)
	if match != nil && slices.Contains(testedGo, match[1]) && !strings.Contains(version, "devel") {
		return nil
	}
	return fmt.Errorf("%w: it was built with %s, and hot fixes are tested only with the releases of %s. With another compiler, a fix may leave "+
		"old code in effect or crash the game. Deploy a new build instead, or pass -untested-go and try the fix on a test server first",
		ErrProgram, version, strings.Join(testedGo, " and "))
}

// toolchainOf returns a Go version without the experiments that the linker appends, as in
// "go1.26.8-X:nogreenteagc".
func toolchainOf(version string) string {
	for _, mark := range []string{"-X:", " X:"} {
		version, _, _ = strings.Cut(version, mark)
	}
	return version
}

// buildEnv returns the variables that change code, as a program was built with them. They
// override the environment of the command that builds the fix.
func buildEnv(info *buildinfo.BuildInfo) []string {
	env := []string{"GOEXPERIMENT=", "GOAMD64=v1", "GOFIPS140=off"}
	for _, s := range info.Settings {
		if i := slices.IndexFunc(env, func(e string) bool { return strings.HasPrefix(e, s.Key+"=") }); i >= 0 {
			env[i] = s.Key + "=" + s.Value
		}
	}
	return env
}

// profileFlag returns the -pgo flag that builds like the program. The profile decides what is
// inlined, so it is the one of the program's commit even if the file has changed since.
func (m *maker) profileFlag() (string, error) {
	if m.program.profile == "" {
		return "-pgo=off", nil // a default.pgo may have been added since
	}
	name, err := m.findProfile()
	if err != nil {
		return "", err
	}
	if text := m.options.Was[m.was.below(name)]; text != nil {
		name = filepath.Join(m.tmp, "was.pgo")
		err = os.WriteFile(name, text, 0o600)
	}
	return "-pgo=" + name, err
}

// findProfile looks at the recorded path, beside package main, and then in the whole module.
func (m *maker) findProfile() (string, error) {
	had := func(name string) bool {
		text, differs := m.options.Was[m.was.below(name)]
		return text != nil || exists(name) && (!differs || m.untracked[m.was.below(name)])
	}
	recorded, base := m.program.profile, filepath.Base(m.program.profile)
	if filepath.IsAbs(recorded) && had(recorded) {
		return recorded, nil
	}
	if main := m.was.pkgs[m.program.main]; main != nil {
		if name := filepath.Join(m.root, filepath.FromSlash(main.dir), base); had(name) {
			return name, nil
		}
	}
	var found []string
	for name, text := range m.options.Was {
		if text != nil && path.Base(name) == base {
			found = append(found, filepath.Join(m.root, filepath.FromSlash(name)))
		}
	}
	err := filepath.WalkDir(m.root, func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && (e.Name() == ".git" || e.Name() == "node_modules"):
			return filepath.SkipDir
		case !e.IsDir() && e.Name() == base && had(name) && !slices.Contains(found, name):
			found = append(found, name)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	if len(found) != 1 {
		return "", fmt.Errorf("%w: it was built with the PGO profile %s, and the module has %d files of that name: "+
			"put that profile beside package main", ErrProgram, base, len(found))
	}
	return found[0], nil
}
