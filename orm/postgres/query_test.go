// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

func TestLoadsPassQueries(t *testing.T) {
	for _, conns := range []int{1, 2, 3, 16} {
		prefix := open(t, dsn(t)).opts.Prefix
		s, err := Open(t.Context(), dsn(t), Options{Prefix: prefix, LoadConns: conns})
		require.NoError(t, err)
		locker, err := pgx.Connect(t.Context(), dsn(t))
		require.NoError(t, err)
		func() {
			defer s.Close()
			defer locker.Close(context.Background())
			querytest.Crowd(t, s, conns >= 3, func(table *orm.Table) {
				_, err := locker.Exec(t.Context(), "BEGIN; LOCK TABLE "+s.statements(table).Quoted())
				require.NoError(t, err)
			})
		}()
	}
}

// filled returns a table with players. Its stores connect to dsn.
func filled(t *testing.T, dsn string) querytest.SQL {
	db := emptyDatabase(t, dsn)
	db.Fill(t)
	return db
}

func emptyDatabase(t *testing.T, dsn string) querytest.SQL {
	s := open(t, dsn)
	db := querytest.SQL{DB: stdlib.OpenDBFromPool(s.saves), Dialect: dialect(), Prefix: s.opts.Prefix}
	t.Cleanup(func() { _ = db.DB.Close() })
	db.Open = func() orm.Store {
		next, err := Open(t.Context(), dsn, s.opts)
		require.NoError(t, err)
		return next
	}
	return db
}

func TestCountReadsOnlyTheIndex(t *testing.T) {
	db := filled(t, dsn(t))
	// Other tests can keep a vacuum from marking the pages as visible, and the planner would then prefer the table.
	db.DB.SetMaxOpenConns(1)
	db.DB.SetMaxIdleConns(1)
	db.Exec(t, "VACUUM ANALYZE %s")
	db.Exec(t, "SET enable_seqscan = off; SET enable_bitmapscan = off")
	db.Plans(t, func(query string, args []any, withZero bool) {
		lines, err := sqldoc.Strings(t.Context(), db.DB, "EXPLAIN "+query, args...)
		require.NoError(t, err)
		plan := strings.Join(lines, "\n")
		require.Contains(t, plan, "Index Only Scan")
		if withZero {
			require.Contains(t, plan, "Index Cond: (ix_score = 0)")
		}
	})
}

const unmark = "COMMENT ON TABLE %s IS NULL"

func TestCountAfterAnUpgrade(t *testing.T) { filled(t, dsn(t)).Upgrade(t, unmark) }

func TestCountWithoutOwningTheTable(t *testing.T) {
	db := filled(t, dsn(t))
	role := db.Prefix + "role"
	db.Exec(t, unmark+"; CREATE ROLE "+role+"; GRANT SELECT, INSERT, UPDATE ON %s TO "+role)
	t.Cleanup(func() {
		_, err := db.DB.ExecContext(context.Background(), "DROP OWNED BY "+role+"; DROP ROLE "+role)
		require.NoError(t, err)
	})
	separator := "?"
	if strings.Contains(dsn(t), "?") {
		separator = "&"
	}
	db.Open = func() orm.Store {
		s, err := Open(t.Context(), dsn(t)+separator+"role="+role, Options{Prefix: db.Prefix})
		require.NoError(t, err)
		return s
	}
	db.Unprivileged(t)
}

func TestQueriesSkipDeletedDocuments(t *testing.T) {
	db := emptyDatabase(t, dsn(t))
	counts := regexp.MustCompile(`Scan .*actual rows=(\d+)|Rows Removed by Filter: (\d+)`)
	db.Deleted(t, func(query string, args []any) (read int) {
		plan, err := sqldoc.Strings(t.Context(), db.DB, "EXPLAIN (ANALYZE, TIMING OFF) "+query, args...)
		require.NoError(t, err)
		for _, match := range counts.FindAllStringSubmatch(strings.Join(plan, "\n"), -1) {
			n, err := strconv.Atoi(match[1] + match[2])
			require.NoError(t, err)
			read += n
		}
		require.Positive(t, read, plan)
		return read
	})
}
