// SPDX-License-Identifier: MIT

package mysql

import (
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestLeaveReadOnly: a connection to a server that takes no writes any more, as after a
// failover, is given up, and the next save has another one.
func TestLeaveReadOnly(t *testing.T) {
	cfg, err := configOf(dsn(t))
	if err != nil {
		t.Fatal(err)
	}
	b := newBackend(cfg, func() {})
	defer b.watch.Close()
	db := pool(sessions{b, cfg}, 1)
	prefix := newPrefix()
	t.Cleanup(func() {
		_ = db.Close()
		dropTables(t, dsn(t), prefix)
	})
	for _, query := range []string{"CREATE TABLE " + prefix + "t (n INT)", "SET SESSION TRANSACTION READ ONLY"} {
		if _, err := db.ExecContext(t.Context(), query); err != nil {
			t.Fatal(err)
		}
	}
	write := func() error {
		tx, err := db.BeginTx(t.Context(), nil)
		if err != nil {
			return err
		}
		defer tx.Rollback() // after Commit it does nothing
		if _, err := tx.ExecContext(t.Context(), "INSERT INTO "+prefix+"t VALUES (1)"); err != nil {
			return err
		}
		return tx.Commit()
	}
	if err := write(); err == nil || !strings.Contains(err.Error(), "read-only") {
		t.Fatalf("a write on a read-only connection: %v", err)
	}
	if err := write(); err != nil {
		t.Errorf("the write after that: %v", err)
	}
}

// TestCharset: documents are any UTF-8, whatever the DSN says.
func TestCharset(t *testing.T) {
	dsn := dsn(t)
	sep := "?"
	if strings.Contains(dsn, "?") {
		sep = "&"
	}
	s := open(t, dsn+sep+"charset=utf8")
	table := ormtest.Table()
	if err := s.Migrate(t.Context(), []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	row, err := s.LoadFence(t.Context(), table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	if err != nil {
		t.Fatal(err)
	}
	row.Token.Seq++
	w := orm.Write{
		Table: table, Key: "a/1", Token: row.Token, Schema: 1,
		Data: []byte(`{"Name":"🐉"}`), Index: []any{int64(1), 1.0, "🐉"},
	}
	if out, err := s.Save(t.Context(), []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
		t.Fatalf("Save: got %v, %v", out, err)
	}
	found, err := s.Find(t.Context(), table, orm.Query{
		Limit: 1, Where: []orm.Condition{{Column: "ix_guild", Op: orm.Eq, Value: "🐉"}},
	})
	if err != nil || len(found) != 1 || string(found[0].Data) != string(w.Data) {
		t.Errorf("Find: got %v, %v", found, err)
	}
}
