// SPDX-License-Identifier: MIT

package querytest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// CheckTables checks that the test writes of a start reach the last of several tables, and leave no row.
func (s SQL) CheckTables(t *testing.T) {
	types := []*orm.Type{orm.Document[struct{ Size int }]("guild"), playerType()}
	db, err := orm.Open(t.Context(), s.Open(), orm.Config{Types: types})
	require.NoError(t, err)
	defer func() { check(t, "Close", db.Close(t.Context())) }()
	require.NoError(t, identity.Of(db).CheckTables(t.Context()))
	var rows int
	require.NoError(t, s.DB.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM "+s.Table()).Scan(&rows))
	require.Zero(t, rows)

	s.Exec(t, "ALTER TABLE %s RENAME COLUMN ix_guild TO other")
	require.ErrorContains(t, identity.Of(db).CheckTables(t.Context()), `cannot write the documents "player"`)
}
