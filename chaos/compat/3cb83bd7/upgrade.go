// SPDX-License-Identifier: MIT

// Earlier versions of this game kept points only in the players' documents. This file copies those
// points to the leaderboard. A new game does not need it.

package room

import (
	"context"

	"github.com/troupe-go/troupe/orm"
)

// findUnranked sends Import to the next page of players whose points are not on the leaderboard.
func (w *Watchdog) findUnranked(ctx context.Context) error {
	if w.imported {
		return nil
	}
	unranked, err := orm.Find[PlayerData](ctx, w.db, orm.Where("Ranked", orm.Eq, false), orm.Where("Points", orm.Gt, 0))
	for _, player := range unranked.Items {
		_ = PlayerAt(w, player.Ref).SendImport() // the next tick finds it again
	}
	w.imported = err == nil && len(unranked.Items) == 0
	return err
}

// Import submits the player's earlier points, once.
func (p *Player) Import(ctx context.Context) error {
	d := &p.doc.Data
	if !d.Ranked && d.Points > 0 {
		if err := p.submit(ctx, "import", d.Points); err != nil {
			return err
		}
	}
	d.Ranked = true
	return nil
}
