// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestUnsaved: while the database takes nothing, who waits is listed with its error, the oldest
// first; afterwards nobody is.
func TestUnsaved(t *testing.T) {
	store, down := ormtest.NewMemory(), make(chan struct{})
	store.Before = func(context.Context, []orm.Group) error {
		select {
		case <-down:
			return nil
		default:
			return errors.New("the database is away")
		}
	}
	db := openDB(t, store, orm.Config{Types: []*orm.Type{rankedType}, FlushEvery: 4 * time.Millisecond})
	require.Empty(t, db.Unsaved(10))
	docs := make([]orm.Doc[ranked], 3)
	for i := range docs {
		o := newOwner(int64(i), 1, 1)
		docs[i].Use(db)
		o.run(func() {
			require.NoError(t, docs[i].Load(t.Context(), o))
			docs[i].Data.Guild = "owls"
		})
		require.Eventually(t, func() bool { return len(db.Unsaved(10)) == i+1 }, 30*time.Second, time.Millisecond)
	}
	require.Eventually(t, func() bool { return db.Unsaved(1)[0].Err != nil }, 30*time.Second, time.Millisecond)
	oldest := db.Unsaved(2)
	require.Len(t, oldest, 2)
	require.EqualValues(t, 0, oldest[0].Owner.ID)
	require.ErrorContains(t, oldest[0].Err, "away")
	require.Equal(t, 1, oldest[0].Docs)
	require.Positive(t, oldest[0].Bytes)
	require.False(t, oldest[1].Since.Before(oldest[0].Since))
	close(down)
	require.Eventually(t, func() bool { return len(db.Unsaved(10)) == 0 }, 30*time.Second, time.Millisecond)
}
