// SPDX-License-Identifier: MIT

package live

import (
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// A roster is the set of clients that a View or Space has added. It keeps their gates informed,
// which renew the viewers when the actor's instance is gone; see gate.Viewer.Track.
type roster struct {
	actor   Actor
	view    int32
	source  uint64 // names this instance in pushes
	since   time.Time
	viewers map[troupe.Ref]gate.Viewer
	legacy  int  // viewers whose clients cannot apply list edits
	moves   bool // the instance ends for a hand-off
}

func newRoster(actor Actor, typ *shown) roster {
	return roster{
		actor: actor, view: int32(typ.number), source: 1 + uint64(rand.Uint32N(1<<21-1)),
		since: time.Now(), viewers: make(map[troupe.Ref]gate.Viewer),
	}
}

// add adds a viewer, or replaces the earlier one of its player.
func (r *roster) add(who gate.Viewer) {
	r.forget(who.Player)
	r.viewers[who.Player] = who
	if !who.ListEdits {
		r.legacy++
	}
	r.track(who, gate.SourceAdded)
}

func (r *roster) remove(who gate.Viewer) {
	r.forget(who.Player)
	r.track(who, gate.SourceRemoved)
}

func (r *roster) forget(player troupe.Ref) {
	if was, known := r.viewers[player]; known && !was.ListEdits {
		r.legacy--
	}
	delete(r.viewers, player)
}

// end has the viewers renewed for the next instance of the actor. The direct event saves up to a
// second. A short-lived instance that does not move leaves the renewal
// to the gates, which pace it: the actor may fail each time it gets a viewer.
func (r *roster) end() {
	direct := r.moves || time.Since(r.since) >= time.Second
	for player, who := range r.viewers {
		r.track(who, gate.SourceEnded)
		if direct {
			e := gate.SessionEvent{Change: gate.Skipped, Session: who.Session, Identity: gate.Identity{Player: player, ListEdits: who.ListEdits}}
			r.check(troupe.SendFrom(r.actor.Node().WhileDraining(), player, gate.SessionMethod, e))
		}
	}
	clear(r.viewers)
	r.legacy = 0
}

func (r *roster) track(who gate.Viewer, change gate.SourceChange) {
	if r.actor != nil && r.actor.Node() != nil {
		r.check(who.Track(r.actor.Node(), r.actor.Ref(), r.view, r.source, change))
	}
}

// check handles the error of a push to a gate. Package gate has the viewers of a lost push renewed.
func (r *roster) check(err error) {
	if err != nil {
		r.actor.Node().Logger().Debug("live: push failed", "actor", r.actor.Ref(), "error", err)
	}
}

// An audience is a set of viewers that get the same pushes. The zero value is empty.
type audience []slotGroup

// A slotGroup is the part of an audience that watches in one slot.
type slotGroup struct {
	slot uint8
	gate.Group
}

// group returns the sessions that watch in a slot, or nil.
func (a audience) group(slot uint8) *gate.Group {
	for i := range a {
		if a[i].slot == slot {
			return &a[i].Group
		}
	}
	return nil
}

// add reports whether the viewer is new.
func (a *audience) add(who gate.Viewer) bool {
	if a.group(who.Slot) == nil {
		*a = append(*a, slotGroup{slot: who.Slot})
	}
	return a.group(who.Slot).Add(who.Session)
}

func (a audience) remove(who gate.Viewer) {
	if g := a.group(who.Slot); g != nil {
		g.Remove(who.Session)
	}
}

func (a audience) has(who gate.Viewer) bool {
	g := a.group(who.Slot)
	return g != nil && g.Has(who.Session)
}

func (a audience) len() (n int) {
	for i := range a {
		n += a[i].Len()
	}
	return n
}
