// SPDX-License-Identifier: MIT

// The delivery of what a room owes a player: its settlements, the notice that its result is held, and its result.
//
// The room saves each result in its record, and repeats it until the player confirms it. The player
// applies a result only while it holds the pass, and drops the pass in the same save.
//
// Settlements take the same way, and are numbered. The player saves the last number with their effects.

package room

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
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

// A delivery is what a room has owed a player at the start of a save. What the rules add later waits for the next save.
type delivery struct {
	pass    int64
	settled int64 // the number of the last settlement
	decided bool
	held    bool
}

func (r *record) deliveryTo(m *member) delivery {
	return delivery{pass: m.Pass, settled: m.Settled, decided: m.Outcome != nil, held: r.isHeld(m) && !m.Freed}
}

// awaitsDelivery reports whether the room owes a player something that is not on its way.
func (r *roomCore) awaitsDelivery(m *member) bool {
	_, begun := r.delivering[m.Pass]
	due := r.record.Data.deliveryTo(m)
	isOwed := due.decided || due.held || len(m.Settlements) > 0
	return isOwed && !m.Done && !begun
}

// deliver starts the deliveries that are due, once they are saved.
func (r *roomCore) deliver(ctx context.Context) {
	var due []delivery
	d, now := &r.record.Data, time.Now()
	for m := range d.stays {
		wait := m.Retry.Sub(now)
		clockWasSetBack := wait > maxRetryPause
		isDue := wait <= 0 || clockWasSetBack
		if r.awaitsDelivery(m) && isDue {
			due = append(due, d.deliveryTo(m))
			r.delivering[m.Pass] = troupe.Ref{}
		}
	}
	if len(due) == 0 {
		return
	}
	deliverDue := func() {
		for _, saved := range due {
			r.startDelivery(saved)
		}
	}
	r.afterSave(ctx, deliverDue)
}

// startDelivery calls a player off the turn, because that player may be calling the room.
func (r *roomCore) startDelivery(saved delivery) {
	delete(r.delivering, saved.pass)
	m := r.record.Data.holder(saved.pass)
	if m == nil { // the player was erased during the save
		return
	}
	node, player, request := r.Node(), m.Player, r.requestFor(m, saved)
	err := troupe.Go(r, func(ctx context.Context) (settleReply, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return call[settleReply](ctx, node.WhileDraining(), player, request)
	}, func(reply settleReply, err error) { r.delivered(saved, reply, err) })
	if err == nil { // or else the next instance delivers
		r.delivering[saved.pass] = player
	}
}

// requestFor returns a resultRequest if that suffices, because players of all releases know it.
func (r *roomCore) requestFor(m *member, saved delivery) message {
	d := &r.record.Data
	result := resultRequest{From: r.self, Pass: m.Pass}
	if saved.decided {
		result.Outcome = new(*m.Outcome)
	}
	request := settleRequest{resultRequest: result, Settlements: d.settlementsOf(m, saved.settled)}
	if saved.held {
		request.Held = &outcome{Seat: d.seatOfStay(m), Vacated: d.reusesSeats(), Banned: d.bans(m.Player)}
	}
	if request.Settlements == nil && request.Held == nil {
		return result
	}
	return request
}

// settlementsOf returns the unconfirmed settlements up to a number, or nil if there are none.
func (r *record) settlementsOf(m *member, last int64) *settlements {
	count := last - m.confirmed()
	if count <= 0 {
		return nil
	}
	return &settlements{Seat: r.seatOfStay(m), Mode: r.Mode, First: m.confirmed() + 1, Values: slices.Clone(m.Settlements[:count])}
}

func (r *roomCore) delivered(sent delivery, reply settleReply, err error) {
	delete(r.delivering, sent.pass)
	d := &r.record.Data
	m := d.holder(sent.pass)
	if m == nil {
		return
	}
	if err == nil {
		m.confirmSettlements(reply.Applied)
		m.Freed = m.Freed || sent.held
	}
	switch {
	case err != nil:
		r.deliveryFailed(m, sent, err)
	case reply.Failure != "":
		r.deliveryFailed(m, sent, errors.New(reply.Failure))
	case sent.decided:
		d.confirm(m)
	case r.awaitsDelivery(m):
		r.changed()
	}
}

func (r *roomCore) deliveryFailed(m *member, sent delivery, cause error) {
	d := &r.record.Data
	m.Failures++
	m.Retry = time.Now().Add(backoff.Backoff{Min: time.Second, Max: maxRetryPause}.Pause(m.Failures - 1))
	now := d.deliveryTo(m)
	isNewlyDecided, isNewlyHeld := now.decided && !sent.decided, now.held && !sent.held
	if isNewlyDecided || isNewlyHeld { // the player has not heard that it is free
		m.Retry = time.Time{}
	}
	switch {
	case m.Failures < loggedAsErrorAfter:
		r.Logger().Warn("room: result delayed, retrying", "player", m.Player, "error", cause)
	case m.Failures < maxFailures:
		r.Logger().Error("room: result keeps failing, retrying", "player", m.Player, "error", cause)
	case len(m.Settlements) > 0:
		r.Logger().Error("room: result dropped", "player", m.Player, "result", m.Settlements[0], "interim", true, "error", cause)
		m.confirmSettlements(m.confirmed() + 1)
	case m.Outcome != nil:
		o := m.Outcome
		r.Logger().Error("room: result dropped", "player", m.Player, "result", o.Value, "payout", o.Payout, "aborted", o.Aborted, "error", cause)
		d.House.add(houseSums{Won: o.Payout})
		d.confirm(m)
	}
}

// confirm records that the room owes a player nothing more. m is invalid afterward.
func (r *record) confirm(m *member) {
	m.Outcome, m.Settlements, m.Done = nil, nil, true
	r.Owed = slices.DeleteFunc(r.Owed, func(former member) bool { return former.Done })
}

// forfeit is confirm for an erased player. Its payout goes to the house.
func (r *record) forfeit(m *member) {
	if m.Outcome != nil {
		r.House.add(houseSums{Won: m.Outcome.Payout})
	}
	r.confirm(m)
}
