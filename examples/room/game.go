// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

const (
	turnTime     = 20 * time.Second
	computerTime = time.Second
	maxMissed    = 2                // turns, after which the computer plays for a player
	graceTime    = 30 * time.Minute // until a disconnected player loses the seat and the points
	keepTime     = 10 * time.Minute // for which the pages show a finished game
)

// Game is the room of one game.
type Game struct {
	room.Room[GameData, Ticket, Prize]
}

// OnActivate runs before the first message, and again after a deploy or a crash.
func (g *Game) OnActivate(ctx context.Context) error {
	return g.Start(ctx, room.Rules[Ticket, Prize]{
		Open: g.open, Timeout: g.timeout, Status: g.status, Result: g.prize,
		Grace: graceTime, Keep: keepTime,
	})
}

// Pick chooses a colour for the move with that number. The number prevents a delayed request, such as one from a
// phone that has slept, from counting for a later turn. The move is saved before the reply.
//
//troupe:client
//troupe:atomic
func (g *Game) Pick(_ context.Context, seat room.Seat, move, colour int32) error {
	d := &g.Doc.Data
	switch {
	case seat != d.Turn || move != d.Moves:
		return ErrTurn
	case colour < 0 || colour >= colours || !d.Board.free(byte(colour), len(d.Sides)):
		return ErrColour
	}
	d.Sides[seat].Missed = 0
	g.move(byte(colour))
	return nil
}

// Back ends the computer's moves for a player who has missed turns.
//
//troupe:client
func (g *Game) Back(_ context.Context, seat room.Seat) error {
	g.Doc.Data.Sides[seat].Missed = 0
	return nil
}

// open sets up the board. A single player plays against the computer.
func (g *Game) open(_ context.Context, o room.Opening[Ticket]) error {
	d, sides := &g.Doc.Data, max(len(o.Players), 2)
	d.Board, d.Sides = newBoard(sides), make([]Side, sides)
	g.nextTurn(rand.IntN(sides))
	return nil
}

// timeout makes the computer's move.
func (g *Game) timeout() {
	d := &g.Doc.Data
	d.Sides[d.Turn].Missed++
	g.move(d.Board.best(int(d.Turn), len(d.Sides)))
}

// status gives the turns back to a player who reconnects, and does not wait for a player who has left.
func (g *Game) status(seat room.Seat, status room.Status) {
	switch d := &g.Doc.Data; {
	case status == room.Present:
		d.Sides[seat].Missed = 0
	case status == room.Gone && seat == d.Turn:
		g.SetTimeout(computerTime)
	}
}

func (g *Game) move(colour byte) {
	d := &g.Doc.Data
	won := d.Board.take(int(d.Turn), colour)
	d.Moves++
	d.Idle++
	if won > 0 {
		d.Idle = 0
	}
	g.nextTurn(int(d.Turn) + 1)
}

// nextTurn counts the fields. It then gives the turn to a side, or ends the game.
func (g *Game) nextTurn(turn int) {
	d := &g.Doc.Data
	for i := range d.Sides {
		d.Sides[i].Fields = int32(d.Board.fields(i))
	}
	d.Turn = room.Seat(turn % len(d.Sides))
	switch {
	case d.Board.fields(-1) == 0 || int(d.Idle) >= 2*len(d.Sides):
		d.awardPoints()
		g.End()
	case g.StatusAt(d.Turn) == room.Gone || d.Sides[d.Turn].Missed >= maxMissed: // a side without a seat is Gone too
		g.SetTimeout(computerTime)
	default:
		g.SetTimeout(turnTime)
	}
}

// awardPoints gives each side one point for each side that has fewer fields.
func (d *GameData) awardPoints() {
	for i := range d.Sides {
		for _, other := range d.Sides {
			if other.Fields < d.Sides[i].Fields {
				d.Sides[i].Points++
			}
		}
	}
}

func (g *Game) prize(seat room.Seat) Prize {
	return Prize{Points: int64(g.Doc.Data.Sides[seat].Points)}
}
