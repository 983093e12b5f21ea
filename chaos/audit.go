// SPDX-License-Identifier: MIT

package main

import (
	"maps"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/chaos/bank"
)

// round is what the clients of one set of accounts did and saw.
type round struct {
	mu        sync.Mutex
	orders    []order
	sightings []sighting
}

// order is a transfer with its answer.
type order struct {
	bank.Transfer
	answered, committed bool
}

// sighting is a balance that a client saw.
type sighting struct {
	account int64
	balance bank.Balance
	pushed  bool // by state synchronization, instead of a call
}

func (r *round) order(o order) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.orders = append(r.orders, o)
}

func (r *round) see(s sighting) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sightings = append(r.sightings, s)
}

// audit compares the round with the final state of its accounts, and adds to counts.
func (r *round) audit(closings map[int64]bank.Closing, counts *BankCounts) (found []error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	booked := make(map[int64][]bank.Leg)      // by transfer
	history := make(map[int64][]bank.Balance) // by account: all committed states
	total := int64(0)
	for _, id := range slices.Sorted(maps.Keys(closings)) {
		var b bank.Balance
		history[id] = []bank.Balance{b}
		for _, e := range closings[id].Entries {
			b = bank.Balance{Gold: b.Gold + e.Amount, Last: e.Transfer}
			history[id] = append(history[id], b)
			booked[e.Transfer] = append(booked[e.Transfer], bank.Leg{Account: id, Amount: e.Amount})
		}
		if got := closings[id].Balance; got != b {
			found = append(found, errorf("X1: account %d has the balance %+v, and its statement ends with %+v", id, got, b))
		}
		total += closings[id].Balance.Gold
	}
	if total != 0 {
		found = append(found, errorf("I8: the total changed by %d", total))
	}
	for _, o := range r.orders {
		if err := o.check(booked[o.Number], counts); err != nil {
			found = append(found, err)
		}
	}
	for _, s := range r.sightings {
		if s.pushed {
			counts.Pushes++
		} else {
			counts.Peeks++
		}
		if !slices.Contains(history[s.account], s.balance) {
			found = append(found, errorf("X3: a client saw %+v of account %d, which was never committed (pushed: %v)", s.balance, s.account, s.pushed))
		}
	}
	return found
}

// check compares an order with the legs that the accounts have booked for it, and adds to counts.
func (o order) check(booked []bank.Leg, counts *BankCounts) error {
	switch {
	case o.committed:
		counts.Committed++
	case o.answered:
		counts.NotCommitted++
	default:
		counts.Unknown++
		counts.UnknownBooked += min(1, len(booked))
	}
	whole := len(booked) == len(o.Legs) && !slices.ContainsFunc(o.Legs, func(l bank.Leg) bool { return !slices.Contains(booked, l) })
	switch {
	case len(booked) > 0 && !whole:
		return errorf("X1: transfer %d has the legs %v, and the accounts have booked %v", o.Number, o.Legs, booked)
	case o.answered && o.committed != whole:
		return errorf("X2: transfer %d with the legs %v was answered with committed=%v, which is false", o.Number, o.Legs, o.committed)
	}
	return nil
}
