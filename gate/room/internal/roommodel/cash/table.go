// SPDX-License-Identifier: MIT

package cash

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

func (t *Table) rules() room.Rules[Ticket, Prize] {
	return room.Rules[Ticket, Prize]{
		MaxPlayers: Seats,
		Endless:    true,
		Timeout:    t.showdown,
		Status: func(seat room.Seat, status room.Status) {
			if status == room.Gone { // the seat's next player begins at 0
				t.Doc.Data.Scores[seat] = 0
			}
		},
	}
}

// Bet puts chips into the pot, and scores them times the roll of a die.
//
//troupe:client
func (t *Table) Bet(_ context.Context, seat room.Seat, chips int64) error {
	err := t.MoveStake(seat, room.Pot, chips)
	if err != nil {
		return err // chips is negative, or more than the seat has
	}
	if _, begun := t.Doc.Data.leader(); !begun {
		t.SetTimeout(5 * time.Second)
	}
	t.Doc.Data.Scores[seat] += chips * (1 + rand.Int64N(6))
	return nil
}

func (t *Table) showdown() {
	winner, ok := t.Doc.Data.leader()
	if !ok {
		return // all bettors have left, and the pot stays for the next hand
	}
	clear(t.Doc.Data.Scores[:])
	pot := t.StakeAt(room.Pot)
	rake := pot / 20
	err := errors.Join(
		t.MoveStake(room.Pot, room.House, rake),
		t.MoveStake(room.Pot, winner, pot-rake))
	if err != nil {
		t.Logger().Error("table: pot not paid", "error", err)
	}
}

// leader returns the first seat with the highest score, if any has scored.
func (s *State) leader() (seat room.Seat, ok bool) {
	best := slices.Max(s.Scores[:])
	return room.Seat(slices.Index(s.Scores[:], best)), best > 0
}
