// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// The first save occupies the only writer, so the others form one batch. Each of them is the refused one once.
func TestRefusedBatchSavesAllOtherOwners(t *testing.T) {
	const batchSize = 7
	for refused := 1; refused <= batchSize; refused++ {
		synctest.Test(t, func(t *testing.T) {
			store := ormtest.NewMemory()
			var seen batches
			isRefused := func(g orm.Group) bool { return g[0].Key == fmt.Sprint("player/", refused) }
			store.Before = func(_ context.Context, groups []orm.Group) error {
				seen.record(groups)
				time.Sleep(time.Millisecond)
				if slices.ContainsFunc(groups, isRefused) {
					return orm.ErrRefused
				}
				return nil
			}
			db := openDB(t, store, orm.Config{Writers: 1, Logger: quiet()})
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()

			var saves sync.WaitGroup
			results := make([]error, 1+batchSize)
			for id := range results {
				h := newHero(t, db, int64(id), 1, 1)
				saves.Go(func() {
					h.run(func() {
						h.doc.Data.Gold = 1
						results[id] = h.doc.Save(ctx)
					})
				})
				synctest.Wait()
			}
			saves.Wait()

			require.Equal(t, []int{1, batchSize}, seen.docs[:2], "documents in the first two batches")
			for id, err := range results {
				if id == refused {
					require.ErrorIs(t, err, orm.ErrRefused)
				} else {
					require.NoError(t, err, "owner %d, when owner %d is refused", id, refused)
				}
			}
			require.Len(t, store.Documents("player"), len(results)-1)
		})
	}
}
