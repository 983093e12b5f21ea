// SPDX-License-Identifier: MIT

package cash

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

func (p *Player) options() room.Options[Ticket, Prize] {
	return room.Options[Ticket, Prize]{Enter: p.enter, Result: p.result}
}

func (p *Player) enter(context.Context, room.Entry) error {
	if !p.Client.Online() { // a party must not spend an absent member's gold
		return room.ErrPartyNotReady
	}
	if p.Doc.Data.Gold < p.fee {
		return ErrNoGold
	}
	p.Doc.Data.Gold -= p.fee
	return p.PayIn(p.fee)
}

func (p *Player) result(_ context.Context, r room.Result[Prize]) error {
	p.Doc.Data.Gold += r.Payout // in every case, also after an abort
	return nil
}

// Play seats the player and its party at a table.
//
//troupe:client
func (p *Player) Play(ctx context.Context) error {
	if p.Doc.Data.Gold < p.fee {
		return ErrNoGold
	}
	return p.JoinOrOpen(ctx, "table", "low")
}

// BuyChips moves gold from the player to its seat.
//
//troupe:client
func (p *Player) BuyChips(ctx context.Context, gold int64) error {
	at := p.Doc.Data.At
	if !at.Playing || at.Kind != "table" {
		return room.ErrNoSeat
	}
	table := TableAt(p, troupe.Name(at.Kind, at.Room))
	return troupe.Atomically(ctx, p,
		PlayerAt(p, p.Ref()).StepSpend(gold),
		table.StepAddChips(at.Seat, gold))
}

// Spend is the player's side of a purchase.
//
//troupe:step
func (p *Player) Spend(_ context.Context, gold int64) error {
	if gold <= 0 {
		return room.ErrAmount
	}
	if p.Doc.Data.Gold < gold {
		return ErrNoGold
	}
	p.Doc.Data.Gold -= gold
	return nil
}

// AddChips is the table's side of a purchase.
//
//troupe:step
func (t *Table) AddChips(_ context.Context, seat room.Seat, gold int64) error {
	return t.PayIn(seat, gold)
}
