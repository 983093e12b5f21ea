// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// promptOwner ends before Fenced returns, as an idle actor on another CPU can.
type promptOwner struct{ *owner }

func (o promptOwner) Fenced() {
	o.leave()
	o.run(o.end)
}

func TestRefusedSaveLaterIsNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error { return orm.ErrRefused }
		db := openDB(t, store, orm.Config{Logger: quiet()})
		o := promptOwner{newOwner(1, 1, 1)}
		var doc orm.Doc[player]
		doc.Use(db)
		outcome := make(chan error, 1)
		o.run(func() {
			require.NoError(t, doc.Load(t.Context(), o))
			doc.Data.Gold = 5
			private.Of(db).SaveLater(t.Context(), o, nil, func(err error) { outcome <- err })
		})

		require.ErrorIs(t, <-outcome, orm.ErrRefused)
		require.NoError(t, db.Close(t.Context()), "the caller of SaveLater has received the error")
	})
}
