// SPDX-License-Identifier: MIT

// A room that lasts: a place, or an endless room. Where another room is aborted, it releases its players and keeps its state.

package room

import (
	"context"
	"slices"
	"time"
)

// forever keeps the end of a period within the range of time.Duration.
const forever = 100 * 365 * 24 * time.Hour

// lasts reports whether the package must keep the game's state.
func (r *record) lasts() bool { return (r.Place || r.Endless) && !r.ended() }

// outlastsPlayers reports whether the room lasts, and stays open after its last player has left.
func (r *record) outlastsPlayers() bool { return r.lasts() && (r.Place || r.KeepEmpty > 0) }

// noteEndless stores Rules.Endless. Only a MaxDuration revokes it, so that a build without the rule ends no room.
func (r *roomCore) noteEndless() {
	d := &r.record.Data
	if r.rules.hasMaxDuration {
		d.Endless = d.Endless && r.unloaded
	} else {
		d.Endless = d.Endless || r.rules.Endless
	}
	if d.Place || d.Endless {
		r.rules.MaxDuration = forever
	}
}

// DeleteRoom aborts the room, and deletes its state after Rules.Keep. That is the only way to end a place, which
// opens again with a new state at its next message. Operators need the permission "change"; the support role lacks it.
func (r *Room[S, T, R]) DeleteRoom(ctx context.Context) error { return r.core().DeleteRoom(ctx) }

func (r *roomCore) DeleteRoom(ctx context.Context) error {
	if r.service == nil {
		return errRoomNotStarted
	}
	if !r.record.Data.exists() {
		return ErrNoRoom
	}
	if !r.record.Data.ended() || r.record.Data.isPaused() {
		r.endByAbort()
	}
	return r.save(ctx)
}

// isLeaver reports whether a player has left, and waits for its result.
func (m *member) isLeaver() bool { return !m.isDecided() && (m.Left || m.Status == Gone) }

// awaitsPauseEnd reports whether a paused room has to act after Rules.MaxPause.
func (r *record) awaitsPauseEnd() bool {
	return !r.lasts() || slices.ContainsFunc(r.Members, func(m member) bool { return m.isLeaver() })
}

// releaseAll removes all players, and returns the pot as an abort does.
func (r *roomCore) releaseAll() {
	d := &r.record.Data
	var seats, removed []Seat
	for i := range d.Members {
		if m := &d.Members[i]; !m.isDecided() && !m.isUndecidedLeaver() {
			seats = append(seats, Seat(i))
		}
	}
	if len(seats) > 0 {
		d.returnPot(seats)
	}
	for _, seat := range seats {
		if d.isPaused() {
			r.setStatus(seat, Gone)
		} else if d.Members[seat].setStatus(Gone) {
			removed = append(removed, seat)
		}
	}
	if d.isPaused() {
		r.releaseLeavers()
	} else {
		r.reportStatus(removed...)
	}
}

// releaseLeavers gives results to the players who have left a paused room, which stays paused. If the rules fail, the
// results are aborted ones with the players' stakes and bets. Rules.Status then reports those players when the room continues.
func (r *roomCore) releaseLeavers() {
	d := &r.record.Data
	if !r.unloaded && r.deciding == 0 {
		r.tryRulesForLeavers()
	}
	for i := range d.Members {
		m := &d.Members[i]
		if !m.isLeaver() {
			continue
		}
		bet := min(m.Bet, d.Pot) // an operator may have edited the pot
		d.Pot -= bet
		m.Outcome = &outcome{
			Seat: Seat(i), Mode: d.Mode, Gone: true, Aborted: true,
			Payout: m.Stake + bet, Paid: m.Paid, Vacated: d.reusesSeats(), Banned: d.bans(m.Player),
		}
		m.Name, m.Stake, m.Bet, m.Retry = "", 0, 0, time.Time{}
		m.endHold()
	}
	if d.ended() && d.isPaused() { // the rules have ended the room
		r.endPause()
	}
	r.changed()
}

// tryRulesForLeavers changes nothing if a rule panics, or if its change cannot be saved.
func (r *roomCore) tryRulesForLeavers() {
	d := &r.record.Data
	rollBack := r.service.documents().Checkpoint(r)
	err := recovered(func() error {
		r.reportStatus(d.takeLeavers()...)
		for i := range d.Members {
			if d.Members[i].Status == Gone {
				d.Members[i].endHold()
			}
		}
		r.endIfEmpty()
		r.reportLastChanges()
		r.fixResults()
		return r.service.documents().CheckSizes(r)
	})
	if err != nil {
		rollBack()
		r.Logger().Error("room: rules failed in a pause, leavers get aborted results", "error", err)
	}
}
