// SPDX-License-Identifier: MIT

package game

import "context"

// addGain runs in Options.Result, so it applies each gain exactly once (G8).
func (p *Player) addGain(g Gain) {
	d := &p.Doc.Data
	before, _ := levelOf(d.XP)
	d.XP += g.XP
	d.book(g.Gold, 0, 0)
	for _, item := range g.Items {
		d.book(0, item, 1)
		p.announceItem(p.content.Tables().Items[item].Name)
	}
	if len(g.Slain) > 0 {
		d.Slain = append(d.Slain, g.Slain...)
		p.After(0, p.tellKills)
	}
	if after, _ := levelOf(d.XP); after != before {
		p.notice("You have reached a new level!")
	}
}

// announceItem tells the client of an item that was added to the bag.
func (p *Player) announceItem(what string) { p.notice("You got: " + what) }

// Use consumes one potion or other food. The change of the bag leads to
// sendStats.
//
//troupe:client
//troupe:atomic
func (p *Player) Use(_ context.Context, item int32) error {
	d := &p.Doc.Data
	it, ok := p.content.Tables().Items[item]
	if !ok || it.Heal == 0 || d.Bag[item] < 1 {
		return ErrNoItem
	}
	d.book(0, item, -1)
	d.Drunk += int64(it.Heal)
	return nil
}

// sendStats runs after each change of the bag or the level, and in touch.
func (p *Player) sendStats(context.Context) {
	if at := &p.Doc.Data.At; at.Playing {
		_ = LineNamed(p, at.Room).SendEquip(p.ID(), p.stats())
	}
}

// stats adds up the level and the gear in the bag.
func (p *Player) stats() Stats {
	d, items := &p.Doc.Data, p.content.Tables().Items
	level, _ := levelOf(d.XP)
	s := Stats{Level: level, MaxHP: p.maxHP(), Attack: 8 + level, Drunk: d.Drunk}
	for item := range d.Bag {
		s.Attack += items[item].Attack
		s.Defense += items[item].Defense
	}
	return s
}
