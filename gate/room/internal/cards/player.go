// SPDX-License-Identifier: MIT

package cards

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// FirstPayingPlayer is the lowest ID of the players who pay an entry fee.
const FirstPayingPlayer = 1000

// Ticket is what a room knows about a player.
type Ticket struct {
	Level int32
	Ratio float64
}

// Prize is the result of a room.
type Prize struct {
	Gold    int64
	Ballast []byte
	Ratio   float64
}

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At      room.State `live:"owner"`
	Gold    int64      `live:"owner" orm:"history"`
	Results int32      `live:"owner"`
	Aborted int32      `live:"owner"` // results
	Level   int32
	// Fault is "error", "panic" or "rematch" while results fail.
	Fault string
	Left  int32 // results with Gone
	Fee   int64
	Ratio float64 // of the last result
}

// Player is the actor of one player.
//
//troupe:kind player
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	opts := room.Options[Ticket, Prize]{
		Name:   func() string { return fmt.Sprint("name ", p.ID(), strings.Repeat("*", int(p.Doc.Data.Level))) },
		Ticket: func(string) Ticket { return Ticket{Level: p.Doc.Data.Level} },
		Result: p.pay,
	}
	if p.ID() >= FirstPayingPlayer {
		opts.Enter = p.charge
	}
	build, hasBuild := troupe.Service[*Build](p)
	if hasBuild && build.Options != nil {
		build.Options(p, &opts)
	}
	err := p.Start(ctx, opts)
	if err == nil && hasBuild && !p.Doc.Exists() {
		p.Doc.Data.Gold = build.StartingGold
	}
	return err
}

func (p *Player) charge(context.Context, room.Entry) error {
	d := &p.Doc.Data
	d.Gold -= d.Fee
	if d.Gold < 0 {
		return ErrRefused
	}
	return nil
}

func (p *Player) pay(ctx context.Context, result room.Result[Prize]) error {
	d := &p.Doc.Data
	d.Gold += result.Value.Gold + result.Payout
	d.Ratio = result.Value.Ratio
	d.Results++
	if result.Aborted {
		d.Aborted++
		d.Gold += d.Fee
	}
	if result.Gone {
		d.Left++
	}
	switch d.Fault {
	case "error":
		return errors.New("a fault in the result")
	case "rematch":
		return p.PlayPrivately(ctx, "table", "")
	case "panic":
		panic("a fault in the result")
	}
	return nil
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

// Challenge opens a table for the player and another one.
//
//troupe:client
func (p *Player) Challenge(ctx context.Context, key string, other int64) error {
	return room.Open(ctx, &p.Actor, troupe.Name("table", key), "", p.Ref(), troupe.ID("player", other))
}

// Look shows a room to the player.
//
//troupe:client
func (p *Player) Look(ctx context.Context, kind, key string) error {
	return p.Spectate(ctx, troupe.Name(kind, key))
}

// Set sets the player's level, and the fault of its results.
func (p *Player) Set(_ context.Context, level int32, fault string) error {
	p.Doc.Data.Level, p.Doc.Data.Fault = level, fault
	return nil
}

// SetPurse sets the player's gold and entry fee.
func (p *Player) SetPurse(_ context.Context, gold, fee int64) error {
	p.Doc.Data.Gold, p.Doc.Data.Fee = gold, fee
	return nil
}
