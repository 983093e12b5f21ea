// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// withExtra returns table with one more indexed field.
func withExtra(table *orm.Table) *orm.Table {
	more := *table
	more.Columns = append(more.Columns[:3:3], orm.Column{Name: "ix_extra", Path: "Extra", Kind: orm.ColumnInt})
	more.Extract = func(int, []byte) ([]any, error) { return []any{int64(1), 1.0, "x", int64(7)}, nil }
	return &more
}

// TestMigrateBesideTraffic: while something uses the table for hours, such as a dump or a
// forgotten transaction, a node with a new index waits, and the others load and save.
func TestMigrateBesideTraffic(t *testing.T) {
	for name, pooler := range map[string]bool{"direct": false, "behind a pooler": true} {
		t.Run(name, func(t *testing.T) {
			s := open(t, dsn(t))
			next, err := Open(t.Context(), dsn(t), Options{Prefix: s.opts.Prefix, PgBouncer: pooler})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = next.Close() })
			testBesideTraffic(t, s, next)
		})
	}
}

func testBesideTraffic(t *testing.T, s, next *Store) {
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
	use := func(mode string) (end func()) {
		conn, err := pgx.Connect(ctx, dsn(t))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := conn.Exec(ctx, "BEGIN; LOCK TABLE "+s.statements(table).Quoted()+" IN "+mode+" MODE"); err != nil {
			t.Fatal(err)
		}
		return func() { _ = conn.Close(context.WithoutCancel(ctx)) }
	}
	migrate := func(during func()) error {
		ctx, cancel := context.WithTimeout(ctx, 700*time.Millisecond)
		defer cancel()
		done := make(chan error, 1)
		go func() { done <- next.Migrate(ctx, []*orm.Table{withExtra(table)}) }()
		for range 5 {
			<-time.After(100 * time.Millisecond)
			during()
		}
		return <-done
	}

	end := use("ACCESS SHARE") // pg_dump
	if err := migrate(save); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Migrate during a dump: got %v, want DeadlineExceeded", err)
	}
	end()
	if err := next.Migrate(ctx, []*orm.Table{withExtra(table)}); err != nil {
		t.Fatal(err)
	}
	found, err := next.Find(ctx, withExtra(table), orm.Query{Where: []orm.Condition{{Column: "ix_extra", Op: orm.Eq, Value: int64(7)}}, Limit: 2})
	if err != nil || len(found) != 1 {
		t.Errorf("Find by the new column: got %v, %v", found, err)
	}

	// The column is there, its index is not, and somebody is writing.
	index := next.statements(withExtra(table)).Quoted()
	index = index[:len(index)-1] + `_ix_extra"`
	if _, err := s.saves.Exec(ctx, "DROP INDEX "+index); err != nil {
		t.Fatal(err)
	}
	end = use("ROW EXCLUSIVE")
	if err := migrate(save); err == nil {
		t.Error("Migrate has built an index past a transaction that writes")
	}
	end()
	if err := next.Migrate(ctx, []*orm.Table{withExtra(table)}); err != nil { // in place of the half-built one
		t.Fatal(err)
	}
	var valid bool
	if err := s.saves.QueryRow(ctx, "SELECT indisvalid FROM pg_index WHERE indexrelid = $1::text::regclass", index).Scan(&valid); err != nil || !valid {
		t.Errorf("the index is valid: %t, %v", valid, err)
	}
}

// TestFillPastLocked: filling a column waits for a document that somebody has locked, and
// keeps no other locked meanwhile.
func TestFillPastLocked(t *testing.T) {
	s := open(t, dsn(t))
	ctx, table := t.Context(), ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	save := func(key string, epoch uint64) {
		t.Helper()
		patience, cancel := context.WithTimeout(ctx, 30*time.Second)
		defer cancel()
		row, err := s.LoadFence(patience, table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: epoch}, 1))
		if err != nil {
			t.Fatal(err)
		}
		row.Token.Seq++
		w := orm.Write{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: table.ZeroIndex()}
		if out, err := s.Save(patience, []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
			t.Fatalf("Save: got %v, %v", out, err)
		}
	}
	save("a/1", 1)
	save("a/2", 1)
	tx, err := s.loads.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback(ctx) // after the first time it does nothing
	if _, err := tx.Exec(ctx, "SELECT 1 FROM "+s.statements(table).Quoted()+" WHERE doc_key = 'a/2' FOR UPDATE"); err != nil {
		t.Fatal(err)
	}
	refill := *table
	refill.Refill = true
	refill.Extract = func(int, []byte) ([]any, error) { return []any{int64(1), 1.0, "x"}, nil }
	done := make(chan error, 1)
	go func() { done <- s.Migrate(ctx, []*orm.Table{&refill}) }()
	for epoch := range uint64(10) {
		<-time.After(50 * time.Millisecond)
		save("a/1", epoch+2)
	}
	if err := tx.Rollback(ctx); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// TestMigrateTogether: nodes that start at the same time make every index once.
func TestMigrateTogether(t *testing.T) {
	s := open(t, dsn(t))
	table := ormtest.Table()
	done := make(chan error)
	for range 5 {
		go func() { done <- s.Migrate(t.Context(), []*orm.Table{table}) }()
	}
	for range 5 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	if got, want := countIndexes(t, s, table), len(table.Columns)+1; got != want {
		t.Errorf("%d indexes, want %d", got, want)
	}
}

func countIndexes(t *testing.T, s *Store, table *orm.Table) (n int) {
	t.Helper()
	err := s.saves.QueryRow(t.Context(), "SELECT count(*) FROM pg_index WHERE indrelid = $1::text::regclass", s.statements(table).Quoted()).Scan(&n)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestLongNames: fields whose long names begin alike have an index each. One that the first
// release has made, under the name as the server cut it, is not built again.
func TestLongNames(t *testing.T) {
	s := open(t, dsn(t))
	ctx, table := t.Context(), ormtest.Table()
	path := "ix_statistics_combat_rating_highest_in_the_"
	table.Columns = []orm.Column{
		{Name: path + "season", Path: "Season", Kind: orm.ColumnInt}, {Name: path + "year", Path: "Year", Kind: orm.ColumnInt},
	}
	for range 2 {
		if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
			t.Fatal(err)
		}
		if got := countIndexes(t, s, table); got != 3 {
			t.Fatalf("%d indexes, want 3", got)
		}
		// Longer than a name can be: the server cuts it, with a notice.
		st := s.statements(table)
		_, _ = s.saves.Exec(ctx, `ALTER INDEX "`+st.IndexName(table.Columns[0])+`" RENAME TO "`+st.Name+"_"+table.Columns[0].Name+`"`)
	}
}

// TestSharedTable: two document types whose tables' names are one to the server.
func TestSharedTable(t *testing.T) {
	s, err := Open(t.Context(), dsn(t), Options{Prefix: strings.Repeat("long_", 8)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	name := strings.Repeat("x", 30)
	err = s.Migrate(t.Context(), []*orm.Table{{Name: name + "a"}, {Name: name + "b"}})
	if !errors.Is(err, orm.ErrConfig) {
		t.Errorf("Migrate: got %v, want ErrConfig", err)
	}
}

func TestRefillByPage(t *testing.T) {
	for _, pooler := range []bool{false, true} {
		conn, err := openWith(t, dsn(t), Options{PgBouncer: pooler}).connect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(context.Background())
		filled(t, dsn(t)).Refill(t, migrator(conn))
	}
}

func TestCheckTables(t *testing.T) { emptyDatabase(t, dsn(t)).CheckTables(t) }
