// SPDX-License-Identifier: MIT

// Package brawl is a game whose rules each test supplies. Its tests cover the commands, events and snapshots of package room.
package brawl

import (
	"context"
	"math"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// A Script is a service of each node.
type Script struct {
	// Rules is optional.
	Rules func(r *Ring) room.Rules[Score, Score]
	// Command runs for all commands.
	Command func(ctx context.Context, r *Ring, n int32) error
}

// Score is the ticket and the result.
type Score struct{ Ratio float64 }

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At   room.State `live:"owner"`
	Last Score
}

// Player is the actor of one player.
//
//troupe:kind player
type Player struct {
	room.Player[PlayerData, Score, Score]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[Score, Score]{
		Ticket: func(string) Score { return Score{Ratio: math.NaN()} },
		Result: func(_ context.Context, result room.Result[Score]) error {
			p.Doc.Data.Last = result.Value
			return nil
		},
	})
}

// Play searches for a match.
//
//troupe:client
func (p *Player) Play(ctx context.Context) error { return p.Search(ctx, "duel") }

// Practice opens a room for the player alone.
//
//troupe:client
func (p *Player) Practice(ctx context.Context) error { return p.PlayPrivately(ctx, "ring", "") }

// Look shows a room to the player.
//
//troupe:client
func (p *Player) Look(ctx context.Context, key string) error {
	return p.Spectate(ctx, troupe.Name("ring", key))
}

// RingData is the state of a room.
//
//troupe:live 2
type RingData struct {
	Count    int32    `live:"all"`
	Chat     []string `live:"all"`
	Fighters []*Fighter
	Outbox   orm.Outbox
}

// Fighter is a value of a space.
//
//troupe:live 3 space
type Fighter struct {
	Count int32 `live:"all"`
}

// Hit is an event.
//
//troupe:live 4 event
type Hit struct {
	Count int32  `live:"all"`
	Text  string `live:"all"`
}

// Ring is a room.
//
//troupe:kind ring
type Ring struct {
	room.Room[RingData, Score, Score]
	script *Script
}

// OnActivate continues the saved game.
func (r *Ring) OnActivate(ctx context.Context) error {
	r.script, _ = troupe.Service[*Script](r)
	if r.script.Rules == nil {
		return r.Start(ctx, room.Rules[Score, Score]{})
	}
	return r.Start(ctx, r.script.Rules(r))
}

// Punch is an ordinary command.
//
//troupe:client
func (r *Ring) Punch(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Kick is another one.
//
//troupe:client
func (r *Ring) Kick(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Throw is an atomic command.
//
//troupe:client
//troupe:atomic
func (r *Ring) Throw(ctx context.Context, _ room.Seat, n int32) error {
	return r.script.Command(ctx, r, n)
}

// Cheer is a durable message.
//
//troupe:durable
func (r *Ring) Cheer(_ context.Context, n int32) error {
	r.Doc.Data.Count += n
	return nil
}
