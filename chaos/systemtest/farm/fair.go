// SPDX-License-Identifier: MIT

// The fair uses the parts that only TestEveryPart adds.

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

// Ticket and Prize are what an exhibitor brings to a contest, and gets from it.
type (
	Ticket struct{}
	Prize  struct{ Ribbons int64 }
)

// Stall is the document of an exhibitor.
//
//troupe:live 1
type Stall struct {
	At      room.State `live:"owner"`
	Ribbons int64      `live:"owner" orm:"index"`
	Chores  []flow.State
	Outbox  orm.Outbox
}

// Exhibitor needs no transactions, so it runs on every store.
type Exhibitor struct {
	room.Player[Stall, Ticket, Prize]
	chores flow.Runs[Exhibitor]
}

// OnActivate implements troupe.Activator.
func (e *Exhibitor) OnActivate(ctx context.Context) error {
	if _, err := os.Stat(fmt.Sprint("absent-", e.ID())); err == nil { // its durable messages then wait in the queue
		return errors.New("the exhibitor is absent")
	}
	err := e.Start(ctx, room.Options[Ticket, Prize]{Enter: e.payStake, Result: func(_ context.Context, r room.Result[Prize]) error {
		e.award(r.Value.Ribbons + r.Payout)
		return nil
	}})
	if err != nil {
		return err
	}
	return e.chores.Start(e, &e.Doc.Data.Chores)
}

// payStake stakes half of the ribbons.
func (e *Exhibitor) payStake(context.Context, room.Entry) error {
	stake := e.Doc.Data.Ribbons / 2
	e.award(-stake)
	return e.PayIn(stake)
}

// award adds ribbons.
//
//troupe:chart
func (e *Exhibitor) award(ribbons int64) { e.Doc.Data.Ribbons += ribbons }

// Sweep starts a chart.
func (e *Exhibitor) Sweep(context.Context) error { return e.chores.Begin("sweep") }

// Compete searches for a contest.
//
//troupe:client
func (e *Exhibitor) Compete(ctx context.Context) error { return e.Search(ctx, "pumpkins") }

var router = gate.NewCodecRouter(gate.JSON,
	gate.HandleRoute("fair.compete", func(e *Exhibitor, ctx context.Context, _ *Ticket) (string, error) {
		return "searching", e.Compete(ctx)
	}),
)

// Frame receives the requests of an attached client.
func (e *Exhibitor) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, e, &e.Client, f)
}

// Promise sends ribbons to another exhibitor, now and again in two days.
func (e *Exhibitor) Promise(ctx context.Context, to, ribbons int64) error {
	other := ExhibitorOf(e, to)
	return errors.Join(other.DurableAccept(ribbons), other.At(time.Now().Add(48*time.Hour)).DurableAccept(ribbons), e.Doc.Save(ctx))
}

// Remind adds a ribbon after some seconds.
func (e *Exhibitor) Remind(ctx context.Context, seconds int64) error {
	due := time.Now().Add(time.Duration(seconds) * time.Second)
	return errors.Join(ExhibitorOf(e, e.ID()).At(due).DurableAccept(1), e.Doc.Save(ctx))
}

// Accept fails if the exhibitor would have a negative number of ribbons.
//
//troupe:durable
func (e *Exhibitor) Accept(_ context.Context, ribbons int64) error {
	if e.Doc.Data.Ribbons+ribbons < 0 {
		return errors.New("too few ribbons")
	}
	e.award(ribbons)
	return nil
}

// ReadScale makes a call that times out.
func (e *Exhibitor) ReadScale(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	return e.Node().Call(ctx, troupe.ID("scale", 0), "Settle", nil)
}

// Ring is the state of a contest.
//
//troupe:live 2
type Ring struct {
	Room   room.Info `live:"all"`
	Judged bool      `live:"all"`
}

// Contest is a room that gives each exhibitor three ribbons.
type Contest struct {
	room.Room[Ring, Ticket, Prize]
}

// OnActivate implements troupe.Activator.
func (c *Contest) OnActivate(ctx context.Context) error {
	return c.Start(ctx, room.Rules[Ticket, Prize]{Grace: time.Hour, Keep: time.Hour, Show: c.show, Result: func(room.Seat) Prize { return Prize{3} }})
}

func (c *Contest) show(_ room.Seat, client room.Audience) {
	_ = gate.JSON.Push(c, client, "contest", c.Doc.Data.Room.Mode) // it fails only for a large message
}

// Judge ends the contest.
func (c *Contest) Judge(context.Context) error {
	c.Doc.Data.Judged = true
	c.End()
	return gate.JSON.Push(c, c, "contest", "judged")
}

// Scale submits weights to the leaderboards.
//
//troupe:kind scale stub
type Scale struct{ troupe.Actor }

// Weigh gives each of the players from 1 to count its ID as a score.
func (s *Scale) Weigh(ctx context.Context, board string, count int64) error {
	for id := int64(1); id <= count; id++ {
		score := leaderboard.Score{Player: troupe.ID("player", id), ID: "autumn", Value: id, Label: fmt.Sprint("Farmer ", id)}
		if _, err := leaderboard.Board(board).Submit(ctx, s, score); err != nil {
			return err
		}
	}
	return nil
}

// Settle takes as long as its caller waits.
func (s *Scale) Settle(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// Jam logs an error.
func (s *Scale) Jam(context.Context) error {
	s.Logger().Error("farm: the scale is jammed")
	return nil
}
