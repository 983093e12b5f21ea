// SPDX-License-Identifier: MIT

package roomgame

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/room"
)

// The rules of an Arena.
const (
	Seats     = 4
	TickEvery = 50 * time.Millisecond
	TurnTime  = 3 * time.Second
)

// ArenaData is the state of an Arena.
//
//troupe:live 2
type ArenaData struct {
	Room  room.Info `live:"all"`
	Ticks int32     `live:"all"` // since Kickoff
	Turn  int32     `live:"all"` // 0 before Kickoff
	Moves [Seats]int32
}

// Arena is a room with both ticks and timed turns.
//
//troupe:kind arena
type Arena struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate continues the saved match.
func (a *Arena) OnActivate(ctx context.Context) error {
	return a.Start(ctx, room.Rules[Ticket, Prize]{Tick: a.tick, Every: TickEvery, Timeout: a.nextTurn, Result: a.prize})
}

func (a *Arena) tick() {
	if a.Doc.Data.Turn > 0 {
		a.Doc.Data.Ticks++
	}
}

func (a *Arena) nextTurn() {
	a.Doc.Data.Turn++
	a.SetTimeout(TurnTime)
}

func (a *Arena) prize(seat room.Seat) Prize {
	if a.StatusAt(seat) == room.Gone {
		return Prize{}
	}
	return Prize{Gold: 1}
}

// Kickoff starts the play, so that a test can count the opening without ticks.
//
//troupe:client
func (a *Arena) Kickoff(context.Context, room.Seat) error {
	a.nextTurn()
	return nil
}

// Steer is the command of a player.
//
//troupe:client
func (a *Arena) Steer(_ context.Context, seat room.Seat) error {
	a.Doc.Data.Moves[seat]++
	return nil
}

// Quit ends the match.
//
//troupe:client
func (a *Arena) Quit(context.Context, room.Seat) error {
	a.End()
	return nil
}
