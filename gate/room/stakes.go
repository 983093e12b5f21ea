// SPDX-License-Identifier: MIT

// The amounts that players pay into a room. They are part of the record, and the game only moves
// them, so a room can pay them out without the game's state or rules.
//
// A room whose rules or state are broken therefore runs on its record
// alone: it pauses, lets its players leave, and pays them if it is aborted. If its kind is missing, an
// actor of this package does that. The sums of the house go from the record to 16 shards of the books.

package room

import (
	"math/bits"

	"github.com/troupe-go/troupe"
)

// These accounts can take the place of a seat in Room.MoveStake.
const (
	// Pot holds the bets that no player has won yet. When the room ends or is aborted, each remaining
	// player gets its own bets back, and an equal part of the rest. A move from the pot to a seat reduces that seat's bets first.
	Pot Seat = -2
	// House is the game's operator. It takes fees and rake, and can pay any prize. The console shows its sums.
	House Seat = -3
)

// maxStake bounds each balance, so that sums do not overflow, and JavaScript represents them exactly.
const maxStake = 1<<53 - 1

func canAdd(balance, amount int64) bool { return amount >= 0 && amount <= maxStake-balance }

// PayIn adds to the stake with which the player takes its seat. Call it in Options.Enter, after taking the
// amount from the player's document. The stake returns as Result.Payout, unless the room moves it.
//
// PayIn fails with ErrAmount.
//
//troupe:ignore
func (p *Player[D, T, R]) PayIn(amount int64) error { return p.core().PayIn(amount) }

func (p *playerCore) PayIn(amount int64) error {
	if !p.entering {
		return errPayInOutsideEnter
	}
	if !p.opts.hasResult {
		return p.service.reportConfig(p.Logger(), errNoResult)
	}
	if !canAdd(p.state.Stored.Stake, amount) {
		return ErrAmount
	}
	p.state.Stored.Stake += amount
	return nil
}

// PayIn adds a purchase to the stake of a seat. Call it in a //troupe:step, whose transaction takes
// the amount from the player. A step with a Seat, in a transaction with a player, fails unless it calls PayIn. The amount may be 0.
//
// PayIn fails with ErrAmount, and with ErrNoSeat unless the seat's player is still in the game.
//
//troupe:ignore
func (r *Room[S, T, R]) PayIn(seat Seat, amount int64) error { return r.core().PayIn(seat, amount) }

func (r *roomCore) PayIn(seat Seat, amount int64) error {
	d := &r.record.Data
	switch {
	case !d.plays(seat):
		return ErrNoSeat
	case !troupe.InStep(r):
		return r.service.reportConfig(r.Logger(), errPayInOutsideStep)
	case !canAdd(d.Members[seat].Paid, amount), !canAdd(d.Members[seat].Stake, amount):
		return ErrAmount
	}
	m := &d.Members[seat]
	m.Stake += amount
	m.Paid += amount
	r.owesPayIn = false
	r.publish()
	return nil
}

// StakeAt returns the amount that a seat or the Pot holds. That of a seat is 0 once its result is fixed.
//
//troupe:ignore
func (r *Room[S, T, R]) StakeAt(seat Seat) int64 { return r.core().StakeAt(seat) }

func (r *roomCore) StakeAt(seat Seat) int64 {
	balance := r.record.Data.balanceOf(seat)
	if balance == nil {
		return 0
	}
	return *balance
}

// MoveStake moves an amount between seats, the Pot and the House. It is saved together with the state.
// A seat takes part until its result is fixed: after the turn in which its player has become Gone or its hold has ended, or after Rules.Finish.
//
// MoveStake fails with ErrNoSeat or ErrAmount, and then changes nothing.
//
//troupe:ignore
func (r *Room[S, T, R]) MoveStake(from, to Seat, amount int64) error {
	return r.core().MoveStake(from, to, amount)
}

func (r *roomCore) MoveStake(from, to Seat, amount int64) error {
	err := r.record.Data.move(from, to, amount)
	if err == nil {
		r.publish()
	}
	return err
}

// hasStakes reports whether the pot holds an amount, or a player without a result has one or has paid one in.
func (r *record) hasStakes() bool {
	for i := range r.Members {
		m := &r.Members[i]
		if m.Stake != 0 || m.Paid != 0 && !m.isDecided() {
			return true
		}
	}
	return r.Pot != 0
}

// balanceOf returns nil for the House, and for a seat that has no stake any more.
func (r *record) balanceOf(seat Seat) *int64 {
	if seat == Pot {
		return &r.Pot
	}
	m := r.memberAt(seat)
	if m == nil {
		return nil
	}
	isBeingErased := m.Done && m.Stake > 0
	if m.isVacant() && !isBeingErased {
		return nil
	}
	return &m.Stake
}

func (r *record) move(from, to Seat, amount int64) error {
	source, target := r.balanceOf(from), r.balanceOf(to)
	if from == House {
		source = new(int64(maxStake))
	}
	if to == House {
		target = new(int64)
	}
	switch {
	case !r.exists() || source == nil || target == nil:
		return ErrNoSeat
	case amount > *source || !canAdd(*target, amount):
		return ErrAmount
	case amount == 0 || from == to:
	case from == Pot:
		r.reduceBets(to, amount)
	case to == Pot && from != House:
		r.Members[from].Bet += amount
	}
	switch {
	case from == to:
	case to == House:
		r.House.add(houseSums{Won: amount})
	case from == House:
		r.House.add(houseSums{Paid: amount})
	}
	*source -= amount
	*target += amount
	return nil
}

// reduceBets runs before an amount leaves the pot, so that the sum of the bets never exceeds the pot. It takes the amount from
// the bet that it most likely is, then from the part of the pot that is no player's bet, and then from all bets in proportion.
func (r *record) reduceBets(to Seat, amount int64) {
	owner := r.memberAt(to)
	if to == House {
		owner = r.onlyBetOf(amount)
	}
	if owner != nil {
		owner.Bet -= min(owner.Bet, amount)
	}
	var bets int64
	for i := range r.Members {
		bets += r.Members[i].Bet
	}
	nextPot := r.Pot - amount
	if bets <= nextPot {
		return
	}
	for i := range r.Members {
		high, low := bits.Mul64(uint64(r.Members[i].Bet), uint64(nextPot))
		bet, _ := bits.Div64(high, low, uint64(bets))
		r.Members[i].Bet = int64(bet)
	}
}

// onlyBetOf returns the player whose bet equals an amount, or nil if there are none or several.
func (r *record) onlyBetOf(amount int64) (owner *member) {
	for i := range r.Members {
		if r.Members[i].Bet != amount {
			continue
		}
		if owner != nil {
			return nil
		}
		owner = &r.Members[i]
	}
	return owner
}

// returnPot gives each of the seats its bets, and an equal part of the rest. Without seats, the house gets the pot.
func (r *record) returnPot(seats []Seat) {
	for _, seat := range seats {
		m := &r.Members[seat]
		bet := min(m.Bet, r.Pot) // an operator may have edited the pot
		m.Stake += bet
		r.Pot -= bet
	}
	for i, seat := range seats {
		part := r.Pot / int64(len(seats)-i)
		r.Members[seat].Stake += part
		r.Pot -= part
	}
	r.House.add(houseSums{Won: max(r.Pot, 0)})
	r.Pot = 0
}
