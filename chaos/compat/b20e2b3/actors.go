// SPDX-License-Identifier: MIT

package b20e2b3

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

// Gift is the argument of a durable message.
type Gift struct {
	From string
	Text string
	Gold int64
}

// Purchase is a durable event.
type Purchase struct {
	Buyer int64
	Item  string
}

// Slain is a chart event.
//
//troupe:event
type Slain struct{ Monster string }

// Account is the persistent state of a player. Clients see the tagged fields.
//
//troupe:live 1
type Account struct {
	Gold   int64            `live:"all"`
	Bag    map[string]int32 `live:"owner"`
	Notes  []string         `live:"owner"` // written by charts
	Gifts  []Gift           // in processing order
	Quests []flow.State
	Outbox orm.Outbox
}

// Summary is a copy of an Account.
type Summary struct {
	Gold   int64
	Notes  []string
	Gifts  []Gift
	Quests []string // names of the running charts
}

// Policy is a node service that decides whether a player accepts a gift. It is optional.
type Policy func(player int64, g Gift) error

// Player is a virtual actor with an outbox, chart runs and a client.
type Player struct {
	troupe.Actor
	doc    orm.Doc[Account]
	quests flow.Runs[Player]
	client gate.Presence
	view   live.View
}

// OnActivate loads the account, resumes its charts and starts state synchronization.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return errors.Join(p.quests.Start(p, &p.doc.Data.Quests), p.view.Show(p, &p.doc, live.Owner(&p.client)))
}

// Session receives session events from the gate.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Receive records a gift. It is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (p *Player) Receive(_ context.Context, g Gift) error {
	if check, ok := troupe.Service[Policy](p); ok {
		if err := check(p.ID(), g); err != nil {
			return err
		}
	}
	p.doc.Data.Gifts = append(p.doc.Data.Gifts, g)
	p.doc.Data.Gold += g.Gold
	return nil
}

// Give sends a gift as a durable message.
func (p *Player) Give(ctx context.Context, to int64, g Gift) error {
	if err := PlayerOf(p, to).DurableReceive(g); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// Schedule sets a reminder that delivers a gift.
func (p *Player) Schedule(ctx context.Context, to int64, g Gift, at time.Time) error {
	if err := PlayerOf(p, to).At(at).DurableReceive(g); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// Cancel withdraws the matching reminders and returns their number.
func (p *Player) Cancel(ctx context.Context, to int64, g Gift) (int, error) {
	n := PlayerOf(p, to).WithdrawReceive(g)
	return n, p.doc.Save(ctx)
}

// Accept starts a chart.
func (p *Player) Accept(ctx context.Context, chart string) error {
	if err := p.quests.Begin(chart); err != nil {
		return err
	}
	return p.doc.Save(ctx)
}

// Buy adds an item to the bag, publishes a Purchase and returns the item's new count.
//
//troupe:client
//troupe:max 256
func (p *Player) Buy(ctx context.Context, item string) (int32, error) {
	if err := troupe.PublishDurable(p, "purchase", Purchase{Buyer: p.ID(), Item: item}); err != nil {
		return 0, err
	}
	if p.doc.Data.Bag == nil {
		p.doc.Data.Bag = make(map[string]int32)
	}
	p.doc.Data.Bag[item]++
	return p.doc.Data.Bag[item], p.doc.Save(ctx)
}

// Slay passes a kill to the running charts. It requires a privileged client.
//
//troupe:client
//troupe:level 3
func (p *Player) Slay(ctx context.Context, monster string) error {
	p.quests.Tell(Slain{Monster: monster})
	return p.doc.Save(ctx)
}

// Show returns a copy of the account.
//
//troupe:client
func (p *Player) Show(context.Context) (Summary, error) {
	d := &p.doc.Data
	s := Summary{Gold: d.Gold, Notes: slices.Clone(d.Notes), Gifts: slices.Clone(d.Gifts)}
	for _, run := range d.Quests {
		s.Quests = append(s.Quests, run.Chart)
	}
	return s, nil
}

// Travel places the player in a zone.
//
//troupe:client
func (p *Player) Travel(ctx context.Context, zone int64, x, y float32) error {
	return ZoneOf(p, zone).Enter(ctx, p.client.Viewer(p), x, y)
}

// note appends a line to the player's notes.
//
//troupe:chart
func (p *Player) note(text string) { p.doc.Data.Notes = append(p.doc.Data.Notes, text) }

// pay rewards the player.
//
//troupe:chart
//troupe:param bonus =0 0..100 added to gold
func (p *Player) pay(gold, bonus int64) { p.doc.Data.Gold += gold + bonus }

// Creature is a value in a zone.
//
//troupe:live 2 space
type Creature struct {
	Pos [2]float32 `live:"all,step=1/32,pack=16"`
	HP  int32      `live:"all"`
}

// Zone is an area of interest without persistent state.
type Zone struct {
	troupe.Actor
	space live.Space[Creature]
}

// OnActivate opens the space and starts its ticks.
func (z *Zone) OnActivate(context.Context) error {
	place := func(c *Creature) (x, y float32) { return c.Pos[0], c.Pos[1] }
	if err := z.space.Open(z, live.Grid{Size: 1280, Cell: 160}, place); err != nil {
		return err
	}
	_, err := z.Every(50*time.Millisecond, func(context.Context) { z.space.Tick() })
	return err
}

// Enter adds a creature and shows its surroundings to the viewer.
func (z *Zone) Enter(_ context.Context, who gate.Viewer, x, y float32) error {
	z.space.Watch(z.space.Add(&Creature{Pos: [2]float32{x, y}, HP: 100}), who)
	return nil
}
