// SPDX-License-Identifier: MIT

// Package recipes has the code of the manual's recipes: daily reset, mail with attachments, trading,
// friends and payments. It is meant to be copied, not imported.
package recipes

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Errors that players can get.
var (
	ErrNotEnough = &troupe.UserError{Code: 1, Text: "not enough items"}
	ErrInvalid   = &troupe.UserError{Code: 2, Text: "invalid request"}
	ErrClaimed   = &troupe.UserError{Code: 3, Text: "already claimed today"}
	ErrNotFound  = &troupe.UserError{Code: 4, Text: "not found"}
	ErrFull      = &troupe.UserError{Code: 5, Text: "the list is full"}
)

// Kinds returns the kinds to register on every node.
func Kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player"),
		troupe.Virtual[Inbox]("inbox"),
		troupe.Stub[Online]("online", troupe.Shards(8)),
	}
}

// Documents returns the document types for orm.Open.
func Documents() []*orm.Type {
	return []*orm.Type{
		orm.Document[PlayerData]("player"),
		orm.Document[InboxData]("inbox"),
	}
}

// PlayerData is the persistent state of a player.
type PlayerData struct {
	Items     map[string]int64 // counts by name; gold is an item
	NextReset time.Time        // daily reset
	Claimed   bool             // daily reset
	Trades    int64            // trading
	Offer     Offer            // trading
	Added     map[int64]bool   // friends
	AddedBy   map[int64]bool   // friends
	Orders    map[string]bool  // payments
	Refunded  map[string]bool  // payments
	Outbox    orm.Outbox       // needed to send and receive durable messages
}

// Goods is a number of items of one type.
type Goods struct {
	Item  string
	Count int64
}

func (g Goods) valid() bool { return g.Count > 0 && len(g.Item) <= 64 }

// Grant adds goods to the player's items, and creates the player if necessary.
// Clients must not be able to call it.
//
//troupe:durable
func (p *Player) Grant(_ context.Context, g Goods) error {
	p.data().Items[g.Item] += g.Count
	return nil
}

// Receive is Grant for goods from another actor. It does not create the player.
//
//troupe:durable
//troupe:existing
func (p *Player) Receive(ctx context.Context, g Goods) error {
	return p.Grant(ctx, g)
}

// pay removes valid goods, or none, and sends a durable message. Both are saved
// together, or neither is.
func (p *Player) pay(ctx context.Context, g Goods, send func() error) error {
	d := p.data()
	if d.Items[g.Item] < g.Count {
		return ErrNotEnough
	}
	if err := send(); err != nil {
		return err // nothing has changed
	}
	if g.Count > 0 {
		d.Items[g.Item] -= g.Count
	}
	return p.doc.Save(ctx)
}

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	doc   orm.Doc[PlayerData]
	reset troupe.CronSchedule
	beat  troupe.Timer
}

// OnActivate loads the player. It changes nothing for an unknown id, because any client can name one.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.startDailyReset()
}

// data returns the player's state for a change, and creates the player if
// necessary. A handler that another player can cause needs //troupe:existing.
func (p *Player) data() *PlayerData {
	d := &p.doc.Data
	d.Items = orEmpty(d.Items)
	d.Added, d.AddedBy = orEmpty(d.Added), orEmpty(d.AddedBy)
	d.Orders, d.Refunded = orEmpty(d.Orders), orEmpty(d.Refunded)
	return d
}

func orEmpty[K comparable, V any](m map[K]V) map[K]V {
	if m == nil {
		return map[K]V{}
	}
	return m
}

// Create stores a player who has not changed anything yet, so that it can receive mail, friend requests and payments.
func (p *Player) Create(ctx context.Context) error {
	p.data()
	return p.doc.Save(ctx)
}

// Erase deletes the player. Package account calls it, and repeats it after an
// error.
func (p *Player) Erase(ctx context.Context) error {
	if err := p.leaveFriends(ctx); err != nil {
		return err
	}
	if err := InboxOf(p, p.ID()).DurableErase(); err != nil {
		return err
	}
	return p.doc.Delete(ctx) // the messages are saved with the deletion
}

// Status is what a player's client shows.
type Status struct {
	Gold, Swords int64
	Claimed      bool
}

// Status returns the player's state.
//
//troupe:client
func (p *Player) Status(context.Context) (Status, error) {
	d := &p.doc.Data
	return Status{Gold: d.Items["gold"], Swords: d.Items["sword"], Claimed: d.Claimed}, nil
}
