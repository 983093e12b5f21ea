// SPDX-License-Identifier: MIT

// The size of one room, and its end when all its players are Gone.

package room

import (
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// SetMaxPlayers sets the size of this room, from 1 to Rules.MaxPlayers, for example from its settings in Rules.Open.
// It removes no player. Another number fails with troupe.ErrBadArguments.
//
//troupe:ignore
func (r *Room[S, T, R]) SetMaxPlayers(n int) error { return r.core().SetMaxPlayers(n) }

func (r *roomCore) SetMaxPlayers(n int) error {
	switch {
	case !r.record.Data.exists():
		return ErrNoRoom
	case r.rules.MaxPlayers == 0:
		return r.service.reportConfig(r.Logger(), errNoMaxPlayers(r.self.Kind))
	case n < 1 || n > r.rules.MaxPlayers:
		return fmt.Errorf("%w: room: the size is %d, want 1 to Rules.MaxPlayers, which is %d", troupe.ErrBadArguments, n, r.rules.MaxPlayers)
	}
	r.record.Data.Size = n
	r.changed()
	return nil
}

// size returns the number of players that the room admits.
func (r *roomCore) size() int {
	if own := r.record.Data.Size; own > 0 {
		return min(own, r.rules.MaxPlayers)
	}
	return r.rules.MaxPlayers
}

// SetKeepEmpty keeps the room open for d after its last player is Gone, so that players can join again. An outage extends
// that time. With the default of 0, an empty room ends at once. The rules need MaxPlayers. Rules.Tick and
// Rules.Timeout keep running in the empty room; without a tick, it leaves memory. A place ignores d.
//
//troupe:ignore
func (r *Room[S, T, R]) SetKeepEmpty(d time.Duration) { r.core().SetKeepEmpty(d) }

func (r *roomCore) SetKeepEmpty(d time.Duration) {
	switch {
	case !r.record.Data.exists():
	case r.rules.MaxPlayers == 0:
		_ = r.service.reportConfig(r.Logger(), errNoMaxPlayers(r.self.Kind)) // the room ends as before
	default:
		r.record.Data.KeepEmpty = min(max(d, 0), forever)
		r.changed()
	}
}

// isEmpty reports whether all players are Gone, and no result is held.
func (r *record) isEmpty() bool {
	return !slices.ContainsFunc(r.Members, func(m member) bool { return m.Status != Gone || r.isHeld(&m) })
}

// emptyEnd returns when an empty room ends.
func (r *roomCore) emptyEnd() time.Time {
	var since time.Time
	for _, m := range r.record.Data.Members {
		since = later(since, m.Since)
	}
	return r.outages().end(since, r.record.Data.KeepEmpty, nil)
}

// endIfEmpty ends a room without players, unless it is kept open, or a player is about to take a seat in it.
func (r *roomCore) endIfEmpty() {
	d := &r.record.Data
	if d.Place || !d.isEmpty() {
		return
	}
	if d.KeepEmpty == 0 || len(r.holds) == 0 && r.service.monitor.reached(r.emptyEnd) {
		r.End()
	}
}
