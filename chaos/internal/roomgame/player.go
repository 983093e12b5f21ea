// SPDX-License-Identifier: MIT

// Package roomgame is the game with rooms that several tests share, so that room.Player is compiled once.
// The tests of systemtest/fleet play an Arena, those of systemtest/shards also a Lounge, and TestMatches
// of deploys plays a Match.
package roomgame

import (
	"context"

	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// Board has the gold from arenas.
const Board leaderboard.Board = "games"

// ArenaDocuments returns the documents of a server with arenas.
func ArenaDocuments() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[ArenaData]("arena", orm.ShortLived())}
}

// MatchDocuments returns the documents of a server with matches.
func MatchDocuments() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[MatchData]("match")}
}

// Ticket is what a room knows about a player.
type Ticket struct{ Level int32 }

// Prize is the result of a room.
type Prize struct {
	Gold  int64   // from an Arena
	Moves []int64 // the numbers of the moves that a Match has received from the player
}

// Receipt is the result of a Match that a player has applied.
type Receipt struct {
	Room          string
	Gone, Aborted bool
	Moves         []int64
}

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At       room.State `live:"owner"`
	Level    int32      `live:"owner"`
	Gold     int64      `live:"owner"`
	Receipts []Receipt  `live:"owner"`
}

// Player is the actor of one player.
//
//troupe:kind player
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
	d := &p.Doc.Data
	if r.Room.Kind == "match" {
		d.Receipts = append(d.Receipts, Receipt{Room: r.Room.Name, Gone: r.Gone, Aborted: r.Aborted, Moves: r.Value.Moves})
		return nil
	}
	d.Gold += r.Value.Gold
	_, err := Board.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: r.Room.Name, Value: r.Value.Gold})
	return err
}

// Visit joins an open Lounge.
//
//troupe:client
func (p *Player) Visit(ctx context.Context, mode string) error {
	return p.JoinOrOpen(ctx, "lounge", mode)
}

// Host opens a Lounge.
//
//troupe:client
func (p *Player) Host(ctx context.Context) error { return p.OpenRoom(ctx, "lounge", "", nil) }

// Play searches in a queue.
//
//troupe:client
func (p *Player) Play(ctx context.Context, queue string) error { return p.Search(ctx, queue) }
