// SPDX-License-Identifier: MIT

package harbor

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// Spent is the name of the event of Player.Spend. Its body is a Payment.
const Spent = "spent"

// A Payment is gold on its way.
type Payment struct {
	Note string
	Gold int64
}

// Policy is an optional node service that decides whether a player accepts a payment.
type Policy func(Payment) error

// PlayerData is a player's document. Gold begins at 0, and can be negative.
//
//troupe:live 1
type PlayerData struct {
	At       room.State `live:"owner"`
	Gold     int64
	Received []Payment // in processing order
	Outbox   orm.Outbox
}

// Player sends and receives payments, and can have a seat in a Zone.
type Player struct {
	room.Player[PlayerData, struct{}, struct{}]
}

// OnActivate implements troupe.Activator.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[struct{}, struct{}]{})
}

// Pay sends gold to another player.
func (p *Player) Pay(ctx context.Context, to int64, payment Payment) error {
	if err := PlayerOf(p, to).DurableReceive(payment); err != nil {
		return err
	}
	return p.charge(ctx, payment.Gold)
}

// Promise is Pay with a reminder.
func (p *Player) Promise(ctx context.Context, to int64, payment Payment, due time.Time) error {
	if err := PlayerOf(p, to).At(due).DurableReceive(payment); err != nil {
		return err
	}
	return p.charge(ctx, payment.Gold)
}

// Revoke withdraws the matching reminders, and takes their gold back.
func (p *Player) Revoke(ctx context.Context, to int64, payment Payment) error {
	withdrawn := PlayerOf(p, to).WithdrawReceive(payment)
	return p.charge(ctx, -int64(withdrawn)*payment.Gold)
}

// Spend publishes the event Spent.
func (p *Player) Spend(ctx context.Context, payment Payment) error {
	if err := troupe.PublishDurable(p, Spent, payment); err != nil {
		return err
	}
	return p.charge(ctx, payment.Gold)
}

func (p *Player) charge(ctx context.Context, gold int64) error {
	p.Doc.Data.Gold -= gold
	return p.Doc.Save(ctx)
}

// Receive is not idempotent, so a duplicate is visible.
//
//troupe:durable
func (p *Player) Receive(_ context.Context, payment Payment) error {
	if accept, ok := troupe.Service[Policy](p); ok {
		if err := accept(payment); err != nil {
			return err
		}
	}
	d := &p.Doc.Data
	d.Gold += payment.Gold
	d.Received = append(d.Received, payment)
	return nil
}
