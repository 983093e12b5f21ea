// SPDX-License-Identifier: MIT

package flow

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
)

// joined is what Join leaves at a node.
type joined struct{ set *rollout.Set }

// Join makes a node go by the charts that were applied in its cluster, in place of the files of its
// build. Call it before Start, when all kinds are registered. See package rollout, which keeps the
// versions, and takes one back whose functions panic. Nodes that share these Charts change together.
func (c *Charts) Join(node *troupe.Node) (*rollout.Set, error) {
	set, err := rollout.Join(node, "charts", rollout.Prepare(c.prepare), rollout.Switch(c.change), rollout.Blame(c.blame),
		rollout.Group(fmt.Sprintf("charts %x", c.number)))
	if err == nil {
		troupe.Provide(node, &joined{set})
	}
	return set, err
}

// Applied returns the set that Join has made at a node, or nil.
func Applied(from troupe.Caller) *rollout.Set {
	if j, ok := troupe.Service[*joined](from); ok {
		return j.set
	}
	return nil
}

// Files returns the charts as they are to be applied: by the names of their files.
func (c *Charts) Files() map[string][]byte {
	files := make(map[string][]byte)
	for name, text := range c.Texts() {
		files[name+".json"] = text
	}
	return files
}

// edition is what a version's files are for this build.
type edition struct {
	programs map[string]*program
	news     []string // charts that ran otherwise, or not at all, before
}

// prepare refuses versions that this build cannot run.
func (c *Charts) prepare(_ context.Context, files map[string][]byte) (any, error) {
	texts := make(map[string][]byte, len(files))
	for file, text := range files {
		if name, ok := strings.CutSuffix(file, ".json"); ok && !strings.HasSuffix(name, ".try") {
			texts[name] = text
		}
	}
	programs, problems := c.build(c.parse(texts, nil))
	if wrong := slices.DeleteFunc(problems, func(p Problem) bool { return p.Warning }); len(wrong) > 0 {
		return nil, Errors(wrong)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	id := rollout.ID(files)
	news, known := c.news[id]
	for name, p := range programs {
		var old *program
		if e := (*c.entries.Load())[name]; e != nil {
			old = e.active.Load()
		}
		if old != nil && old.version == p.version {
			programs[name] = old // so that runs need not notice
		} else if !known {
			news = append(news, name)
		}
	}
	c.news[id] = news
	return &edition{programs, news}, nil
}

// change makes a version that of everybody here; nil: the files.
func (c *Charts) change(_ context.Context, v *rollout.Version) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	programs := c.built
	if c.applied = v != nil; c.applied {
		programs = v.Value.(*edition).programs //nolint:forcetypeassert // prepare has made it
	}
	c.activate(programs)
	return nil
}

// blame finds panics in charts that came with a version.
func (c *Charts) blame(f troupe.Fault, v *rollout.Version) bool {
	e, ok := v.Value.(*edition)
	if !ok || f.Text != textPanicked {
		return false
	}
	p := e.programs[f.About["chart"]]
	return p != nil && p.version == f.About["version"] && slices.Contains(e.news, p.chart)
}

const textPanicked = "flow: a chart function panicked"

// actor is what runs charts, or has things that do.
type actor interface {
	troupe.Caller
	Ref() troupe.Ref
	Logger() *slog.Logger
}

// In returns the charts for what is in an actor: it may be among those with whom a new version is
// tried, and its steps cost less. Only the actor may use them. Runs does so by itself.
func (c *Charts) In(a actor) *Charts {
	return &Charts{book: c.book, of: &member{set: Applied(a), ref: a.Ref(), log: a.Logger(), entries: map[string]*entry{}}}
}

// member is an actor with its version.
type member struct {
	set     *rollout.Set // nil: none is applied
	ref     troupe.Ref
	log     *slog.Logger
	entries map[string]*entry
	turn    *Turn // nil during a step
}

// reading is a chart as an actor has it. It belongs to the actor's turns.
type reading struct {
	*member
	base *entry
	seen *rollout.Version
	now  *program
}

func (r *member) entry(c *Charts, base *entry) *entry {
	chart := base.active.Load().chart
	e := r.entries[chart]
	if e == nil {
		e = &entry{charts: c, shared: base.shared, mine: &reading{member: r, base: base}}
		r.entries[chart] = e
	}
	return e
}

// program returns the version that runs go by.
func (e *entry) program() *program {
	if e.mine == nil {
		return e.active.Load()
	}
	return e.mine.program()
}

func (r *reading) program() *program {
	if r.set == nil {
		return r.base.active.Load()
	}
	if v := r.set.For(r.ref); v != r.seen {
		r.seen, r.now = v, nil
		if v != nil {
			if e, ok := v.Value.(*edition); ok {
				r.now = e.programs[r.base.active.Load().chart]
			}
		}
	}
	if r.now == nil {
		return r.base.active.Load()
	}
	return r.now
}

func (e *entry) logger() *slog.Logger {
	if e.mine != nil {
		return e.mine.log
	}
	return e.charts.cfg.Logger
}
