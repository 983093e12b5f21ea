// SPDX-License-Identifier: MIT

package actors

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

const (
	shopPrice  = 10
	tradePrice = 7
)

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	Gold  int64            `live:"owner" orm:"history"`
	Items map[string]int64 `live:"owner" orm:"history"`
}

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	doc    orm.Doc[PlayerData]
	client gate.Presence
	view   live.View
	room   int64 // 0 outside of a room
	seat   int32
}

// OnActivate loads the player, and gives a new one the starting goods.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	if p.doc.Data.Items == nil {
		p.doc.Data = PlayerData{Gold: 1_000_000, Items: map[string]int64{"sword": 100_000}}
	}
	return p.view.Show(p, &p.doc, live.Owner(&p.client))
}

// Session is called by the gateway when the client logs in, disconnects or reconnects.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error {
	err := p.client.Handle(p, e)
	switch {
	case err != nil || p.room == 0:
		return err
	case e.Change.Renews():
		return p.enterRoom()
	case p.client.Session().IsZero():
		return p.leaveRoom()
	}
	return nil
}

// Erase is called when the player's account is deleted.
func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

// Ping is the argument and the result of Echo.
type Ping struct {
	N    int32
	X, Y float32
	Text string
}

// Echo returns its argument.
//
//troupe:client
func (p *Player) Echo(_ context.Context, ping Ping) (Ping, error) { return ping, nil }

// Wallet is what a player has after a purchase or a trade.
type Wallet struct{ Gold, Swords int64 }

func (p *Player) wallet() Wallet { return Wallet{p.doc.Data.Gold, p.doc.Data.Items["sword"]} }

// Buy buys a sword. The purchase and its history entry are in the database before the reply.
//
//troupe:client
func (p *Player) Buy(ctx context.Context) (Wallet, error) {
	if err := p.Swap(ctx, -shopPrice, 1); err != nil {
		return Wallet{}, err
	}
	p.doc.Because("shop")
	err := p.doc.Save(ctx)
	return p.wallet(), err
}

// Trade buys a sword from another player. A real game would first need the seller's offer.
//
//troupe:client
func (p *Player) Trade(ctx context.Context, seller int64) (Wallet, error) {
	err := troupe.Atomically(ctx, p, PlayerOf(p, seller).StepSwap(tradePrice, -1), PlayerOf(p, p.ID()).StepSwap(-tradePrice, 1))
	return p.wallet(), err
}

// Swap adds gold and swords, either of which may be negative.
//
//troupe:step
func (p *Player) Swap(_ context.Context, gold, swords int64) error {
	d := &p.doc.Data
	if d.Gold+gold < 0 || d.Items["sword"]+swords < 0 {
		return ErrNotEnough
	}
	d.Gold += gold
	d.Items["sword"] += swords
	return nil
}
