// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// testCopy inserts rows as the command copy-database does, and reads them without their type.
func testCopy(t *testing.T, open Open) {
	f := newFixture(t, open)
	store := f.store
	var want []orm.Write
	insert := func(key string, data []byte, index ...any) {
		token := orm.Token{Generation: uint64(len(want)), Epoch: math.MaxInt64, Seq: 7 << 32}
		w := orm.Write{Table: f.table, Key: key, Token: token, Schema: len(want), Data: data, Index: index, Mode: orm.Insert}
		f.saveOne(w, orm.Saved)
		want = append(want, w)
	}
	insert("", []byte(doc(1)), int64(math.MinInt64), -math.MaxFloat64, "")
	insert("B", nil, f.table.ZeroIndex()...)
	insert("a", []byte("no JSON"), int64(math.MaxInt64), 0.1, "李 ")
	insert("a ", []byte{}, int64(1), math.SmallestNonzeroFloat64, "'")
	large := []byte(`"` + strings.Repeat("x", orm.MaxScanBytes/3) + `"`)
	for i := range 4 {
		insert(fmt.Sprint("é", i), large, int64(i), 1.5, "large")
	}

	f.expectListed()
	var got []orm.Write
	var pages []int
	for after, limit := (*orm.Position)(nil), 1; len(got) <= len(want); limit = 100 {
		page, err := store.ScanRows(f.ctx, f.table, after, limit)
		if err != nil {
			t.Fatalf("ScanRows: %v", err)
		}
		if len(page) == 0 {
			break
		}
		got, pages, after = append(got, page...), append(pages, len(page)), &orm.Position{Key: page[len(page)-1].Key}
	}
	if !slices.Equal(pages, []int{1, 6, 1}) {
		t.Fatalf("got pages with %v rows, want 1 (the limit), 6 (MaxScanBytes) and 1", pages)
	}
	for i, w := range want {
		if !reflect.DeepEqual(got[i], w) {
			t.Errorf("row %d: got %.200s, want %.200s", i, fmt.Sprintf("%#v", got[i]), fmt.Sprintf("%#v", w))
		}
	}
	f.expect("B", "")
	f.insertOverlappingPages()
	_, err := store.ScanRows(f.ctx, &orm.Table{Name: "t_" + randomName()}, nil, 1)
	wantErr(t, "ScanRows of a missing table", err, orm.ErrSchema)
}

// insertOverlappingPages repeats a part of a page, as after a save with an unknown outcome. The first rows must stay.
func (f *fixture) insertOverlappingPages() {
	const rows = 500
	for page := range 2 {
		var groups []orm.Group
		for i := range rows {
			key := fmt.Sprint("page/", page*rows/2+i)
			groups = append(groups, orm.Group{{Table: f.table, Key: key, Schema: 1, Data: []byte(doc(page)), Index: f.table.ZeroIndex(), Mode: orm.Insert}})
		}
		outcomes, err := f.store.Save(f.ctx, groups)
		if err != nil || !slices.Equal(outcomes, slices.Repeat([]orm.Outcome{orm.Saved}, rows)) {
			f.t.Fatalf("Save of page %d: got %v, %v; want Saved for all rows", page, outcomes, err)
		}
	}
	f.expect(fmt.Sprint("page/", rows-1), doc(0))
	f.expect(fmt.Sprint("page/", rows), doc(1))
}

// expectListed looks for the fixture's table and its columns in the result of ListTables.
func (f *fixture) expectListed() {
	tables, err := f.store.ListTables(f.ctx)
	at := slices.IndexFunc(tables, func(t *orm.Table) bool { return t.Name == f.table.Name })
	if at < 0 {
		f.t.Fatalf("ListTables: got %d tables without %s, and the error %v", len(tables), f.table.Name, err)
	}
	for _, want := range f.table.Columns {
		if got, _, _ := tables[at].Column(want.Name); got.Kind != want.Kind {
			f.t.Errorf("ListTables: got the columns %v, want %v", tables[at].Columns, want)
		}
	}
}
