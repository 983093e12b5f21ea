// SPDX-License-Identifier: MIT

package ormtest

import (
	"slices"
	"strconv"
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
	absent := orm.Install{Table: f.table, Key: "a/1", Token: orm.FirstToken(fence(1, 2), 1)}
	if later.Capabilities().InstallCreates {
		testInstallCreates(f, later, install)
		absent.Was = orm.FirstToken(fence(1, 1), 1)
	}
	install(orm.Fenced, absent)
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

// testInstallCreates is for stores with orm.Capabilities.InstallCreates.
func testInstallCreates(f *fixture, later orm.FenceLater, install func(orm.Outcome, ...orm.Install)) {
	create := func(key string, load uint32) orm.Install {
		return orm.Install{Table: f.table, Key: key, Token: orm.FirstToken(orm.Fence{}, load)}
	}
	was := f.load("new/old", orm.Fence{}).Token
	existing := orm.Install{Table: f.table, Key: "new/old", Was: was, Token: orm.LoadToken(was, was)}
	first := create("new/1", 5)
	install(orm.Saved, first, existing, create("new/2", 5))
	install(orm.Saved, first, existing) // O3
	if row, err := later.Read(f.ctx, f.table, "new/1"); err != nil || row.Token != first.Token || row.Data != nil {
		f.t.Fatalf("after Install: got %+v, %v, want token %v and no data", row, err, first.Token)
	}
	install(orm.Fenced, create("new/1", 6)) // another owner has found no row either
	f.saveOne(f.write("new/1", next(first.Token), doc(1)), orm.Saved)
	install(orm.Fenced, first) // it arrives again, late
	f.expect("new/1", doc(1))

	// A load that has fenced first keeps its row, and the other fences of the batch are installed.
	loaded := f.load("new/3", orm.Fence{}).Token
	out, err := later.Install(f.ctx, []orm.Install{create("new/3", 1<<20), create("new/4", 5)})
	if err != nil || !slices.Equal(out, []orm.Outcome{orm.Fenced, orm.Saved}) {
		f.t.Errorf("Install of a loaded and a missing row: got %v, %v, want Fenced and Saved", out, err)
	}
	f.saveOne(f.write("new/3", next(loaded), doc(2)), orm.Saved)

	// Imported rows and those of ClearFences have the zero token.
	empty, imported := f.write("new/5", orm.Token{}, doc(3)), f.write("new/6", orm.Token{}, doc(3))
	empty.Mode, empty.Data, imported.Mode = orm.Insert, nil, orm.Insert
	f.saveOne(empty, orm.Saved)
	f.saveOne(imported, orm.Saved)
	install(orm.Saved, create("new/5", 5))
	install(orm.Fenced, create("new/6", 5))
}

// testInstallMany: many rows, keys that differ little, the largest tokens.
func testInstallMany(f *fixture, install func(orm.Outcome, ...orm.Install)) {
	largest := orm.Token{Generation: 1<<63 - 1, Epoch: 1<<63 - 1, Seq: 1<<63 - 1<<32}
	keys := []string{"b", "B", "b ", "ä", "a", "b'", `b\`, "b\"", "\x01", "🂡"}
	for i := range 20 { // a store may use another statement for a large batch
		keys = append(keys, "many/"+strconv.Itoa(i))
	}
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
