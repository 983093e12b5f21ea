// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"slices"
)

// Goods is an amount of gold, or a number of items of one type.
type Goods struct {
	Item  string // "gold" stands for the field Gold
	Count int64
}

func (g Goods) valid() bool {
	return g.Count > 0 && g.Item != "" && len(g.Item) <= 64
}

// add changes the player's gold or items. A negative count removes them.
func (p *Player) add(item string, count int64) {
	d := &p.Doc.Data
	if item == "gold" {
		d.Gold += count
		return
	}
	d.Items = orEmpty(d.Items)
	d.Items[item] += count
}

// checkOwns returns an error unless the player has the goods.
func (p *Player) checkOwns(g Goods) error {
	d := &p.Doc.Data
	switch {
	case g.Item == "gold" && d.Gold < g.Count:
		return ErrNotEnoughGold
	case g.Item != "gold" && d.Items[g.Item] < g.Count:
		return ErrNotEnough
	}
	return nil
}

// Grant adds goods, and creates the player if necessary. Clients must not be
// able to call it.
//
//troupe:durable
func (p *Player) Grant(_ context.Context, g Goods) error {
	p.add(g.Item, g.Count)
	return nil
}

// Receive is Grant for goods from another actor. It does not create the player.
//
//troupe:durable
//troupe:existing
func (p *Player) Receive(ctx context.Context, g Goods) error {
	return p.Grant(ctx, g)
}

// spend removes valid goods, or none, and sends a durable message. Both are
// saved together, or neither is.
func (p *Player) spend(ctx context.Context, g Goods, send func() error) error {
	if err := p.checkOwns(g); err != nil {
		return err
	}
	if err := send(); err != nil {
		return err // nothing has changed
	}
	if g.Count > 0 {
		p.add(g.Item, -g.Count)
	}
	return p.Doc.Save(ctx)
}

// once runs do, unless one of the last 100 successful requests had this ID.
// Call it in an atomic handler, which saves the ID together with the changes.
func (p *Player) once(request string, do func() error) error {
	d := &p.Doc.Data
	if request == "" || len(request) > 64 {
		return ErrInvalid
	}
	if slices.Contains(d.Requests, request) {
		return nil
	}
	if err := do(); err != nil {
		return err
	}
	d.Requests = append(d.Requests[max(0, len(d.Requests)-99):], request)
	return nil
}

func orEmpty[K comparable, V any](m map[K]V) map[K]V {
	if m == nil {
		return map[K]V{}
	}
	return m
}
