// SPDX-License-Identifier: MIT

package sqlite

import (
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

func emptyDatabase(t *testing.T) querytest.SQL {
	path := filepath.Join(t.TempDir(), "game.db")
	db, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(30000)")
	require.NoError(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return querytest.SQL{DB: db, Dialect: Dialect(), Prefix: "doc_", Open: func() orm.Store {
		s, err := Open(path, Options{Unsafe: true})
		require.NoError(t, err)
		return s
	}}
}

func TestLoadsPassQueries(t *testing.T) {
	db := emptyDatabase(t)
	s := db.Open()
	defer s.Close()
	querytest.Crowd(t, s, true, func(table *orm.Table) {
		name, columns := db.Prefix+table.Name, "n AS doc_key, n AS generation, n AS epoch, n AS seq, n AS schema_version, n AS data"
		for _, c := range table.Columns {
			columns += ", n AS " + c.Name
		}
		db.Exec(t, "DROP TABLE "+name)
		db.Exec(t, "CREATE VIEW "+name+" AS WITH RECURSIVE endless(n) AS (SELECT 0 UNION ALL SELECT n FROM endless) SELECT "+columns+" FROM endless")
	})
}

func TestCountReadsOnlyTheIndex(t *testing.T) {
	db := emptyDatabase(t)
	db.Fill(t)
	db.Plans(t, func(query string, args []any, withZero bool) {
		rows, err := db.DB.QueryContext(t.Context(), "EXPLAIN QUERY PLAN "+query, args...)
		require.NoError(t, err)
		defer rows.Close()
		var plan string
		for rows.Next() {
			var step string
			require.NoError(t, rows.Scan(new(int), new(int), new(int), &step))
			plan += step + "\n"
		}
		require.NoError(t, rows.Err())
		require.Contains(t, plan, "USING COVERING INDEX")
		if withZero {
			require.Contains(t, plan, "(ix_score=?)")
		}
	})
}

func TestCountAfterAnUpgrade(t *testing.T) {
	db := emptyDatabase(t)
	db.Fill(t)
	db.Upgrade(t, "DROP TRIGGER `%s:comment`")
}

// SQLite reports no number of rows that it has read. The test counts the entries in the range that the plan searches.
func TestQueriesSkipDeletedDocuments(t *testing.T) {
	db := emptyDatabase(t)
	db.Deleted(t, func(query string, args []any) (read int) {
		var plan string
		require.NoError(t, db.DB.QueryRowContext(t.Context(), "EXPLAIN QUERY PLAN "+query, args...).Scan(new(int), new(int), new(int), &plan))
		require.Regexp(t, `^SEARCH d USING INDEX`, plan)
		entries := strings.Replace(query, "data IS NOT NULL AND", "", 1)
		require.NoError(t, db.DB.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM ("+entries+")", args...).Scan(&read))
		return read
	})
	problems, err := sqldoc.Strings(t.Context(), db.DB, "PRAGMA integrity_check")
	require.NoError(t, err)
	require.Equal(t, []string{"ok"}, problems)
}
