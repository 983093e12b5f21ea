// SPDX-License-Identifier: MIT

// Package poker has the actors of the worlds that commit 3ea76194 stored. Its room pays during a stay, and holds
// the results of players who leave. Its history and its leaderboard add rows whose shard keys differ from their keys.
package poker

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

const (
	// BuyIn is the stake of each seat.
	BuyIn = 100
	// Winnings is a leaderboard without seasons.
	Winnings leaderboard.Board = "winnings"

	// retention keeps the stored seats from expiring.
	retention = 50 * 365 * 24 * time.Hour
)

// Assembly returns the server without its database.
func Assembly() server.Config {
	return server.Config{
		Name: "mygame", HTTP: "127.0.0.1:0",
		Kinds:     []troupe.Kind{troupe.Virtual[Gambler]("gambler"), troupe.Virtual[Table]("table")},
		Documents: []*orm.Type{orm.Document[GamblerData]("gambler"), orm.Document[TableData]("table")},
		Parts: []server.Part{
			room.Part(room.Config{}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{Winnings: {Scoring: leaderboard.Sum}}}),
		},
	}
}

// GamblerData is a player's document. Gold begins at 0, and can be negative.
//
//troupe:live 1
type GamblerData struct {
	At       room.State `live:"owner"`
	Gold     int64      `orm:"history,index"`
	Receipts []Receipt
}

// A Receipt records a settlement or a result, so that a duplicate is visible.
type Receipt struct {
	Prize, Payout    int64
	Interim, Aborted bool
}

// Gambler pays BuyIn for its seat.
type Gambler struct {
	room.Player[GamblerData, struct{}, int64]
}

// OnActivate implements troupe.Activator.
func (p *Gambler) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[struct{}, int64]{Enter: p.enter, Result: p.collect})
}

func (p *Gambler) enter(context.Context, room.Entry) error {
	p.Doc.Data.Gold -= BuyIn
	return p.PayIn(BuyIn)
}

func (p *Gambler) collect(_ context.Context, r room.Result[int64]) error {
	d := &p.Doc.Data
	d.Gold += r.Value + r.Payout
	d.Receipts = append(d.Receipts, Receipt{Prize: r.Value, Payout: r.Payout, Interim: r.Interim, Aborted: r.Aborted})
	return nil
}

// TableData is the state of a table.
//
//troupe:live 2
type TableData struct {
	Room room.Info `live:"all"`
}

// Table is a room without a tick.
type Table struct {
	room.Room[TableData, struct{}, int64]
}

// OnActivate implements troupe.Activator.
func (t *Table) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[struct{}, int64]{
		Endless: true, Grace: retention,
		Status: func(seat room.Seat, status room.Status) {
			if status == room.Gone {
				t.HoldResult(seat, 24*time.Hour)
			}
		},
		Result: func(room.Seat) int64 { return 0 },
	})
}

// Pay settles a prize.
func (t *Table) Pay(_ context.Context, to room.Seat, prize int64) error { return t.Settle(to, prize) }

// EndHand moves a part of a held stake, and ends the hold.
func (t *Table) EndHand(_ context.Context, loser, winner room.Seat, amount int64) error {
	defer t.HoldResult(loser, 0)
	return t.MoveStake(loser, winner, amount)
}

// Close ends the room.
func (t *Table) Close(context.Context) error {
	t.End()
	return nil
}
