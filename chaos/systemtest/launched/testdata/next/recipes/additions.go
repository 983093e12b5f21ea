// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"slices"
	"time"
)

// Kill advances the daily quest.
func (p *Player) Kill(ctx context.Context) (int64, error) {
	p.resetIfDue()
	p.Doc.Data.Kills++
	return p.Doc.Data.Kills, p.Doc.Save(ctx)
}

// grantTickets grants a ticket for each day since the last reset.
func (p *Player) grantTickets(now time.Time) {
	d := &p.Doc.Data
	if d.NextReset.IsZero() {
		return
	}
	for due := d.NextReset; !due.After(now); due, _ = p.reset.Next(due) {
		d.Tickets++
	}
}

// Drink refills the stamina.
func (p *Player) Drink(context.Context) error {
	p.Doc.Data.StaminaAt = time.Time{}
	return nil
}

// recordOrder stores the time of an order, and drops the orders of earlier years.
func (p *Player) recordOrder(order string) {
	d := &p.Doc.Data
	d.OrderTimes = orEmpty(d.OrderTimes)
	d.OrderTimes[order] = time.Now()
	for old, at := range d.OrderTimes {
		if time.Since(at) > 365*24*time.Hour {
			delete(d.OrderTimes, old)
			delete(d.Orders, old)
			delete(d.Refunded, old)
			p.takeGranted(old)
		}
	}
}

// The rules of guilds that a test changes in a deploy.
var (
	foldCase        = func(name string) string { return name }
	needsInvitation bool
	paysOutBank     bool
)

// Fund adds to the bank, invites players, and returns the balance.
func (g *Guild) Fund(ctx context.Context, gold int64, invited []int64) (int64, error) {
	d := &g.doc.Data
	d.Gold += gold
	d.Invited = append(d.Invited, invited...)
	return d.Gold, g.doc.Save(ctx)
}

func (g *Guild) invites(player int64) bool {
	return !needsInvitation || slices.Contains(g.doc.Data.Invited, player)
}

func (g *Guild) payOutIfEnded(last int64) error {
	d := &g.doc.Data
	if !paysOutBank || len(d.Members) > 0 {
		return nil
	}
	bank := Goods{"gold", d.Gold}
	d.Gold = 0
	return PlayerOf(g, last).DurableReceive(bank)
}
