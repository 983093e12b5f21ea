// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// recountAfter limits how often one player's place is counted in the database.
const recountAfter = 30 * time.Second

// countedPlace is the place of a player who is not in the rank list.
type countedPlace struct {
	place int64
	at    time.Time
}

// sendScore updates the player's entry in the rank list, if its experience has changed.
func (p *Player) sendScore() {
	d := &p.Doc.Data
	if d.XP == p.rankedXP {
		return
	}
	p.rankedXP = d.XP
	level, _ := levelOf(d.XP)
	_ = RankOf(p).SendScore(Standing{ID: p.ID(), Name: d.Name, Level: level, XP: d.XP, Guild: d.Guild})
}

// Ranking returns the best players.
//
//troupe:client
func (p *Player) Ranking(ctx context.Context) ([]Standing, error) {
	p.sendScore()
	return RankOf(p).Top(ctx, 20)
}

// RankPlace returns the player's place in the ranking, counted from 1. Below the rank list, the place can be
// as old as recountAfter, and players with equal experience share it.
//
//troupe:client
func (p *Player) RankPlace(ctx context.Context) (int64, error) {
	place, err := RankOf(p).Place(ctx, p.ID())
	if err != nil || place <= rankPlaces {
		return place, err
	}
	if time.Since(p.counted.at) < recountAfter {
		return p.counted.place, nil
	}
	db, ok := troupe.Service[*orm.DB](p)
	if !ok {
		return 0, ErrServices
	}
	better, err := orm.Count[PlayerData](ctx, db, orm.Where("XP", orm.Gt, p.Doc.Data.XP))
	if err != nil {
		return 0, err
	}
	p.counted = countedPlace{place: max(better+1, place), at: time.Now()}
	return p.counted.place, nil
}
