// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Errors of Save.
var (
	// ErrNoDir means that charts cannot be saved, because Config.Dir is empty.
	ErrNoDir = errors.New("flow: charts are those of the build: set Config.Dir to save them")
	// ErrName means that the name is not valid for a chart file.
	ErrName = errors.New("flow: a chart is named like quest/wolves: letters, digits, - and _, in folders")
)

// Texts returns the file content of all charts, by chart name. Files in Config.Dir override those
// in Config.Files. After Join, Texts returns the active version with the edits that were saved on
// this node and are not applied yet.
func (c *Charts) Texts() map[string][]byte { return c.workspace().texts }

// Dir returns the folder in which charts are saved, or "" if there is none.
func (c *Charts) Dir() string { return c.cfg.Dir }

// Palettes returns Config.Palettes, and the current choices of Config.Lists by type name.
func (c *Charts) Palettes() (palettes []Palette, lists map[string][]Choice) {
	lists = make(map[string][]Choice, len(c.cfg.Lists))
	for _, l := range c.cfg.Lists {
		lists[l.Type] = l.Choices()
	}
	return slices.Clone(c.cfg.Palettes), lists
}

// drafted parses the workspace's charts, with drafts replacing the files of the same names.
func (c *Charts) drafted(drafts map[string][]byte) (map[string]*Source, []Problem) {
	w := c.workspace()
	maps.Copy(w.texts, drafts)
	return c.parse(w.texts, w.problems)
}

// Check returns the errors and warnings of all charts. drafts maps chart names to texts that are
// checked instead of the saved files. It may be nil.
func (c *Charts) Check(drafts map[string][]byte) []Problem {
	_, problems := c.build(c.drafted(drafts))
	return problems
}

// Saved is the result of [Charts.Save].
type Saved struct {
	// Text is the chart in canonical form, merged with the changes that were saved in the meantime.
	Text []byte
	// Twice has the ids of the conflicting boxes, which another writer has changed in a different
	// way. If there are conflicts, nothing was written, and Text has the caller's version of them.
	Twice []string
	// Base is the current text of the chart if there are conflicts. Pass it to the next Save.
	Base []byte
}

var chartName = regexp.MustCompile(`^[\pL\pN_-]+(/[\pL\pN_-]+)*$`)

const maxName = 120 // bytes of a chart's name

// Save writes a chart to Config.Dir. Runs switch to it at their next step. If the charts are pinned
// (see [Charts.Pinned]), the chart runs only after it is applied.
//
// base is the text that the edit started from, or nil for a new chart. If the file has changed
// since, Save merges both changes by box id.
//
// If the chart is invalid, the error is an [Errors], and nothing is written. An [Errors] together
// with a Saved.Text means that the chart was written, but errors in other charts prevented the
// reload.
func (c *Charts) Save(chart string, text, base []byte) (Saved, error) {
	if c.cfg.Dir == "" {
		return Saved{}, ErrNoDir
	}
	if !chartName.MatchString(chart) || len(chart) > maxName {
		return Saved{}, fmt.Errorf("%w: %q", ErrName, chart)
	}
	c.saving.Lock()
	defer c.saving.Unlock()
	ours, err := Parse(text)
	if err != nil {
		return Saved{}, Errors{{Chart: chart, Text: err.Error()}}
	}
	ours.Chart = chart
	if err := c.checkRunnable(ours); err != nil {
		return Saved{}, err
	}
	w := c.workspace()
	if _, ok := w.texts[chart]; ok {
		s, err := w.merge(ours, base)
		if err != nil || s.Twice != nil {
			return s, err
		}
		if ours, err = Parse(s.Text); err != nil { // it has grown too large
			return Saved{}, Errors{{Chart: chart, Text: err.Error()}}
		}
	} else if other := nearestFold(chart, slices.Collect(maps.Keys(w.texts))); other != "" {
		return Saved{}, fmt.Errorf("%w: %q differs from %q only in letter case", ErrName, chart, other)
	}
	if err := c.checkRunnable(ours); err != nil { // check the merged chart again
		return Saved{}, err
	}
	next := Format(ours)
	if err := c.keep(&w, chart, next); err != nil {
		return Saved{}, err
	}
	return Saved{Text: next}, c.reload()
}

