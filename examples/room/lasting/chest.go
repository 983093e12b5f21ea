// SPDX-License-Identifier: MIT

package lasting

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// ChestData is the persistent state of a chest.
type ChestData struct {
	Members []int64
	Bag     Bag
}

// Chest holds the goods that several players share.
type Chest struct {
	troupe.Actor
	Doc orm.Doc[ChestData]
}

// OnActivate loads the chest.
func (c *Chest) OnActivate(ctx context.Context) error { return c.Doc.Load(ctx, c) }

// Share replaces the members, and creates the chest if necessary.
//
//troupe:atomic
func (c *Chest) Share(_ context.Context, members []int64) error {
	c.Doc.Data.Members = members
	return nil
}

// Deposit moves goods into a chest.
//
//troupe:client
func (p *Player) Deposit(ctx context.Context, request, chest int64, g Goods) error {
	self := PlayerAt(p, p.Ref())
	return troupe.Atomically(ctx, p, self.StepOnce(request), self.StepSpend(g), ChestOf(p, chest).StepPut(p.ID(), g))
}

// Withdraw moves goods out of a chest.
//
//troupe:client
func (p *Player) Withdraw(ctx context.Context,
	request, chest int64, g Goods,
) error {
	self := PlayerAt(p, p.Ref())
	return troupe.Atomically(ctx, p,
		self.StepOnce(request), self.StepReceive(g),
		ChestOf(p, chest).StepTake(p.ID(), g))
}

// Put is the chest's side of Deposit.
//
//troupe:step
func (c *Chest) Put(_ context.Context, player int64, g Goods) error {
	if !slices.Contains(c.Doc.Data.Members, player) {
		return ErrNotYours
	}
	c.Doc.Data.Bag.add(g)
	return nil
}

// Take is the chest's side of Withdraw.
//
//troupe:step
func (c *Chest) Take(_ context.Context, player int64, g Goods) error {
	if !slices.Contains(c.Doc.Data.Members, player) {
		return ErrNotYours
	}
	return c.Doc.Data.Bag.take(g)
}
