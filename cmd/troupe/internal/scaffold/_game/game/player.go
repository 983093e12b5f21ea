// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

// PlayerData is a player's document. Changes are saved automatically, and fields with a live tag
// are synchronized to the player's page.
//
//troupe:live 1
type PlayerData struct {
	Gold   int64 `live:"owner"`
	Miners int64 `live:"owner"`
	Price  int64 `live:"owner"` // of the next miner
}

// ErrNotEnoughGold reaches the client with its code and text.
var ErrNotEnoughGold = &troupe.UserError{Code: 1, Text: "not enough gold"}

// Player is the actor of one player. It handles one message at a time, so it needs no locks.
type Player struct {
	troupe.Actor
	doc    orm.Doc[PlayerData]
	client gate.Presence // the player's session
	view   live.View     // synchronizes doc to that session
	mining bool          // the timer of mine is set
}

// OnActivate runs before the first message, and again after a restart.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	p.doc.Data.Price = price(p.doc.Data.Miners)
	return p.view.Show(p, &p.doc, live.Owner(&p.client))
}

// Session is called by the gateway when the client logs in, disconnects or reconnects.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error {
	err := p.client.Handle(p, e)
	if p.client.Online() && !p.mining {
		p.mining = true
		p.After(time.Second, p.mine)
	}
	return err
}

// Dig earns 1 gold. The directive allows clients to call it.
//
//troupe:client
func (p *Player) Dig(context.Context) error {
	p.doc.Data.Gold++
	return nil
}

// Hire buys a miner. It is atomic: its changes are saved before the reply, or rolled back after an error.
//
//troupe:client
//troupe:atomic
func (p *Player) Hire(context.Context) error {
	d := &p.doc.Data
	if d.Gold < d.Price {
		return ErrNotEnoughGold
	}
	d.Gold -= d.Price
	d.Miners++
	d.Price = price(d.Miners)
	return nil
}

// Erase is called when the player's account is deleted. Also remove the player from other actors here.
func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

// mine earns 1 gold per miner every second. It ends when the player is offline, so that the actor
// can leave memory.
func (p *Player) mine(context.Context) {
	if p.mining = p.client.Online(); p.mining {
		p.doc.Data.Gold += p.doc.Data.Miners
		p.After(time.Second, p.mine)
	}
}

// price returns the price of the next miner.
func price(miners int64) int64 { return 10 + 5*miners*miners }
