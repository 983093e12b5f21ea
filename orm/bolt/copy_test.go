// SPDX-License-Identifier: MIT

package bolt

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/troupe-go/troupe/internal/identity"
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

// Older versions call only Migrate before they use a file.
func TestSourceOfACopyCannotBeMigrated(t *testing.T) {
	path := filepath.Join(t.TempDir(), "game.db")
	s, err := Open(path, Options{})
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Close()) }()
	table := ormtest.Table()
	all := []*orm.Table{table, {Name: identity.Table}}
	for i := range 30 { // their buckets fill several pages
		all = append(all, &orm.Table{Name: fmt.Sprint("table", i), Columns: table.Columns})
	}
	require.NoError(t, s.Migrate(t.Context(), all))
	row := orm.Write{Table: table, Key: "player/1", Data: []byte("{}"), Index: []any{int64(7), 0.5, "ann"}, Mode: orm.Insert}
	_, err = s.Save(t.Context(), []orm.Group{{row}})
	require.NoError(t, err)
	tables, err := s.ListTables(t.Context())
	require.NoError(t, err)

	for _, step := range []struct {
		owner identity.Record
		want  error
	}{
		{identity.Copy{ID: "1"}.Record(), bolterrors.ErrIncompatibleValue},
		{identity.Copy{ID: "1", Verified: true}.Record(), bolterrors.ErrIncompatibleValue},
		{identity.Record{}, nil},
		{identity.Copy{ID: "2", InTarget: true}.Record(), nil},
		{identity.Copy{ID: "3"}.Record(), bolterrors.ErrIncompatibleValue},
	} {
		setOwner(t, s, step.owner)
		require.NoError(t, s.Close())
		s, err = Open(path, Options{})
		require.NoError(t, err)
		require.ErrorIs(t, s.Migrate(t.Context(), []*orm.Table{table}), step.want)

		listed, err := s.ListTables(t.Context())
		require.NoError(t, err)
		require.Equal(t, tables, listed)
		rows, err := s.ScanRows(t.Context(), table, nil, 2)
		require.NoError(t, err)
		require.Equal(t, []orm.Write{row}, rows)
		require.NoError(t, s.db.View(func(tx *bbolt.Tx) error { return <-tx.Check() }))
	}
}

func setOwner(t *testing.T, s *Store, owner identity.Record) {
	owners := &orm.Table{Name: identity.Table}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{owners}))
	row, err := s.LoadFence(t.Context(), owners, identity.Key, orm.FirstToken(orm.Fence{}, 1))
	require.NoError(t, err)
	w := orm.Write{Table: owners, Key: identity.Key, Token: row.Token}
	w.Token.Seq++
	w.Data, err = identity.Encode(owner)
	require.NoError(t, err)
	outcomes, err := s.Save(t.Context(), []orm.Group{{w}})
	require.NoError(t, err)
	require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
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
