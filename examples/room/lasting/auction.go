// SPDX-License-Identifier: MIT

package lasting

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	pageSize    = 50
	minDuration = time.Minute
	maxDuration = 72 * time.Hour
)

// Offer is what a seller chooses.
type Offer struct {
	Goods          Goods
	MinBid, Buyout int64 // in gold
	Duration       time.Duration
}

func (o Offer) valid() bool {
	return o.MinBid > 0 && o.Buyout >= o.MinBid && o.Duration >= minDuration && o.Duration <= maxDuration
}

// LotData is the persistent state of a lot.
type LotData struct {
	Offer       Offer
	Seller      int64  `orm:"index"`
	Shelf       string `orm:"index"` // item/buyout/key; empty once sold
	Ends        time.Time
	Bidder, Bid int64
	Outbox      orm.Outbox
}

// Lot is one auction. It holds the goods and the highest bid.
type Lot struct {
	troupe.Actor
	Doc orm.Doc[LotData]
}

// OnActivate loads the lot.
func (l *Lot) OnActivate(ctx context.Context) error { return l.Doc.Load(ctx, l) }

// Sell lists a lot.
//
//troupe:client
//troupe:atomic
func (p *Player) Sell(ctx context.Context, request int64, o Offer) error {
	if !o.valid() {
		return ErrInvalid
	}
	if err := p.Once(ctx, request); err != nil {
		return err
	}
	if err := p.Spend(ctx, o.Goods); err != nil {
		return err
	}
	return LotNamed(p, fmt.Sprint(p.ID(), "-", request)).DurableOpen(p.ID(), o)
}

// Open begins the auction.
//
//troupe:durable
func (l *Lot) Open(_ context.Context, seller int64, o Offer) error {
	d := &l.Doc.Data
	d.Offer, d.Seller, d.Ends = o, seller, time.Now().Add(o.Duration)
	d.Shelf = fmt.Sprintf("%s/%019d/%s", o.Goods.Item, o.Buyout, l.Key())
	return LotAt(l, l.Ref()).At(d.Ends).DurableClose()
}

// Bid pays a bid into a lot. A bid of the buyout price buys the lot at once.
//
//troupe:client
//troupe:max 256
func (p *Player) Bid(ctx context.Context, lot string, price int64) error {
	return troupe.Atomically(ctx, p,
		PlayerAt(p, p.Ref()).StepSpend(gold(price)),
		LotNamed(p, lot).StepRaise(p.ID(), price))
}

// Raise is the lot's side of Bid.
//
//troupe:step
func (l *Lot) Raise(_ context.Context, bidder, price int64) error {
	d, self := &l.Doc.Data, LotAt(l, l.Ref())
	switch {
	case d.Shelf == "" || !time.Now().Before(d.Ends):
		return ErrClosed
	case price <= d.Bid || price < d.Offer.MinBid || price > d.Offer.Buyout:
		return ErrPrice
	case d.Bid > 0:
		err := PlayerOf(l, d.Bidder).DurableReceive(gold(d.Bid))
		if err != nil {
			return err
		}
	}
	d.Bidder, d.Bid = bidder, price
	if price < d.Offer.Buyout {
		return nil
	}
	d.Shelf = ""
	if self.WithdrawClose() == 0 { // the reminder has already fired
		return nil
	}
	return self.DurableClose()
}

// Close pays both sides, or returns the goods, and deletes the lot.
//
//troupe:durable
func (l *Lot) Close(ctx context.Context) error {
	d, receiver := &l.Doc.Data, l.Doc.Data.Seller
	if d.Bid > 0 {
		receiver = d.Bidder
		err := PlayerOf(l, d.Seller).DurableReceive(gold(d.Bid))
		if err != nil {
			return err
		}
	}
	if err := PlayerOf(l, receiver).DurableReceive(d.Offer.Goods); err != nil {
		return err
	}
	return l.Doc.Delete(ctx) // the messages are saved with the deletion
}

// Listing is a lot in the results of a search.
type Listing struct {
	Key, Shelf string
	Offer      Offer
	Bid        int64
	Ends       time.Time
}

// Browse returns a page of an item's lots, the lowest buyout first.
// For the next page, pass the Shelf of the last lot as after.
//
//troupe:client
//troupe:max 1024
func (p *Player) Browse(ctx context.Context,
	item, after string,
) (lots []Listing, err error) {
	db, _ := troupe.Service[*orm.DB](p)
	page, err := orm.Find[LotData](ctx, db,
		orm.Where("Shelf", orm.Gt, max(after, item+"/")),
		orm.Where("Shelf", orm.Lt, item+"/:"), // ':' follows the digits
		orm.OrderBy("Shelf"), orm.Limit(pageSize))
	for _, lot := range page.Items {
		d, key := lot.Data, lot.Ref.Name
		lots = append(lots, Listing{key, d.Shelf, d.Offer, d.Bid, d.Ends})
	}
	return lots, err
}
