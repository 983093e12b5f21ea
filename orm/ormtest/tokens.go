// SPDX-License-Identifier: MIT

package ormtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

func testMigrate(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("a/1", fence(1, 1))
	f.saveOne(f.write("a/1", next(row.Token), doc(1)), orm.Saved)

	// Again, by another handle of the same table.
	same := &orm.Table{Name: f.table.Name, Columns: f.table.Columns}
	if err := f.store.Migrate(f.ctx, []*orm.Table{same}); err != nil {
		t.Fatalf("second Migrate: %v", err)
	}
	f.expect("a/1", doc(1))

	// A column is added and filled; nothing is lost.
	more := &orm.Table{
		Name:    f.table.Name,
		Columns: append(f.table.Columns[:3:3], orm.Column{Name: "ix_extra", Path: "Extra", Kind: orm.ColumnInt}),
		Extract: func(int, []byte) ([]any, error) { return []any{int64(8), 4.0, "x", int64(77)}, nil },
	}
	if err := f.store.Migrate(f.ctx, []*orm.Table{more}); err != nil {
		t.Fatalf("Migrate with a new column: %v", err)
	}
	f.expect("a/1", doc(1))
	rows, err := f.store.Find(f.ctx, more, orm.Query{
		Where: []orm.Condition{{Column: "ix_extra", Op: orm.Eq, Value: int64(77)}}, Limit: 10,
	})
	if err != nil || len(rows) != 1 || rows[0].Key != "a/1" {
		t.Fatalf("Find by the new column: got %v, %v, want a/1", rows, err)
	}

	testRefill(f, more)

	// A program that does not know the new column still works.
	row = f.load("a/1", fence(1, 2))
	f.saveOne(f.write("a/1", next(row.Token), doc(2)), orm.Saved)
	row = f.load("a/2", fence(1, 3))
	f.saveOne(f.write("a/2", next(row.Token), doc(3)), orm.Saved)
}

// testRefill: columns are filled anew when that is asked for, and a document that
// does not fit keeps a column from being there half-filled.
func testRefill(f *fixture, table *orm.Table) {
	f.t.Helper()
	find := func(table *orm.Table, column string, value int64, want int) {
		f.t.Helper()
		rows, err := f.store.Find(f.ctx, table, orm.Query{
			Where: []orm.Condition{{Column: column, Op: orm.Eq, Value: value}}, Limit: 10,
		})
		if err != nil || len(rows) != want {
			f.t.Fatalf("Find %s = %d: got %v, %v, want %d rows", column, value, rows, err, want)
		}
	}
	again := *table
	again.Extract = func(int, []byte) ([]any, error) { return []any{int64(9), 4.0, "x", int64(78)}, nil }
	for _, refill := range []bool{false, true} {
		again.Refill = refill
		if err := f.store.Migrate(f.ctx, []*orm.Table{&again}); err != nil {
			f.t.Fatalf("Migrate: %v", err)
		}
	}
	find(table, "ix_extra", 77, 0)
	find(table, "ix_extra", 78, 1)
	again = *table
	again.Extract = func(int, []byte) ([]any, error) { return nil, nil } // a newer release's
	again.Refill = true
	if err := f.store.Migrate(f.ctx, []*orm.Table{&again}); err != nil {
		f.t.Fatalf("Migrate: %v", err)
	}
	find(table, "ix_extra", 78, 1)

	more := &orm.Table{Name: table.Name, Columns: append(table.Columns[:4:4], orm.Column{Name: "ix_last", Path: "Last", Kind: orm.ColumnInt})}
	more.Extract = func(int, []byte) ([]any, error) { return nil, orm.ErrData }
	err := f.store.Migrate(f.ctx, []*orm.Table{more})
	wantErr(f.t, "Migrate over a document that does not fit", err, orm.ErrData)
	if !strings.Contains(err.Error(), "a/1") {
		f.t.Fatalf("%q does not name the document", err)
	}
	more.Extract = func(int, []byte) ([]any, error) { return []any{int64(9), 4.0, "x", int64(78), int64(5)}, nil }
	if err := f.store.Migrate(f.ctx, []*orm.Table{more}); err != nil {
		f.t.Fatalf("Migrate: %v", err)
	}
	find(more, "ix_last", 5, 1)
}

