// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Card is a unique item.
type Card struct {
	UID   int64 `orm:"item"`
	Name  string
	Level int32
}

// PlayerData is the document of a player.
type PlayerData struct {
	Name  string
	Gold  int64  `orm:"history"`
	Cards []Card `orm:"history"`
}

// Lot is a card for sale.
type Lot struct {
	Card   Card
	Seller int64
	Price  int64
}

// AuctionData is the document of the auction house.
type AuctionData struct {
	Lots map[int64]Lot `orm:"history"`
}

var (
	errPoor = &troupe.UserError{Code: 1, Text: "not enough gold"}
	errGone = &troupe.UserError{Code: 2, Text: "no such card"}
)

// Player owns gold and cards.
type Player struct {
	troupe.Actor
	doc orm.Doc[PlayerData]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Rename sets the player's name, which has no history.
//
//troupe:nohistory
func (p *Player) Rename(_ context.Context, name string) error {
	p.doc.Data.Name = name
	return nil
}

// Earn adds gold.
func (p *Player) Earn(ctx context.Context, gold int64, reason string) error {
	p.doc.Because(reason)
	p.doc.Data.Gold += gold
	return p.doc.Save(ctx)
}

// Draw adds a card. It trusts its caller that the card is new.
func (p *Player) Draw(ctx context.Context, uid int64, name string) error {
	p.doc.Data.Cards = append(p.doc.Data.Cards, Card{UID: uid, Name: name, Level: 1})
	return p.doc.Save(ctx)
}

// Give removes a card.
//
//troupe:step
func (p *Player) Give(_ context.Context, card Card) error {
	i := slices.Index(p.doc.Data.Cards, card)
	if i < 0 {
		return errGone
	}
	p.doc.Data.Cards = slices.Delete(p.doc.Data.Cards, i, i+1)
	return nil
}

// Settle books the buyer's or the seller's side of a sale.
//
//troupe:step
func (p *Player) Settle(_ context.Context, lot Lot) error {
	p.doc.Because(fmt.Sprintf("auction: sold for %d", lot.Price))
	d := &p.doc.Data
	switch {
	case lot.Seller == p.ID():
		d.Gold += lot.Price
	case d.Gold < lot.Price:
		return errPoor
	default:
		d.Gold, d.Cards = d.Gold-lot.Price, append(d.Cards, lot.Card)
	}
	return nil
}

// Auction holds the cards that are for sale.
type Auction struct {
	troupe.Actor
	doc orm.Doc[AuctionData]
}

// OnActivate loads the lots.
func (a *Auction) OnActivate(ctx context.Context) error {
	err := a.doc.Load(ctx, a)
	if a.doc.Data.Lots == nil {
		a.doc.Data.Lots = make(map[int64]Lot)
	}
	return err
}

// Open adds a lot.
//
//troupe:step
func (a *Auction) Open(_ context.Context, lot Lot) error {
	a.doc.Data.Lots[lot.Card.UID] = lot
	return nil
}

// Close removes a lot that is sold.
//
//troupe:step
func (a *Auction) Close(_ context.Context, lot Lot) error {
	if a.doc.Data.Lots[lot.Card.UID] != lot {
		return errGone
	}
	delete(a.doc.Data.Lots, lot.Card.UID)
	return nil
}
