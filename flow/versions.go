// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow/internal/chartfile"
	"github.com/troupe-go/troupe/rollout"
)

// joined is the service that Join provides to a node.
type joined struct{ set *rollout.Set }

// Join makes a node run the chart versions that are applied in its cluster, instead of the files of
// its build. Call it before Node.Start, after all kinds are registered. Package rollout stores the
// versions, and rolls back a version whose functions panic. Nodes that share one Charts switch
// versions together.
//
// In a cluster, only Apply changes the running charts after Join. While no version is applied, the
// charts of Config.Files run. Without Config.Files, the charts that Config.Dir has at the time of
// Join run. A standalone node runs the saved charts until its first version is applied.
func (c *Charts) Join(node *troupe.Node) (*rollout.Set, error) {
	own, _ := c.files() // Open has reported what is wrong with them
	var unapplied []string
	c.mu.Lock()
	c.source.CompareAndSwap(nil, &source{own: own})
	if node != nil && node.Inspect().Clustered() && !c.Pinned() {
		unapplied = c.pin()
		c.activate(c.built)
	}
	c.mu.Unlock()
	set, err := rollout.Join(node, "charts", rollout.Prepare(c.prepare), rollout.Switch(c.change), rollout.Blame(c.blame),
		rollout.Withdrawn(c.withdraw), rollout.Group(fmt.Sprintf("charts %x", c.number)))
	if err != nil {
		return nil, err
	}
	troupe.Provide(node, &joined{set})
	if len(unapplied) > 0 {
		w := c.workspace()
		for _, name := range unapplied {
			if !sameChart(w.texts[name], w.active[name]) {
				c.cfg.Logger.Warn("flow: chart in Dir does not run until it is applied", "chart", name)
			}
		}
	}
	if !c.Pinned() && c.dir() != nil {
		if err := c.Reload(); err != nil { // drops the files that were applied and then rolled back
			c.cfg.Logger.Warn("flow: failed to reload charts", "error", err)
		}
	}
	return set, nil
}

// Pinned reports whether only Apply changes the running charts, and Save and Reload do not.
func (c *Charts) Pinned() bool {
	from := c.source.Load()
	return from != nil && from.pinned
}

// pin pins the charts, so that the built-in ones run while no version is applied. It returns the
// charts whose version from Config.Dir no longer runs. The caller holds mu.
func (c *Charts) pin() (unapplied []string) {
	own, problems := c.source.Load().own, []Problem(nil)
	if c.cfg.Files != nil {
		own, problems = readCharts(c.cfg.Files)
	}
	programs, problems := c.build(c.parse(own, problems))
	c.source.Store(&source{pinned: true, own: own})
	if wrong := slices.DeleteFunc(problems, func(p Problem) bool { return p.Warning }); len(wrong) > 0 {
		c.cfg.Logger.Warn("flow: built-in charts are invalid without Dir, nodes may run different charts", "error", Errors(wrong))
		return nil
	}
	for name, p := range c.built {
		if programs[name] == nil || programs[name].version != p.version {
			unapplied = append(unapplied, name)
		}
	}
	c.built = programs
	return unapplied
}

// Applied returns the set that [Charts.Join] has created on the caller's node, or nil.
func Applied(from troupe.Caller) *rollout.Set {
	if j, ok := troupe.Service[*joined](from); ok {
		return j.set
	}
	return nil
}

// Files returns this node's own charts, from Config.Files and Config.Dir, by file name, for
// [rollout.Set.Apply]. Applying them replaces everything that was applied before, which suits a new
// build. Config.Dir may differ between nodes, and may contain edits that were rolled back or
// replaced. To apply edits on top of the active version, use [Charts.Edited].
func (c *Charts) Files() map[string][]byte {
	texts, _ := c.files() // a file that cannot be read is empty, which Apply refuses
	return filesOf(texts)
}

func filesOf(texts map[string][]byte) map[string][]byte {
	files := make(map[string][]byte, len(texts))
	for name, text := range texts {
		files[name+".json"] = text
	}
	return files
}

// textsOf returns the charts among the files of a version.
func textsOf(files map[string][]byte) map[string][]byte {
	texts := make(map[string][]byte, len(files))
	for file, text := range files {
		if strings.EqualFold(path.Ext(file), ".json") && !chartfile.IsTry(file) {
			texts[strings.TrimSuffix(file, path.Ext(file))] = text
		}
	}
	return texts
}

// checkNames reports files of a version that textsOf would ignore although they look like charts,
// and files that name the same chart.
func checkNames(files map[string][]byte) (problems []Problem) {
	seen := make(map[string]string)
	for _, file := range slices.Sorted(maps.Keys(files)) {
		name, ext := strings.TrimSuffix(file, path.Ext(file)), path.Ext(file)
		if strings.EqualFold(ext, ".json") {
			if other := seen[name]; other != "" {
				problems = append(problems, Problem{Chart: name, Text: other + " and " + file + " are the same chart"})
			}
			seen[name] = file
			continue
		}
		name, wrong := misnamed(file)
		if ext == "" {
			_, err := Parse(files[file])
			name, wrong = file, err == nil
		}
		if wrong && files[name+".json"] == nil {
			problems = append(problems, misnamedProblem(file, name))
		}
	}
	return problems
}

