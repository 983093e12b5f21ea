// SPDX-License-Identifier: MIT

// The player's journal, and the methods that only the model needs.

package cash

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

// A Build is what a deploy changes. Each node provides one.
type Build struct {
	Fee int64
	// Broken is empty, or names a function that panics after it has run: one of room.Rules, a room's OnActivate, or the command Wager.
	Broken string
	// ResultFault returns the error of a player's result, or panics.
	ResultFault func(player int64) error
	// OwnProtocol turns the messages for attached clients on.
	OwnProtocol bool
	// Zones makes tables large rooms with Rules.NoCommandPause. The fee is then no stake, so only purchases are.
	Zones bool
}

// A Payment is a call of Options.Enter or of Options.Result.
type Payment struct {
	Room troupe.Ref
	// Gold is the change of Wallet.Gold. It is negative for Options.Enter, which sets no further fields.
	Gold    int64
	Paid    int64
	Aborted bool
	ID      string
	// Points are set for a settlement.
	Points int64
}

// The values of Ticket.Way. It is empty for a player who follows its party.
const (
	ByKey      = "key"
	ByCode     = "code"
	ByList     = "list"
	ByPlay     = "JoinOrOpen"
	ByBackfill = "backfill"
	ByOpening  = "opening"
)

// StartingGold returns the gold of a new player. The first player soon cannot pay.
func StartingGold(player int64) int64 {
	if player == 1 {
		return 300
	}
	return 100_000
}

// OnActivate starts the player with the guide's options, and records their effects.
func (p *Player) OnActivate(ctx context.Context) error {
	build, _ := troupe.Service[*Build](p)
	p.fee, p.speaksOwnProtocol = build.Fee, build.OwnProtocol
	game, d := p.options(), &p.Doc.Data
	if build.Zones {
		game.Enter = p.enterWithoutStake
	}
	err := p.Start(ctx, room.Options[Ticket, Prize]{
		Ticket: func(string) Ticket { return Ticket{Way: p.way} },
		Enter: func(ctx context.Context, e room.Entry) error {
			before := d.Gold
			err := game.Enter(ctx, e)
			d.Payments = append(d.Payments, Payment{Room: e.Room, Gold: d.Gold - before})
			return err
		},
		Result: func(ctx context.Context, r room.Result[Prize]) error {
			before := d.Gold
			err := game.Result(ctx, r)
			payment := Payment{Room: r.Room, Gold: d.Gold - before, Paid: r.Paid, Aborted: r.Aborted, ID: r.ID}
			if r.Interim {
				payment.Points = r.Value.Points
			}
			d.Payments = append(d.Payments, payment)
			return errors.Join(err, build.ResultFault(p.ID()))
		},
	})
	if err == nil && !p.Doc.Exists() {
		d.Gold = StartingGold(p.ID())
	}
	if err == nil && build.OwnProtocol {
		err = p.tracker.Track(p, d, p.pushWallet)
	}
	return err
}

func (p *Player) enterWithoutStake(context.Context, room.Entry) error {
	if p.Doc.Data.Gold < p.fee {
		return ErrNoGold
	}
	p.Doc.Data.Gold -= p.fee
	return nil
}

// Sit asks for a seat in one of the ways. target is the key or the code of a table.
//
//troupe:client
func (p *Player) Sit(ctx context.Context, way, target string) error {
	p.way = way
	defer func() { p.way = "" }()
	switch way {
	case ByKey, ByList:
		return p.JoinRoom(ctx, troupe.Name("table", target))
	case ByCode:
		return p.JoinByCode(ctx, "table", target)
	case ByOpening:
		return p.OpenRoom(ctx, "table", "low", nil)
	case ByBackfill:
		err := p.JoinAny(ctx, "match", "ranked")
		if errors.Is(err, room.ErrNoRoom) {
			return p.Search(ctx, "ranked")
		}
		return err
	default:
		return p.Play(ctx)
	}
}

// Tables lists the public tables.
//
//troupe:client
func (p *Player) Tables(ctx context.Context) ([]room.Listing, error) {
	return room.List(ctx, p, "table", "low")
}

// WagerLate holds the turn before it passes a bet to its seat, as the handler of an attached client could.
//
//troupe:client
func (p *Player) WagerLate(ctx context.Context, chips int64, delay time.Duration, bySeatNumber bool) error {
	at := p.Doc.Data.At
	time.Sleep(delay)
	if bySeatNumber && at.Kind == "table" {
		return TableNamed(p, at.Room).Wager(ctx, at.Seat, p.ID(), chips)
	}
	return TableOfSeat(p).Wager(ctx, p.ID(), chips)
}

// BuyLate holds the turn before BuyChips, so the player does not learn what happens to its seat meanwhile.
//
//troupe:client
func (p *Player) BuyLate(ctx context.Context, gold int64, delay time.Duration) error {
	time.Sleep(delay)
	return p.BuyChips(ctx, gold)
}
