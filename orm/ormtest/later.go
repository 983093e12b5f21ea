// SPDX-License-Identifier: MIT

package ormtest

import (
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// testFenceLater is for stores that are orm.FenceLater.
func testFenceLater(t *testing.T, open Open) {
	f := newFixture(t, open)
	later, ok := f.store.(orm.FenceLater)
	if !ok {
		t.Skip("the store does not implement orm.FenceLater")
	}
	read := func() orm.Row {
		t.Helper()
		row, err := later.Read(f.ctx, f.table, "a/1")
		if err != nil {
			t.Fatalf("Read: %v", err)
		}
		return row
	}
	install := func(want orm.Outcome, fences ...orm.Install) {
		t.Helper()
		out, err := later.Install(f.ctx, fences)
		if err != nil || len(out) != len(fences) {
			t.Fatalf("Install: got %v, %v", out, err)
		}
		for i, got := range out {
			if got != want {
				t.Errorf("Install(%+v): got outcome %d, want %d", fences[i], got, want)
			}
		}
	}
	if row := read(); row.Token != (orm.Token{}) || row.Data != nil {
		t.Fatalf("Read of an absent row: got %+v", row)
	}
	install(orm.Fenced, orm.Install{Table: f.table, Key: "a/1", Token: orm.FirstToken(fence(1, 2), 1)})
	if row := read(); row.Token != (orm.Token{}) {
		t.Fatalf("Install has created a row: %+v", row)
	}

	old := next(f.load("a/1", fence(1, 1)).Token)
	f.saveOne(f.write("a/1", old, doc(1)), orm.Saved)
	row := read()
	if row.Token != old || string(row.Data) != doc(1) || row.Schema != 1 || row.Key != "a/1" {
		t.Fatalf("Read: got %+v, want token %v and %s", row, old, doc(1))
	}
	in := orm.Install{Table: f.table, Key: "a/1", Was: old, Token: orm.FirstToken(fence(1, 2), 3)}
	install(orm.Saved, in)
	install(orm.Saved, in) // O3
	if row := read(); row.Token != in.Token || string(row.Data) != doc(1) {
		t.Fatalf("after Install: got %+v", row)
	}
	f.saveOne(f.write("a/1", next(old), doc(2)), orm.Fenced) // the old owner
	f.saveOne(f.write("a/1", next(in.Token), doc(3)), orm.Saved)

	// Another owner has written or loaded the row since it was read.
	late := orm.Install{Table: f.table, Key: "a/1", Was: in.Token, Token: orm.FirstToken(fence(1, 9), 1)}
	install(orm.Fenced, late)
	f.expect("a/1", doc(3))
	f.saveOne(f.write("a/1", next(next(in.Token)), doc(4)), orm.Saved)
	testInstallMany(f, install)
}

// testInstallMany: many rows, keys that differ little, the largest tokens.
func testInstallMany(f *fixture, install func(orm.Outcome, ...orm.Install)) {
	largest := orm.Token{Generation: 1<<63 - 1, Epoch: 1<<63 - 1, Seq: 1<<63 - 1<<32}
	keys := []string{"b", "B", "b ", "ä", "a", "b'", `b\`, "b\"", "\x01", "🂡"}
	var fences, again []orm.Install
	for _, key := range keys {
		was := f.load(key, fence(1, 1)).Token
		big := orm.Token{Generation: 1<<62 + 1, Epoch: 1<<62 + 3, Seq: 7 << 32}
		fences = append(fences, orm.Install{Table: f.table, Key: key, Was: was, Token: big})
		again = append(again, orm.Install{Table: f.table, Key: key, Was: big, Token: largest})
	}
	install(orm.Saved, fences...)
	for i := range again { // one off must not do
		again[i].Was.Epoch++
	}
	install(orm.Fenced, again...)
	for i := range again {
		again[i].Was.Epoch--
	}
	install(orm.Saved, again...)
}
