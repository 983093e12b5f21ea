// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// siblings returns what the module in dir requires of this repository.
func siblings(dir string) ([]module.Version, error) {
	lines, err := repo.Go(dir, "mod", "edit", "-json")
	if err != nil {
		return nil, err
	}
	var mod struct{ Require []module.Version }
	if err := json.Unmarshal([]byte(strings.Join(lines, "\n")), &mod); err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	return slices.DeleteFunc(mod.Require, func(r module.Version) bool {
		_, ok := repo.Dir(r.Path)
		return !ok
	}), nil
}

// commitVersion returns the version that `go get` gives to a commit without a tag.
func commitVersion(root, commit string) (string, error) {
	out, err := repo.Output(root, nil, "git", "log", "-1", "--format=%H %ct", commit)
	if err != nil {
		return "", err
	}
	var hash string
	var seconds int64
	if _, err := fmt.Sscan(out, &hash, &seconds); err != nil {
		return "", fmt.Errorf("git log: %w", err)
	}
	const short = 12 // as the go command has it
	return module.PseudoVersion("", "", time.Unix(seconds, 0).UTC(), hash[:short]), nil
}

// writeVersions makes every module require the others at version, which may be that of
// a release to come, or name a commit. The replace lines stay: they are for development,
// Go ignores them in a dependency.
func writeVersions(root, version string) error {
	if !semver.IsValid(version) {
		var err error
		if version, err = commitVersion(root, version); err != nil {
			return err
		}
	}
	dirs, err := repo.Modules(root)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		dir = filepath.Join(root, dir)
		requires, err := siblings(dir)
		if err != nil {
			return err
		}
		edit := []string{"mod", "edit"}
		for _, r := range requires {
			edit = append(edit, "-require="+r.Path+"@"+version)
		}
		if len(requires) == 0 {
			continue
		}
		if _, err := repo.Go(dir, edit...); err != nil {
			return err
		}
	}
	return nil
}

// checkVersions builds every public module as its users do: without replace lines, with
// the commits of the other modules that it requires. Those must be part of the history.
func checkVersions(root string) (err error) {
	tmp, err := os.MkdirTemp("", "versions")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	dirs, err := repo.Public(root)
	if err != nil {
		return err
	}
	var errs []error
	for i, dir := range dirs {
		requires, err := siblings(filepath.Join(root, dir))
		if err != nil {
			return err
		}
		if len(requires) == 0 {
			continue
		}
		if err := errors.Join(publishAll(root, filepath.Join(tmp, "proxy"), requires),
			buildWithout(filepath.Join(root, dir), filepath.Join(tmp, fmt.Sprint(i, ".mod")), filepath.Join(tmp, "proxy"), requires)); err != nil {
			errs = append(errs, fmt.Errorf("%s does not build with what its go.mod requires (%s %s); once the commit with "+
				"what it needs is on main, run 'make versions': %w", dir, requires[0].Path, requires[0].Version, err))
		}
	}
	return errors.Join(errs...)
}

// publishAll puts modules of this repository into a folder, each at the commit that its
// version names.
func publishAll(root, proxy string, list []module.Version) error {
	for _, m := range list {
		commit, err := module.PseudoVersionRev(m.Version)
		if err != nil {
			commit = m.Version // a release has a tag
		}
		if _, err := repo.Output(root, nil, "git", "merge-base", "--is-ancestor", commit, "HEAD"); err != nil {
			return fmt.Errorf("%s is not in the history of this commit (is the clone shallow?): %w", m, err)
		}
		if err := publishCommit(root, proxy, m, commit); err != nil {
			return err
		}
	}
	return nil
}

// buildWithout builds the module in dir with a copy of its go.mod, in which the given
// modules are not replaced.
func buildWithout(dir, modfile, proxy string, replaced []module.Version) error {
	for file, ext := range map[string]string{"go.mod": ".mod", "go.sum": ".sum"} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			return err
		}
		if err := os.WriteFile(strings.TrimSuffix(modfile, ".mod")+ext, text, 0o644); err != nil {
			return err
		}
	}
	edit := []string{"mod", "edit"}
	for _, m := range replaced {
		edit = append(edit, "-dropreplace="+m.Path)
	}
	if _, err := repo.Go(dir, append(edit, modfile)...); err != nil {
		return err
	}
	env, err := proxyEnv(dir, proxy)
	if err != nil {
		return err
	}
	// The build cache has no entries for these versions. Only errors matter, so nothing is optimized or linked.
	unoptimized := "-gcflags=" + repo.RootPath + "/...=-N -l -dwarf=false"
	_, err = repo.Output(dir, env, "go", "list", "-export", unoptimized, "-mod=mod", "-modfile="+modfile, "./...")
	return err
}
