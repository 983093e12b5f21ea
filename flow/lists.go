// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"maps"
	"slices"
)

// CheckLists returns the errors that the built-in, active and saved charts would get if lists
// replaced the Config.Lists of the same types. It leaves out the errors that they already have.
func (c *Charts) CheckLists(lists []List) (problems []Problem) {
	w := c.workspace()
	builtIn, _ := c.builtIn() // Open has reported unreadable files
	type place struct{ chart, box, field string }
	known := map[place]bool{}
	for _, texts := range []map[string][]byte{w.texts, w.active, builtIn} {
		sources, _ := c.parse(texts, nil)
		had := map[place]bool{}
		for _, p := range c.buildWith(c.cfg.Lists, sources).errors() {
			had[place{p.Chart, p.Box, p.Field}] = true
		}
		for _, p := range c.buildWith(slices.Concat(c.cfg.Lists, lists), sources).errors() {
			if at := (place{p.Chart, p.Box, p.Field}); !had[at] && !known[at] {
				known[at], problems = true, append(problems, p)
			}
		}
	}
	return problems
}

// built is the result of building all charts.
type built struct {
	*builder
	programs map[string]*program
}

func (c *Charts) buildWith(lists []List, sources map[string]*Source) built {
	b := built{newBuilder(c.cfg.Palettes, lists, c.cfg.Zone, sources), make(map[string]*program, len(sources))}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		b.programs[name] = b.build(name)
	}
	return b
}

func (b built) errors() []Problem {
	return slices.DeleteFunc(slices.Clone(b.problems), func(p Problem) bool { return p.Warning })
}

// wrongValue reports an invalid argument, and counts it if its choices come from a list.
func (b *builder) wrongValue(box *Box, field string, p *Param, err error) {
	before := len(b.problems)
	if b.errorf(box, field, "%s %v", p.Name, err); p.List != "" {
		b.unlisted += len(b.problems) - before
	}
}

// openWithoutUnlisted activates the charts without those of Config.Dir that use a choice which is
// gone. It reports false if the charts have other errors. A node may have to start with older tables
// than those for which a chart was saved, such as after a crash.
func (c *Charts) openWithoutUnlisted() bool {
	if c.cfg.Files == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	texts, problems := c.files()
	builtIn, _ := c.builtIn() // files has returned the problems
	var first Errors
	for progress := true; progress; {
		sources, unreadable := c.parse(texts, problems)
		b := c.buildWith(c.cfg.Lists, sources)
		wrong := b.errors()
		switch {
		case slices.ContainsFunc(unreadable, func(p Problem) bool { return !p.Warning }), first == nil && len(wrong) > b.unlisted:
			return false
		case len(wrong) == 0:
			c.cfg.Logger.Error("flow: saved charts use choices that are gone, and do not run until that is corrected", "error", first)
			c.built = b.programs
			c.activate(b.programs)
			return true
		case first == nil:
			first = wrong
		}
		progress = false
		for _, p := range wrong {
			progress = progress || !bytes.Equal(texts[p.Chart], builtIn[p.Chart])
			if texts[p.Chart] = builtIn[p.Chart]; texts[p.Chart] == nil {
				delete(texts, p.Chart)
			}
		}
	}
	return false
}
