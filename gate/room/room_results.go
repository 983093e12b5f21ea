// SPDX-License-Identifier: MIT

// The results of a room, and their delivery.

package room

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/userjson"
)

const (
	// resultTimeout bounds one delivery, including the game's Options.Result.
	resultTimeout = 10 * time.Second
	// The pause after a failed delivery doubles from 1 s up to maxRetryPause.
	maxRetryPause = 10 * time.Minute
	// loggedAsErrorAfter is the number of failures from which the log has errors instead of warnings.
	loggedAsErrorAfter = 5
	// maxFailures takes a week. Failures are counted, so that downtime does not use the week up.
	maxFailures = 1000
)

// finish stops the tick of a room that has ended, and calls Rules.Finish once.
func (r *roomCore) finish() {
	d := &r.record.Data
	if !d.ended() || d.Finished {
		return
	}
	d.Finished = true
	r.service.stats[r.Ref().Kind].countEnd(d.Aborted)
	r.ticker.Stop()
	switch {
	case r.rules.Finish == nil:
	case !d.Aborted:
		r.guard(func() { r.rules.Finish(false) })
	default: // a panic must not keep the room from ending
		err := recovered(func() error {
			r.rules.Finish(true)
			return nil
		})
		if err != nil {
			r.Logger().Error("room: Finish panicked", "error", err)
		}
	}
	r.syncSpaces()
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
	if r.resuming || !r.needsRulesForResults() {
		r.fixResults()
		return
	}
	rollBack, completed := r.service.documents().Checkpoint(r), false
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
	awaitsResult := func(m member) bool { return m.Status == Gone && !m.isDecided() }
	return d.ended() || slices.ContainsFunc(d.Members, awaitsResult)
}

func (r *roomCore) fixResults() {
	d := &r.record.Data
	r.finish()
	var seats []Seat
	for i := range d.Members {
		if m := &d.Members[i]; m.Done {
			m.Stake, m.Bet = 0, 0 // the stake of an erased player ends with its account
		} else if m.Outcome == nil && !d.plays(Seat(i)) {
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
		m.Outcome, m.Stake, m.Bet = o, 0, 0
		if o.Vacated && d.Access != Locked {
			m.Name = "" // an erasure visits only a player's last rooms
		}
	}
}

func (r *roomCore) outcomeOf(seat Seat) *outcome {
	o := &outcome{Seat: seat, Mode: r.record.Data.Mode, Gone: r.StatusAt(seat) == Gone, Aborted: r.record.Data.Aborted}
	if o.Aborted {
		return o
	}
	var value any
	r.guard(func() { value = r.game.result(seat) })
	data, err := userjson.Marshal(value)
	if err != nil {
		r.Logger().Error("room: result cannot be stored, the player gets an aborted result", "player", r.PlayerAt(seat), "error", err)
	}
	o.Value, o.Aborted = string(data), err != nil
	return o
}

// awaitsDelivery reports whether a player has a result that is neither confirmed nor on its way.
func (r *roomCore) awaitsDelivery(m *member) bool {
	_, begun := r.delivering[m.Pass]
	return m.Outcome != nil && !m.Done && !begun
}

// deliver sends the results that are due, once they are saved.
func (r *roomCore) deliver(ctx context.Context) {
	var due []int64
	now := time.Now()
	for m := range r.record.Data.stays {
		wait := m.Retry.Sub(now)
		clockWasSetBack := wait > maxRetryPause
		isDue := wait <= 0 || clockWasSetBack
		if r.awaitsDelivery(m) && isDue {
			due = append(due, m.Pass)
			r.delivering[m.Pass] = troupe.Ref{}
		}
	}
	if len(due) == 0 {
		return
	}
	deliverDue := func() {
		for _, pass := range due {
			r.deliverTo(pass)
		}
	}
	r.afterSave(ctx, deliverDue)
}

// deliverTo calls a player off the turn, because that player may be calling the room.
func (r *roomCore) deliverTo(pass int64) {
	delete(r.delivering, pass)
	m := r.record.Data.holder(pass)
	if m == nil { // the player was erased during the save
		return
	}
	node, player, request := r.Node(), m.Player, resultRequest{From: r.Ref(), Pass: pass, Outcome: new(*m.Outcome)}
	err := troupe.Go(r, func(ctx context.Context) (noReply, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return call[noReply](ctx, node.WhileDraining(), player, request)
	}, func(_ noReply, err error) { r.delivered(pass, err) })
	if err == nil { // or else the next instance delivers
		r.delivering[pass] = player
	}
}

func (r *roomCore) delivered(pass int64, err error) {
	delete(r.delivering, pass)
	d := &r.record.Data
	m := d.holder(pass)
	if m == nil {
		return
	}
	if err == nil {
		d.settle(m)
		return
	}
	m.Failures++
	m.Retry = time.Now().Add(backoff.Backoff{Min: time.Second, Max: maxRetryPause}.Pause(m.Failures - 1))
	switch o := m.Outcome; {
	case m.Failures < loggedAsErrorAfter:
		r.Logger().Warn("room: result delayed, retrying", "player", m.Player, "error", err)
	case m.Failures < maxFailures:
		r.Logger().Error("room: result keeps failing, retrying", "player", m.Player, "error", err)
	default:
		r.Logger().Error("room: result dropped", "player", m.Player, "result", o.Value, "payout", o.Payout, "aborted", o.Aborted, "error", err)
		d.settle(m)
	}
}

// settle records that the room owes a player nothing more. m is invalid afterward.
func (r *record) settle(m *member) {
	m.Outcome, m.Done = nil, true
	r.Owed = slices.DeleteFunc(r.Owed, func(former member) bool { return former.Done })
}
