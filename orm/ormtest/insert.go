// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// insertFixtures returns a table of documents and a table for inserts in the same store.
func insertFixtures(t *testing.T, open Open) (docs, log *fixture) {
	docs = newFixture(t, open)
	log = &fixture{t: t, ctx: docs.ctx, store: docs.store, table: Table()}
	if err := log.store.Migrate(log.ctx, []*orm.Table{log.table}); err != nil {
		t.Fatalf("Migrate: %v", err)
	}
	return docs, log
}

func (f *fixture) insert(key string, token orm.Token, data string) orm.Write {
	w := f.write(key, token, data)
	w.Mode = orm.Insert
	return w
}

func (f *fixture) remove(key string) orm.Write {
	return orm.Write{Table: f.table, Key: key, Mode: orm.Remove}
}

// byLevel returns the rows in the order of an index.
func (f *fixture) byLevel() []orm.Row {
	f.t.Helper()
	rows, err := f.store.Find(f.ctx, f.table, orm.Query{OrderBy: "ix_level", Limit: 1000})
	if err != nil {
		f.t.Fatalf("Find: %v", err)
	}
	return rows
}

// testInsert: inserts and removals follow the outcome of their group, and can be repeated.
func testInsert(t *testing.T, open Open) {
	f, log := insertFixtures(t, open)
	a, b := next(f.load("a", fence(1, 1)).Token), next(f.load("b", fence(1, 1)).Token)
	first := orm.Group{log.insert("a 1", a, doc(1)), f.write("a", a, doc(1))}
	for range 2 { // O3
		if out := f.save(first); out[0] != orm.Saved {
			t.Fatalf("a group with an insert: got %v", out)
		}
	}
	f.load("b", fence(1, 2))
	out := f.save(
		orm.Group{f.write("a", next(a), doc(2)), log.insert("a 1", next(a), doc(99)), log.insert("a 2", next(a), doc(2))},
		orm.Group{log.insert("b 1", b, doc(3)), f.write("b", b, doc(3))},
	)
	if out[0] != orm.Saved || out[1] != orm.Fenced {
		t.Fatalf("outcomes with a fenced group: got %v", out)
	}
	log.expect("a 1", doc(1))
	log.expect("a 2", doc(2))
	log.expect("b 1", "")
	if row, _ := log.peek("a 1"); row.Token != a || row.Schema != 1 {
		t.Fatalf("an inserted row has token %v and schema %d, want %v and 1", row.Token, row.Schema, a)
	}

	if out := f.save(orm.Group{log.remove("a 1"), f.write("b", b, doc(3))}); out[0] != orm.Fenced {
		t.Fatalf("a removal in a fenced group: got %v", out)
	}
	log.expect("a 1", doc(1))
	for range 2 {
		log.saveOne(log.remove("a 1"), orm.Saved)
	}
	log.expect("a 1", "")
	log.saveOne(log.insert("a 1", a, doc(1000)), orm.Saved)
	if rows := log.byLevel(); len(rows) != 2 || rows[0].Key != "a 2" || rows[1].Key != "a 1" {
		t.Fatalf("the index after a removal and an insert: got %v", rows)
	}

	missing := &fixture{t: t, ctx: f.ctx, store: f.store, table: Table()}
	_, err := f.store.Save(f.ctx, []orm.Group{{f.write("a", next(next(a)), doc(4)), missing.insert("a 3", a, doc(4))}})
	if wantErr(t, "an insert into a missing table", err, orm.ErrSchema); !strings.Contains(err.Error(), missing.table.Name) {
		t.Fatalf("the error does not name the table %s: %v", missing.table.Name, err)
	}
	f.expect("a", doc(2))
}

// testInsertMany: more rows and bytes than one statement takes.
func testInsertMany(t *testing.T, open Open) {
	f, log := insertFixtures(t, open)
	token := next(f.load("a", fence(1, 1)).Token)
	inserts, removals := orm.Group{f.write("a", token, doc(1))}, orm.Group{}
	const rows = 333
	for i := range rows {
		key, data := fmt.Sprintf("a %03d", i), doc(i)
		if i%100 == 50 {
			data = `"` + strings.Repeat("x", 150<<10) + `"`
		}
		inserts = append(inserts, log.insert(key, token, data))
		if i != 7 {
			removals = append(removals, log.remove(key))
		}
	}
	f.save(inserts)
	if got := len(log.byLevel()); got != rows {
		t.Fatalf("got %d rows, want %d", got, rows)
	}
	f.save(removals)
	if left := log.byLevel(); len(left) != 1 || string(left[0].Data) != doc(7) {
		t.Fatalf("got %d rows after the removal, want only row 7", len(left))
	}
}
