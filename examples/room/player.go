// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
)

// allTime has the sum of each player's points.
const allTime leaderboard.Board = "points"

// Player is the actor of one player. Its client can also call the inherited methods Leave,
// CreateParty, JoinParty, LeaveParty and RemoveFromParty.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate runs before the first message, and again after a deploy or a crash.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[Ticket, Prize]{
		Name:   func() string { return p.Doc.Data.Name },
		Result: p.addPrize,
	})
}

// Play searches for a game, together with the player's party.
//
//troupe:client
func (p *Player) Play(ctx context.Context) error { return p.Search(ctx, "casual") }

// PlayWithFriends begins a game for only the player's party.
//
//troupe:client
func (p *Player) PlayWithFriends(ctx context.Context) error {
	return p.PlayPrivately(ctx, "game", "friends")
}

// Rename sets the name that games, the party and the ranking show. Moderators call it in the console.
//
//troupe:client
//troupe:support
//troupe:atomic
func (p *Player) Rename(ctx context.Context, name string) error {
	name = strings.Join(strings.Fields(name), " ")
	if n := utf8.RuneCountInString(name); n < 1 || n > 16 {
		return ErrName
	}
	d := &p.Doc.Data
	d.Name = name
	if d.Games == 0 {
		return nil
	}
	_, err := allTime.SetLabel(ctx, p, p.Ref(), name)
	return err
}

// Ranking returns the best players and the player's own place.
//
//troupe:client
func (p *Player) Ranking(ctx context.Context) (Ranking, error) {
	top, err := allTime.Top(ctx, p, 10)
	if err != nil {
		return Ranking{}, err
	}
	own, err := allTime.Rank(ctx, p, p.Ref(), 0)
	r := Ranking{Place: own.Own.Rank, Players: own.Total}
	for _, e := range top.Entries {
		r.Top = append(r.Top, Standing{Name: e.Label, Points: e.Score})
	}
	return r, err
}

// addPrize counts a game that the player has finished. After an error, its changes are rolled back, and the room repeats it.
func (p *Player) addPrize(ctx context.Context, r room.Result[Prize]) error {
	if r.Gone || r.Aborted {
		return nil
	}
	p.Doc.Data.Games++
	p.Doc.Data.Points += r.Value.Points
	score := leaderboard.Score{Player: p.Ref(), ID: r.Room.Name, Value: r.Value.Points, Label: p.Doc.Data.Name}
	_, err := allTime.Submit(ctx, p, score) // the leaderboard counts each ID once
	return err
}