// compiledVersion is a compiled version, the result of prepare.
type compiledVersion struct {
	programs      map[string]*program
	changedCharts []string // the charts that this version added or changed
}

// maxChangeLists bounds the versions whose changed charts are remembered.
const maxChangeLists = 256

// prepare is the rollout.Prepare hook. It compiles a version, and refuses it if it has errors.
func (c *Charts) prepare(_ context.Context, files map[string][]byte) (any, error) {
	programs, problems := c.build(c.parse(textsOf(files), checkNames(files)))
	if wrong := slices.DeleteFunc(problems, func(p Problem) bool { return p.Warning }); len(wrong) > 0 {
		return nil, Errors(wrong)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	id := rollout.ID(files)
	news, known := c.changedCharts[id]
	for name, p := range programs {
		var old *program
		if e := (*c.entries.Load())[name]; e != nil {
			old = e.active.Load()
		}
		if old != nil && old.version == p.version {
			programs[name] = old // so that runs of an unchanged chart need not switch
		} else if !known {
			news = append(news, name)
		}
	}
	if !known && len(c.changedCharts) >= maxChangeLists {
		clear(c.changedCharts)
	}
	c.changedCharts[id] = news
	c.register(programs) // a share of the actors may get a new chart before the node does
	return &compiledVersion{programs, news}, nil
}

// change is the rollout.Switch hook. It activates v or, if v is nil, the built-in charts.
func (c *Charts) change(_ context.Context, v *rollout.Version) error {
	c.saving.Lock()
	defer c.saving.Unlock()
	var next source
	if v != nil {
		next.version, next.applied = v.ID, textsOf(v.Files)
		c.consume(next.applied)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.Pinned() {
		c.pin()
	}
	programs := c.built
	if v != nil {
		programs = v.Value.(*compiledVersion).programs //nolint:forcetypeassert // prepare has made it
	}
	next.pinned, next.own = true, c.source.Load().own
	c.source.Store(&next)
	c.activate(programs)
	if missing := slices.DeleteFunc(slices.Sorted(maps.Keys(c.built)), func(name string) bool { return programs[name] != nil }); len(missing) > 0 {
		c.cfg.Logger.Warn("flow: the applied version lacks charts of this build",
			"version", next.version, "charts", missing)
	}
	return nil
}

// withdraw is the rollout.Withdrawn hook. The edits of a canary end with it, as those of any other version do.
func (c *Charts) withdraw(v *rollout.Version) {
	c.saving.Lock()
	defer c.saving.Unlock()
	c.consume(textsOf(v.Files))
}

// blame is the rollout.Blame hook. It attributes a panic to v if v added or changed the chart.
func (c *Charts) blame(f troupe.Fault, v *rollout.Version) bool {
	e, ok := v.Value.(*compiledVersion)
	if !ok || f.Text != textPanicked {
		return false
	}
	p := e.programs[f.About["chart"]]
	return p != nil && p.version == f.About["version"] && slices.Contains(e.changedCharts, p.chart)
}

const textPanicked = "flow: a chart function panicked"

// actor is the part of an actor that In needs.
type actor interface {
	troupe.Caller
	Ref() troupe.Ref
	Logger() *slog.Logger
}

// In returns a view of the charts for the entities inside an actor, such as the monsters of a zone.
// Their runs use the actor's version, which may be a canary, and their steps are faster. Use the
// result only on that actor's turns. [Runs] needs no call of In.
func (c *Charts) In(a actor) *Charts {
	return &Charts{chartStore: c.chartStore, of: &actorView{set: Applied(a), ref: a.Ref(), log: a.Logger(), entries: map[string]*entry{}}}
}

// actorView is the actor of a view returned by In.
type actorView struct {
	set     *rollout.Set // nil if the node has not called Join
	ref     troupe.Ref
	log     *slog.Logger
	entries map[string]*entry
	turn    *Turn // nil during a step
}

// actorChart caches one actor's version of a chart. It may be used only on the actor's turns.
type actorChart struct {
	*actorView
	base *entry
	seen *rollout.Version
	now  *program
}

func (r *actorView) entry(c *Charts, base *entry) *entry {
	e := r.entries[base.name]
	if e == nil {
		e = &entry{name: base.name, charts: c, shared: base.shared, view: &actorChart{actorView: r, base: base}}
		r.entries[base.name] = e
	}
	return e
}

// program returns the version that runs must use, or nil if the chart is missing.
func (e *entry) program() *program {
	if e.view == nil {
		return e.active.Load()
	}
	return e.view.program()
}

func (r *actorChart) program() *program {
	if r.set == nil {
		return r.base.active.Load()
	}
	if v := r.set.For(r.ref); v != r.seen {
		r.seen, r.now = v, nil
		if v != nil {
			if e, ok := v.Value.(*compiledVersion); ok {
				r.now = e.programs[r.base.name]
			}
		}
	}
	if r.seen == nil {
		return r.base.active.Load()
	}
	return r.now
}

func (e *entry) logger() *slog.Logger {
	if e.view != nil {
		return e.view.log
	}
	return e.charts.cfg.Logger
}
