// SPDX-License-Identifier: MIT

// Package recipes has the code of the manual's recipes: items, daily reset, stamina and offline earnings, mail,
// trading, friends, guilds and payments. It is meant to be copied, not imported.
//
// Copy each file that a guide names into the tutorial's game; see docs/start/tutorial.md. Do not copy player.go
// and errors.go: they stand in for that game's files, so that the recipes can be tested without a gateway.
package recipes

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Kinds returns the kinds to register on every node.
func Kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player"),
		troupe.Virtual[Inbox]("inbox"),
		troupe.Virtual[Guild]("guild"),
		troupe.Stub[Online]("online", troupe.Shards(8)),
	}
}

// Documents returns the document types for orm.Open.
func Documents() []*orm.Type {
	return []*orm.Type{
		orm.Document[PlayerData]("player"),
		orm.Document[InboxData]("inbox"),
		orm.Document[GuildData]("guild", orm.ShortLived()),
	}
}

// PlayerData is the persistent state of a player.
type PlayerData struct {
	Gold   int64
	Miners int64
	Price  int64 // of the next miner

	Items       map[string]int64 // counts by name
	Requests    []string         // repeated requests
	NextReset   time.Time        // daily reset
	Claimed     bool             // daily reset
	Stamina     int64            // stamina
	StaminaAt   time.Time        // stamina
	StaminaFull time.Time        // stamina, only in older documents
	MinedUntil  time.Time        // offline earnings
	BegunMinute time.Duration    // offline earnings
	Unclaimed   int64            // offline earnings
	Trades      int64            // trading
	Offer       Offer            // trading
	Received    Offer            // trading
	Added       map[int64]bool   // friends
	AddedBy     map[int64]bool   // friends
	Guild       string           // guilds
	Orders      map[string]bool  // payments
	Refunded    map[string]bool  // payments
	Outbox      orm.Outbox       // needed to send and receive durable messages

	Granted map[string]map[string]int64 // payments: counts by item and orderHash
}

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	Doc   orm.Doc[PlayerData]
	reset troupe.CronSchedule
	beat  troupe.Timer
}

// OnActivate loads the player. It changes nothing for an unknown id, because any client can name one.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.Doc.Load(ctx, p); err != nil {
		return err
	}
	d := &p.Doc.Data
	d.Gold += d.Items["gold"] // older documents have the gold among the items
	delete(d.Items, "gold")
	p.convertStamina()
	p.regainStamina()
	return p.startDailyReset()
}

// convertStamina converts an older document, which has only the time at which the stamina is full.
func (p *Player) convertStamina() {
	const oldMax, oldEvery = 20, 5 * time.Minute // the settings with which the game has stored StaminaFull
	d := &p.Doc.Data
	if wait := min(time.Until(d.StaminaFull), oldMax*oldEvery); wait > 0 {
		regained := oldMax*oldEvery - wait
		d.Stamina = int64(regained / oldEvery)
		d.StaminaAt = time.Now().Add(-(regained % oldEvery))
	}
	d.StaminaFull = time.Time{}
}

// Create stands in for a login, which stores a new player.
func (p *Player) Create(ctx context.Context) error {
	p.resetIfDue()
	p.earnOffline()
	return p.Doc.Save(ctx)
}

// Erase deletes the player. Package account calls it, and repeats it after an error.
func (p *Player) Erase(ctx context.Context) error {
	if err := p.LeaveGuild(ctx); err != nil {
		return err
	}
	if err := p.leaveFriends(ctx); err != nil {
		return err
	}
	if err := InboxOf(p, p.ID()).DurableErase(); err != nil {
		return err
	}
	return p.Doc.Delete(ctx) // the messages are saved with the deletion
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
	d := &p.Doc.Data
	return Status{Gold: d.Gold, Swords: d.Items["sword"], Claimed: d.Claimed}, nil
}
