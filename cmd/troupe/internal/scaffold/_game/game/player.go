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
// are synchronized to the player's page. The directive numbers this type for clients.
//
//troupe:live 1
type PlayerData struct {
	Gold   int64 `live:"owner"`
	Miners int64 `live:"owner"`
	Price  int64 `live:"owner"` // of the next miner

	// The manual's guides use these fields. Add yours below them: clients know a field by its position.
	Name     string           `live:"all"`
	Items    map[string]int64 `live:"owner"` // counts by name
	Requests []string         // the IDs of recent requests
	Outbox   orm.Outbox       // for durable messages
}

// Player is the actor of one player. It handles one message at a time, so it needs no locks.
type Player struct {
	troupe.Actor
	Doc    orm.Doc[PlayerData]
	Client gate.Presence // the player's session
	View   live.View     // sends Doc to Client

	mining bool // the timer of mine is set
}

// OnActivate runs before the first message, and again after a restart. It also runs for an ID
// that no player has, so it leaves the document unchanged.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.Doc.Load(ctx, p); err != nil {
		return err
	}
	return p.View.Show(p, &p.Doc, live.Owner(&p.Client))
}

// Session is called by the gateway when the client logs in, disconnects or reconnects.
func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
	err := p.Client.Handle(p, e)
	if p.Client.Online() {
		p.Doc.Data.Price = price(p.Doc.Data.Miners) // the first change stores a new player
		p.startMining()
	}
	return err
}

// Dig earns 1 gold. The directive allows clients to call it.
//
//troupe:client
func (p *Player) Dig(context.Context) error {
	p.Doc.Data.Gold++
	return nil
}

// Hire buys a miner. It is atomic: its changes are saved before the reply, or rolled back after an error.
//
//troupe:client
//troupe:atomic
func (p *Player) Hire(context.Context) error {
	d := &p.Doc.Data
	if d.Gold < price(d.Miners) {
		return ErrNotEnoughGold
	}
	d.Gold -= price(d.Miners)
	d.Miners++
	d.Price = price(d.Miners)
	return nil
}

// MyID returns the ID by which other players name this player.
//
//troupe:client
func (p *Player) MyID(context.Context) (int64, error) { return p.ID(), nil }

// Erase is called when the player's account is deleted. Also remove the player from other actors here.
func (p *Player) Erase(ctx context.Context) error {
	return p.Doc.Delete(ctx)
}

func (p *Player) startMining() {
	if !p.mining {
		p.mining = true
		p.After(time.Second, p.mine)
	}
}

// mine earns 1 gold per miner every second. It ends when the player is offline, so that the actor
// can leave memory.
func (p *Player) mine(context.Context) {
	p.mining = false
	if p.Client.Online() {
		p.Doc.Data.Gold += p.Doc.Data.Miners
		p.startMining()
	}
}

// price returns the price of the next miner.
func price(miners int64) int64 { return 10 + 5*miners*miners }
