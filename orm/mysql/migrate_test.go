// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"crypto/md5"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// TestSchemaLock: who does not get the lock in time goes on waiting.
func TestSchemaLock(t *testing.T) {
	db, err := sql.Open("mysql", dsn(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() // end of the test
	var conns [2]*sql.Conn
	for i := range conns {
		if conns[i], err = db.Conn(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer conns[i].Close() // end of the test
	}
	if err := lockSchema(t.Context(), conns[0]); err != nil {
		t.Fatal(err)
	}
	var database string
	if err := conns[1].QueryRowContext(t.Context(), "SELECT DATABASE()").Scan(&database); err != nil {
		t.Fatal(err)
	}
	released := fmt.Sprintf("'troupe-orm %x'", md5.Sum([]byte(database))) // the name that older nodes use
	ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
	defer cancel()
	if err := lock(ctx, conns[1], released, time.Second); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("lock that another connection has: got %v, want DeadlineExceeded", err)
	}
	if _, err := conns[0].ExecContext(t.Context(), dialect(&loader{}).Unlock); err != nil {
		t.Error(err)
	}
}

// TestMigrateBesideTraffic: while a dump reads the table, a node with a new index waits,
// and the others load and save.
func TestMigrateBesideTraffic(t *testing.T) {
	s := open(t, dsn(t))
	ctx, table := t.Context(), ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	row, err := s.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	if err != nil {
		t.Fatal(err)
	}
	save := func() {
		t.Helper()
		patience, cancel := context.WithTimeout(ctx, 30*time.Second)
		defer cancel()
		row.Token.Seq++
		w := orm.Write{Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex()}
		if out, err := s.Save(patience, []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
			t.Fatalf("Save: got %v, %v", out, err)
		}
	}
	save()
	db, err := sql.Open("mysql", dsn(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() // end of the test
	name := tableName(t, db, table)
	dump, err := db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer dump.Rollback() // after the first time it does nothing
	if _, err := sqldoc.Strings(ctx, dump, "SELECT doc_key FROM "+name); err != nil {
		t.Fatal(err)
	}

	more := *table
	more.Columns = append(more.Columns[:3:3], orm.Column{Name: "ix_extra", Path: "Extra", Kind: orm.ColumnInt})
	more.Extract = func(int, []byte) ([]any, error) { return []any{int64(1), 1.0, "x", int64(7)}, nil }
	done := make(chan error, 1)
	go func() { done <- s.Migrate(ctx, []*orm.Table{&more}) }()
	for range 5 {
		<-time.After(100 * time.Millisecond)
		save()
	}
	select {
	case err := <-done:
		t.Fatalf("Migrate during the dump: got %v", err)
	default:
	}
	if err := dump.Rollback(); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Fatalf("Migrate after the dump: %v", err)
	}
	found, err := s.Find(ctx, &more, orm.Query{Where: []orm.Condition{{Column: "ix_extra", Op: orm.Eq, Value: int64(7)}}, Limit: 2})
	if err != nil || len(found) != 1 {
		t.Errorf("Find by the new column: got %v, %v", found, err)
	}
}

// tableName returns the name of a table of ormtest, which has a part of its own.
func tableName(t *testing.T, db *sql.DB, table *orm.Table) string {
	t.Helper()
	names, err := sqldoc.Strings(t.Context(), db, "SELECT table_name FROM information_schema.tables"+
		" WHERE table_schema = DATABASE() AND table_name LIKE ?", "%"+table.Name)
	if err != nil || len(names) != 1 {
		t.Fatalf("tables of %s: %v, %v", table.Name, names, err)
	}
	return names[0]
}

// TestLongNames: fields with long names have an index each, and one that is there under
// another name is not built again. A table whose name is too long is refused before
// anything is made.
func TestLongNames(t *testing.T) {
	s := open(t, dsn(t))
	db, err := sql.Open("mysql", dsn(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() // end of the test
	ctx, table := t.Context(), ormtest.Table()
	path := "ix_statistics_combat_rating_highest_in_the_"
	table.Columns = []orm.Column{
		{Name: path + "season", Path: "Season", Kind: orm.ColumnInt}, {Name: path + "year", Path: "Year", Kind: orm.ColumnInt},
	}
	for range 2 {
		if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
			t.Fatal(err)
		}
		name := tableName(t, db, table)
		indexes, err := sqldoc.Strings(ctx, db, "SELECT DISTINCT index_name FROM information_schema.statistics"+
			" WHERE table_schema = DATABASE() AND table_name = ? AND index_name <> 'PRIMARY' ORDER BY 1", name)
		if err != nil || len(indexes) != 2 {
			t.Fatalf("indexes: %v, %v, want 2", indexes, err)
		}
		if _, err := db.ExecContext(ctx, "ALTER TABLE "+name+" RENAME INDEX `"+indexes[0]+"` TO a"); err != nil {
			t.Fatal(err)
		}
	}
	long := *table
	long.Name = strings.Repeat("x", 60)
	if err := s.Migrate(ctx, []*orm.Table{ormtest.Table(), &long}); !errors.Is(err, orm.ErrConfig) {
		t.Errorf("Migrate of a table with a long name: got %v, want ErrConfig", err)
	}
}

// TestIndexLookupReadsOneTable checks MariaDB's plan for the query that Migrate runs for each table.
func TestIndexLookupReadsOneTable(t *testing.T) {
	db, err := sql.Open("mysql", dsn(t))
	require.NoError(t, err)
	defer db.Close()
	var version string
	require.NoError(t, db.QueryRowContext(t.Context(), "SELECT VERSION()").Scan(&version))
	if !strings.Contains(version, "MariaDB") {
		t.Skip("MySQL reads information_schema from its data dictionary, and opens no table")
	}

	plan, err := db.QueryContext(t.Context(), "EXPLAIN "+strings.ReplaceAll(indexedColumns, "?", "'doc_player'"))
	require.NoError(t, err)
	defer plan.Close()
	reads := 0
	for plan.Next() {
		var other any
		var table, key sql.NullString
		require.NoError(t, plan.Scan(&other, &other, &table, &other, &other, &key, &other, &other, &other, &other))
		if table.String == "statistics" {
			require.Equal(t, "TABLE_SCHEMA,TABLE_NAME", key.String)
			reads++
		}
	}
	require.NoError(t, plan.Err())
	require.Equal(t, 2, reads)
}

// TestManyColumns: MySQL adds only so many columns instantly, 64 in 8.4 and 255 in 9.
func TestManyColumns(t *testing.T) {
	testlevel.Long(t, "changes a table 260 times")
	db, err := sql.Open("mysql", dsn(t))
	require.NoError(t, err)
	defer db.Close()
	conn, err := db.Conn(t.Context())
	require.NoError(t, err)
	defer conn.Close()
	prefix := newPrefix()
	defer dropTables(t, dsn(t), prefix)
	require.NoError(t, alter(t.Context(), conn, "CREATE TABLE "+prefix+"t (n INT PRIMARY KEY)"))
	for i := range 260 {
		require.NoError(t, alter(t.Context(), conn, fmt.Sprintf("ALTER TABLE %st ADD COLUMN c%d INT", prefix, i)))
	}
}

func TestRefillByPage(t *testing.T) {
	cfg, err := configOf(dsn(t))
	require.NoError(t, err)
	cfg.Params["innodb_lock_wait_timeout"] = "3600"
	pool, err := sql.Open("mysql", cfg.FormatDSN())
	require.NoError(t, err)
	defer pool.Close()
	db := emptyDatabase(t, 2)
	db.Fill(t)
	db.Refill(t, &sqldoc.Migrator{
		Exec: func(ctx context.Context, query string, args ...any) (int64, error) {
			result, err := pool.ExecContext(ctx, query, args...)
			if err != nil {
				return 0, err
			}
			return result.RowsAffected()
		},
		Scan: func(ctx context.Context, each func(func(...any) error) error, query string, args ...any) error {
			rows, err := pool.QueryContext(ctx, query, args...)
			require.NoError(t, err)
			defer rows.Close()
			for err == nil && rows.Next() {
				err = each(rows.Scan)
			}
			return errors.Join(err, rows.Err())
		},
	})
}

func TestCheckTables(t *testing.T) { emptyDatabase(t, 2).CheckTables(t) }
