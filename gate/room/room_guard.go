// SPDX-License-Identifier: MIT

// The checks of the game's steps, atomic handlers and durable messages.

package room

import (
	"context"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe"
)

// handlerGuard is a troupe.Attachment that implements txn.Guard.
type handlerGuard struct{ room *roomCore }

// TurnEnd restores the Info of a state that the game has replaced. It precedes the TurnEnd of the view.
func (g handlerGuard) TurnEnd() {
	r := g.room
	infoIsEmpty := r.info != nil && r.info.Key == ""
	if infoIsEmpty && r.record.Data.exists() {
		r.publish()
	}
}

func (handlerGuard) Deactivate(context.Context) error { return nil }

// AdmitStep gives the first Seat among a step's arguments the checks of a command.
func (g handlerGuard) AdmitStep(args reflect.Value, others []string) error {
	d := &g.room.record.Data
	g.room.owesPayIn = false
	field, hasSeat := fieldOfType(args.Type(), reflect.TypeFor[Seat]())
	if !hasSeat {
		return g.AdmitAtomic()
	}
	seat := Seat(args.FieldByIndex(field.Index).Int())
	// A former player of the seat does not know that it has lost the seat until it has its result.
	isFormer := func(m member) bool {
		wasReplaced := m.Outcome.Seat == seat && m.Player != d.Members[seat].Player
		return wasReplaced && slices.Contains(others, m.Player.String())
	}
	if !d.plays(seat) || slices.ContainsFunc(d.Owed, isFormer) {
		return ErrNoSeat
	}
	if d.isPaused() {
		return ErrPaused
	}
	g.room.sizeGuard.beginTransaction()
	g.room.owesPayIn = slices.ContainsFunc(others, g.room.service.isPlayer)
	return nil
}

// FinishStep refuses a purchase that an abort could not return.
func (g handlerGuard) FinishStep() error {
	if g.room.owesPayIn {
		return g.room.service.reportConfig(g.room.Logger(), errStepWithoutPayIn)
	}
	return nil
}

// AdmitAtomic refuses changes that would not be saved.
func (g handlerGuard) AdmitAtomic() error {
	if g.room.unloaded {
		return ErrPaused
	}
	if g.room.record.Data.isDeletedPlace() {
		return ErrNoRoom
	}
	g.room.sizeGuard.beginTransaction()
	return nil
}

// AdmitDurable refuses a message to a room that is not open, or to a deleted place. It becomes a dead letter unless the room opens soon.
func (g handlerGuard) AdmitDurable() error {
	r := g.room
	if r.record.Data.isDeletedPlace() {
		return ErrNoRoom
	}
	if r.record.Data.exists() {
		return nil
	}
	if !r.doc.Exists() { // the offset of a skipped message would create the state
		_ = r.Do(func(ctx context.Context) { // it fails only if the actor has stopped
			if !r.record.Data.exists() {
				_ = r.deleteState(ctx) // the write continues, and package orm logs the cause
			}
		})
	}
	return ErrNoRoom
}

// Postbox stands in for the outbox of a state that is not loaded. The queue then waits for the room, as it does for
// any unavailable actor, and does not count the deliveries as failures of their handlers.
func (g handlerGuard) Postbox() troupe.Postbox {
	if g.room.unloaded {
		return pausedOutbox{}
	}
	return nil
}

type pausedOutbox struct{}

func (pausedOutbox) Post(troupe.Letter) error { return ErrPaused }

func (pausedOutbox) Withdraw(func(*troupe.Letter) bool) int { return 0 }

func (pausedOutbox) Take(context.Context, []troupe.Arrival, func(*troupe.Arrival) error) (troupe.Taken, error) {
	return troupe.Taken{}, ErrPaused
}
