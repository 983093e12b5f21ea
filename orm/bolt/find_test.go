// SPDX-License-Identifier: MIT

package bolt

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestRangeCostsWhatItFinds: a range on the ordering column reads no row outside of it. Each row that
// is read allocates.
func TestRangeCostsWhatItFinds(t *testing.T) {
	s, ctx := openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{}), t.Context()
	table := ormtest.Table()
	table.Columns = table.Columns[:1]
	require.NoError(t, s.Migrate(ctx, []*orm.Table{table}))
	const rows = 2000
	var groups []orm.Group
	for i := range int64(rows) {
		key := fmt.Sprint("a/", i)
		row, err := s.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 0))
		require.NoError(t, err)
		row.Token.Seq++
		groups = append(groups, orm.Group{{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: []any{i}}})
	}
	_, err := s.Save(ctx, groups)
	require.NoError(t, err)
	column := table.Columns[0].Name
	for _, c := range []struct {
		low, high orm.Op
		desc      bool
		want      int
	}{{orm.Gt, orm.Lt, false, 2}, {orm.Ge, orm.Le, false, 4}, {orm.Gt, orm.Le, true, 3}, {orm.Ge, orm.Lt, true, 3}} {
		q := orm.Query{OrderBy: column, Desc: c.desc, Limit: 500, Where: []orm.Condition{
			{Column: column, Op: c.low, Value: int64(1000)}, {Column: column, Op: c.high, Value: int64(1003)},
		}}
		var found []orm.Row
		allocations := testing.AllocsPerRun(1, func() { found, err = s.Find(ctx, table, q) })
		require.NoError(t, err)
		require.Len(t, found, c.want, "%+v", c)
		require.Less(t, allocations, float64(rows/10), "%+v", c)
	}
}
