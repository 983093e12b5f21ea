// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// tableSpy learns the table of a DB's only type.
type tableSpy struct {
	orm.Store
	table *orm.Table
}

func (s *tableSpy) Migrate(ctx context.Context, tables []*orm.Table) error {
	s.table = tables[0]
	return s.Store.Migrate(ctx, tables)
}

func TestFencesCoverAllPages(t *testing.T) {
	type data struct{ N int }
	store := &tableSpy{Store: ormtest.NewMemory()}
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[data]("data")}})
	require.NoError(t, err)
	defer db.Close(t.Context())
	save := func(i int, fence orm.Fence) {
		row, err := store.LoadFence(t.Context(), store.table, fmt.Sprintf("k/%05d", i), orm.FirstToken(fence, 1))
		require.NoError(t, err)
		row.Token.Seq++
		_, err = store.Save(t.Context(), []orm.Group{{{Table: store.table, Key: row.Key, Token: row.Token, Data: []byte("{}")}}})
		require.NoError(t, err)
	}
	for i := range 5001 {
		save(i, orm.Fence{Generation: uint64(i % 2), Epoch: 900})
	}
	save(5001, orm.Fence{Generation: 2, Epoch: 5})
	fences, err := db.Fences(t.Context())
	require.NoError(t, err)
	require.Equal(t, orm.Fences{Newest: orm.Fence{Generation: 2, Epoch: 5}, Clustered: 2501}, fences)
}