// testOtherKind: a column whose field holds other values now is refused by name, and
// stays as it is.
func testOtherKind(t *testing.T, open Open) {
	f := newFixture(t, open)
	f.saveOne(f.write("a/1", next(f.load("a/1", fence(1, 1)).Token), doc(1)), orm.Saved)
	for i, c := range f.table.Columns {
		for _, kind := range []orm.ColumnKind{orm.ColumnInt, orm.ColumnFloat, orm.ColumnText} {
			if kind == c.Kind {
				continue
			}
			changed := &orm.Table{Name: f.table.Name, Columns: slices.Clone(f.table.Columns)}
			changed.Columns[i].Kind = kind
			err := f.store.Migrate(f.ctx, []*orm.Table{changed})
			wantErr(t, fmt.Sprintf("Migrate of %s from %v to %v", c.Name, c.Kind, kind), err, orm.ErrSchema)
			for _, part := range []string{f.table.Name + "." + c.Name, "holds " + c.Kind.String(), "is " + kind.String(), "new name"} {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q does not say %q", err, part)
				}
			}
		}
	}
	if err := f.store.Migrate(f.ctx, []*orm.Table{f.table}); err != nil {
		t.Fatalf("Migrate with the old kinds: %v", err)
	}
	f.expect("a/1", doc(1))
}

// testFillMany fills a new column of more documents than a store reads at a time.
func testFillMany(t *testing.T, open Open) {
	f := newFixture(t, open)
	const many = 230
	groups := make([]orm.Group, many)
	var loads sync.WaitGroup
	for i := range groups { // at once: each may wait for the disk
		loads.Go(func() {
			key := fmt.Sprintf("many/%03d", i)
			row, err := f.store.LoadFence(f.ctx, f.table, key, orm.FirstToken(fence(1, 1), 0))
			if err != nil {
				f.t.Errorf("LoadFence(%q): %v", key, err)
			}
			groups[i] = orm.Group{f.write(key, next(row.Token), doc(i))}
		})
	}
	loads.Wait()
	f.save(groups...)
	more := &orm.Table{Name: f.table.Name, Columns: append(f.table.Columns[:3:3], orm.Column{Name: "ix_n", Path: "N", Kind: orm.ColumnInt})}
	more.Extract = func(_ int, data []byte) ([]any, error) { return []any{int64(1), 1.0, "x", int64(len(data))}, nil }
	if err := f.store.Migrate(f.ctx, []*orm.Table{more}); err != nil {
		f.t.Fatalf("Migrate: %v", err)
	}
	rows, err := f.store.Find(f.ctx, more, orm.Query{
		Where: []orm.Condition{{Column: "ix_n", Op: orm.Eq, Value: int64(len(doc(100)))}}, Limit: 1000,
	})
	if err != nil || len(rows) != many-100 {
		f.t.Fatalf("Find by the new column: got %d rows, %v, want %d", len(rows), err, many-100)
	}
}

// testFillLoaded fills a new column of a document that is loaded at that moment. A
// store that lets loads wait until the column is filled is right, too.
func testFillLoaded(t *testing.T, open Open) {
	f := newFixture(t, open)
	f.saveOne(f.write("a/1", next(f.load("a/1", fence(1, 1)).Token), doc(1)), orm.Saved)
	more := &orm.Table{Name: f.table.Name, Columns: append(f.table.Columns[:3:3], orm.Column{Name: "ix_n", Path: "N", Kind: orm.ColumnInt})}
	loaded := make(chan error, 1)
	more.Extract = func(int, []byte) ([]any, error) {
		done := make(chan struct{})
		go func() {
			_, err := f.store.LoadFence(f.ctx, f.table, "a/1", orm.FirstToken(fence(1, 2), 0))
			loaded <- err
			close(done)
		}()
		select {
		case <-done:
		case <-time.After(time.Second): // it waits for us
		}
		return []any{int64(8), 4.0, "x", int64(7)}, nil
	}
	if err := f.store.Migrate(f.ctx, []*orm.Table{more}); err != nil {
		t.Fatalf("Migrate: %v", err)
	}
	if err := <-loaded; err != nil {
		t.Fatalf("LoadFence: %v", err)
	}
	rows, err := f.store.Find(f.ctx, more, orm.Query{
		Where: []orm.Condition{{Column: "ix_n", Op: orm.Eq, Value: int64(7)}}, Limit: 10,
	})
	if err != nil || len(rows) != 1 {
		t.Fatalf("Find by the new column: got %v, %v, want a/1", rows, err)
	}
}

// wantSchema wants ErrSchema and a text that says what to do: to open the DB
// with the type, which a program can, or the statement to run.
func wantSchema(t *testing.T, what string, err error) {
	t.Helper()
	wantErr(t, what, err, orm.ErrSchema)
	if text := err.Error(); !strings.Contains(text, "open the DB with") {
		t.Fatalf("%s: %q does not say what to do", what, text)
	}
}

