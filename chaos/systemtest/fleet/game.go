// SPDX-License-Identifier: MIT

// Package fleet has a whole game, with accounts, matchmaking, rooms and a leaderboard. Its tests run many
// servers in virtual time. They bound the traffic of each action, and the effect of one failing node.
package fleet

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

const (
	seats     = 4
	tickEvery = 50 * time.Millisecond
	turnTime  = 3 * time.Second
	queueName = "ranked"

	board leaderboard.Board = "games"
)

// Assembly returns the configuration of each server.
func Assembly(int) server.Config {
	rule := matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: seats})
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Arena]("arena")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[ArenaData]("arena", orm.ShortLived())},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{Signups: -1}),
			room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[Ticket]{Rule: rule, Begin: room.Begin[Ticket]("arena")}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{board: {Scoring: leaderboard.Sum}}}),
		},
	}
}

// Ticket is what an arena knows about a player.
type Ticket struct{ Level int32 }

// Prize is the result of an arena.
type Prize struct{ Gold int64 }

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At    room.State `live:"owner"`
	Level int32      `live:"owner"`
	Gold  int64      `live:"owner"`
}

// Player is the actor of one player.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	err := p.Start(ctx, room.Options[Ticket, Prize]{Result: p.collect})
	p.Doc.Data.Level = 1
	return err
}

func (p *Player) collect(ctx context.Context, r room.Result[Prize]) error {
	p.Doc.Data.Gold += r.Value.Gold
	_, err := board.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: r.Room.Name, Value: r.Value.Gold})
	return err
}

// Play searches for a match.
//
//troupe:client
func (p *Player) Play(ctx context.Context) error { return p.Search(ctx, queueName) }

// ArenaData is the state of a match.
//
//troupe:live 2
type ArenaData struct {
	Room  room.Info `live:"all"`
	Ticks int32     `live:"all"` // since Kickoff
	Turn  int32     `live:"all"` // 0 before Kickoff
	Moves [seats]int32
}

// Arena is a room with both ticks and timed turns.
type Arena struct {
	room.Room[ArenaData, Ticket, Prize]
}

// OnActivate continues the saved match.
func (a *Arena) OnActivate(ctx context.Context) error {
	return a.Start(ctx, room.Rules[Ticket, Prize]{Tick: a.tick, Every: tickEvery, Timeout: a.nextTurn, Result: a.prize})
}

func (a *Arena) tick() {
	if a.Doc.Data.Turn > 0 {
		a.Doc.Data.Ticks++
	}
}

func (a *Arena) nextTurn() {
	a.Doc.Data.Turn++
	a.SetTimeout(turnTime)
}

func (a *Arena) prize(seat room.Seat) Prize {
	if a.StatusAt(seat) == room.Gone {
		return Prize{}
	}
	return Prize{Gold: 1}
}

// Kickoff starts the play, so that a test can count the opening without ticks.
//
//troupe:client
func (a *Arena) Kickoff(context.Context, room.Seat) error {
	a.nextTurn()
	return nil
}

// Steer is the command of a player.
//
//troupe:client
func (a *Arena) Steer(_ context.Context, seat room.Seat) error {
	a.Doc.Data.Moves[seat]++
	return nil
}

// Quit ends the match.
//
//troupe:client
func (a *Arena) Quit(context.Context, room.Seat) error {
	a.End()
	return nil
}
