// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
)

// Card is an item with a trail.
type Card struct {
	UID  int64 `orm:"item"`
	Name string
}

// Profile is a player's document with history.
type Profile struct {
	Realm int32  `orm:"index"`
	Gold  int64  `orm:"history"`
	Cards []Card `orm:"history"`
}

// Mailbox is a player's document with the outbox.
type Mailbox struct {
	Mail   []string // in processing order
	Outbox orm.Outbox
}

// Summary is a copy of a player's state.
type Summary struct {
	Gold int64
	Mail []string
}

// Player is a virtual actor with two documents.
type Player struct {
	troupe.Actor
	profile orm.Doc[Profile]
	mailbox orm.Doc[Mailbox]
	client  gate.Presence
}

// OnActivate loads the documents.
func (p *Player) OnActivate(ctx context.Context) error {
	return errors.Join(p.profile.Load(ctx, p), p.mailbox.Load(ctx, p))
}

// Session receives session events from the gate.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Enter puts the player into a realm, with its starting gold.
//
//troupe:client
func (p *Player) Enter(ctx context.Context, realm int32, gold int64) error {
	p.profile.Because("start")
	p.profile.Data.Realm, p.profile.Data.Gold = realm, gold
	return p.profile.Save(ctx)
}

// Compensate adds gold. It is not idempotent, so a repetition is visible.
//
//troupe:step
func (p *Player) Compensate(_ context.Context, gold int64) error {
	p.profile.Data.Gold += gold
	return nil
}

// Take adds a card.
//
//troupe:step
func (p *Player) Take(_ context.Context, card Card) error {
	p.profile.Data.Cards = append(p.profile.Data.Cards, card)
	return nil
}

// Give removes a card.
//
//troupe:step
func (p *Player) Give(_ context.Context, card Card) error {
	i := slices.Index(p.profile.Data.Cards, card)
	if i < 0 {
		return errors.New("no such card")
	}
	p.profile.Data.Cards = slices.Delete(p.profile.Data.Cards, i, i+1)
	return nil
}

// Write sends mail to other players.
func (p *Player) Write(ctx context.Context, to []int64, text string) error {
	for _, id := range to {
		if err := PlayerOf(p, id).DurableReceive(text); err != nil {
			return err
		}
	}
	return p.mailbox.Save(ctx)
}

// Receive records mail. It is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (p *Player) Receive(_ context.Context, text string) error {
	p.mailbox.Data.Mail = append(p.mailbox.Data.Mail, text)
	return nil
}

// Show returns a copy of the player's state.
//
//troupe:client
func (p *Player) Show(context.Context) (Summary, error) {
	return Summary{Gold: p.profile.Data.Gold, Mail: slices.Clone(p.mailbox.Data.Mail)}, nil
}

// Erase deletes both documents, for package account.
func (p *Player) Erase(ctx context.Context) error {
	return errors.Join(p.profile.Delete(ctx), p.mailbox.Delete(ctx))
}
