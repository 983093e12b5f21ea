// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"fmt"
	"sort"
	"time"
)

// Buy buys from the shop, and saves before it replies (G1). The client chooses number. A repeated number
// returns the first receipt (G2), so a client can safely retry after an unknown outcome.
//
// price is the Ware.Price that the player has seen, or 0 to accept any. Buy returns ErrPrice if it has changed.
//
//troupe:client
//troupe:max 64
func (p *Player) Buy(ctx context.Context, item, count int32, number, price int64) (Receipt, error) {
	d := &p.Doc.Data
	for _, r := range d.Purchases {
		if r.Number == number {
			return r, p.Doc.Save(ctx) // the first call may have failed to save
		}
	}
	receipt, err := p.buy(item, count, number, price)
	if err != nil {
		return Receipt{}, err
	}
	p.quests.Tell(Did{Buy})
	if err := p.Doc.Save(ctx); err != nil {
		return Receipt{}, err
	}
	return receipt, nil
}

// buy changes the document.
func (p *Player) buy(item, count int32, number, price int64) (Receipt, error) {
	d := &p.Doc.Data
	t := p.content.Tables()
	for _, ware := range t.Shop {
		if ware.ID != item {
			continue
		}
		cost := ware.Price * int64(count)
		switch {
		case count < 1 || count > 99:
			return Receipt{}, ErrCount
		case price != 0 && price != ware.Price:
			return Receipt{}, ErrPrice
		case d.Gold < cost:
			return Receipt{}, ErrPoor
		case d.Bag[item]+count > maxStack:
			return Receipt{}, ErrFull
		}
		p.Doc.Because(fmt.Sprint("purchase ", number))
		d.book(-cost, item, count)
		d.Bought++
		r := Receipt{Number: number, Item: item, Count: count, Price: cost, Gold: d.Gold, At: time.Now().UTC()}
		if len(d.Purchases) >= keepPurchases {
			d.Purchases = append(d.Purchases[:0:0], d.Purchases[len(d.Purchases)-keepPurchases+1:]...)
		}
		d.Purchases = append(d.Purchases, r)
		return r, nil
	}
	return Receipt{}, ErrNoItem
}

// Sell sells items at half their price and returns the player's gold. A repeated number has no effect (G2).
// price is as for Buy.
//
//troupe:client
func (p *Player) Sell(ctx context.Context, item, count int32, number, price int64) (int64, error) {
	d := &p.Doc.Data
	if d.hasRequest(number) {
		return d.Gold, p.Doc.Save(ctx) // the first call may have failed to save
	}
	it, ok := p.content.Tables().Items[item]
	switch {
	case !ok:
		return 0, ErrNoItem
	case count < 1:
		return 0, ErrCount
	case d.Bag[item] < count:
		return 0, ErrNoItem
	case price != 0 && price != it.Price:
		return 0, ErrPrice
	}
	d.book(it.Price/2*int64(count), item, -count)
	d.addRequest(number)
	if err := p.Doc.Save(ctx); err != nil {
		return 0, err
	}
	return d.Gold, nil
}

// Wares lists the items of the game.
//
//troupe:client
func (p *Player) Wares(context.Context) ([]Ware, error) {
	t := p.content.Tables()
	var wares []Ware
	sold := map[int32]bool{}
	for _, it := range t.Shop {
		sold[it.ID] = true
	}
	for _, it := range t.Items {
		wares = append(wares, Ware{
			Item: it.ID, Name: it.Name, Icon: it.Icon, Price: it.Price,
			Heal: it.Heal, Attack: it.Attack, Defense: it.Defense, Sold: sold[it.ID],
		})
	}
	sort.Slice(wares, func(i, j int) bool { return wares[i].Item < wares[j].Item })
	return wares, nil
}

func (p *Player) bag() []Stack {
	stacks := make([]Stack, 0, len(p.Doc.Data.Bag))
	for item, count := range p.Doc.Data.Bag {
		stacks = append(stacks, Stack{Item: item, Count: count})
	}
	sort.Slice(stacks, func(i, j int) bool { return stacks[i].Item < stacks[j].Item })
	return stacks
}

// Grant lets a game master add or remove gold and items. It saves before it replies.
//
//troupe:system
func (p *Player) Grant(ctx context.Context, gold int64, item, count int32) (int64, error) {
	d := &p.Doc.Data
	if d.Name == "" {
		return 0, ErrNobody
	}
	d.book(max(gold, -d.Gold), 0, 0)
	if _, ok := p.content.Tables().Items[item]; ok && count > 0 {
		d.book(0, item, min(count, maxStack))
	}
	if err := p.Doc.Save(ctx); err != nil {
		return 0, err
	}
	p.announceItem("a gift")
	return d.Gold, nil
}
