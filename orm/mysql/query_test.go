// SPDX-License-Identifier: MIT

package mysql

import (
	"database/sql"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// emptyDatabase has stores with that many connections.
func emptyDatabase(t *testing.T, conns int) querytest.SQL {
	prefix := newPrefix()
	t.Cleanup(func() { dropTables(t, dsn(t), prefix) })
	db, err := sql.Open("mysql", dsn(t))
	require.NoError(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return querytest.SQL{DB: db, Dialect: dialect(&loader{}), Prefix: prefix, Open: func() orm.Store {
		s, err := Open(dsn(t), Options{Prefix: prefix, MaxConns: conns})
		require.NoError(t, err)
		return s
	}}
}

func TestLoadsPassQueries(t *testing.T) {
	for _, conns := range []int{1, 3, 16} {
		db := emptyDatabase(t, conns)
		s := db.Open()
		t.Cleanup(func() { _ = s.Close() })
		querytest.Crowd(t, s, conns >= 3, func(table *orm.Table) {
			db.Exec(t, "LOCK TABLES "+db.Prefix+table.Name+" WRITE") // until db.DB is closed
		})
	}
}

func TestCountReadsOnlyTheIndex(t *testing.T) {
	db := emptyDatabase(t, 2)
	db.Fill(t)
	db.Exec(t, "ANALYZE TABLE %s")
	db.Plans(t, func(query string, args []any, _ bool) {
		plan, err := sqldoc.Strings(t.Context(), db.DB, "EXPLAIN FORMAT=JSON "+query, args...)
		require.NoError(t, err)
		text := strings.Join(plan, "")
		require.Regexp(t, `"using_index": true|"covering": true`, text) // the second is MySQL 9
		require.NotRegexp(t, `"access_type": "(ALL|table)"`, text)
	})
}

func TestCountAfterAnUpgrade(t *testing.T) {
	db := emptyDatabase(t, 2)
	db.Fill(t)
	db.Upgrade(t, "ALTER TABLE %s COMMENT=''")
}

func TestQueriesSkipDeletedDocuments(t *testing.T) {
	db := emptyDatabase(t, 2)
	db.DB.SetMaxOpenConns(1) // the counters belong to the session
	steps := func() (sum int) {
		counters, err := sqldoc.Pairs(t.Context(), db.DB, "SHOW SESSION STATUS WHERE Variable_name IN ('Handler_read_next', 'Handler_read_prev')")
		require.NoError(t, err)
		for _, text := range counters {
			n, err := strconv.Atoi(text)
			require.NoError(t, err)
			sum += n
		}
		return sum
	}
	db.Deleted(t, func(query string, args []any) int {
		awaitPurge(t, db)
		before := steps()
		rows, err := db.DB.QueryContext(t.Context(), query, args...)
		require.NoError(t, err)
		require.NoError(t, errors.Join(rows.Close(), rows.Err())) //nolint:sqlclosecheck // the next query needs the connection
		read := steps() - before
		require.Positive(t, read, "the query uses no index")
		return read
	})
}

// awaitPurge waits until InnoDB has removed the former index entries of deleted documents. Until then,
// the optimizer counts them, and can prefer a full scan to a range.
func awaitPurge(t *testing.T, db querytest.SQL) {
	// The names are those of MariaDB, MySQL 8 and MySQL 9. An empty range has an estimate of 1.
	empty := regexp.MustCompile(`"(rows|rows_examined_per_scan|estimated_rows)": 1\b`)
	for _, where := range []string{"ix_score = 0", "ix_guild = ''"} {
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			plan, err := sqldoc.Strings(t.Context(), db.DB, "EXPLAIN FORMAT=JSON SELECT doc_key FROM "+db.Table()+" WHERE "+where)
			require.NoError(c, err)
			require.Regexp(c, empty, strings.Join(plan, ""))
		}, 2*time.Minute, 20*time.Millisecond)
	}
}
