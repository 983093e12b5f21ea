// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"errors"
	"fmt"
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

// privateVersion returns the version that private modules require while the public ones require version.
// Their replace lines always apply, so they need not follow each commit. `go mod tidy` would raise them to a tag.
func privateVersion(version string) string {
	if module.IsPseudoVersion(version) {
		return "v0.0.0"
	}
	return version
}

// writeVersions makes the public modules require each other at version, which may be that of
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
		required := version
		if !repo.IsPublic(dir) {
			required = privateVersion(version)
		}
		dir = filepath.Join(root, dir)
		requires, err := siblings(dir)
		if err != nil {
			return err
		}
		edit := []string{"mod", "edit"}
		for _, r := range requires {
			edit = append(edit, "-require="+r.Path+"@"+required)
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

// errVersions: users would get a combination of modules that is not tested.
var errVersions = errors.New("the modules require wrong versions of each other")

// checkVersions checks that all modules require one version of each other. Until the first tag, that
// version names a commit, which must have the same public code as HEAD.
func checkVersions(root string) error {
	const remedy = "commit your changes, run 'go -C tools run ./cmd/deps -write-versions HEAD', and commit the module files"
	dirs, err := repo.Modules(root)
	if err != nil {
		return err
	}
	version, err := pinnedVersion(root)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		want := version
		if !repo.IsPublic(dir) {
			want = privateVersion(version)
		}
		requires, err := siblings(filepath.Join(root, dir))
		if err != nil {
			return err
		}
		for _, r := range requires {
			if r.Version != want {
				return fmt.Errorf("%w: %s requires %s, want %s; %s", errVersions, dir, r, want, remedy)
			}
		}
	}
	if !module.IsPseudoVersion(version) {
		return nil // only a release changes a tagged version
	}
	commit, err := commitOf(root, version)
	if err != nil {
		return fmt.Errorf("%w: %w; %s", errVersions, err, remedy)
	}
	changed, err := changedPublicCode(root, commit, dirs)
	if err != nil {
		return err
	}
	if len(changed) > 0 {
		return fmt.Errorf("%w: %s has changed since %s (%d files in all); %s", errVersions, changed[0], version, len(changed), remedy)
	}
	return nil
}

// pinnedVersion returns the first version that a public module requires of another.
func pinnedVersion(root string) (string, error) {
	dirs, err := repo.Public(root)
	if err != nil {
		return "", err
	}
	for _, dir := range dirs {
		requires, err := siblings(filepath.Join(root, dir))
		if err != nil {
			return "", err
		}
		if len(requires) > 0 {
			return requires[0].Version, nil
		}
	}
	return "", fmt.Errorf("%w: no public module requires another", errVersions)
}

// changedPublicCode returns the Go files of the public modules, without tests, that differ between commit and HEAD.
func changedPublicCode(root, commit string, modules []string) ([]string, error) {
	args := []string{"diff", "--name-only", "-z", commit, "HEAD", "--", "*.go", ":!*_test.go", ":!*/testdata/*"}
	for _, dir := range modules {
		if !repo.IsPublic(dir) {
			args = append(args, ":!"+dir+"/")
		}
	}
	out, err := repo.Output(root, nil, "git", args...)
	return strings.FieldsFunc(out, func(r rune) bool { return r == 0 }), err
}

// commitOf returns the commit or the tag that a version names. It must be in the history of HEAD.
func commitOf(root, version string) (string, error) {
	commit, err := module.PseudoVersionRev(version)
	if err != nil {
		commit = version // a release has a tag
	}
	if _, err := repo.Output(root, nil, "git", "merge-base", "--is-ancestor", commit, "HEAD"); err != nil {
		return "", fmt.Errorf("%s is not in the history of this commit (is the clone shallow?): %w", version, err)
	}
	return commit, nil
}

// publishAll puts modules of this repository into a folder, each at the commit that its
// version names.
func publishAll(root, proxy string, list []module.Version) error {
	for _, m := range list {
		commit, err := commitOf(root, m.Version)
		if err != nil {
			return err
		}
		if err := publishCommit(root, proxy, m, commit); err != nil {
			return err
		}
	}
	return nil
}