// testMissingColumn: a program uses a column that was never created.
func testMissingColumn(t *testing.T, open Open) {
	f := newFixture(t, open)
	more := *f.table
	more.Columns = append(f.table.Columns[:3:3], orm.Column{Name: "ix_extra", Path: "Extra", Kind: orm.ColumnInt})
	w := f.write("a/1", next(f.load("a/1", fence(1, 1)).Token), doc(1))
	w.Table, w.Index = &more, append(w.Index[:3:3], int64(1))
	_, err := f.store.Save(f.ctx, []orm.Group{{w}})
	wantSchema(t, "Save", err)
	_, err = f.store.Find(f.ctx, &more, orm.Query{
		Where: []orm.Condition{{Column: "ix_extra", Op: orm.Eq, Value: int64(1)}}, Limit: 1,
	})
	wantSchema(t, "Find", err)
	if text := err.Error(); strings.Contains(text, "or run") && !strings.Contains(text, "ADD COLUMN") {
		t.Errorf("%q: that does not add a column", text)
	}
	f.expect("a/1", "")
}

func testMissingTable(t *testing.T, open Open) {
	f := newFixture(t, open)
	absent := Table()
	_, err := f.store.LoadFence(f.ctx, absent, "a/1", orm.FirstToken(fence(1, 1), 0))
	wantSchema(t, "LoadFence", err)
	f.table = absent
	_, err = f.store.Save(f.ctx, []orm.Group{{f.write("a/1", orm.Token{Generation: 1, Epoch: 1, Seq: 1}, doc(1))}})
	wantSchema(t, "Save", err)
	_, err = f.store.Find(f.ctx, absent, orm.Query{Limit: 1})
	wantSchema(t, "Find", err)
}

// testLoad: O1, and who may load after whom.
func testLoad(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("a/1", fence(1, 5))
	if row.Key != "a/1" || row.Data != nil || row.Token != (orm.Token{Generation: 1, Epoch: 5}) {
		t.Fatalf("first load: got %+v", row)
	}
	again := f.load("a/1", fence(1, 5))
	if want := orm.LoadToken(row.Token, orm.FirstToken(fence(1, 5), 0)); again.Token != want {
		t.Fatalf("load under the same fence: got token %v, want %v", again.Token, want)
	}
	for _, older := range []orm.Fence{fence(1, 4), fence(0, 9), fence(0, 0)} {
		_, err := f.store.LoadFence(f.ctx, f.table, "a/1", orm.FirstToken(older, 0))
		wantErr(t, "load by an older owner", err, orm.ErrFenced)
		var fenced *orm.FencedError
		if !errors.As(err, &fenced) || *fenced != (orm.FencedError{Key: "a/1", Row: again.Token, Owner: older}) {
			t.Fatalf("load by an older owner: got error %#v, want one with the row's token %v", err, again.Token)
		}
	}
	if row := f.load("a/1", fence(2, 1)); row.Token != (orm.Token{Generation: 2, Epoch: 1}) {
		t.Fatalf("load by a newer generation: got %v", row.Token)
	}
	largest := orm.Fence{Generation: 1<<63 - 1, Epoch: 1<<63 - 1}
	if row := f.load("a/1", largest); row.Token.Fence() != largest {
		t.Fatalf("load with the largest fence: got %v", row.Token)
	}
	if zero := f.load("a/0", fence(0, 0)); zero.Token.Seq == 0 {
		t.Fatalf("load with the zero fence: got %v, want a token above the absent row's", zero.Token)
	}
}

func testSave(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("a/1", fence(1, 1))
	f.expect("a/1", "")
	token := row.Token
	for i := range 5 {
		token = next(token)
		f.saveOne(f.write("a/1", token, doc(i)), orm.Saved)
		f.expect("a/1", doc(i))
	}
	got := f.load("a/1", fence(1, 2))
	if string(got.Data) != doc(4) || got.Schema != 1 {
		t.Fatalf("load: got %+v", got)
	}
	// A row that was never loaded cannot be written.
	f.saveOne(f.write("a/2", token, doc(1)), orm.Fenced)
	f.expect("a/2", "")
	f.load("a/2", fence(1, 1))
}

// testRepeat: O3.
func testRepeat(t *testing.T, open Open) {
	f := newFixture(t, open)
	w := f.write("a/1", next(f.load("a/1", fence(1, 1)).Token), doc(1))
	for range 3 {
		f.saveOne(w, orm.Saved)
	}
	f.expect("a/1", doc(1))
	row, _ := f.peek("a/1")
	if row.Token != w.Token {
		t.Fatalf("token: got %v, want %v", row.Token, w.Token)
	}
}

// testReorder: two writes of one owner arrive in the wrong order.
func testReorder(t *testing.T, open Open) {
	f := newFixture(t, open)
	first := f.write("a/1", next(f.load("a/1", fence(1, 1)).Token), doc(1))
	second := f.write("a/1", next(first.Token), doc(2))
	f.saveOne(second, orm.Saved)
	f.saveOne(first, orm.Fenced)
	f.expect("a/1", doc(2))

	// The same between two loads under one fence.
	again := f.load("a/1", fence(1, 1))
	f.saveOne(f.write("a/1", next(second.Token), doc(3)), orm.Fenced)
	f.saveOne(f.write("a/1", next(again.Token), doc(4)), orm.Saved)
	f.expect("a/1", doc(4))
}

