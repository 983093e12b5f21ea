// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// A Save replaces the queued write of StartSave, which then ends without an error although nothing is stored.
func TestReplacedStartSaveIsNotReportedAsSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error {
			time.Sleep(time.Second)
			return nil
		}
		db := openDB(t, store, orm.Config{Writers: 1, Logger: quiet()})
		startSave := func(h *hero, gold int64) (await private.AwaitSave) {
			h.run(func() {
				var err error
				h.doc.Data.Gold = gold
				await, err = private.Of(db).(private.Documents).StartSave(t.Context(), h)
				require.NoError(t, err)
			})
			synctest.Wait()
			return await
		}
		other, h := newHero(t, db, 1, 1, 1), newHero(t, db, 2, 1, 1)
		startSave(other, 1) // occupies the only writer
		await := startSave(h, 1)
		h.run(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()
			h.doc.Data.Gold = 2
			require.ErrorIs(t, h.doc.Save(ctx), orm.ErrUnsaved)
		})

		saved, err := await(t.Context())
		require.NoError(t, err)
		require.Empty(t, store.Documents("player"))
		require.False(t, saved, "the replacement is still queued")

		saved, err = startSave(h, 2)(t.Context())
		require.NoError(t, err)
		require.True(t, saved)
		var stored player
		_, err = db.Read(t.Context(), h.ref, &stored)
		require.NoError(t, err)
		require.EqualValues(t, 2, stored.Gold)
	})
}
