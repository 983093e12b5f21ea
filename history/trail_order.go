// SPDX-License-Identifier: MIT

// The order of a trail. The time of an entry is that of its turn, on its node's clock, and the receiver's
// step of a transaction can run long before the giver's. So times decide only where two rules do not:
// the entries of a document are in the order of their ids (H2), and an item leaves before it arrives.

package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/journal"
)

// inCommitOrder orders steps that are sorted by time.
func inCommitOrder(steps []Step) []Step {
	documents := byDocument(steps)
	givers := make(map[*Step][]*Step)
	for i, from := range documents {
		for j, to := range documents {
			if i != j {
				pairTransfers(from, to, givers)
			}
		}
	}
	ordered, placed := make([]Step, 0, len(steps)), make(map[*Step]bool)
	isPending := func(s *Step) bool { return !placed[s] }
	// compare prefers a step that waits for no giver. If all do, entries are missing.
	compare := func(a, b *Step) int {
		return cmp.Or(
			falseFirst(slices.ContainsFunc(givers[a], isPending), slices.ContainsFunc(givers[b], isPending)),
			a.Time.Compare(b.Time),
			falseFirst(a.Move == journal.In, b.Move == journal.In))
	}
	for range steps {
		first := -1
		for i, left := range documents {
			if len(left) > 0 && (first < 0 || compare(left[0], documents[first][0]) < 0) {
				first = i
			}
		}
		next := documents[first][0]
		documents[first] = documents[first][1:]
		ordered, placed[next] = append(ordered, *next), true
	}
	return ordered
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// byDocument returns the steps of each document, in the order of their ids.
func byDocument(steps []Step) (documents [][]*Step) {
	for i := range steps {
		s := &steps[i]
		at := slices.IndexFunc(documents, func(d []*Step) bool { return d[0].Document == s.Document && d[0].Key == s.Key })
		if at < 0 {
			at, documents = len(documents), append(documents, nil)
		}
		documents[at] = append(documents[at], s)
	}
	for _, d := range documents {
		slices.SortFunc(d, func(a, b *Step) int { return cmp.Compare(a.ID, b.ID) })
	}
	return documents
}

// pairTransfers adds to givers, for each arrival in one document, its departure from another.
func pairTransfers(from, to []*Step, givers map[*Step][]*Step) {
	var outs, ins []*Step
	for _, out := range from {
		if slices.ContainsFunc(to, out.mayGiveTo) {
			outs = append(outs, out)
		}
	}
	for _, in := range to {
		if slices.ContainsFunc(outs, func(out *Step) bool { return out.mayGiveTo(in) }) {
			ins = append(ins, in)
		}
	}
	for i, in := range ins {
		if len(ins) == len(outs) {
			givers[in] = append(givers[in], outs[i])
		} else if out := nearest(outs, in.Time); nearest(ins, out.Time) == in { // a half is expired, erased or unsaved
			givers[in] = append(givers[in], out)
		}
	}
}

func nearest(steps []*Step, t time.Time) *Step {
	return slices.MinFunc(steps, func(a, b *Step) int { return cmp.Compare(a.Time.Sub(t).Abs(), b.Time.Sub(t).Abs()) })
}

const (
	// maxLead is how long an arrival can seem to precede its departure: a transaction's duration plus clock skew.
	maxLead = 2 * time.Minute
	// maxTurnSpread bounds the difference between the times of the entries of one turn.
	maxTurnSpread = 100 * time.Millisecond
)

// mayGiveTo reports whether s and in can be the two halves of one transfer.
func (s *Step) mayGiveTo(in *Step) bool {
	switch lead := s.Time.Sub(in.Time); {
	case s.Move != journal.Out || in.Move != journal.In || lead > maxLead:
		return false
	case s.Actor == in.Actor:
		return s.Handler == in.Handler && lead.Abs() < maxTurnSpread
	case in.Cause == string(cause.Durable):
		return in.From == s.Actor && slices.ContainsFunc(s.Sent, func(m Message) bool { return m.To == in.Actor })
	case len(s.With) > 0 && len(in.With) > 0:
		return slices.Contains(s.With, in.Actor) && slices.Contains(in.With, s.Actor)
	case len(s.With)+len(in.With) > 0: // older versions could lose the earlier participants
		return s.Cause == in.Cause && (slices.Contains(s.With, in.Actor) || slices.Contains(in.With, s.Actor))
	}
	return in.From == s.Actor || s.From == in.Actor
}
