// SPDX-License-Identifier: MIT

package lasting

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Goods is an amount of one item, such as gold.
type Goods struct {
	Item  string
	Count int64
}

func gold(count int64) Goods { return Goods{"gold", count} }

// Bag has counts by item.
type Bag map[string]int64

func (b *Bag) add(g Goods) {
	if *b == nil {
		*b = Bag{}
	}
	(*b)[g.Item] += g.Count
}

// take refuses a count below 1, so it also checks a client's goods.
func (b *Bag) take(g Goods) error {
	if g.Count < 1 || (*b)[g.Item] < g.Count {
		return ErrNotEnough
	}
	(*b)[g.Item] -= g.Count
	return nil
}

// PlayerData is the persistent state of a player.
type PlayerData struct {
	Bag      Bag
	Requests int64 // the number of the last request that has taken effect
	Outbox   orm.Outbox
}

// Player stands in for the game's player, which embeds room.Player.
type Player struct {
	troupe.Actor
	Doc orm.Doc[PlayerData]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error { return p.Doc.Load(ctx, p) }

// Grant adds goods, and creates the player if necessary.
//
//troupe:atomic
func (p *Player) Grant(ctx context.Context, g Goods) error { return p.Receive(ctx, g) }

// Spend removes goods.
//
//troupe:step
func (p *Player) Spend(_ context.Context, g Goods) error {
	return p.Doc.Data.Bag.take(g)
}

// Receive adds goods.
//
//troupe:step
//troupe:durable
func (p *Player) Receive(_ context.Context, g Goods) error {
	p.Doc.Data.Bag.add(g)
	return nil
}

// Once refuses a repeated request. The client sends Requests+1.
//
//troupe:step
func (p *Player) Once(_ context.Context, request int64) error {
	if request != p.Doc.Data.Requests+1 {
		return ErrDone
	}
	p.Doc.Data.Requests = request
	return nil
}

// Requests returns the number of the last request that has taken effect.
//
//troupe:client
func (p *Player) Requests(context.Context) (int64, error) { return p.Doc.Data.Requests, nil }
