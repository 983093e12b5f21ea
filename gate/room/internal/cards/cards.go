// SPDX-License-Identifier: MIT

// Package cards is a card game with hidden hands that is played by turns, for the tests of package room.
// The players take turns to lay a card, and the highest card of a round wins a trick.
package cards

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

const (
	// HandSize is the number of cards that each player gets.
	HandSize = 3
	// MoveTime is the time after which the game lays a player's first card.
	MoveTime = 48 * time.Hour
	// RapidMoveTime replaces MoveTime in the mode Rapid.
	RapidMoveTime = 5 * time.Minute
	Rapid         = "rapid"
	// BlitzMoveTime replaces MoveTime in the mode Blitz.
	BlitzMoveTime = 40 * time.Second
	// Reflex is a mode in which the first move has no limit, and the others have ReflexMoveTime.
	Reflex         = "reflex"
	ReflexMoveTime = 2 * time.Second
	Blitz          = "blitz"
	// Grace is how long an absent player keeps the seat.
	Grace = 7 * 24 * time.Hour
)

// The errors that clients receive.
var (
	ErrPlayers = &troupe.UserError{Code: 1, Text: "the game needs 2 to 4 players"}
	ErrTurn    = &troupe.UserError{Code: 2, Text: "it is not your turn"}
	ErrCard    = &troupe.UserError{Code: 3, Text: "you do not have this card"}
)

// TableData is the state of a game.
//
//troupe:live 2
type TableData struct {
	Room   room.Info      `live:"all"`
	Hands  map[int64]Hand `live:"each"`
	Round  []int32        `live:"all"` // the cards on the table, by seat
	Tricks []int32        `live:"all"`
	Turn   room.Seat      `live:"all"`
}

// Hand has the cards of one player.
type Hand struct{ Cards []int32 }

// Table is a game.
//
//troupe:kind table
type Table struct {
	room.Room[TableData, Ticket, Prize]
}

// OnActivate continues the saved game.
func (t *Table) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[Ticket, Prize]{Open: t.deal, Timeout: t.layFirst, Status: t.forfeit, Result: t.prize, Grace: Grace})
}

func (t *Table) deal(_ context.Context, o room.Opening[Ticket]) error {
	if len(o.Players) < 2 || len(o.Players) > 4 {
		return ErrPlayers
	}
	d, deck := &t.Doc.Data, rand.Perm(52)
	d.Hands, d.Tricks = map[int64]Hand{}, make([]int32, len(o.Players))
	for seat, entrant := range o.Players {
		var hand Hand
		for _, card := range deck[seat*HandSize:][:HandSize] {
			hand.Cards = append(hand.Cards, int32(card+1))
		}
		d.Hands[entrant.Player.ID] = hand
	}
	t.startMove()
	return nil
}

func (t *Table) startMove() {
	switch t.Doc.Data.Room.Mode {
	case Rapid:
		t.SetTimeout(RapidMoveTime)
	case Reflex:
		if len(t.Doc.Data.Round) > 0 {
			t.SetTimeout(ReflexMoveTime)
		}
	case Blitz:
		t.SetTimeout(BlitzMoveTime)
	default:
		t.SetTimeout(MoveTime)
	}
}

// Lay lays a card, and returns the number of cards that the player has left.
//
//troupe:client
//troupe:atomic
func (t *Table) Lay(_ context.Context, seat room.Seat, card int32) (left int32, err error) {
	if seat != t.Doc.Data.Turn {
		return 0, ErrTurn
	}
	return t.lay(card)
}

func (t *Table) layFirst() {
	d := &t.Doc.Data
	_, _ = t.lay(d.Hands[t.PlayerAt(d.Turn).ID].Cards[0]) // the player has that card
}

func (t *Table) lay(card int32) (left int32, err error) {
	d := &t.Doc.Data
	id := t.PlayerAt(d.Turn).ID
	cards := d.Hands[id].Cards
	i := slices.Index(cards, card)
	if i < 0 {
		return 0, ErrCard
	}
	d.Hands[id] = Hand{Cards: slices.Delete(cards, i, i+1)}
	d.Round = append(d.Round, card)
	d.Turn = (d.Turn + 1) % room.Seat(t.Seats())
	t.startMove()
	if d.Turn == 0 {
		d.Tricks[slices.Index(d.Round, slices.Max(d.Round))]++
		d.Round = nil
	}
	if d.Turn == 0 && len(cards) == 1 {
		t.End()
	}
	return int32(len(cards) - 1), nil
}

func (t *Table) forfeit(_ room.Seat, status room.Status) {
	if status == room.Gone {
		t.End()
	}
}

func (t *Table) prize(seat room.Seat) Prize {
	if t.StatusAt(seat) == room.Gone {
		return Prize{}
	}
	return Prize{Gold: 1 + 10*int64(t.Doc.Data.Tricks[seat])}
}
