// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
)

// Ticket is what the matchmaker and an arena know about a player.
type Ticket struct{ Rating int32 }

// Prize is what a player gets from an arena.
type Prize struct {
	Gold   int64 // 1 for each coin
	Rating int32 // the change
}

// PlayerData is a player's document. Changes are saved automatically, and fields with a live tag
// are synchronized to the player's page.
//
//troupe:live 1
type PlayerData struct {
	At        room.State `live:"owner"` // the player's search, arena and party
	Name      string     `live:"owner"`
	Gold      int64      `live:"owner"`
	Rating    int32      `live:"owner"`
	LastArena string     `live:"owner"` // the key of the arena that has given LastPrize
	LastPrize Prize      `live:"owner"`
}

// ErrBadName reaches the client with its code and text.
var ErrBadName = &troupe.UserError{Code: 2, Text: "a name has 1 to 16 characters, and begins with a letter or a digit"}

var validName = regexp.MustCompile(`^[\pL\pN]\PC{0,15}$`)

// Player is the actor of one player. Clients can also call the methods Leave, CreateParty, JoinParty,
// LeaveParty and RemoveFromParty, which it inherits.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate runs before the first message, and again after a restart.
func (p *Player) OnActivate(ctx context.Context) error {
	d := &p.Doc.Data
	err := p.Start(ctx, room.Options[Ticket, Prize]{
		Name:   func() string { return d.Name },
		Ticket: func(string) Ticket { return Ticket{Rating: d.Rating} },
		Result: p.collect,
	})
	if err == nil && d.Name == "" { // a new player
		d.Name, d.Rating = fmt.Sprint("Runner ", 100+rand.IntN(900)), 1000
	}
	return err
}

// Rename sets the name that other players see. The directive allows clients to call it.
//
//troupe:client
func (p *Player) Rename(_ context.Context, name string) error {
	if !validName.MatchString(name) {
		return ErrBadName
	}
	p.Doc.Data.Name = name
	return nil
}

// PlayRanked searches for a match, together with the player's party.
//
//troupe:client
func (p *Player) PlayRanked(ctx context.Context) error { return p.Search(ctx, "ranked") }

// PlayPrivate opens an arena for the player's party, or for the player alone.
//
//troupe:client
func (p *Player) PlayPrivate(ctx context.Context) error {
	return p.PlayPrivately(ctx, arenaKind, "private")
}

// Watch shows the arena with a key. Anyone with the link to a match may watch it.
//
//troupe:client
func (p *Player) Watch(ctx context.Context, key string) error {
	return p.Spectate(ctx, troupe.Name(arenaKind, key))
}

// collect applies a prize. Its changes are saved exactly once, even if the player is offline.
func (p *Player) collect(ctx context.Context, r room.Result[Prize]) error {
	d := &p.Doc.Data
	d.Gold += r.Value.Gold
	d.Rating += r.Value.Rating
	d.LastArena, d.LastPrize = r.Room.Name, r.Value
	if r.Mode != "ranked" || r.Value.Gold == 0 {
		return nil
	}
	// After an error, the changes above are rolled back, and collect runs again. The board counts an ID once.
	_, err := weekly.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: r.Room.Name, Value: r.Value.Gold, Label: d.Name})
	return err
}

// Standing is a line of the leaderboard.
type Standing struct {
	Name  string
	Coins int64
}

// Top returns the best five players of the week.
//
//troupe:client
func (p *Player) Top(ctx context.Context) (lines []Standing, err error) {
	top, err := weekly.Top(ctx, p, 5)
	for _, e := range top.Entries {
		lines = append(lines, Standing{Name: e.Label, Coins: e.Score})
	}
	return lines, err
}