// checkRunnable returns an error if s is invalid, or would make another chart invalid.
func (c *Charts) checkRunnable(s *Source) error {
	text := Format(s)
	if len(text) > MaxBytes {
		return Errors{{Chart: s.Chart, Text: fmt.Sprintf("the chart has %d bytes, but the limit is %d", len(text), MaxBytes)}}
	}
	present := map[Problem]bool{} // another chart with mistakes must not keep this one from being fixed
	for _, p := range c.Check(nil) {
		present[p] = true
	}
	wrong := slices.DeleteFunc(c.Check(map[string][]byte{s.Chart: text}), func(p Problem) bool {
		knownElsewhere := p.Chart != s.Chart && present[p]
		return p.Warning || knownElsewhere
	})
	if len(wrong) > 0 {
		return Errors(wrong)
	}
	return nil
}

// merge merges ours with the changes that were saved or applied since base.
func (w *workspace) merge(ours *Source, base []byte) (Saved, error) {
	present, stale := w.texts[ours.Chart], w.stale[ours.Chart]
	if stale != nil && sameChart(base, w.active[ours.Chart]) { // the writer has seen the conflict
		return Saved{Text: Format(ours)}, nil
	}
	theirs, err := Parse(present)
	if err != nil {
		// An unparsable file may be an unfinished edit, so overwrite it only if the writer has seen
		// it. The editor receives its text with invalid UTF-8 replaced, so compare it in that form.
		if present = []byte(string([]rune(string(present)))); !bytes.Equal(present, base) {
			return Saved{Text: Format(ours), Twice: []string{ours.Root.ID}, Base: present}, nil
		}
		return Saved{Text: Format(ours)}, nil
	}
	began := &Source{Chart: ours.Chart, Root: &Box{}}
	if len(base) > 0 {
		if began, err = Parse(base); err != nil {
			return Saved{}, fmt.Errorf("%w: the base text of the edit is invalid: %w", ErrCharts, err)
		}
	}
	theirs.Chart, began.Chart = ours.Chart, ours.Chart
	merged, twice := Merge(began, ours, theirs)
	s := Saved{Text: Format(merged), Twice: twice}
	if twice != nil {
		s.Base = present
	} else if stale != nil {
		s.Twice, s.Base = stale, w.active[ours.Chart]
	}
	return s, nil
}

func nearestFold(name string, names []string) string {
	for _, n := range names {
		if strings.EqualFold(n, name) {
			return n
		}
	}
	return ""
}

// SaveTry writes a chart test (see [Charts.Try]) next to its chart, as quest/wolves.NAME.try.json,
// or as quest/wolves.try.json if name is empty. It runs the test first, and does not write a test
// that fails.
func (c *Charts) SaveTry(name string, text []byte) (file string, err error) {
	if c.cfg.Dir == "" {
		return "", ErrNoDir
	}
	text, chart, err := formatTry(text)
	if err != nil {
		return "", err
	}
	file = chart
	if name != "" {
		file += "." + name
	}
	if !chartName.MatchString(chart) || name != "" && (!chartName.MatchString(name) || strings.Contains(name, "/")) || len(file) > maxName {
		return "", fmt.Errorf("%w: %q", ErrName, file)
	}
	if err := c.Try(text); err != nil {
		return "", err
	}
	c.saving.Lock()
	defer c.saving.Unlock()
	return file + ".try.json", c.write(file+".try.json", text)
}

// write atomically replaces a file in Config.Dir.
func (c *Charts) write(file string, text []byte) error {
	if err := os.MkdirAll(c.cfg.Dir, 0o755); err != nil {
		return fmt.Errorf("flow: save: %w", err)
	}
	dir, err := os.OpenRoot(c.cfg.Dir) // symbolic links cannot escape from it
	if err != nil {
		return fmt.Errorf("flow: save: %w", err)
	}
	defer dir.Close()
	if old, err := dir.ReadFile(file); err == nil && bytes.Equal(old, text) {
		return nil
	}
	if folder := path.Dir(file); folder != "." {
		if err := dir.MkdirAll(folder, 0o755); err != nil {
			return fmt.Errorf("flow: save: %w", err)
		}
	}
	draft := path.Join(path.Dir(file), "."+path.Base(file)+".new")
	if err = dir.WriteFile(draft, text, 0o644); err == nil {
		err = dir.Rename(draft, file)
	}
	if err != nil {
		_ = dir.Remove(draft) // it may not be there
		return fmt.Errorf("flow: save: %w", err)
	}
	return nil
}
