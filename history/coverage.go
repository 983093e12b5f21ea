// SPDX-License-Identifier: MIT

// When history was complete, according to the runs of the nodes.

package history

import (
	"slices"
	"time"
)

// span is a period that includes both of its ends.
type span struct{ from, until time.Time }

// spans is a set of times.
type spans []span

// overlap reports whether a part of the set lies strictly between two times, or around them.
func (s spans) overlap(from, until time.Time) bool {
	return slices.ContainsFunc(s, func(p span) bool { return p.from.Before(until) && p.until.After(from) })
}

// joined merges the periods that overlap. Another release may have run between two that only touch.
func (s spans) joined() (all spans) {
	slices.SortFunc(s, func(a, b span) int { return a.from.Compare(b.from) })
	for _, p := range s {
		if last := len(all) - 1; last >= 0 && p.from.Before(all[last].until) {
			all[last].until = later(all[last].until, p.until)
		} else {
			all = append(all, p)
		}
	}
	return all
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// subject is what a coverage is about: the marked fields of one actor's document.
type subject struct {
	document string
	recorded []string
	// minVersion is the oldest version of the type that counts as recording.
	minVersion int
	// hostedBy reports whether the actor can have been active on a node.
	hostedBy func(presence) bool
}

// coverage tells when the changes of a subject were recorded.
type coverage struct {
	// observed is when a node logged the members. It is sorted.
	observed spans
	// unrecorded is when a member may have made changes without entries.
	unrecorded spans
	// partial is when a member wrote entries whose checksums omit some of the fields.
	partial spans
}

func coverageOf(s subject, runs []run, now time.Time) (c coverage) {
	var alive time.Time // the last heartbeat of a node that still runs
	for i := range runs {
		r := &runs[i]
		c.observed = append(c.observed, span{r.From, r.Until})
		end := r.latestEnd(runs)
		if end.After(now) {
			alive = later(alive, r.Until)
		}
		c.add(s, r.presence, r.Types, end)
		for _, peer := range r.Peers {
			var types map[string]recording
			if j := slices.IndexFunc(runs, func(other run) bool { return other.describes(peer) }); j >= 0 {
				types = runs[j].Types
				c.bridge(peer.From, runs[j].From)
			}
			if peer.Until.IsZero() {
				peer.Until = end
			}
			c.add(s, peer, types, peer.Until)
		}
	}
	c.observed = c.observed.joined()
	if last := len(c.observed) - 1; last >= 0 && !alive.Before(c.observed[last].from) {
		c.observed[last].until = later(c.observed[last].until, now)
	}
	return c
}

// latestEnd returns the time until which r may have lasted, although its node has not logged that.
func (r *run) latestEnd(all []run) time.Time {
	if r.Ended {
		return r.Until
	}
	end := r.Until.Add(2 * heartbeat)
	for i := range all {
		if next := &all[i]; next.Node == r.Node && next.From.After(r.From) && next.From.Before(end) {
			end = next.From
		}
	}
	return end
}

// bridge connects a run with that of a node which saw it join, and has had no heartbeat since.
func (c *coverage) bridge(seen, began time.Time) {
	if !began.Before(seen) {
		c.observed = append(c.observed, span{seen.Add(-time.Nanosecond), began.Add(time.Nanosecond)})
	}
}

// add accounts for a node that recorded the given types until some time.
func (c *coverage) add(s subject, node presence, types map[string]recording, until time.Time) {
	if !s.hostedBy(node) {
		return
	}
	how, records := types[s.document]
	omits := slices.ContainsFunc(how.Omitted, func(path string) bool { return slices.Contains(s.recorded, path) })
	if omits {
		c.partial = append(c.partial, span{node.From, until})
	}
	if omits || !records || how.Version < s.minVersion {
		c.unrecorded = append(c.unrecorded, span{node.From, until})
	}
}

// completeSince returns the beginning of the period up to t in which every change was recorded. It
// reports false if there is none.
func (c *coverage) completeSince(t time.Time) (since time.Time, ok bool) {
	i := slices.IndexFunc(c.observed, func(p span) bool { return !p.from.After(t) && !p.until.Before(t) })
	if i < 0 {
		return since, false
	}
	since = c.observed[i].from
	for _, p := range c.unrecorded {
		if !p.from.After(t) {
			since = later(since, p.until)
		}
	}
	return since, !since.After(t)
}

// complete reports whether every change between two times was recorded.
func (c *coverage) complete(from, until time.Time) bool {
	since, ok := c.completeSince(until)
	return ok && !since.After(from)
}

// unchangedAt reports whether a document had the same state at t as at the ends of a period without
// entries, whose checksums are equal. oneLoad means that one activation held it throughout.
func (c *coverage) unchangedAt(t time.Time, quiet span, oneLoad bool) bool {
	switch {
	case c.complete(quiet.from, t) || c.complete(t, quiet.until):
		return true
	case c.partial.overlap(quiet.from, t.Add(time.Nanosecond)):
		return false // a checksum does not tell an omitted field from a zero one
	case oneLoad || t.Equal(quiet.from):
		return true
	case len(c.observed) == 0 || t.Before(c.observed[0].from):
		return true // without the part, the checksums are the only evidence
	}
	// It would take two unrecorded changes that cancel, one on each side of t.
	return c.complete(t, t) && (!c.unrecorded.overlap(quiet.from, t) || !c.unrecorded.overlap(t, quiet.until))
}
