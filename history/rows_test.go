// SPDX-License-Identifier: MIT

package history_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// countingStore counts the rows that its queries return.
type countingStore struct {
	*ormtest.Memory
	rows atomic.Int64
}

func (s *countingStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Memory.Find(ctx, t, q)
	s.rows.Add(int64(len(rows)))
	return rows, err
}

func TestShortHistoryReadsFewRowsOfOthers(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		for range 100 {
			w.run(1, earn(1))
		}
		w.run(2, earn(1))
		require.Len(t, w.lines(1), 100)
		store := &countingStore{Memory: w.store}
		db, err := orm.Open(t.Context(), store, orm.Config{Types: w.assembly().Documents})
		require.NoError(t, err)
		defer func() { require.NoError(t, db.Close(t.Context())) }()

		store.rows.Store(0)
		page, err := history.Read(t.Context(), db, ref(2), history.Query{Limit: history.MaxLimit})
		require.NoError(t, err)
		require.Len(t, page.Entries, 1)
		require.Less(t, store.rows.Swap(0), int64(20), "rows of a read")

		erased, err := history.Erase(t.Context(), db, ref(2))
		require.NoError(t, err)
		require.Equal(t, 1, erased)
		require.Less(t, store.rows.Load(), int64(20), "rows of an erasure")
	})
}
