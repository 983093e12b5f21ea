// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/shards"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestFailedShard: more saves wait for a shard than a DB sets aside for other causes. They are no outage, and do not
// delay the saves of other shards. Their age is no backlog when the shard returns.
func TestFailedShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const players, healthy = 300, "player/1"
		store := ormtest.NewMemory()
		var down atomic.Bool
		store.Before = func(_ context.Context, groups []orm.Group) error {
			err := &shards.DownError{Shard: "b", Keys: make(map[string]bool)}
			for _, w := range slices.Concat(groups...) {
				if w.Key != healthy {
					err.Keys[w.Key] = true
				}
			}
			if down.Load() && len(err.Keys) > 0 {
				return err
			}
			time.Sleep(400 * time.Millisecond) // longer than the period of the check for a backlog
			return nil
		}
		var log lockedLog
		db := openDB(t, store, orm.Config{MaxUnsavedAge: 8 * time.Second, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		var all []*hero
		for id := range int64(players) {
			all = append(all, newHero(t, db, id+1, 1, 1))
		}
		down.Store(true)
		for gold := range 5 {
			for _, h := range all {
				h.run(func() { h.doc.Data.Gold = int64(gold + 1) })
			}
			time.Sleep(4 * time.Second)
			wantDoc(t, store, "player", healthy, goldDoc(gold+1))
			require.Zero(t, db.CannotSaveSince())
			require.NoError(t, db.CheckSave(t.Context()))
		}
		require.ErrorContains(t, db.Unsaved(1)[0].Err, `shard "b" does not respond`)

		down.Store(false)
		for gold := range 10 {
			for _, h := range all {
				h.run(func() { h.doc.Data.Gold = int64(gold + 6) })
			}
			time.Sleep(time.Second)
		}
		time.Sleep(5 * time.Second)
		require.Empty(t, db.Unsaved(1))
		wantDoc(t, store, "player", "player/300", goldDoc(15))
		require.NotContains(t, log.String(), "refusing loads")
	})
}
