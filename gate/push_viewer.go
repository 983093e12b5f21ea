// SPDX-License-Identifier: MIT

package gate

import (
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// A Viewer identifies a client that receives synchronized state from package live. Each
// new Viewer triggers a full snapshot, followed by changes. A Viewer is a plain value that
// can be stored and sent in messages.
//
// A client has one mirror for each type and slot. In that mirror, state sent to a player's
// newer Viewer replaces state sent to older ones, regardless of the source and the order
// of arrival.
type Viewer struct {
	Player  troupe.Ref `troupe:"1"`
	Session SessionRef `troupe:"2"`
	// Fence and Number order the viewers of a player.
	Fence  Fence  `troupe:"3"`
	Number uint64 `troupe:"4"`
	// Slot selects the client's mirror; see InSlot.
	Slot uint8 `troupe:"5"`
	// ListEdits is that of the client's Identity.
	ListEdits bool `troupe:"6"`
	// Owned lists the numbers of the views that the player's own actor synchronizes; see
	// Owns.
	Owned string `troupe:"7"`
}

// InSlot returns the viewer for another mirror of the client, to show several views or spaces of
// one type at once: a friend's profile, the members of a party, the zone across a border. The
// default slot is 0. One view or space shows itself to a player in one slot at a time.
func (v Viewer) InSlot(slot uint8) Viewer {
	v.Slot = slot
	return v
}

// Owns reports whether the viewer's slot holds the player's own view with that number, which
// no other view may replace.
func (v Viewer) Owns(view int32) bool {
	return v.Slot == 0 && v.Owned != "" && strings.Contains(v.Owned, ownedEntry(view))
}

// ownedEntry is a view number in Viewer.Owned, which is a string to keep Viewer comparable.
func ownedEntry(view int32) string { return "(" + strconv.Itoa(int(view)) + ")" }

// Own records that the player's actor synchronizes the view with that number to its
// client, or, if shown is false, that it has stopped. It reports whether the record
// changed.
//
// Used by package live; games do not need it.
func (p *Presence) Own(view int32, shown bool) bool {
	entry, before := ownedEntry(view), len(p.owned)
	if p.owned = strings.Replace(p.owned, entry, "", 1); shown {
		p.owned += entry
	}
	return len(p.owned) != before
}

// IsZero reports whether v has no session.
func (v Viewer) IsZero() bool { return v.Session.IsZero() }

// Before reports whether v is older than w, a viewer of the same player.
func (v Viewer) Before(w Viewer) bool {
	return v.Fence.Before(w.Fence) || v.Fence == w.Fence && v.Number < w.Number
}

// Viewer returns a new Viewer for the player's client, or the zero Viewer if there is no
// session. from is the player's actor. Pass a Viewer to each room, zone or guild that
// synchronizes state to the player: when the player enters, and after each event for which
// Change.Renews is true.
//
// Check IsZero before you use Viewer.Player. Such an event can arrive after the session has ended. The result
// is also zero while an actor that has moved or restarted does not know its session. Such an event then follows.
func (p *Presence) Viewer(from troupe.Caller) Viewer {
	a, ok := private.ActorAs[fenced](from)
	if !ok {
		return Viewer{}
	}
	p.viewed, p.hasViewed = p.session, true
	if p.session.IsZero() {
		if p.closed == 0 {
			p.Find(from)
		}
		return Viewer{}
	}
	f, now := a.Fence(), time.Now().UnixMilli()
	if c, ok := troupe.Service[*Cluster](from); ok {
		now = c.begunAt + time.Since(c.begun).Milliseconds() // monotonic, in case the clock is set back
	}
	p.viewer = max(p.viewer+1, uint64(now))
	return Viewer{
		Player: a.Ref(), Session: p.session,
		Fence: Fence{Generation: f.Generation, Epoch: f.Epoch}, Number: p.viewer,
		ListEdits: p.login.listEdits, Owned: p.owned,
	}
}

// renewOutdatedViewer follows each event. If the last Viewer was zero or for another session, and e does not
// make the actor get a new one, it sends the actor an event that does.
func (p *Presence) renewOutdatedViewer(from troupe.Caller, e SessionEvent) {
	isOutdated := p.hasViewed && p.viewed != p.session
	if !isOutdated || !p.Online() {
		return
	}
	p.viewed = p.session
	if a, ok := private.ActorAs[fenced](from); ok && !e.Change.Renews() {
		renewal := SessionEvent{Change: Skipped, Session: p.session, Identity: e.Identity}
		if troupe.SendFrom(from, a.Ref(), SessionMethod, renewal) != nil {
			p.viewed = SessionRef{} // the next event repeats it
		}
	}
}

// ListEdits returns Identity.ListEdits of the session.
//
// Used by package live; games do not need it.
func (p *Presence) ListEdits() bool { return p.login.listEdits }

// Missed returns how many times the gate has reported lost pushes for this session.
func (p *Presence) Missed() int { return p.misses }

// Renews reports whether the client may have missed state after this change. If so, other
// actors that synchronize state to the client need a new Viewer, to send a full snapshot.
func (c Change) Renews() bool {
	return c == Opened || c == Moved || c == Online || c == Missed || c == Skipped
}
