// SPDX-License-Identifier: MIT

package gate

import (
	"time"

	"github.com/troupe-go/troupe"
)

// A Viewer is a client to whom something is shown anew and whole, and from then on what
// changes. Package live takes it. It is a plain value that can be stored and sent in
// messages.
//
// Whatever is shown to a later viewer of one player replaces what was shown to earlier
// ones, wherever it comes from and however late.
type Viewer struct {
	Player  troupe.Ref `troupe:"1"`
	Session SessionRef `troupe:"2"`
	// Fence and Number order the viewers of a player.
	Fence  Fence  `troupe:"3"`
	Number uint64 `troupe:"4"`
}

// IsZero reports whether v is nobody.
func (v Viewer) IsZero() bool { return v.Session.IsZero() }

// Before reports whether v is older than w, a viewer of the same player.
func (v Viewer) Before(w Viewer) bool {
	return v.Fence.Before(w.Fence) || v.Fence == w.Fence && v.Number < w.Number
}

// Viewer returns the player's client as a new viewer, or the zero Viewer without a
// session. from is the player's actor. Hand one to each room, zone or guild that shows
// itself to the player, when the player enters and after each event for which
// Change.Renews.
func (p *Presence) Viewer(from troupe.Caller) Viewer {
	a, ok := from.(fenced)
	if !ok || p.session.IsZero() {
		return Viewer{}
	}
	f, now := a.Fence(), time.Now().UnixMilli()
	if c, ok := troupe.Service[*Cluster](from); ok {
		now = c.begunAt + time.Since(c.begun).Milliseconds() // it goes on when the clock is set back
	}
	p.viewer = max(p.viewer+1, uint64(now))
	return Viewer{
		Player: a.Ref(), Session: p.session,
		Fence: Fence{Generation: f.Generation, Epoch: f.Epoch}, Number: p.viewer,
	}
}

// Missed returns how often the gate has said that the client lost pushes of this session.
func (p *Presence) Missed() int { return p.misses }

// Renews reports whether the client may have missed something after such a change, so that
// others than the player's own actor have to show it everything again.
func (c Change) Renews() bool {
	return c == Opened || c == Moved || c == Online || c == Missed || c == Skipped
}
