// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"slices"

	"github.com/troupe-go/troupe"
)

// maxOffer is the number of different items in one offer.
const maxOffer = 8

// Goods are one player's offer.
type Goods struct {
	Gold  int64
	Items []Stack
}

// Trade is a player's trade window. Both players have a copy, and each change is a transaction
// over both copies. The goods stay in the bags until the trade completes (G6).
type Trade struct {
	ID          int64 // 0 if no trade is open
	Partner     int64
	PartnerName string
	Revision    int32 // counts the changes of both offers
	Give, Get   Goods

	Confirmed, PartnerConfirmed bool // of this revision
}

// OpenTrade opens a trade window for this player and for another player who is online.
//
//troupe:client
//troupe:max 64
func (p *Player) OpenTrade(ctx context.Context, name string) error {
	partner, partnerName, err := p.lookUp(ctx, name)
	if err != nil {
		return err
	}
	if partner == p.ID() {
		return ErrPartner
	}
	id, err := p.ids.Next()
	if err != nil {
		return err
	}
	return p.commitTrade(ctx, PlayerOf(p, p.ID()).StepBeginTrade(id, partner, partnerName), PlayerOf(p, partner).StepBeginTrade(id, p.ID(), p.Doc.Data.Name))
}

// OfferTrade replaces the player's offer, which withdraws the confirmations of both players.
//
//troupe:client
//troupe:max 256
func (p *Player) OfferTrade(ctx context.Context, trade int64, offer Goods) error {
	d := &p.Doc.Data
	if trade == 0 || d.Trade.ID != trade {
		return ErrNoTrade
	}
	if err := d.canGive(offer); err != nil {
		return err
	}
	return p.commitTrade(ctx, PlayerOf(p, p.ID()).StepSetOffer(trade, p.ID(), offer), PlayerOf(p, d.Trade.Partner).StepSetOffer(trade, p.ID(), offer))
}

// ConfirmTrade accepts the revision that the player has seen. The second confirmation exchanges
// the goods. A client may repeat the call after an unknown outcome.
//
//troupe:client
//troupe:max 64
func (p *Player) ConfirmTrade(ctx context.Context, trade int64, revision int32) error {
	d := &p.Doc.Data
	switch {
	case trade != 0 && d.LastTrade == trade:
		return nil
	case trade == 0 || d.Trade.ID != trade:
		return ErrNoTrade
	}
	return p.commitTrade(ctx, PlayerOf(p, p.ID()).StepAgree(trade, p.ID(), revision), PlayerOf(p, d.Trade.Partner).StepAgree(trade, p.ID(), revision))
}

// CancelTrade closes the trade, unless it has completed. It works while the partner is unreachable.
//
//troupe:client
//troupe:max 64
func (p *Player) CancelTrade(ctx context.Context, trade int64) error {
	if p.Doc.Data.Trade.ID == trade {
		p.closeTrade()
	}
	return p.Doc.Save(ctx)
}

// TradeClosed tells a player that the partner has closed the trade.
func (p *Player) TradeClosed(_ context.Context, trade int64) error {
	if d := &p.Doc.Data; d.Trade.ID == trade {
		p.push(EventNotice, NoticeEvent{Text: d.Trade.PartnerName + " cancelled the trade."})
		d.Trade = Trade{}
	}
	return nil
}

func (p *Player) closeTrade() {
	if t := p.Doc.Data.Trade; t.ID != 0 {
		p.Doc.Data.Trade = Trade{}
		_ = PlayerOf(p, t.Partner).SendTradeClosed(t.ID) // if it is lost, the partner's next transaction finds the trade closed
	}
}

func (p *Player) commitTrade(ctx context.Context, own, partner troupe.Step) error {
	err := troupe.Atomically(ctx, p, own, partner)
	switch {
	case errors.Is(err, troupe.ErrConflict): // the partner is waiting for this handler, so the client retries
		return ErrTradeConflict
	case errors.Is(err, ErrNoTrade):
		p.Doc.Data.Trade = Trade{}
	}
	return err
}

// BeginTrade opens one player's window.
//
//troupe:step
func (p *Player) BeginTrade(_ context.Context, trade, partner int64, name string) error {
	d := &p.Doc.Data
	if !d.At.Playing || d.Trade.ID != 0 {
		return ErrPartner
	}
	d.Trade = Trade{ID: trade, Partner: partner, PartnerName: name}
	return nil
}

// SetOffer stores the offer of the player by in one window.
//
//troupe:step
func (p *Player) SetOffer(_ context.Context, trade, by int64, offer Goods) error {
	t := &p.Doc.Data.Trade
	if t.ID != trade {
		return ErrNoTrade
	}
	if by == p.ID() {
		t.Give = offer
	} else {
		t.Get = offer
	}
	t.Revision++
	t.Confirmed, t.PartnerConfirmed = false, false
	return nil
}

// Agree stores the confirmation of the player by in one window. After both confirmations, it
// performs this player's side of the exchange.
//
//troupe:step
func (p *Player) Agree(_ context.Context, trade, by int64, revision int32) error {
	d := &p.Doc.Data
	t := &d.Trade
	switch {
	case t.ID != trade:
		return ErrNoTrade
	case t.Revision != revision:
		return ErrOfferChanged
	case by == p.ID():
		t.Confirmed = true
	default:
		t.PartnerConfirmed = true
	}
	if !t.Confirmed || !t.PartnerConfirmed {
		return nil
	}
	if d.canGive(t.Give) != nil {
		return ErrGoodsGone
	}
	d.Gold += t.Get.Gold - t.Give.Gold
	for _, s := range t.Give.Items {
		addItems(d.Bag, s.Item, -s.Count)
	}
	for _, s := range t.Get.Items {
		if addItems(d.Bag, s.Item, s.Count); d.Bag[s.Item] > maxStack {
			return ErrFull
		}
	}
	d.Trades++
	d.LastTrade, d.Trade = trade, Trade{}
	return nil
}

// canGive returns an error unless the offer is well-formed and the character owns it.
func (d *PlayerData) canGive(offer Goods) error {
	switch {
	case offer.Gold < 0 || len(offer.Items) > maxOffer:
		return ErrCount
	case offer.Gold > d.Gold:
		return ErrPoor
	}
	for i, s := range offer.Items {
		switch {
		case s.Count < 1 || slices.ContainsFunc(offer.Items[:i], func(o Stack) bool { return o.Item == s.Item }):
			return ErrCount
		case s.Count > d.Bag[s.Item]:
			return ErrNoItem
		}
	}
	return nil
}
