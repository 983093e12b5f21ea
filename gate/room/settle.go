// SPDX-License-Identifier: MIT

// Results before and after the moment in which a player leaves: settlements during a stay, and held results.

package room

import (
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/userjson"
)

const (
	// These bound the JSON of the settlements that players have not applied yet. One player's
	// failing results therefore leave space for those of the others.
	maxSettlementBytesOfRoom = 256 << 10
	maxSettlementBytesOfSeat = maxSettlementBytesOfRoom / 8
	// settlementBytesPerSeat raises the limit of a room with more than 512 seats.
	settlementBytesPerSeat = 512

	// maxHeld bounds the time of HoldResult.
	maxHeld = 24 * time.Hour
)

// Settle pays a player during its stay, for example for a finished round. Options.Result gets value exactly once, in a Result
// with Interim, also if the room is aborted later. The settlement is saved and rolled back together with the state.
// A player gets its settlements in order, and before the result of its stay.
//
// Settle fails with ErrNoSeat once the seat's result is fixed. It fails with troupe.ErrTooLarge while the player has more than
// 32 KiB of settlements to apply, or all players 256 KiB (512 bytes per seat, if that is more). After an error, keep
// the prize in the state for Rules.Result.
//
//troupe:ignore
func (r *Room[S, T, R]) Settle(seat Seat, value R) error { return r.core().Settle(seat, value) }

func (r *roomCore) Settle(seat Seat, value any) error {
	d := &r.record.Data
	m := d.memberAt(seat)
	if m == nil || m.isDecided() {
		return ErrNoSeat
	}
	data, err := userjson.Marshal(value)
	if err != nil {
		return r.refuseSettlement(m, fmt.Errorf("%w: room: the settlement cannot be stored: %w", troupe.ErrEncoding, err))
	}
	roomLimit := max(maxSettlementBytesOfRoom, len(d.Members)*settlementBytesPerSeat)
	fitsSeat := m.settlementBytes()+len(data) <= maxSettlementBytesOfSeat
	fitsRoom := d.settlementBytes()+len(data) <= roomLimit
	if !fitsSeat || !fitsRoom {
		return r.refuseSettlement(m, fmt.Errorf("%w: room: a settlement of %d bytes follows %d that the player has not applied; "+
			"the limits are 32 KiB for a player and %d KiB for this room", troupe.ErrTooLarge, len(data), len(m.Settlements), roomLimit>>10))
	}
	m.Settlements = append(m.Settlements, string(data))
	m.Settled++
	r.advanceSoon()
	return nil
}

// refuseSettlement returns cause. It also logs it, because most rules cannot return an error.
func (r *roomCore) refuseSettlement(m *member, cause error) error {
	if time.Since(r.refusedSettlement) >= logEvery {
		r.refusedSettlement = time.Now()
		r.Logger().Error("room: settlement refused", "player", m.Player, "error", cause)
	}
	return cause
}

func (m *member) settlementBytes() (size int) {
	for _, value := range m.Settlements {
		size += len(value)
	}
	return size
}

func (r *record) settlementBytes() (size int) {
	for m := range r.stays {
		size += m.settlementBytes()
	}
	return size
}

// confirmed returns the number of settlements that the player has applied. They count from 1.
func (m *member) confirmed() int64 { return m.Settled - int64(len(m.Settlements)) }

// confirmSettlements forgets the settlements up to a number.
func (m *member) confirmSettlements(last int64) {
	count := min(last, m.Settled) - m.confirmed()
	if count <= 0 {
		return
	}
	m.Settlements = m.Settlements[count:]
	m.Failures, m.Retry = 0, time.Time{}
}

// HoldResult keeps the seat and the stake of a player who is or becomes Gone, for example until the hand ends. The player is free
// at once. The rules can still move the stake, and Rules.Result runs when the hold ends: after d, which an outage extends, or at the
// end of the room. A call replaces the previous hold, and 0 ends it. d is at most 24 hours.
//
// Call HoldResult at the latest in Rules.Status. It does nothing once the seat's result is fixed.
//
//troupe:ignore
func (r *Room[S, T, R]) HoldResult(seat Seat, d time.Duration) { r.core().HoldResult(seat, d) }

func (r *roomCore) HoldResult(seat Seat, d time.Duration) {
	m := r.record.Data.memberAt(seat)
	if m == nil || m.isVacant() {
		return
	}
	if d > 0 && d < time.Millisecond {
		_ = r.service.reportConfig(r.Logger(), fmt.Errorf("%w: the time of HoldResult is %v; multiply it by a unit", troupe.ErrBadConfig, d)) // the hold expires
	}
	m.HeldSince, m.HeldFor = time.Now(), min(d, maxHeld)
	if d <= 0 {
		m.endHold()
	}
	r.changed()
}

func (m *member) endHold() { m.HeldSince, m.HeldFor = time.Time{}, 0 }

// isHeld reports whether the rules delay the result of a player who is Gone.
func (r *record) isHeld(m *member) bool { return m.Status == Gone && m.HeldFor > 0 && !r.ended() }

func (r *roomCore) heldEnd(m *member) time.Time { return r.outages().end(m.HeldSince, m.HeldFor, nil) }

func (r *roomCore) expireHeldResults() {
	d := &r.record.Data
	for i := range d.Members {
		m := &d.Members[i]
		if d.isHeld(m) && r.service.monitor.reached(func() time.Time { return r.heldEnd(m) }) {
			r.Logger().Warn("room: hold of a result expired", "player", m.Player, "held_for", m.HeldFor)
			m.endHold()
		}
	}
}
