// SPDX-License-Identifier: MIT

// Package lockhistory reads the earlier versions of a module's lock files from git. They have the released
// entries that a revert or a deleted package has taken out of the working tree.
//
// Only the ancestors of HEAD count, so the result does not depend on which other branches a clone has. It does not depend on
// the messages or dates of commits either.
package lockhistory

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/internal/userfile"
)

// maxEdits bounds the time of a search. It counts from the oldest edit that may be a revert.
const maxEdits = 200

// A change is an edit whose files have not been read. before and after name git objects.
type change struct {
	commit, dir, before, after string
	shrinks                    bool // the file becomes smaller
}

// History is the history of one module. It is empty outside of a git repository. After an error it is
// incomplete, and Close returns that error.
type History struct {
	// IsShallow is true in a shallow clone.
	IsShallow bool

	root     string
	changes  []change // newest first, beginning with those of the working tree
	objects  *objectReader
	files    map[string]*lock.File // by object; nil for a damaged version
	descends map[string]bool       // by range of commits
	err      error
}

// Open returns the history of the lock files below root. dirs has the directories that have one now.
func Open(ctx context.Context, root string, dirs []string) *History {
	h := &History{root: root, files: make(map[string]*lock.File), descends: make(map[string]bool)}
	var target string
	target, h.err = filepath.EvalSymlinks(root)
	if h.err == nil && isInRepository(target) {
		h.err = h.open(ctx, root, slices.Clone(dirs))
	}
	return h
}

func (h *History) open(ctx context.Context, root string, dirs []string) error {
	committed, err := committedChanges(ctx, root)
	if err != nil || len(committed) == 0 {
		return err
	}
	shallow, err := output(git(ctx, root, "rev-parse", "--is-shallow-repository"))
	if err != nil {
		return err
	}
	h.IsShallow = strings.TrimSpace(shallow) == "true"
	err = markShrinking(ctx, root, committed)
	if err != nil {
		return err
	}
	h.objects, err = startObjectReader(ctx, root)
	if err != nil {
		return err
	}
	for _, c := range committed {
		dirs = append(dirs, c.dir)
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		name, err := filepath.Rel(root, filepath.Join(dir, lock.FileName))
		if err != nil {
			return err
		}
		h.changes = append(h.changes, change{dir: dir, before: "HEAD:./" + filepath.ToSlash(name)})
	}
	h.changes = append(h.changes, committed...)
	return nil
}

// Close ends the git process, and returns the first error since Open.
func (h *History) Close() error {
	if h.objects == nil {
		return h.err
	}
	return cmp.Or(h.err, h.objects.close())
}

// Edits returns the edits of the lock files in dirs, oldest first. It includes the earlier edits of each file
// from which a kind has moved into them.
func (h *History) Edits(dirs ...string) (edits []lock.Edit) {
	dirs = slices.Clone(dirs)
	mayRevert := func(c change) bool {
		if !c.shrinks || !slices.Contains(dirs, c.dir) {
			return false
		}
		edit, ok := h.edit(c)
		return ok && edit.MayRevert()
	}
	limit := maxEdits
	for rest := h.changes; len(rest) > 0; {
		if len(edits) >= limit {
			if !slices.ContainsFunc(rest, mayRevert) {
				break
			}
			limit = len(edits) + maxEdits
		}
		size := 1
		for size < len(rest) && rest[size].commit == rest[0].commit {
			size++
		}
		commit := rest[:size]
		rest = rest[size:]
		if slices.ContainsFunc(commit, mayRevert) {
			limit = len(edits) + maxEdits
		}
		for i := 0; i < len(dirs); i++ { // the loop appends to dirs
			at := slices.IndexFunc(commit, func(c change) bool { return c.dir == dirs[i] })
			if at < 0 {
				continue
			}
			if edit, ok := h.edit(commit[at]); ok {
				edits = append(edits, edit)
				dirs = h.appendOrigins(dirs, edit, commit)
			}
		}
	}
	slices.Reverse(edits)
	return edits
}

// appendOrigins appends the directories that lose a kind in commit which gain adds.
func (h *History) appendOrigins(dirs []string, gain lock.Edit, commit []change) []string {
	for kind := range gain.After.Kinds {
		if gain.Before.Kinds[kind] != nil {
			continue
		}
		for _, c := range commit {
			if edit, ok := h.edit(c); ok && edit.Removes(kind) && !slices.Contains(dirs, c.dir) {
				dirs = append(dirs, c.dir)
			}
		}
	}
	return dirs
}

// Removals yields the edits that remove a kind, with their directories, newest first. The caller must not
// change their files.
func (h *History) Removals() iter.Seq2[string, lock.Edit] {
	return func(yield func(string, lock.Edit) bool) {
		for _, c := range h.changes[:min(len(h.changes), maxEdits)] {
			edit, ok := h.edit(c)
			removesKind := ok && slices.ContainsFunc(slices.Collect(maps.Keys(edit.Before.Kinds)), edit.Removes)
			if removesKind && !yield(c.dir, edit) {
				return
			}
		}
	}
}

// Descends reports whether earlier is an ancestor of commit. An empty name is the working tree.
func (h *History) Descends(ctx context.Context, commit, earlier string) bool {
	if commit == "" || earlier == "" {
		return earlier != ""
	}
	span := earlier + ".." + commit
	if _, isKnown := h.descends[span]; !isKnown {
		path, err := output(git(ctx, h.root, "rev-list", "-1", "--ancestry-path", span, "--"))
		h.err = cmp.Or(h.err, err)
		h.descends[span] = path != ""
	}
	return h.descends[span]
}

// edit reads both versions of a change. It fails for a damaged version, such as one with merge conflicts.
func (h *History) edit(c change) (edit lock.Edit, ok bool) {
	edit = lock.Edit{Commit: c.commit, Before: h.file(c.before)}
	var err error
	if c.commit == "" {
		edit.After, err = lock.Read(c.dir)
	} else {
		edit.After = h.file(c.after)
	}
	return edit, err == nil && edit.Before != nil && edit.After != nil
}

func (h *History) file(object string) *lock.File {
	if strings.Trim(object, "0") == "" { // before the file's creation, or after its deletion
		return lock.Empty()
	}
	if f, isRead := h.files[object]; isRead || h.err != nil {
		return f
	}
	data, err := h.objects.read(object)
	switch {
	case err == nil && data == nil && strings.HasPrefix(object, "HEAD:"):
		h.files[object] = lock.Empty()
	case err != nil || data == nil:
		h.err = fmt.Errorf("git cannot read the object %s, as in a partial clone: %w", object, cmp.Or(err, fs.ErrNotExist))
	default:
		h.files[object] = parseVersion(object, data)
	}
	return h.files[object]
}

// parseVersion returns nil for a damaged version of the lock file, because a committed version cannot be repaired.
func parseVersion(name string, data []byte) *lock.File {
	text, err := userfile.Text(data)
	if err != nil {
		return nil
	}
	f, _ := lock.Parse(name, text)
	return f
}
