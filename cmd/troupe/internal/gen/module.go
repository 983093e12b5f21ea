// SPDX-License-Identifier: MIT

// The records of a package outside of its lock file: in the module's other lock files, and in git.

package gen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lockhistory"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// A module collects the units of one Go module.
type module struct {
	dir, path string
	lockDirs  []string
	history   *lockhistory.History
	units     []*unit
	warnings  io.Writer
}

// openUnits returns the units of pkgs, and of the packages from which their entries have moved.
func openUnits(ctx context.Context, pkgs []*model.Package, o Options, warnings io.Writer) (units []*unit, err error) {
	var modules []*module
	for _, p := range pkgs {
		old, err := lock.Read(p.Dir)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(modules, func(m *module) bool { return m.dir == p.ModuleDir })
		if i < 0 {
			i = len(modules)
			modules = append(modules, &module{dir: p.ModuleDir, path: p.ModulePath, warnings: warnings})
		}
		modules[i].units = append(modules[i].units, &unit{pkg: p, old: old})
	}
	for _, m := range modules {
		err := m.complete(ctx, o)
		if err != nil {
			return nil, err
		}
		units = append(units, m.units...)
	}
	return units, nil
}

func (m *module) complete(ctx context.Context, o Options) error {
	err := fs.WalkDir(os.DirFS(m.dir), ".", m.findLock)
	if err != nil {
		return err
	}
	m.history = new(lockhistory.History)
	if !o.withoutHistory {
		m.history = lockhistory.Open(ctx, m.dir, m.lockDirs)
	}
	defer func() {
		err := m.history.Close()
		if err != nil {
			fmt.Fprintf(m.warnings, "%s: warning: reverted entries of lock files are not checked: %v\n", m.dir, err)
		}
	}()
	for _, u := range slices.Clone(m.units) {
		err := m.followMoves(ctx, u)
		if err != nil {
			return err
		}
	}
	for _, u := range m.units {
		m.addLosses(ctx, u)
	}
	return nil
}

func (m *module) findLock(name string, entry fs.DirEntry, err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission), errors.Is(err, fs.ErrNotExist): // such as the data of a running server
	case err != nil:
		return err
	case entry.IsDir() && !m.contains(filepath.Join(m.dir, name)):
		return fs.SkipDir
	case entry.Name() == lock.FileName:
		m.lockDirs = append(m.lockDirs, filepath.Join(m.dir, path.Dir(name)))
	}
	return nil
}

// contains reports whether a directory can have a package of the game.
func (m *module) contains(dir string) bool {
	for ; len(dir) > len(m.dir); dir = filepath.Dir(dir) {
		name := filepath.Base(dir)
		isHidden := name[0] == '.' || name[0] == '_' || slices.Contains([]string{"testdata", "vendor", "node_modules"}, name)
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); isHidden || err == nil {
			return false
		}
	}
	return dir == m.dir
}

// followMoves gives u the entries that other packages have recorded for it.
func (m *module) followMoves(ctx context.Context, u *unit) error {
	if !m.contains(u.pkg.Dir) {
		return nil
	}
	var copies []lock.Move
	for _, dir := range m.lockDirs {
		if dir == u.pkg.Dir || !u.old.Lacks(u.pkg) {
			continue
		}
		from, err := m.possibleOrigin(ctx, dir, u)
		if err != nil {
			fmt.Fprintf(m.warnings, "%s: warning: cannot check whether an actor has moved from here to %s: %v\n", dir, u.pkg.Path, err)
		}
		if from == nil {
			continue
		}
		if err != nil || !u.moveFrom(from).Happened() {
			copies = append(copies, u.moveFrom(from))
			continue
		}
		err = u.takeOver(from)
		if err != nil {
			return err
		}
		if !slices.Contains(m.units, from) {
			m.units = append(m.units, from)
		}
	}
	err := m.followRemovals(u)
	for _, move := range copies {
		move.CopyNumbers()
	}
	return err
}

