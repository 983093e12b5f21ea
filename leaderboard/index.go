// SPDX-License-Identifier: MIT

// The index from a player to the seasons with an entry (LB4).

package leaderboard

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// backfillRows is the number of index rows that one commit adds for a season of version 1.
const backfillRows = 256

// indexPrefix is a hash, because a player can be as long as a whole key. It does not change with the name of the kind.
func indexPrefix(db *orm.DB, player troupe.Ref) string {
	_, player.Kind = db.KindNames(player.Kind)
	sum := sha256.Sum256([]byte(keyOf(player)))
	return hex.EncodeToString(sum[:12]) + "/"
}

func indexKey(db *orm.DB, player playerKey, season *Season) string {
	return indexPrefix(db, player.ref()) + season.group()
}

// collectIndex adds the changes of the index to a commit. A removed player's row stays as long as any tainted page.
func (t *storedTable) collectIndex(w *writes, db *orm.DB) {
	if len(t.reindex) == 0 {
		return
	}
	waiting := make(map[playerKey]struct{})
	for player := range t.reindex {
		_, found := t.find(player)
		switch {
		case found:
			w.insert(indexKey(db, player, &t.season), &indexRow{t.season.Board, t.season.Number})
		case t.tainted == 0:
			w.rows = append(w.rows, removal[indexRow](indexKey(db, player, &t.season)))
		default:
			waiting[player] = struct{}{}
		}
	}
	t.reindex = waiting
}

// indexedSeasons returns the seasons that the index lists for a player.
func indexedSeasons(ctx context.Context, db *orm.DB, player troupe.Ref) (seasons []Season, err error) {
	prefix := indexPrefix(db, player)
	after := &orm.Position{Key: prefix}
	for limit := 4; after != nil; limit = min(4*limit, findLimit) { // each query also reads rows of other players
		found, err := orm.Find[indexRow](ctx, db, orm.After(after), orm.Limit(limit))
		if err != nil {
			return nil, err
		}
		for _, item := range found.Items {
			if !strings.HasPrefix(item.Key, prefix) {
				return seasons, nil
			}
			seasons = append(seasons, item.Data.Board.Season(item.Data.Season))
		}
		after = found.Next
	}
	return seasons, nil
}

// unindexedBoards returns the boards whose index is incomplete. An activation turns the first kind into the second.
func (v *service) unindexedBoards(ctx context.Context) ([]orm.Found[head], error) {
	unindexed, err := findAll[head](ctx, v.db, orm.Where("Unindexed", orm.Eq, true), orm.OrderBy("Unindexed"))
	if err != nil {
		return nil, err
	}
	upgrading, err := findAll[head](ctx, v.db, orm.Where("Due", orm.Eq, moment(0)), orm.OrderBy("Due"))
	return append(unindexed, upgrading...), err
}

// awaitsIndex reports whether backfill has work. Expired seasons count until their rows are gone.
func (k *keeper) awaitsIndex() bool {
	oldest := k.head.Data.Season
	if seasons := k.archive.Data.Seasons; len(seasons) > 0 {
		oldest = seasons[0].Season
	}
	return k.head.Data.IndexedFrom > oldest.Number
}

// backfill prepares the next index rows of the seasons of version 1, newest first. A commit must follow (LB5).
// After a crash, a season begins again.
func (k *keeper) backfill() {
	if !k.awaitsIndex() || k.isPaused() {
		return
	}
	h := &k.head.Data
	number := h.IndexedFrom - 1
	if number == h.Season.Number || k.archive.Data.find(number) != nil {
		t := k.backgroundTable(number)
		if t == nil {
			return
		}
		for end := min(t.slots, k.backfilled+backfillRows); k.backfilled < end; k.backfilled++ {
			if r := t.row(k.backfilled); !r.isFree() {
				t.reindex[r.player] = struct{}{}
			}
		}
		if k.backfilled < t.slots {
			k.changed = true
			return
		}
	}
	h.IndexedFrom, k.backfilled, k.changed = number, 0, true
}
