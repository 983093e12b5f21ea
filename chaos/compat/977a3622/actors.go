// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
)

// Profile is a player's document. Gold is a renamed field: it is stored as Copper.
type Profile struct {
	Gold   int64    `orm:"index,history,was=Copper"`
	Mail   []string // in processing order
	Outbox orm.Outbox
}

// Summary is a copy of a player's state.
type Summary struct {
	Gold int64
	Mail []string
}

// Player is a virtual actor with one document.
type Player struct {
	troupe.Actor
	profile orm.Doc[Profile]
	client  gate.Presence
}

// OnActivate loads the document.
func (p *Player) OnActivate(ctx context.Context) error { return p.profile.Load(ctx, p) }

// Session receives session events from the gate.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Earn adds gold.
//
//troupe:client
func (p *Player) Earn(ctx context.Context, gold int64) error {
	p.profile.Data.Gold += gold
	return p.profile.Save(ctx)
}

// Write sends mail to another player.
func (p *Player) Write(ctx context.Context, to int64, text string) error {
	if err := PlayerOf(p, to).DurableReceive(text); err != nil {
		return err
	}
	return p.profile.Save(ctx)
}

// Schedule sets a reminder that delivers mail.
func (p *Player) Schedule(ctx context.Context, to int64, text string, at time.Time) error {
	if err := PlayerOf(p, to).At(at).DurableReceive(text); err != nil {
		return err
	}
	return p.profile.Save(ctx)
}

// Cancel withdraws the matching reminders and returns their number.
func (p *Player) Cancel(ctx context.Context, to int64, text string) (int, error) {
	n := PlayerOf(p, to).WithdrawReceive(text)
	return n, p.profile.Save(ctx)
}

// Receive records mail. It is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (p *Player) Receive(_ context.Context, text string) error {
	p.profile.Data.Mail = append(p.profile.Data.Mail, text)
	return nil
}

// Show returns a copy of the player's state.
//
//troupe:client
func (p *Player) Show(context.Context) (Summary, error) {
	return Summary{Gold: p.profile.Data.Gold, Mail: slices.Clone(p.profile.Data.Mail)}, nil
}

// Erase deletes the document, for package account.
func (p *Player) Erase(ctx context.Context) error { return p.profile.Delete(ctx) }
