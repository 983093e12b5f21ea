// SPDX-License-Identifier: MIT

// After a panic, a room copies its state for each command; see command_panics.go. The moves of a crowd would
// then take all its time. A large room, and one with Rules.NoCommandPause, therefore ration those copies.

package room

import (
	"context"
	"time"
)

// copiedSeatsPerCheck bounds the optional copies for one command, and separately its repetitions after a panic.
// The number of seats stands for the cost of a copy.
const copiedSeatsPerCheck = 1 << 15

// saveOftenFor is how long after a command's last panic its calls without a copy cause saves.
const saveOftenFor = time.Minute

// A treatment is how a room runs one call of a command.
type treatment int

const (
	runWithoutCopy treatment = iota
	runWithCopy
	refuseCall
)

// A ration has the copies of one command.
type ration struct {
	check           int // the value of roomCore.checks to which the next two counts belong
	copies, retries int
	isExceeded      bool // a call has run without a copy since the last check
	// tried has the pass that has last called the command with a copy, by seat.
	tried map[Seat]int64
}

// treatmentOf decides whether a call runs with a copy. isSuspect is faultyCommands.needsCopy.
func (r *roomCore) treatmentOf(seat Seat, method int32, isSuspect bool) treatment {
	hasPanicked := isSuspect || r.commands.logged != nil
	isRationed := r.large != nil || r.rules.NoCommandPause
	switch {
	case hasPanicked && isRationed:
		return r.rationedTreatmentOf(seat, method)
	case isSuspect || r.commands.takeCopy(r.checks):
		return runWithCopy
	default:
		return runWithoutCopy
	}
}

// rationedTreatmentOf never runs a call without a copy if it is the player's first, or if the last has panicked.
// A command that is broken for some players therefore restarts the room at most once.
func (r *roomCore) rationedTreatmentOf(seat Seat, method int32) treatment {
	m, used, limit := &r.record.Data.Members[seat], r.commands.rationOf(method, r.checks), copiedSeatsPerCheck/r.Seats()
	hasFailed := r.service.faulty.hasFailure(r.self, m.Player, method)
	switch {
	case hasFailed && used.retries >= limit:
		return refuseCall
	case hasFailed:
		used.retries++
	case used.tried[seat] == m.Pass && used.copies >= limit:
		used.isExceeded = true
		return runWithoutCopy
	default:
		used.tried[seat] = m.Pass
		used.copies++
	}
	return runWithCopy
}

// saveIfAtRisk runs in each check. A command that keeps breaking for further players restarts the room for each
// of them. If those restarts were more frequent than the saves, no player would make progress.
func (r *roomCore) saveIfAtRisk(ctx context.Context) {
	isAtRisk := false
	for method, used := range r.commands.rations {
		id := commandID{Kind: r.self.Kind, Method: method}
		isAtRisk = isAtRisk || used.isExceeded && r.service.faulty.hasPanickedWithin(saveOftenFor, id)
		used.isExceeded = false
	}
	if isAtRisk && len(r.saves.waiting) == 0 {
		r.afterSave(ctx, func() {})
	}
}

func (g *commandGuard) rationOf(method int32, check int) *ration {
	if g.rations == nil {
		g.rations = map[int32]*ration{}
	}
	used := g.rations[method]
	if used == nil {
		used = &ration{tried: map[Seat]int64{}}
		g.rations[method] = used
	}
	if used.check != check {
		used.check, used.copies, used.retries = check, 0, 0
	}
	return used
}
