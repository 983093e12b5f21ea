// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestCommitInterval: 100 saves arrive 1 ms apart at a database that answers at once.
func TestCommitInterval(t *testing.T) {
	const interval = 25 * time.Millisecond
	for name, c := range map[string]struct {
		cfg  orm.Config
		want int // transactions
	}{
		"none":         {orm.Config{}, 100},
		"shared":       {orm.Config{CommitInterval: interval}, 5},
		"full batches": {orm.Config{CommitInterval: interval, MaxBatchDocs: 1}, 100},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := ormtest.NewMemory()
				var seen batches
				store.Before = func(_ context.Context, groups []orm.Group) error {
					seen.record(groups)
					return nil
				}
				c.cfg.Writers = 1
				db := openDB(t, store, c.cfg)
				var saves sync.WaitGroup
				for id := range int64(100) {
					h := newHero(t, db, id, 1, 1)
					saves.Go(func() {
						h.run(func() {
							begun := time.Now()
							h.doc.Data.Gold = 1
							assert.NoError(t, h.doc.Save(t.Context()))
							assert.LessOrEqual(t, time.Since(begun), c.cfg.CommitInterval)
						})
					})
					time.Sleep(time.Millisecond)
				}
				saves.Wait()
				require.Len(t, seen.docs, c.want)
				require.Len(t, store.Documents("player"), 100)
			})
		})
	}
	for _, bad := range []time.Duration{-1, time.Second} {
		_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{CommitInterval: bad})
		require.ErrorIs(t, err, orm.ErrConfig)
		require.ErrorContains(t, err, "CommitInterval")
	}
}
