// SPDX-License-Identifier: MIT

package cards

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// CasinoSeats is the default MaxPlayers of a Casino.
const CasinoSeats = 4

// A Build is a service with which a test changes the game, as a deploy would. All fields are optional.
type Build struct {
	Rules   func(c *Casino, rules *room.Rules[Ticket, Prize])
	Options func(p *Player, opts *room.Options[Ticket, Prize])
	// StartingGold is given to a new player in its OnActivate.
	StartingGold int64
	// Move is the command Move of a Casino.
	Move func(c *Casino, seat room.Seat, n int64) error
	// PanicsBeforeStart and PanicsAfterStart make the OnActivate of a Casino fail.
	PanicsBeforeStart, PanicsAfterStart bool
	// OnCasino and OnPlayer pass a function to the next call of Run.
	OnCasino chan func(c *Casino) error
	OnPlayer chan func(ctx context.Context, p *Player) error
}

// CasinoData is the state of a Casino.
//
//troupe:live 6
type CasinoData struct {
	Room    room.Info `live:"all"`
	Count   int64     `live:"all"`
	Ballast []byte
	Outbox  orm.Outbox
	Heroes  []*Hero `orm:"omitzero"` // by seat, in a casino that stands for a zone
}

// Hero is what a zone knows about a seat.
type Hero struct {
	Name  string
	Level int32
	Stats [16]int64
}

// Casino is an endless room whose rules come from the Build.
//
//troupe:kind casino
type Casino struct {
	room.Room[CasinoData, Ticket, Prize]
	build *Build
}

// OnActivate continues the saved room.
func (c *Casino) OnActivate(ctx context.Context) error {
	c.build, _ = troupe.Service[*Build](c)
	rules := room.Rules[Ticket, Prize]{MaxPlayers: CasinoSeats, Endless: true}
	rules.Open = func(context.Context, room.Opening[Ticket]) error {
		c.Doc.Data.Ballast = []byte{1} // a state that is zero is not stored
		return nil
	}
	if c.build.Rules != nil {
		c.build.Rules(c, &rules)
	}
	if c.build.PanicsBeforeStart {
		panic("a fault in OnActivate")
	}
	err := c.Start(ctx, rules)
	if c.build.PanicsAfterStart {
		panic("a fault in OnActivate")
	}
	return err
}

// Run runs a function of the test.
func (c *Casino) Run(context.Context) error { return (<-c.build.OnCasino)(c) }

// Bet moves an amount to the pot.
//
//troupe:client
func (c *Casino) Bet(_ context.Context, seat room.Seat, amount int64) error {
	return c.MoveStake(seat, room.Pot, amount)
}

// Move runs Build.Move, and returns the caller's seat.
//
//troupe:client
func (c *Casino) Move(_ context.Context, seat room.Seat, n int64) (room.Seat, error) {
	return seat, c.build.Move(c, seat, n)
}

// AddChips is the room's step of a purchase.
//
//troupe:step
func (c *Casino) AddChips(_ context.Context, seat room.Seat, gold int64) error {
	return c.PayIn(seat, gold)
}

// AddCount is a step that does not call PayIn. It panics for a negative amount.
//
//troupe:step
func (c *Casino) AddCount(_ context.Context, gold int64, seat room.Seat) error {
	c.Doc.Data.Count += gold
	if gold < 0 {
		panic("a fault in a step")
	}
	return nil
}

// Cheer receives a durable message.
//
//troupe:durable
func (c *Casino) Cheer(context.Context) error {
	c.Doc.Data.Count++
	return nil
}

// Run runs a function of the test.
func (p *Player) Run(ctx context.Context) error {
	build, _ := troupe.Service[*Build](p)
	return (<-build.OnPlayer)(ctx, p)
}

// Spend is the player's step of a purchase.
//
//troupe:step
func (p *Player) Spend(_ context.Context, gold int64) error {
	p.Doc.Data.Gold -= gold
	return nil
}

// Gamble joins or opens a Casino.
//
//troupe:client
func (p *Player) Gamble(ctx context.Context) error { return p.JoinOrOpen(ctx, "casino", "low") }

// Sit joins a room by its key.
//
//troupe:client
func (p *Player) Sit(ctx context.Context, kind, key string) error {
	return p.JoinRoom(ctx, troupe.Name(kind, key))
}

// Casinos lists the rooms of Gamble.
//
//troupe:client
func (p *Player) Casinos(ctx context.Context) ([]room.Listing, error) {
	return room.List(ctx, p, "casino", "low")
}
