// SPDX-License-Identifier: MIT

package bolt

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
)

func TestFailedFillDoesNotFixTheKind(t *testing.T) {
	s, err := Open(filepath.Join(t.TempDir(), "docs.db"), Options{})
	require.NoError(t, err)
	defer s.Close()
	ctx, plain := t.Context(), &orm.Table{Name: "player"}
	require.NoError(t, s.Migrate(ctx, []*orm.Table{plain}))
	_, err = s.Save(ctx, []orm.Group{{{Table: plain, Key: "a", Data: []byte("{}"), Mode: orm.Insert}}})
	require.NoError(t, err)
	indexed := func(kind orm.ColumnKind, err error) *orm.Table {
		return &orm.Table{
			Name: "player", Columns: []orm.Column{{Name: "ix_level", Kind: kind}},
			Extract: func(int, []byte) ([]any, error) { return []any{int64(7)}, err },
		}
	}
	require.ErrorIs(t, s.Migrate(ctx, []*orm.Table{indexed(orm.ColumnText, orm.ErrData)}), orm.ErrData)
	corrected := indexed(orm.ColumnInt, nil)
	require.NoError(t, s.Migrate(ctx, []*orm.Table{corrected}))
	rows, err := s.Find(ctx, corrected, orm.Query{Where: []orm.Condition{{Column: "ix_level", Op: orm.Eq, Value: int64(7)}}, Limit: 2})
	require.NoError(t, err)
	require.Len(t, rows, 1)
}
