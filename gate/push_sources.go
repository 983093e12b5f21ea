// SPDX-License-Identifier: MIT

// Source tracking: renews a session's viewers when an actor that showed state to it is gone, or has not
// received the new viewer of an earlier renewal.

package gate

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// SourceChange is what a source of synchronized state reports with Viewer.Track.
//
// Used by package live; games do not need it.
type SourceChange int32

// The changes of a source.
const (
	// SourceAdded means that the source synchronizes its state to the viewer.
	SourceAdded SourceChange = 1
	// SourceRemoved means that the source has removed the viewer.
	SourceRemoved SourceChange = 2
	// SourceEnded means that the instance of the source's actor has ended while the viewer
	// was still added.
	SourceEnded SourceChange = 3
	// OwnerEnded means that the instance of the player's own actor has ended. The gate sends
	// the next Alive event early, which activates the actor again.
	OwnerEnded SourceChange = 4
)

// Track tells the viewer's gate about a source: a view or space of an actor on node, with its
// view number and a number for its instance. When a source ends, or its node leaves the cluster,
// the gate sends Skipped events to the player's actor until the viewer is added again.
//
// Used by package live; games do not need it.
func (v Viewer) Track(node *troupe.Node, actor troupe.Ref, view int32, instance uint64, change SourceChange) error {
	return tellGate(node.WhileDraining(), v.Session.Gate, &gateMessage{Source: &sourceArgs{
		Session: v.Session.ID, Change: change, Actor: actor, Node: node.Name(), Instance: instance,
		View: view, Slot: v.Slot, Fence: v.Fence, Number: v.Number,
	}})
}

// sourceArgs is the message of Viewer.Track.
type sourceArgs struct {
	Session  uint64       `troupe:"1"`
	Change   SourceChange `troupe:"2"`
	Actor    troupe.Ref   `troupe:"3"`
	Node     string       `troupe:"4"`
	Instance uint64       `troupe:"5"`
	View     int32        `troupe:"6"`
	Slot     uint8        `troupe:"7"`
	Fence    Fence        `troupe:"8"`
	Number   uint64       `troupe:"9"`
}

// repeated returns the report that replaces a lost one. A source that was added may have lost its snapshot too,
// so the gate must wait for its next viewer, as after its end.
func (a sourceArgs) repeated() *sourceArgs {
	if a.Change == SourceAdded {
		a.Change = SourceEnded
	}
	return &a
}

// sameInstance reports whether a and b are reports of one source.
func (a *sourceArgs) sameInstance(b *sourceArgs) bool {
	return a.Actor == b.Actor && a.View == b.View && a.Instance == b.Instance
}

// hasNewerViewer reports whether the viewer of a is newer than that of b.
func (a *sourceArgs) hasNewerViewer(b *sourceArgs) bool {
	return Viewer{Fence: b.Fence, Number: b.Number}.Before(Viewer{Fence: a.Fence, Number: a.Number})
}

// sameMirror reports whether a and b compete for one mirror of the client.
func (a *sourceArgs) sameMirror(b *sourceArgs) bool { return a.View == b.View && a.Slot == b.Slot }

// replaces reports whether a client shows a in place of b.
func (a *sourceArgs) replaces(b *sourceArgs) bool {
	return a.sameMirror(b) && a.hasNewerViewer(b)
}

// A source is a view or space that has added a session's client.
type source struct {
	sourceArgs
	due      time.Time // of the next renewal; zero while the source lives
	renewals int
	// unanswered counts the events that should have given a living source a new viewer. The next one is due at repeat.
	unanswered int
	repeat     time.Time
}

const (
	// maxSources bounds the sources of a session. The oldest is forgotten first.
	maxSources = 512
	// renewAfter gives the event that an ended source sends itself time to take effect, and the
	// other nodes time to learn that a member has left.
	renewAfter = 250 * time.Millisecond
	// renewalSpread is the time over which a crash renews the sessions that had nothing on the node.
	renewalSpread = 5 * time.Second
	// maxRenewals bounds the renewals for one lost source, since the game may not want it back. The
	// pauses between them double from 2 s on and add up to more than 8 minutes.
	maxRenewals = 9
	// maxRepeats is the same bound for a living source. The pauses double from 4 s on and add up to a minute.
	maxRepeats = 4
)

// sources decides when the viewers of one session are renewed. The living sources move to another gate
// with the session, and the Moved event renews all viewers.
type sources struct {
	list []source
	due  time.Time // of a single renewal that no source has to confirm; zero: none
}

