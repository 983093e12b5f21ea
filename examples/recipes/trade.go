// SPDX-License-Identifier: MIT

package recipes

import (
	"context"

	"github.com/troupe-go/troupe"
)

// Offer is the terms of a trade. Number counts the seller's offers.
type Offer struct {
	Seller, Buyer, Number int64
	Goods, Price          Goods
}

// OfferTrade replaces the player's open offer, and returns the new one.
//
//troupe:client
func (p *Player) OfferTrade(ctx context.Context, buyer int64, goods, price Goods) (Offer, error) {
	if !goods.valid() || !price.valid() {
		return Offer{}, ErrInvalid
	}
	d := p.data()
	d.Trades++
	d.Offer = Offer{p.ID(), buyer, d.Trades, goods, price}
	return d.Offer, p.doc.Save(ctx)
}

// CancelTrade withdraws the open offer, unless the buyer has accepted it first.
//
//troupe:client
func (p *Player) CancelTrade(ctx context.Context) error {
	p.doc.Data.Offer = Offer{}
	return p.doc.Save(ctx)
}

// AcceptTrade buys on the terms that the player has seen.
//
//troupe:client
func (p *Player) AcceptTrade(ctx context.Context, seen Offer) error {
	if seen.Buyer != p.ID() || !seen.Goods.valid() || !seen.Price.valid() {
		return ErrInvalid
	}
	seller, buyer := PlayerOf(p, seen.Seller), PlayerOf(p, seen.Buyer)
	return troupe.Atomically(ctx, p,
		seller.StepCloseOffer(seen),
		seller.StepSwap(seen.Goods, seen.Price),
		buyer.StepSwap(seen.Price, seen.Goods))
}

// CloseOffer ends the open offer if it has these terms. An offer can therefore
// be accepted only once.
//
//troupe:step
func (p *Player) CloseOffer(_ context.Context, o Offer) error {
	if p.doc.Data.Offer != o {
		return ErrNotFound
	}
	p.doc.Data.Offer = Offer{}
	return nil
}

// Swap is one side of a trade.
//
//troupe:step
func (p *Player) Swap(_ context.Context, give, get Goods) error {
	items := p.doc.Data.Items
	if items[give.Item] < give.Count {
		return ErrNotEnough // all other steps are rolled back
	}
	items[give.Item] -= give.Count
	items[get.Item] += get.Count
	return nil
}
