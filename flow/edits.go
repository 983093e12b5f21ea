// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/flow/internal/chartfile"
	"github.com/troupe-go/troupe/rollout"
)

// After Join, a file in Config.Dir is an edit of the active version. The edit's base text is kept
// in a hidden file next to it. If that file is missing, the base is the built-in chart. Only the
// changes since the base are merged into the active version, so an old file does not undo what
// other nodes have applied since.

// source is the version on which edits are based. It is immutable.
type source struct {
	version string            // the node's applied version; "" is none
	applied map[string][]byte // the charts of that version
	// pinned means that only Apply changes the running charts. own holds the charts that run while
	// no version is applied.
	pinned bool
	own    map[string][]byte
}

// workspace is the active version with this node's edits.
type workspace struct {
	version  string
	active   map[string][]byte
	texts    map[string][]byte
	edits    map[string][]byte   // the files of Config.Dir that differ from their bases
	stale    map[string][]string // by chart: boxes that both an edit and a later version have changed
	problems []Problem           // of the files
}

func baseFile(chart string) string {
	return path.Join(path.Dir(chart), "."+path.Base(chart)+".json.base")
}

func (c *Charts) workspace() workspace {
	w := workspace{edits: map[string][]byte{}, stale: map[string][]string{}}
	from := c.source.Load()
	if from == nil {
		w.texts, w.problems = c.files()
		return w
	}
	built, problems := c.builtIn()
	if w.active = built; from.version != "" {
		w.version, w.active = from.version, from.applied
	}
	dir := c.dir()
	saved, more := readCharts(dir)
	w.texts, w.problems = maps.Clone(w.active), append(problems, more...)
	for name, text := range saved {
		base, err := chartfile.Read(dir, baseFile(name), MaxBytes)
		if err != nil { // there is none for a file that the editor has not written
			base = built[name]
		}
		if text == nil || !sameChart(text, base) {
			w.edits[name] = text
			w.texts[name], w.stale[name] = rebase(name, base, text, w.active[name])
		}
	}
	return w
}

// builtIn returns the charts of the build. A program without Config.Files has those that its
// folder had at Join.
func (c *Charts) builtIn() (map[string][]byte, []Problem) {
	if from := c.source.Load(); c.cfg.Files == nil && from != nil && from.pinned {
		return maps.Clone(from.own), nil
	}
	return readCharts(c.cfg.Files)
}

// BuiltIn returns the charts of the build, by chart name. They run while no version is applied.
func (c *Charts) BuiltIn() map[string][]byte {
	texts, _ := c.builtIn() // a file that cannot be read is empty, which Check reports
	return texts
}

// sameChart reports whether two texts differ in their layout only.
func sameChart(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, errX := Parse(a)
	y, errY := Parse(b)
	if errX != nil || errY != nil {
		return false
	}
	x.Chart = y.Chart
	return bytes.Equal(Format(x), Format(y))
}

// rebase returns the active chart with the changes from base to edited, and the boxes that both
// have changed.
func rebase(name string, base, edited, active []byte) (text []byte, twice []string) {
	if sameChart(edited, active) {
		return active, nil
	}
	ours, errOurs := Parse(edited)
	theirs, errTheirs := Parse(active)
	if errOurs != nil || errTheirs != nil || sameChart(base, active) {
		return edited, nil
	}
	began, err := Parse(base)
	if err != nil { // both have added the chart
		began = &Source{Root: &Box{}}
	}
	ours.Chart = name
	merged, twice := Merge(began, ours, theirs)
	if text = Format(merged); twice == nil && sameChart(text, active) {
		return active, nil
	}
	return text, twice
}

// Stale returns the charts with conflicts, and the ids of the conflicting boxes. A conflict arises
// when a chart is saved on this node and a version from another node then changes the same boxes.
// Such a chart must be saved again before it can be applied.
func (c *Charts) Stale() map[string][]string {
	stale := c.workspace().stale
	maps.DeleteFunc(stale, func(_ string, boxes []string) bool { return boxes == nil })
	return stale
}

