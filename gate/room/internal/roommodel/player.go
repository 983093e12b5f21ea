// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// An Observer receives the events that the database does not show. All nodes share one.
type Observer interface {
	// Draw returns a number that it has not returned before.
	Draw() int64
	// Loaded reports an activation of a room.
	Loaded(ref troupe.Ref, node string, state *State)
	// Stepped reports a tick or an ordinary command.
	Stepped(ref troupe.Ref, state *State)
	// Counted reports a command of a series.
	Counted(series int64, index int32)
	Gone(ref troupe.Ref, state *State, seat room.Seat)
	TimedOut(ref troupe.Ref, state *State)
	Panics(ref troupe.Ref)
	// ResultFault returns the error of a player's result, or panics.
	ResultFault(player int64) error
}

// Ticket is what a room knows about a player.
type Ticket struct{ Player int64 }

// Prize is the result of a room. Each call of Rules.Result draws another Number.
type Prize struct{ Number int64 }

// Receipt is a result that a player has applied.
type Receipt struct {
	Room    troupe.Ref
	Seat    room.Seat
	Gone    bool
	Aborted bool
	Prize   int64
}

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At       room.State `live:"owner"`
	Gold     int64      `live:"owner"`
	Receipts []Receipt
	// Created is a starting value, so each activation stores a player that does not exist.
	Created bool
}

// Player is the actor of one player.
//
//troupe:kind player
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
	tracker      live.Tracker
	hasSentState bool
}

// NameOf returns the name of a player.
func NameOf(player int64) string { return fmt.Sprintf("(player %d)", player) }

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	err := p.Start(ctx, room.Options[Ticket, Prize]{
		Name:   func() string { return NameOf(p.ID()) },
		Ticket: func(string) Ticket { return Ticket{Player: p.ID()} },
		Result: p.pay,
	})
	if err != nil {
		return err
	}
	p.Doc.Data.Created = true
	return p.tracker.Track(p, &p.Doc.Data, func([]live.Update) { p.pushState() })
}

func (p *Player) pay(_ context.Context, r room.Result[Prize]) error {
	p.Doc.Data.Receipts = append(p.Doc.Data.Receipts, Receipt{Room: r.Room, Seat: r.Seat, Gone: r.Gone, Aborted: r.Aborted, Prize: r.Value.Number})
	observer, _ := troupe.Service[Observer](p)
	return observer.ResultFault(p.ID())
}

// Play searches in a queue, whose name is the kind of its rooms.
//
//troupe:client
func (p *Player) Play(ctx context.Context, queue string) error { return p.Search(ctx, queue) }

// Private opens a room for the player's party.
//
//troupe:client
func (p *Player) Private(ctx context.Context, kind, mode string) error {
	return p.PlayPrivately(ctx, kind, mode)
}

// Challenge opens a room for the player and another one.
//
//troupe:client
func (p *Player) Challenge(ctx context.Context, kind, key string, other int64) error {
	return room.Open(ctx, p, troupe.Name(kind, key), "", p.Ref(), troupe.ID("player", other))
}

// Look shows a room to the player.
//
//troupe:client
func (p *Player) Look(ctx context.Context, kind, key string) error {
	return p.Spectate(ctx, troupe.Name(kind, key))
}

// Enter takes a seat in a town, and returns that town.
func (p *Player) Enter(ctx context.Context) (town troupe.Ref, err error) {
	err = p.JoinOrOpen(ctx, "town", "")
	return p.Doc.Data.At.Stored.Room, err
}

// Earn adds gold, and returns the sum.
func (p *Player) Earn(_ context.Context, gold int64) (sum int64, err error) {
	p.Doc.Data.Gold += gold
	return p.Doc.Data.Gold, nil
}

// Idle does nothing, but changes the path of the session's commands.
//
//troupe:client
func (p *Player) Idle(context.Context) error { return nil }
