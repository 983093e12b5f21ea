// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const tradeLifetime = 10 * time.Minute

// Offer is the terms of a trade.
type Offer struct {
	Seller, Buyer int64
	Goods, Price  Goods
}

// OfferTrade puts the goods into escrow and returns the name of the trade.
//
//troupe:client
func (p *Player) OfferTrade(ctx context.Context, buyer int64, goods, price Goods) (string, error) {
	if !price.valid() {
		return "", ErrInvalid
	}
	p.doc.Data.Trades++
	name := fmt.Sprintf("%d-%d", p.ID(), p.doc.Data.Trades)
	return name, p.pay(ctx, goods, func() error {
		return TradeNamed(p, name).DurableOpen(Offer{p.ID(), buyer, goods, price})
	})
}

// AcceptTrade pays the price of the offer that the player has seen.
//
//troupe:client
func (p *Player) AcceptTrade(ctx context.Context, name string, seen Offer) error {
	if seen.Buyer != p.ID() || !seen.Goods.valid() {
		return ErrInvalid
	}
	return p.pay(ctx, seen.Price, func() error { return TradeNamed(p, name).DurableSettle(seen) })
}

// CancelTrade asks for the goods back. A payment may still come first.
//
//troupe:client
func (p *Player) CancelTrade(ctx context.Context, name string) error {
	if err := TradeNamed(p, name).DurableCancel(p.ID()); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// TradeData is the persistent state of a trade.
type TradeData struct {
	Offer  Offer
	Open   bool // the trade holds Offer.Goods
	Outbox orm.Outbox
}

// Trade holds the seller's goods until the trade is settled or canceled.
type Trade struct {
	troupe.Actor
	doc orm.Doc[TradeData]
}

// OnActivate loads the trade.
func (t *Trade) OnActivate(ctx context.Context) error { return t.doc.Load(ctx, t) }

// Terms returns the offer while it is open.
func (t *Trade) Terms(context.Context) (Offer, error) {
	if !t.doc.Data.Open {
		return Offer{}, ErrNotFound
	}
	return t.doc.Data.Offer, nil
}

// Open receives the seller's goods and sets the timeout.
//
//troupe:durable
func (t *Trade) Open(_ context.Context, o Offer) error {
	if err := TradeNamed(t, t.Key()).At(time.Now().Add(tradeLifetime)).DurableCancel(o.Seller); err != nil {
		return err
	}
	t.doc.Data.Offer, t.doc.Data.Open = o, true
	return nil
}

// Settle receives the buyer's payment. It completes the trade or refunds the payment.
//
//troupe:durable
func (t *Trade) Settle(_ context.Context, o Offer) error {
	d := &t.doc.Data
	if !d.Open || o != d.Offer {
		return PlayerOf(t, o.Buyer).DurableGrant(o.Price)
	}
	err := errors.Join(PlayerOf(t, o.Buyer).DurableGrant(o.Goods), PlayerOf(t, o.Seller).DurableGrant(o.Price))
	if err != nil {
		return err // both sends are rolled back, and Settle is retried
	}
	d.Open = false
	return nil
}

// Cancel returns the goods to the seller if the trade is still open.
//
//troupe:durable
func (t *Trade) Cancel(_ context.Context, seller int64) error {
	d := &t.doc.Data
	if !d.Open || seller != d.Offer.Seller {
		return nil
	}
	if err := PlayerOf(t, seller).DurableGrant(d.Offer.Goods); err != nil {
		return err
	}
	d.Open = false
	return nil
}
