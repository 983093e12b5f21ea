// SPDX-License-Identifier: MIT

// Package duel is the room whose commands the clients of all languages call. Its player is in package duelist.
package duel

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// Card is a card of the duel.
type Card int32

// The cards.
const (
	Sword  Card = 1
	Shield Card = 2
)

// ErrTooExpensive is the error of Bid.
var ErrTooExpensive = &troupe.UserError{Code: 7, Text: "too expensive"}

// Table is the state of a duel.
//
//troupe:live 12
type Table struct {
	Info room.Info `live:"all"`
	Pot  int32     `live:"all"`
	// Steered is the seat of the last Steer.
	Steered room.Seat `live:"all"`
	X, Y    float32   `live:"all"`
}

// Raise is the event of a bid.
//
//troupe:live 13 event
type Raise struct {
	By     room.Seat `live:"all"`
	Amount int32     `live:"all"`
}

// Duel is a room.
//
//troupe:kind duel
type Duel struct {
	room.Room[Table, int32, int32]
}

// OnActivate starts the room.
func (d *Duel) OnActivate(ctx context.Context) error {
	return d.Start(ctx, room.Rules[int32, int32]{})
}

// Steer has no results.
//
//troupe:client
func (d *Duel) Steer(_ context.Context, seat room.Seat, x, y float32) error {
	d.Doc.Data.Steered, d.Doc.Data.X, d.Doc.Data.Y = seat, x, y
	return nil
}

// Pick returns the caller's seat and its card.
//
//troupe:client
func (d *Duel) Pick(_ context.Context, seat room.Seat, card Card) (by room.Seat, picked Card, err error) {
	return seat, card, nil
}

// Pot has no arguments, and its reply is empty while the pot is.
//
//troupe:client
func (d *Duel) Pot(context.Context, room.Seat) (int32, error) { return d.Doc.Data.Pot, nil }

// Say returns its text.
//
//troupe:client
//troupe:max 200
func (d *Duel) Say(_ context.Context, _ room.Seat, text string) (string, error) { return text, nil }

// Bid adds to the pot, and then fails if the pot exceeds 10.
//
//troupe:client
//troupe:atomic
func (d *Duel) Bid(_ context.Context, seat room.Seat, amount int32) (pot int32, err error) {
	d.Doc.Data.Pot += amount
	d.Emit(&Raise{By: seat, Amount: amount})
	if d.Doc.Data.Pot > 10 {
		return 0, ErrTooExpensive
	}
	return d.Doc.Data.Pot, nil
}

// Rig is for the server only, although it takes a seat.
func (d *Duel) Rig(_ context.Context, _ room.Seat, pot int32) error {
	d.Doc.Data.Pot = pot
	return nil
}
