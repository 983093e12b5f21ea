// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/table"
)

// The refusals of steps.
var (
	ErrNotEnough = &troupe.UserError{Code: 1, Text: "not enough gold"}
	ErrDone      = &troupe.UserError{Code: 2, Text: "the payment has been made"}
)

// Policy is a node service that decides whether a player accepts mail.
type Policy func(text string) error

// Account is the persistent state of a player.
type Account struct {
	Gold     int64 `orm:"index"`
	Receipts []int64
	Mail     []string // in processing order
	Outbox   orm.Outbox
}

// Summary is a copy of an Account.
type Summary struct {
	Gold int64
	Mail []string
}

// Player is a virtual actor with a string key, steps, an outbox and a client.
type Player struct {
	troupe.Actor
	doc    orm.Doc[Account]
	client gate.Presence
}

// OnActivate loads the account.
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Session receives session events from the gate.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Add changes the balance, which must not become negative.
//
//troupe:step
func (p *Player) Add(_ context.Context, gold int64) error {
	if p.doc.Data.Gold+gold < 0 {
		return ErrNotEnough
	}
	p.doc.Data.Gold += gold
	return nil
}

// Record refuses a payment that has been made. Otherwise it sends mail with the commit.
//
//troupe:step
func (p *Player) Record(_ context.Context, receipt int64, to, text string) error {
	if slices.Contains(p.doc.Data.Receipts, receipt) {
		return ErrDone
	}
	p.doc.Data.Receipts = append(p.doc.Data.Receipts, receipt)
	return PlayerNamed(p, to).DurableReceive(text)
}

// Pay transfers gold to another player, and 1 gold to the guild, once for each receipt.
//
//troupe:client
func (p *Player) Pay(ctx context.Context, receipt int64, to string, gold int64, text string) error {
	self := PlayerNamed(p, p.Ref().Name)
	return troupe.Atomically(ctx, p,
		self.StepRecord(receipt, to, text), self.StepAdd(-gold-1), PlayerNamed(p, to).StepAdd(gold), GuildOf(p, 1).StepDeposit(1))
}

// Receive records mail. It is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (p *Player) Receive(_ context.Context, text string) error {
	if check, ok := troupe.Service[Policy](p); ok {
		if err := check(text); err != nil {
			return err
		}
	}
	p.doc.Data.Mail = append(p.doc.Data.Mail, text)
	return nil
}

// Show returns a copy of the account.
//
//troupe:client
func (p *Player) Show(context.Context) (Summary, error) {
	return Summary{Gold: p.doc.Data.Gold, Mail: slices.Clone(p.doc.Data.Mail)}, nil
}

// Items returns the table Items in the version that this player has.
//
//troupe:client
func (p *Player) Items(context.Context) (string, error) {
	tables, _ := troupe.Service[*table.Set[Tables]](p)
	_, data := tables.ClientJSON(p)
	return string(data), nil
}

// Erase deletes the account.
func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

// Vault is the persistent state of a guild.
type Vault struct{ Gold int64 }

// Guild takes part in every payment.
type Guild struct {
	troupe.Actor
	doc orm.Doc[Vault]
}

// OnActivate loads the vault.
func (g *Guild) OnActivate(ctx context.Context) error { return g.doc.Load(ctx, g) }

// Deposit adds gold.
//
//troupe:step
func (g *Guild) Deposit(_ context.Context, gold int64) error {
	g.doc.Data.Gold += gold
	return nil
}

// Balance returns the gold in the vault.
func (g *Guild) Balance(context.Context) (int64, error) { return g.doc.Data.Gold, nil }
