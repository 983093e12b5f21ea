// SPDX-License-Identifier: MIT

// The results of a room, and their delivery.

package room

import (
	"context"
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
func (r *Room[S, T, R]) finish() {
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
func (r *Room[S, T, R]) decide() {
	r.finish()
	d := &r.record.Data
	for i := range d.Members {
		m, seat := &d.Members[i], Seat(i)
		decided := m.Outcome != nil || m.Done
		if !decided && !d.plays(seat) {
			m.Outcome = r.outcomeOf(seat)
		}
	}
}

func (r *Room[S, T, R]) outcomeOf(seat Seat) *outcome {
	o := &outcome{Seat: seat, Mode: r.record.Data.Mode, Gone: r.StatusAt(seat) == Gone, Aborted: r.record.Data.Aborted}
	if o.Aborted {
		return o
	}
	var value R
	if r.rules.Result != nil {
		r.guard(func() { value = r.rules.Result(seat) })
	}
	data, err := userjson.Marshal(value)
	if err != nil {
		r.Logger().Error("room: result cannot be stored, the player gets an aborted result", "player", r.PlayerAt(seat), "error", err)
	}
	o.Value, o.Aborted = string(data), err != nil
	return o
}

// awaitsDelivery reports whether a seat has a result that is neither confirmed nor in transit.
func (r *Room[S, T, R]) awaitsDelivery(seat Seat) bool {
	m := &r.record.Data.Members[seat]
	return m.Outcome != nil && !m.Done && !r.delivering[seat]
}

// deliver saves the room, and then sends the results that are due.
func (r *Room[S, T, R]) deliver(ctx context.Context) {
	var due []Seat
	now := time.Now()
	for i := range r.record.Data.Members {
		wait := r.record.Data.Members[i].Retry.Sub(now)
		clockWasSetBack := wait > maxRetryPause
		if r.awaitsDelivery(Seat(i)) && (wait <= 0 || clockWasSetBack) {
			due = append(due, Seat(i))
		}
	}
	// A save during an outage would only block the turn. The next check tries again.
	if len(due) == 0 || !r.service.canSave() {
		return
	}
	err := r.save(ctx)
	if err != nil { // package orm logs the cause
		return
	}
	for _, seat := range due {
		r.deliverTo(seat)
	}
}

// deliverTo calls a player off the turn, because that player may be calling the room.
func (r *Room[S, T, R]) deliverTo(seat Seat) {
	m := r.record.Data.Members[seat]
	o := *m.Outcome
	node, request := r.Node(), message{Op: opResult, From: r.Ref(), Pass: m.Pass, Outcome: &o}
	err := troupe.Go(r, func(ctx context.Context) (message, error) {
		ctx, cancel := context.WithTimeout(ctx, resultTimeout)
		defer cancel()
		return call(ctx, node.WhileDraining(), m.Player, request)
	}, func(_ message, err error) { r.delivered(seat, err) })
	if err == nil { // or else the next instance delivers
		r.delivering[seat] = true
	}
}

func (r *Room[S, T, R]) delivered(seat Seat, err error) {
	delete(r.delivering, seat)
	m := &r.record.Data.Members[seat]
	if err == nil || m.Done {
		m.Outcome, m.Done = nil, true
		return
	}
	m.Failures++
	m.Retry = time.Now().Add(backoff.Backoff{Min: time.Second, Max: maxRetryPause}.Pause(m.Failures - 1))
	switch {
	case m.Failures < loggedAsErrorAfter:
		r.Logger().Warn("room: result delayed, retrying", "player", m.Player, "error", err)
	case m.Failures < maxFailures:
		r.Logger().Error("room: result keeps failing, retrying", "player", m.Player, "error", err)
	default:
		r.Logger().Error("room: result dropped", "player", m.Player, "result", m.Outcome.Value, "aborted", m.Outcome.Aborted, "error", err)
		m.Outcome, m.Done = nil, true
	}
}
