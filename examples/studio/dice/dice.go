// SPDX-License-Identifier: MIT

// Package dice is a room in which players roll a die for each other's chips.
package dice

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// The gold that a player takes to a table, and the chips that a roll moves.
const (
	BuyIn = 100
	Bet   = 10
)

var ids gate.MessageIDs = protocol.ID

// Ticket and Prize are empty, because the stakes carry the gold.
type (
	Ticket struct{}
	Prize  struct{}
)

// Data is the stored state of a table.
//
//troupe:live 2
type Data struct {
	Room room.Info `live:"all"`
}

// Document is the type of Data.
var Document = orm.Document[Data]("table", orm.ShortLived())

// Table is the room.
type Table struct {
	room.Room[Data, Ticket, Prize]
}

// OnActivate continues the saved game.
func (t *Table) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[Ticket, Prize]{MaxPlayers: 4, Endless: true, Show: t.show, Status: t.status})
}

// Roll wins the opponent's bet with a 4, 5 or 6, and otherwise loses the own bet.
//
//troupe:client
//troupe:atomic
func (t *Table) Roll(_ context.Context, seat room.Seat, opponent int32) error {
	winner, loser, eyes := seat, room.Seat(opponent), 1+rand.Int32N(6)
	if t.StatusAt(loser) == room.Gone || loser == seat {
		return room.ErrNoSeat
	}
	if eyes < 4 {
		winner, loser = loser, winner
	}
	thrown := &pb.Thrown{Table: t.Ref().Name, Eyes: eyes, Winner: int32(winner), Loser: int32(loser)}
	return errors.Join(ids.Push(t, t, thrown), t.MoveStake(loser, winner, Bet))
}

// show sends the whole table to a client that lacks it.
func (t *Table) show(seat room.Seat, client room.Audience) {
	table := &pb.Table{Key: t.Ref().Name, Seat: int32(seat)}
	for other := range room.Seat(t.Seats()) {
		table.Chips = append(table.Chips, t.StakeAt(other))
	}
	if err := ids.Push(t, client, table); err != nil {
		t.Logger().Warn("dice: push failed", "err", err)
	}
}

// status tells the players of a seat's new chips.
func (t *Table) status(room.Seat, room.Status) {
	for seat := range room.Seat(t.Seats()) {
		t.show(seat, t.To(seat))
	}
}