// note applies a report of a source.
func (t *sources) note(a *sourceArgs, now time.Time) {
	if i := slices.IndexFunc(t.list, func(s source) bool { return s.sameInstance(a) }); i >= 0 {
		if t.list[i].hasNewerViewer(a) { // a was repeated after a loss
			return
		}
		t.list = slices.Delete(t.list, i, i+1)
	}
	switch a.Change {
	case SourceAdded:
		t.add(source{sourceArgs: *a})
	case SourceEnded:
		t.add(source{sourceArgs: *a, due: now.Add(renewAfter)})
	case SourceRemoved:
		if t.replaced(a) {
			return
		}
		// The client's mirror is empty now. The sources that a had replaced may fill it again.
		before := len(t.list)
		if t.list = slices.DeleteFunc(t.list, func(s source) bool { return a.sameMirror(&s.sourceArgs) }); len(t.list) < before {
			t.due = now
		}
	}
}

func (t *sources) add(s source) {
	if len(t.list) == maxSources {
		t.list = slices.Delete(t.list, 0, 1)
	}
	t.list = append(t.list, s)
	t.dropSucceeded()
}

// dropSucceeded removes the lost sources whose actor shows the same view again.
func (t *sources) dropSucceeded() {
	for i := len(t.list) - 1; i >= 0; i-- {
		lost := &t.list[i]
		if !lost.due.IsZero() && slices.ContainsFunc(t.list, func(s source) bool {
			return s.Actor == lost.Actor && s.View == lost.View && s.Instance != lost.Instance &&
				(s.due.IsZero() || s.replaces(&lost.sourceArgs))
		}) {
			t.list = slices.Delete(t.list, i, i+1)
		}
	}
}

// replaced reports whether the client shows another source in place of a.
func (t *sources) replaced(a *sourceArgs) bool {
	return slices.ContainsFunc(t.list, func(s source) bool { return s.replaces(a) })
}

func (t *sources) hasNode(node string) bool {
	return slices.ContainsFunc(t.list, func(s source) bool { return s.Node == node && s.renewals == 0 })
}

// renewBy schedules one renewal, unless an earlier one is pending.
func (t *sources) renewBy(due time.Time) {
	if t.due.IsZero() || due.Before(t.due) {
		t.due = due
	}
}

// expectViewers records an event that renews the viewers. It is repeated while a living source reports no new viewer.
func (t *sources) expectViewers(now time.Time) {
	for i := range t.list {
		s := &t.list[i]
		s.unanswered, s.repeat = s.unanswered+1, time.Time{}
		if s.due.IsZero() && s.unanswered <= maxRepeats {
			s.repeat = now.Add(2 * time.Second << s.unanswered)
		}
	}
}

// renewAfterCrash schedules one renewal, because a crashed node may have lost a viewer that was on its way to a
// source. That is unlikely for a session that the node was not involved with, so these renewals are spread.
func (t *sources) renewAfterCrash(involved bool, now time.Time) {
	due := now.Add(renewAfter)
	if !involved {
		due = due.Add(rand.N(renewalSpread))
	}
	if t.due.IsZero() || involved {
		t.due = due
	}
}

// nodeLeft marks the sources on a node as lost.
func (t *sources) nodeLeft(node string, now time.Time) {
	for i := range t.list {
		if s := &t.list[i]; s.Node == node {
			s.due, s.renewals = now.Add(renewAfter), 0
		}
	}
	t.dropSucceeded()
}

// renew reports whether a renewal is due, and schedules the next one.
func (t *sources) renew(now time.Time) (due bool) {
	if !t.due.IsZero() && !now.Before(t.due) {
		t.due, due = time.Time{}, true
	}
	for i := range t.list {
		s := &t.list[i]
		if !s.repeat.IsZero() && !now.Before(s.repeat) {
			s.repeat, due = time.Time{}, due || !t.replaced(&s.sourceArgs)
		}
		if s.due.IsZero() || now.Before(s.due) || s.renewals == maxRenewals {
			continue
		}
		s.renewals++
		s.due = now.Add(time.Second << s.renewals)
		due = due || !t.replaced(&s.sourceArgs)
	}
	return due
}

// noteSource applies a report to its session, here or where that went.
func (c *Cluster) noteSource(g *Gate, m *gateMessage) error {
	s := g.find(m.Source.Session)
	if s == nil {
		return c.passOn(g, m.Source.Session, m)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if m.Source.Change == OwnerEnded {
		s.earlyAlive.set(g, renewAfter)
		return nil
	}
	s.sources.note(m.Source, now)
	if m.Source.Change != SourceAdded {
		c.listings.change(s.who.Player, func(e *listing) { e.senders.add(m.Source.Node, now) })
	}
	return nil
}

// renewViewers asks the player's actor to hand out new viewers. Alive comes first, because the
// actor may have been activated again and not know its session.
func (s *session) renewViewers(now time.Time) {
	s.g.tell(s, Alive, "")
	if err := s.g.notify(s.g.ctx, s, Skipped, ""); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.sources.due = now
	}
}
