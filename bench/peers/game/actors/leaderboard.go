// SPDX-License-Identifier: MIT

package actors

import (
	"context"
	"strconv"

	"github.com/troupe-go/troupe/leaderboard"
)

// Board keeps each player's best score.
const Board leaderboard.Board = "global"

// Entry is one row of the leaderboard.
type Entry struct {
	Player string
	Score  int64
}

// Standing is a player's rank, and the player's entry between five neighbors on each side.
type Standing struct {
	Rank int64
	Near []Entry
}

// Submit returns the player's best score, which is in the database before the reply.
// A real game would not accept a score from a client.
//
//troupe:client
func (p *Player) Submit(ctx context.Context, score int64) (int64, error) {
	own, err := Board.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: strconv.FormatInt(score, 10), Value: score})
	return own.Score, err
}

// Top returns the 100 best players.
//
//troupe:client
func (p *Player) Top(ctx context.Context) ([]Entry, error) {
	top, err := Board.Top(ctx, p, 100)
	return entries(top), err
}

// Rank returns the player's standing.
//
//troupe:client
func (p *Player) Rank(ctx context.Context) (Standing, error) {
	around, err := Board.Rank(ctx, p, p.Ref(), 5)
	return Standing{Rank: around.Own.Rank, Near: entries(around)}, err
}

func entries(ranking leaderboard.Ranking) []Entry {
	list := make([]Entry, len(ranking.Entries))
	for i, e := range ranking.Entries {
		list[i] = Entry{Player: e.Player.String(), Score: e.Score}
	}
	return list
}
