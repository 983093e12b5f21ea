// SPDX-License-Identifier: MIT

// Package story is the game whose traces the tests of package otel and of collectortest compare.
package story

import (
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

// Endings of Guild.Join.
const (
	Succeed int32 = iota
	Panic
	Hang
	Refuse
	Fail
)

// Player is the actor of a client.
type Player struct{ troupe.Actor }

// Session activates the player at its login.
func (p *Player) Session(context.Context, gate.SessionEvent) error { return nil }

// Buy calls a guild.
//
//troupe:client
func (p *Player) Buy(ctx context.Context, ending int32) error {
	return GuildOf(p, 7).Join(ctx, ending)
}

// Shout uses every way to pass work on without waiting for it.
//
//troupe:client
func (p *Player) Shout(ctx context.Context) error {
	p.After(time.Second, p.remind)
	work := func(ctx context.Context) (struct{}, error) {
		ctx, span := trace.SpanFromContext(ctx).TracerProvider().Tracer("game").Start(ctx, "web request")
		defer span.End()
		return struct{}{}, BankOf(p.Node(), 1).Count(ctx)
	}
	return errors.Join(
		GuildOf(p, 7).SendHear(),
		troupe.Publish(p, "news/1", "hello"),
		troupe.Go(p, work, func(struct{}, error) { _ = BankOf(p, 1).SendNote() }), // the trace shows a failure
	)
}

// remind sets itself again forever.
func (p *Player) remind(context.Context) {
	p.After(time.Second, p.remind)
	_ = BankOf(p, 1).SendNote() // the trace shows a failure
}

// Chat starts an endless exchange with a guild.
//
//troupe:client
func (p *Player) Chat(context.Context) error {
	time.Sleep(time.Millisecond)
	return GuildOf(p, 7).SendChat(p.ID())
}

// Trade runs a transaction of a guild and a bank.
//
//troupe:client
func (p *Player) Trade(ctx context.Context, refuse bool) error {
	return troupe.Atomically(ctx, p, BankOf(p, 1).StepLend(), GuildOf(p, 7).StepBorrow(refuse))
}

// Idle does nothing.
//
//troupe:client
func (p *Player) Idle(context.Context) error { return nil }

// Book is the document of guilds and banks.
type Book struct {
	Entries int
	Outbox  orm.Outbox
}

// Guild lives on the second node.
type Guild struct {
	troupe.Actor
	doc orm.Doc[Book]
}

// OnActivate loads the document and subscribes.
func (g *Guild) OnActivate(ctx context.Context) error {
	_, err := troupe.Subscribe(g, "news/1", func(ctx context.Context, _ string) {
		_ = BankOf(g, 1).Count(ctx) // the trace shows a failure
	})
	return errors.Join(err, g.doc.Load(ctx, g))
}

// Join pays the bank with a durable message.
func (g *Guild) Join(ctx context.Context, ending int32) error {
	switch ending {
	case Panic:
		panic("the guild has a bug")
	case Hang:
		time.Sleep(time.Minute)
		return nil
	case Refuse:
		return &troupe.UserError{Code: 12, Text: "the guild is full"}
	case Fail:
		return errors.New("secret text")
	}
	return errors.Join(BankOf(g, 1).DurablePay(), g.doc.Save(ctx))
}

// Hear sets a reminder.
func (g *Guild) Hear(ctx context.Context) error { return g.Expire(ctx) }

// Expire sets itself again forever.
//
//troupe:durable
func (g *Guild) Expire(context.Context) error {
	return GuildOf(g, g.ID()).At(time.Now().Add(5 * time.Second)).DurableExpire()
}

// Borrow is the guild's side of a transaction.
//
//troupe:step
func (g *Guild) Borrow(_ context.Context, refuse bool) error {
	if refuse {
		return &troupe.UserError{Code: 13, Text: "the guild has debts"}
	}
	g.doc.Data.Entries++
	return nil
}

// Chat answers a player.
func (g *Guild) Chat(_ context.Context, player int64) error { return PlayerOf(g, player).SendChat() }

// Bank lives on the third node.
type Bank struct {
	troupe.Actor
	doc orm.Doc[Book]
}

// OnActivate loads the document.
func (b *Bank) OnActivate(ctx context.Context) error { return b.doc.Load(ctx, b) }

// Pay records a payment.
//
//troupe:durable
func (b *Bank) Pay(ctx context.Context) error {
	b.doc.Data.Entries++
	return b.doc.Save(ctx)
}

// Lend is the bank's side of a transaction.
//
//troupe:step
func (b *Bank) Lend(context.Context) error {
	b.doc.Data.Entries++
	return nil
}

// Count is the target of calls.
func (b *Bank) Count(context.Context) error { return nil }

// Note is the target of one-way messages.
func (b *Bank) Note(context.Context) error { return nil }
