// SPDX-License-Identifier: MIT

// Package year is the game of the cases year/*. It uses each part that stores rows as players come and go.
package year

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// The boards.
const (
	Daily  leaderboard.Board = "daily"
	Weekly leaderboard.Board = "weekly"
)

// keep is long enough that no season and no entry of the history expires.
const keep = 400 * 24 * time.Hour

// Game returns the game's own kinds, documents and parts.
func Game() server.Config {
	pairs := matchmaking.ByRating(func(Ticket) int { return 0 }, matchmaking.RatingRule{Size: 2})
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Duel]("duel")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[DuelData]("duel", orm.ShortLived())},
		Parts: []server.Part{
			room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[Ticket]{Rule: pairs, Begin: room.Begin[Ticket]("duel")}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{
				Daily:  {Scoring: leaderboard.Sum, Reset: "0 0 * * *", Keep: keep},
				Weekly: {Scoring: leaderboard.Sum, Reset: "0 0 * * MON", Keep: keep},
			}}),
			history.Part(history.Config{Keep: keep}),
			jobs.Part(jobs.Config{}),
		},
	}
}

// Ticket is empty, because all players are equally good.
type Ticket struct{}

// Prize is the result of a duel.
type Prize struct{ Gold int64 }

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At    room.State `live:"owner"`
	Gold  int64      `live:"owner" orm:"history"`
	Duels int32      `live:"owner"`
	// Outbox has the receipts of jobs.
	Outbox orm.Outbox
}

// Player is the actor of one player.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate loads the player, and gives a new player the starting gold.
func (p *Player) OnActivate(ctx context.Context) error {
	err := p.Start(ctx, room.Options[Ticket, Prize]{Name: p.name, Ticket: func(string) Ticket { return Ticket{} }, Result: p.collect})
	if err == nil && p.Doc.Data.Gold == 0 {
		p.Doc.Data.Gold = 100
	}
	return err
}

func (p *Player) name() string { return fmt.Sprint("Guest ", p.ID()%10_000) }

func (p *Player) collect(_ context.Context, result room.Result[Prize]) error {
	p.Doc.Data.Gold += result.Value.Gold
	p.Doc.Data.Duels++
	return nil
}

// Play searches for an opponent.
//
//troupe:client
func (p *Player) Play(ctx context.Context) error { return p.Search(ctx, "ranked") }

// Score adds a point on both boards, and returns the player's points of the week.
//
//troupe:client
func (p *Player) Score(ctx context.Context, id string) (int64, error) {
	score := leaderboard.Score{Player: p.Ref(), ID: id, Value: 1, Label: p.name()}
	if _, err := Daily.Submit(ctx, p, score); err != nil {
		return 0, err
	}
	entry, err := Weekly.Submit(ctx, p, score)
	return entry.Score, err
}

// Gift is the step of the operators' jobs.
//
//troupe:step
func (p *Player) Gift(_ context.Context, gold int64) error {
	p.Doc.Data.Gold += gold
	return nil
}

// DuelData is the state of a match.
//
//troupe:live 2
type DuelData struct {
	Ticks int32 `live:"all"`
}

// Duel is a room that ends with its second tick.
type Duel struct {
	room.Room[DuelData, Ticket, Prize]
}

// OnActivate continues the saved match.
func (d *Duel) OnActivate(ctx context.Context) error {
	prize := func(room.Seat) Prize { return Prize{Gold: 10} }
	return d.Start(ctx, room.Rules[Ticket, Prize]{Tick: d.tick, Every: 50 * time.Millisecond, Result: prize})
}

func (d *Duel) tick() {
	d.Doc.Data.Ticks++
	if d.Doc.Data.Ticks >= 2 {
		d.End()
	}
}
