// SPDX-License-Identifier: MIT

package bolt

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestListTablesOmitsOutdatedColumns(t *testing.T) {
	s, err := Open(filepath.Join(t.TempDir(), "game.db"), Options{})
	require.NoError(t, err)
	defer s.Close()
	before := ormtest.Table()
	after := &orm.Table{Name: before.Name, Columns: before.Columns[:1]}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{before, after}))
	tables, err := s.ListTables(t.Context())
	require.NoError(t, err)
	require.Equal(t, []*orm.Table{{Name: before.Name, Columns: []orm.Column{{Name: "ix_level", Path: "level", Kind: orm.ColumnInt}}}}, tables)
}

func TestClearFencesOfACopiedCluster(t *testing.T) {
	s, err := Open(filepath.Join(t.TempDir(), "game.db"), Options{})
	require.NoError(t, err)
	typ := orm.Document[struct{ Text string }]("player")
	db, err := orm.Open(t.Context(), s, orm.Config{Types: []*orm.Type{typ}})
	require.NoError(t, err)
	defer db.Close(context.Background())
	large := []byte(strings.Repeat("x", refillBytes/2))
	documents := [][]byte{nil, large, large, large, large, nil}
	for i, data := range documents {
		w := orm.Write{Table: typ.Table(), Key: fmt.Sprint("player/", i), Token: orm.Token{Generation: 1, Epoch: 9}, Data: data, Mode: orm.Insert}
		_, err := s.Save(t.Context(), []orm.Group{{w}})
		require.NoError(t, err)
	}
	require.NoError(t, db.ClearFences(t.Context()))
	for i, data := range documents {
		row, err := s.LoadFence(t.Context(), typ.Table(), fmt.Sprint("player/", i), orm.FirstToken(orm.Fence{}, 1))
		require.NoError(t, err)
		require.Equal(t, data, row.Data)
	}
}
