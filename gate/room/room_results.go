// SPDX-License-Identifier: MIT

// How a room fixes the results of its players.

package room

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/userjson"
)

// finish stops the tick of a room that has ended, and calls Rules.Finish once.
func (r *roomCore) finish() {
	d := &r.record.Data
	if !d.ended() || d.Finished {
		return
	}
	d.Finished = true
	r.stats().countEnd(d.Aborted)
	r.ticker.Stop()
	switch {
	case r.rules.Finish == nil:
	case !d.Aborted:
		r.guard(func() { r.rules.Finish(false) })
	default:
		r.finishAborted()
	}
	r.syncSpaces()
}

// finishAborted calls Rules.Finish(true). A panic must not keep the room from ending.
func (r *roomCore) finishAborted() {
	r.aborting = true
	r.publish()
	err := recovered(func() error {
		r.rules.Finish(true)
		return nil
	})
	r.aborting = false
	r.publish()
	if err != nil {
		r.Logger().Error("room: Finish panicked", "error", err)
	}
}

// statusForRules lets Rules.Finish(true) treat a leaver whose rules could not run like the other players with an aborted result.
func (r *roomCore) statusForRules(m *member) Status {
	if r.aborting && m.isUndecidedLeaver() {
		return Absent
	}
	return m.Status
}

// isUndecidedLeaver reports whether Rules.Result is due for a player who is Gone.
func (m *member) isUndecidedLeaver() bool {
	return m.Status == Gone && !m.isDecided() && m.HeldFor == 0
}

// decideLeavers precedes an abort. It runs the rules for the players who have left, as a room that continues would,
// and reports whether that has ended the room. After a panic, those players get aborted results.
func (r *roomCore) decideLeavers() (hasEnded bool) {
	d := &r.record.Data
	hasLeavers := slices.ContainsFunc(d.Members, func(m member) bool { return m.Left || m.isUndecidedLeaver() })
	canRunRules := !r.unloaded && !r.discarded && r.deciding == 0 // those rules can call AbortRoom
	if d.ended() || !hasLeavers || !canRunRules {
		return false
	}
	rollBack := r.service.documents().Checkpoint(r)
	err := recovered(func() error {
		if d.isPaused() {
			r.reportStatus(r.endPause()...)
		}
		r.endIfEmpty()
		r.reportLastChanges()
		r.fixResults()
		return nil
	})
	if err != nil {
		rollBack()
		r.Logger().Error("room: rules panicked in an abort, leavers get aborted results", "error", err)
	}
	return err == nil && d.ended()
}

// decide fixes the results of the players who are no longer in the game. They are saved together
// with the state from which they were computed.
//
// If a rule panics, decide saves the state from before that rule. The restart would otherwise undo the command
// that has ended the game, and the room would play on instead of pausing.
func (r *roomCore) decide(ctx context.Context) {
	if r.record.Data.isPaused() {
		return
	}
	r.endIfEmpty()
	r.reportLastChanges()
	if r.resuming || !r.needsRulesForResults() {
		r.fixResults()
		return
	}
	r.withCheckpoint(func(rollBack func() bool) { r.fixResultsOrRollBack(ctx, rollBack) })
}

func (r *roomCore) fixResultsOrRollBack(ctx context.Context, rollBack func() bool) {
	completed := false
	defer func() {
		if completed {
			return
		}
		rolledBack := rollBack()
		if rolledBack {
			_ = r.save(ctx) // package orm logs the cause, and the room restarts from its last save
		}
	}()
	r.fixResults()
	completed = true
}

// needsRulesForResults reports whether Rules.Finish or Rules.Result is due.
func (r *roomCore) needsRulesForResults() bool {
	d := &r.record.Data
	if d.Aborted || d.Finished {
		return false
	}
	return d.ended() || slices.ContainsFunc(d.Members, func(m member) bool { return m.isUndecidedLeaver() })
}

func (r *roomCore) fixResults() {
	d := &r.record.Data
	r.deciding++
	defer func() { r.deciding-- }()
	r.finish()
	var seats []Seat
	for i := range d.Members {
		switch m := &d.Members[i]; {
		case d.isHeld(m):
		case m.Done: // the stake of an erased player goes to the house
			d.House.add(houseSums{Won: m.Stake})
			m.Stake, m.Bet = 0, 0
			m.endHold()
		case m.Outcome == nil && !d.plays(Seat(i)):
			seats = append(seats, Seat(i))
		}
	}
	outcomes := make([]*outcome, len(seats))
	for i, seat := range seats {
		outcomes[i] = r.outcomeOf(seat) // Rules.Result can still move stakes
	}
	if d.Finished {
		d.returnPot(seats)
	}
	for i, seat := range seats {
		m, o := &d.Members[seat], outcomes[i]
		o.Payout, o.Paid, o.Vacated, o.Banned = m.Stake, m.Paid, d.reusesSeats(), d.bans(m.Player)
		m.Outcome, m.Stake, m.Bet, m.Retry = o, 0, 0, time.Time{}
		m.endHold()
		if o.Vacated && d.Access != Locked {
			m.Name = "" // an erasure visits only a player's last rooms
		}
	}
}

func (r *roomCore) outcomeOf(seat Seat) *outcome {
	o := &outcome{Seat: seat, Mode: r.record.Data.Mode, Gone: r.StatusAt(seat) == Gone, Aborted: r.record.Data.Aborted}
	var value any
	switch {
	case !o.Aborted:
		r.guard(func() { value = r.game.result(seat) })
	case r.record.Data.AbortHasResults && !r.unloaded && !r.discarded:
		value, o.Aborted = r.resultForAbort(seat)
	}
	if o.Aborted {
		return o
	}
	data, err := userjson.Marshal(value)
	if err != nil {
		r.Logger().Error("room: result cannot be stored, the player gets an aborted result", "player", r.PlayerAt(seat), "error", err)
	}
	o.Value, o.Aborted = string(data), err != nil
	return o
}

// resultForAbort calls Rules.Result. A panic must not keep the room from ending, so it only makes this result an aborted one.
func (r *roomCore) resultForAbort(seat Seat) (value any, failed bool) {
	rollBack := r.service.documents().Checkpoint(r)
	err := recovered(func() error {
		value = r.game.result(seat)
		return nil
	})
	if err != nil {
		rollBack()
		r.Logger().Error("room: Result panicked, the player gets an aborted result", "player", r.PlayerAt(seat), "error", err)
	}
	return value, err != nil
}