// possibleOrigin returns the unit in dir. It is nil if loading is needless, because its lock file has nothing for u.
// If only the package fails to load, it returns both the error and a unit with the lock.
func (m *module) possibleOrigin(ctx context.Context, dir string, u *unit) (*unit, error) {
	if i := slices.IndexFunc(m.units, func(other *unit) bool { return other.pkg.Dir == dir }); i >= 0 {
		return m.units[i], nil
	}
	old, err := lock.Read(dir)
	if err != nil {
		return nil, err
	}
	from := m.deletedPackage(dir, old)
	if !u.moveFrom(from).Happened() {
		return nil, nil
	}
	sources, err := fs.Glob(os.DirFS(dir), "*.go")
	if err != nil || len(sources) == 0 {
		return from, err
	}
	loaded, err := load.Packages(ctx, io.Discard, dir, ".")
	if len(loaded) == 1 {
		from.pkg = loaded[0]
	}
	return from, err
}

func (m *module) deletedPackage(dir string, old *lock.File) *unit {
	importPath := m.path + filepath.ToSlash(strings.TrimPrefix(dir, m.dir))
	return &unit{pkg: &model.Package{Name: filepath.Base(dir), Path: importPath, Dir: dir, Palette: new(model.Palette)}, old: old}
}

// followRemovals finds the entries of moved kinds that only git still has.
func (m *module) followRemovals(u *unit) error {
	for _, k := range u.pkg.Kinds {
		if u.old.Kinds[k.Name] != nil {
			continue
		}
		for dir, edit := range m.history.Removals() {
			isRenamed := m.deletesFormerName(edit, k)
			if !isRenamed && !edit.Removes(k.Name) {
				continue
			}
			old, err := edit.Before.Clone()
			if err != nil {
				return err
			}
			from := m.deletedPackage(dir, old)
			hasMoved := isRenamed || u.moveFrom(from).MovesKind()
			if dir == u.pkg.Dir || !m.contains(dir) || !hasMoved {
				continue
			}
			err = u.takeOver(from)
			if err != nil {
				return err
			}
			u.removal = describeRemoval(from, edit)
			break
		}
	}
	return nil
}

// describeRemoval names the lock file from which edit has removed a kind.
func describeRemoval(from *unit, edit lock.Edit) string {
	change := "an uncommitted change"
	if edit.Commit != "" {
		change = "commit " + edit.Commit
	}
	return fmt.Sprintf("the lock file of package %s, from which %s has deleted a similar actor", from.pkg.Path, change)
}

// deletesFormerName reports whether edit deletes a lock file that has k under a name which the module no longer has.
func (m *module) deletesFormerName(edit lock.Edit, k *model.Kind) bool {
	for name, was := range edit.Before.Kinds {
		if len(edit.After.Kinds) == 0 && was.ServesClientsAs(k) && !m.mayHaveKind(name) {
			return true
		}
	}
	return false
}

func (m *module) mayHaveKind(name string) bool {
	declares := func(u *unit) bool {
		return slices.ContainsFunc(u.pkg.Kinds, func(k *model.Kind) bool { return k.Name == name })
	}
	mayRecord := func(dir string) bool {
		f, err := lock.Read(dir)
		return err != nil || f.Kinds[name] != nil // followMoves has reported the error
	}
	return slices.ContainsFunc(m.units, declares) || slices.ContainsFunc(m.lockDirs, mayRecord)
}

// addLosses also warns if the newest commit of the lock file is a revert.
func (m *module) addLosses(ctx context.Context, u *unit) {
	edits := m.history.Edits(append([]string{u.pkg.Dir}, u.origins...)...)
	u.lost = lock.LossesOf(edits, func(commit, earlier string) bool { return m.history.Descends(ctx, commit, earlier) })
	edits = slices.DeleteFunc(edits, func(e lock.Edit) bool { return e.Commit == "" })
	u.hasHistory, u.isShallow = len(edits) > 0, m.history.IsShallow
	if len(edits) == 0 || len(u.origins) > 0 {
		return
	}
	last := edits[len(edits)-1]
	hasMoved := func(kind string) bool { return last.Removes(kind) && m.mayHaveKind(kind) }
	if u.lost.IncludesRevert(last.Commit) && !slices.ContainsFunc(slices.Collect(maps.Keys(last.Before.Kinds)), hasMoved) {
		fmt.Fprintf(m.warnings, "%s: warning: commit %s has reverted entries of this file. If they were released, restore the file, and generate again to check their removal:\n"+
			"\tgit restore --source=%[2]s~1 %s\n", u.lockName(), last.Commit, quote(u.lockName()))
	}
}