// testStaleOwner: a paused owner wakes up after its successor has loaded.
func testStaleOwner(t *testing.T, open Open) {
	f := newFixture(t, open)
	old := f.load("a/1", fence(1, 1))
	f.saveOne(f.write("a/1", next(old.Token), doc(1)), orm.Saved)
	fresh := f.load("a/1", fence(1, 2))
	if string(fresh.Data) != doc(1) {
		t.Fatalf("successor loaded %q", fresh.Data)
	}
	late := old.Token
	late.Seq += 100
	f.saveOne(f.write("a/1", late, doc(2)), orm.Fenced)
	f.expect("a/1", doc(1))
	f.saveOne(f.write("a/1", next(fresh.Token), doc(3)), orm.Saved)
	f.saveOne(f.write("a/1", late, doc(2)), orm.Fenced)
	f.expect("a/1", doc(3))
}

// testLostLoad: an owner whose load the database has forgotten, in a crash,
// must not overwrite what others have written since.
func testLostLoad(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("a/1", fence(0, 0))
	lost := orm.LoadToken(row.Token, orm.FirstToken(fence(0, 0), 0)) // what a load now would install
	f.saveOne(f.write("a/1", next(row.Token), doc(1)), orm.Saved)
	f.saveOne(f.write("a/1", next(lost), doc(2)), orm.Fenced)
	f.expect("a/1", doc(1))
	f.saveOne(f.write("a/1", next(next(row.Token)), doc(3)), orm.Saved)
	f.expect("a/1", doc(3))
}

// testLoadNumber: a load has the number that its process gives it, or a later
// one. The numbers before it belong to loads that the database may have
// forgotten: their writes are refused.
func testLoadNumber(t *testing.T, open Open) {
	f := newFixture(t, open)
	load := func(key string, owner orm.Fence, number uint32) orm.Token {
		t.Helper()
		row, err := f.store.LoadFence(f.ctx, f.table, key, orm.FirstToken(owner, number))
		if err != nil {
			t.Fatalf("load %d: %v", number, err)
		}
		return row.Token
	}
	for i, owner := range []orm.Fence{fence(0, 0), fence(1, 5), fence(2, 1)} {
		before := load("a/1", owner, 3)
		if want := orm.FirstToken(owner, 3); before != want {
			t.Fatalf("load 3 by %v: got token %v, want %v", owner, before, want)
		}
		lost := next(orm.FirstToken(owner, 4)) // of a load that the database has forgotten
		now := load("a/1", owner, 5)
		if want := orm.FirstToken(owner, 5); now != want {
			t.Fatalf("load 5 by %v: got token %v, want %v", owner, now, want)
		}
		f.saveOne(f.write("a/1", lost, doc(90)), orm.Fenced)
		f.saveOne(f.write("a/1", next(now), doc(i)), orm.Saved)
		f.saveOne(f.write("a/1", next(lost), doc(91)), orm.Fenced)
		f.saveOne(f.write("a/1", next(before), doc(92)), orm.Fenced)
		f.expect("a/1", doc(i))
		late := load("a/1", owner, 2) // its request was on its way for long
		if want := orm.FirstToken(owner, 6); late != want {
			t.Fatalf("late load 2 by %v: got token %v, want %v", owner, late, want)
		}
		f.saveOne(f.write("a/1", next(next(now)), doc(93)), orm.Fenced)
	}
	if got, want := load("a/2", fence(0, 0), 7), orm.FirstToken(fence(0, 0), 7); got != want {
		t.Fatalf("load 7 of an absent row: got token %v, want %v", got, want)
	}
}

// testDelete: O6.
func testDelete(t *testing.T, open Open) {
	f := newFixture(t, open)
	row := f.load("a/1", fence(1, 1))
	w := f.write("a/1", next(row.Token), doc(1))
	f.saveOne(w, orm.Saved)
	gone := orm.Write{Table: f.table, Key: "a/1", Token: next(w.Token), Schema: 1, Index: f.table.ZeroIndex()}
	f.saveOne(gone, orm.Saved)
	f.saveOne(gone, orm.Saved)
	f.expect("a/1", "")
	f.saveOne(w, orm.Fenced)
	f.expect("a/1", "")
	if _, err := f.store.LoadFence(f.ctx, f.table, "a/1", orm.FirstToken(fence(0, 9), 0)); err == nil {
		t.Fatal("an older owner loaded a deleted document")
	}
	// The owner may create it again.
	f.saveOne(f.write("a/1", next(gone.Token), doc(2)), orm.Saved)
	f.expect("a/1", doc(2))
}