// Edited returns the files of the active version with the edits that were saved on this node. Pass
// files and based to set.Apply: based makes Apply fail if another version is applied first.
//
// The error is [rollout.ErrStale] if applying the files would revert a change that was applied from
// another node, or an [Errors] if a file cannot be read.
func (c *Charts) Edited(ctx context.Context, set *rollout.Set) (files map[string][]byte, based rollout.Option, err error) {
	status, err := set.Status(ctx)
	if err != nil {
		return nil, nil, err
	}
	w := c.workspace()
	if len(w.problems) > 0 {
		return nil, nil, Errors(w.problems)
	}
	runsCanary := w.version != "" && w.version == status.Trying
	if w.version != status.Active && !runsCanary {
		return nil, nil, fmt.Errorf("%w: this node does not run the active version %s", rollout.ErrStale, status.Active)
	}
	for _, name := range slices.Sorted(maps.Keys(w.stale)) {
		if boxes := w.stale[name]; boxes != nil {
			return nil, nil, fmt.Errorf("%w: conflicting changes in %s (boxes %s): review the chart and save it again",
				rollout.ErrStale, name, strings.Join(boxes, ", "))
		}
	}
	if status.Trying != "" && status.Trying != w.version {
		tried, err := set.Files(ctx, status.Trying)
		if err != nil {
			return nil, nil, err
		}
		for name, text := range textsOf(tried) {
			if !w.includes(name, text) {
				return nil, nil, fmt.Errorf("%w: version %s is in canary, and this node lacks its change to %s: apply that version everywhere or roll it back",
					rollout.ErrStale, status.Trying, name)
			}
		}
	}
	return filesOf(w.texts), rollout.BasedOn(status), nil
}

// includes reports whether the workspace has the changes from the active version to text, or newer
// changes of the same boxes.
func (w *workspace) includes(name string, text []byte) bool {
	if sameChart(text, w.active[name]) {
		return true
	}
	merged, _ := rebase(name, w.active[name], w.texts[name], text)
	return w.texts[name] != nil && sameChart(merged, w.texts[name])
}

// consume marks the edits that a version contains as applied. The caller holds saving.
func (c *Charts) consume(version map[string][]byte) {
	if c.dir() == nil {
		return
	}
	w := c.workspace()
	for name, text := range w.edits {
		if version[name] == nil || !sameChart(w.texts[name], version[name]) {
			continue
		}
		if err := c.write(baseFile(name), text); err != nil {
			c.cfg.Logger.Warn("flow: failed to mark a saved chart as applied", "chart", name, "error", err)
		}
	}
}

// keep writes a chart as an edit of the workspace's version. The caller holds saving.
func (c *Charts) keep(w *workspace, chart string, text []byte) error {
	if err := c.write(chart+".json", text); err != nil || c.source.Load() == nil {
		return err
	}
	return c.write(baseFile(chart), w.active[chart])
}

// Restore saves several charts at once, such as those of a version that was rolled back. It refuses
// to overwrite an edit that is not applied yet. An [Errors] explains why nothing was written.
func (c *Charts) Restore(texts map[string][]byte) error {
	if c.cfg.Dir == "" {
		return ErrNoDir
	}
	c.saving.Lock()
	defer c.saving.Unlock()
	w := c.workspace()
	wrong := slices.DeleteFunc(c.Check(texts), func(p Problem) bool { return p.Warning })
	var changed []string
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		switch {
		case sameChart(texts[name], w.texts[name]):
		case !chartName.MatchString(name) || len(name) > maxName:
			return fmt.Errorf("%w: %q", ErrName, name)
		case sameChart(w.texts[name], w.active[name]):
			changed = append(changed, name)
		case !sameChart(texts[name], w.active[name]):
			wrong = append(wrong, Problem{Chart: name, Text: "the chart has saved changes that are not applied yet"})
		}
	}
	if len(wrong) > 0 {
		return Errors(wrong)
	}
	for _, name := range changed {
		if err := c.keep(&w, name, texts[name]); err != nil {
			return err
		}
	}
	return c.reload()
}
