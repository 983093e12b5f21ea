// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"crypto/rand"
	"slices"

	"github.com/troupe-go/troupe/leaderboard"
)

// allTime has the sum of each player's points.
const allTime leaderboard.Board = "points"

// Pay adds the points of a game, once. The room repeats it until it receives Paid.
func (p *Player) Pay(ctx context.Context, room string, points int32) error {
	if err := p.Import(ctx); err != nil {
		return err
	}
	d := &p.doc.Data
	if !slices.Contains(d.Paid, room) {
		if err := p.submit(ctx, room, int64(points)); err != nil {
			return err
		}
		d.Points += int64(points)
		d.Games++
		d.Paid = append(d.Paid[max(0, len(d.Paid)-9):], room) // a room stops repeating Pay long before ten more games
	}
	if err := p.doc.Save(ctx); err != nil {
		return err
	}
	return RoomNamed(p, room).SendPaid(p.Key())
}

// submit adds points to the leaderboard, which counts each id once.
func (p *Player) submit(ctx context.Context, id string, points int64) error {
	_, err := allTime.Submit(ctx, p, leaderboard.Score{Player: p.Ref(), ID: id, Value: points, Label: p.doc.Data.Name})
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
		if e.Score > 0 {
			r.Top = append(r.Top, Standing{Player: e.Player.Name, Name: e.Label, Points: e.Score})
		}
	}
	return r, err
}

// Rename gives a player in the ranking another name. Only game masters may call it.
//
//troupe:client
//troupe:level 1
func (p *Player) Rename(ctx context.Context, player, name string) error {
	if player == p.Key() {
		return p.Renamed(ctx, name)
	}
	return PlayerNamed(p, player).Renamed(ctx, name)
}

// Renamed is the part of Rename that runs in the renamed player.
func (p *Player) Renamed(ctx context.Context, name string) error {
	name, err := cleanName(name)
	if err != nil || p.doc.Data.Name == "" {
		return ErrName
	}
	p.doc.Data.Name = name
	if err := p.doc.Save(ctx); err != nil || p.doc.Data.Games == 0 {
		return err
	}
	return p.submit(ctx, rand.Text(), 0) // changes only the label
}
