// SPDX-License-Identifier: MIT

package recipes

import (
	"cmp"
	"context"
	"errors"

	"github.com/troupe-go/troupe"
)

// Offer is the terms of a trade. Number counts the seller's offers.
type Offer struct {
	Seller, Buyer, Number int64
	Goods, Price          Goods
}

// OfferTrade replaces the player's open offer, sends the new one to the buyer, and returns it.
// An open offer with the same terms stays valid, so that a repeated request does not fail the buyer's.
//
//troupe:client
func (p *Player) OfferTrade(ctx context.Context, buyer int64, goods, price Goods) (Offer, error) {
	if !goods.valid() || !price.valid() {
		return Offer{}, ErrInvalid
	}
	d := &p.Doc.Data
	offer := Offer{Seller: p.ID(), Buyer: buyer, Number: d.Trades, Goods: goods, Price: price}
	if offer != d.Offer {
		d.Trades++
		offer.Number = d.Trades
		d.Offer = offer
	}
	if err := p.Doc.Save(ctx); err != nil {
		return Offer{}, err
	}
	return d.Offer, PlayerOf(p, buyer).SendOffered(d.Offer)
}

// Offered tells the buyer about an offer.
//
//troupe:existing
func (p *Player) Offered(_ context.Context, o Offer) error {
	p.Doc.Data.Received = o
	return nil
}

// LastOffer returns the last offer to the player. It may be closed by now. Its Number is 0 if there is none.
//
//troupe:client
func (p *Player) LastOffer(context.Context) (Offer, error) {
	return p.Doc.Data.Received, nil
}

// CancelTrade withdraws the open offer, unless the buyer has accepted it first.
//
//troupe:client
func (p *Player) CancelTrade(ctx context.Context) error {
	p.Doc.Data.Offer = Offer{}
	return p.Doc.Save(ctx)
}

// AcceptTrade buys on the terms that the player has seen.
//
//troupe:client
func (p *Player) AcceptTrade(ctx context.Context, seen Offer) error {
	if seen.Buyer != p.ID() || !seen.Goods.valid() || !seen.Price.valid() {
		return ErrInvalid
	}
	seller, buyer := PlayerOf(p, seen.Seller), PlayerOf(p, seen.Buyer)
	err := troupe.Atomically(ctx, p,
		seller.StepCloseOffer(seen),
		seller.StepSwap(seen.Goods, seen.Price),
		buyer.StepSwap(seen.Price, seen.Goods))
	if _, refused := errors.AsType[*troupe.UserError](err); !refused {
		return err
	}
	// The buyer's step runs first. In a repeated request, it can refuse because
	// the buyer has already paid. A closed offer is then the true cause.
	return cmp.Or(troupe.Atomically(ctx, p, seller.StepCheckOffer(seen)), err)
}

// CheckOffer returns ErrNotFound unless the open offer has these terms.
//
//troupe:step
func (p *Player) CheckOffer(_ context.Context, o Offer) error {
	if p.Doc.Data.Offer != o {
		return ErrNotFound
	}
	return nil
}

// CloseOffer ends the open offer if it has these terms. An offer can therefore
// be accepted only once.
//
//troupe:step
func (p *Player) CloseOffer(ctx context.Context, o Offer) error {
	if err := p.CheckOffer(ctx, o); err != nil {
		return err
	}
	p.Doc.Data.Offer = Offer{}
	return nil
}

// Swap is one side of a trade.
//
//troupe:step
func (p *Player) Swap(_ context.Context, give, get Goods) error {
	if err := p.checkOwns(give); err != nil {
		return err // all other steps are rolled back
	}
	p.add(give.Item, -give.Count)
	p.add(get.Item, get.Count)
	return nil
}
