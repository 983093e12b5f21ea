// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// deletion returns the write that follows token and deletes the document.
func (f *fixture) deletion(key string, token orm.Token) orm.Write {
	return orm.Write{Table: f.table, Key: key, Token: next(token), Schema: 1, Index: f.table.ZeroIndex()}
}

// saveDeleted creates the rows of deleted documents, and returns their tokens by key.
func (f *fixture) saveDeleted(keys ...string) map[string]orm.Token {
	tokens := make(map[string]orm.Token)
	var groups []orm.Group
	for _, key := range keys {
		w := f.deletion(key, f.load(key, fence(1, 1)).Token)
		groups, tokens[key] = append(groups, orm.Group{w}), w.Token
	}
	if slices.Contains(f.save(groups...), orm.Fenced) {
		f.t.Fatal("a deletion was fenced")
	}
	return tokens
}

// emptyRows reads all pages of EmptyRows.
func (f *fixture) emptyRows(limit int) (all []orm.Row) {
	for after := ""; ; {
		empty, next, err := f.store.EmptyRows(f.ctx, f.table, after, limit)
		if err != nil || len(empty) > limit {
			f.t.Fatalf("EmptyRows returns %d rows for the limit %d: %v", len(empty), limit, err)
		}
		all, after = append(all, empty...), next
		if after == "" {
			return all
		}
	}
}

func (f *fixture) expectEmptyRows(rows []orm.Row, keys ...string) {
	f.t.Helper()
	if !slices.EqualFunc(rows, keys, func(row orm.Row, key string) bool { return row.Key == key }) {
		f.t.Fatalf("the rows without data are %v, want the keys %q", rows, keys)
	}
}

// testPurge checks that Purge removes only rows that have no document and were not used since they were listed.
func testPurge(t *testing.T, open Open) {
	f := newFixture(t, open)
	tokens := f.saveDeleted("deleted", "filled", "loaded", "renewed", "李 'x'")
	kept := f.write("kept", next(f.load("kept", fence(1, 1)).Token), doc(1))
	f.saveOne(kept, orm.Saved)
	var listed []orm.Row
	for _, limit := range []int{1, 2, 6, 100} {
		listed = f.emptyRows(limit)
		f.expectEmptyRows(listed, "deleted", "filled", "loaded", "renewed", "李 'x'")
	}

	f.saveOne(f.write("filled", next(tokens["filled"]), doc(2)), orm.Saved)
	f.saveOne(f.deletion("renewed", tokens["renewed"]), orm.Saved)
	loaded := f.load("loaded", fence(1, 2))
	listed = append(listed, orm.Row{Key: kept.Key, Token: kept.Token}, orm.Row{Key: "missing"})
	for _, rows := range [][]orm.Row{listed, listed, nil} {
		if err := f.store.Purge(f.ctx, f.table, rows); err != nil {
			t.Fatalf("Purge: %v", err)
		}
	}
	f.saveOne(f.write("deleted", next(tokens["deleted"]), doc(3)), orm.Fenced)
	f.expectEmptyRows(f.emptyRows(100), "loaded", "renewed")
	f.expect("deleted", "")
	f.expect("filled", doc(2))
	f.expect("kept", doc(1))
	f.saveOne(f.write("loaded", next(loaded.Token), doc(4)), orm.Saved)

	again := f.load("deleted", fence(1, 2))
	f.saveOne(f.write("deleted", next(tokens["deleted"]), doc(5)), orm.Fenced)
	f.saveOne(f.write("deleted", next(again.Token), doc(6)), orm.Saved)
	f.expect("deleted", doc(6))
}

// testPurgeRace loads rows while they are purged. Each load must succeed, and its owner must be able to save.
func testPurgeRace(t *testing.T, open Open) {
	f := newFixture(t, open)
	keys := make([]string, 130) // more than one statement removes
	for i := range keys {
		keys[i] = fmt.Sprintf("k%03d", i)
	}
	f.saveDeleted(keys...)
	listed := f.emptyRows(50)
	f.expectEmptyRows(listed, keys...)
	var all sync.WaitGroup
	groups := make([]orm.Group, 16)
	for i := range groups {
		all.Go(func() {
			row, err := f.store.LoadFence(f.ctx, f.table, keys[8*i], orm.FirstToken(fence(1, 2), 1))
			if err != nil {
				t.Errorf("LoadFence during a purge: %v", err)
			}
			groups[i] = orm.Group{f.write(keys[8*i], next(row.Token), doc(i))}
		})
	}
	if err := f.store.Purge(f.ctx, f.table, listed); err != nil {
		t.Errorf("Purge: %v", err)
	}
	all.Wait()
	if slices.Contains(f.save(groups...), orm.Fenced) {
		t.Fatal("Purge has removed a row after its load")
	}
	f.expectEmptyRows(f.emptyRows(50))
}

// testFindAmongEmptyRows checks the queries of a DB whose ranges include zero. It has rows of deleted documents,
// and rows that never had one.
func testFindAmongEmptyRows(t *testing.T, open Open) {
	typ := orm.Document[member]("m_" + randomName())
	f := &fixture{t: t, ctx: t.Context(), store: open(t), table: typ.Table()}
	db, err := orm.Open(f.ctx, &lateStore{Store: f.store}, orm.Config{Types: []*orm.Type{typ}, Logger: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(f.ctx)
	create := func(id, gold int64) {
		key, data := fmt.Sprint("member/", id), fmt.Appendf(nil, `{"Gold":%d}`, gold)
		index, err := f.table.Extract(1, data)
		if err != nil {
			t.Fatal(err)
		}
		token := next(f.load(key, fence(1, 2)).Token)
		f.saveOne(orm.Write{Table: f.table, Key: key, Token: token, Schema: 1, Data: data, Index: index}, orm.Saved)
	}
	f.saveDeleted("member/0", "member/1", "member/10", "member/11", "member/12", "member/4")
	f.saveDeleted("member/6")
	for _, key := range []string{"member/2", "member/20", "member/8"} {
		f.load(key, fence(1, 1))
	}
	create(3, 0)
	create(4, 0) // again
	create(5, -1)
	create(7, 9)
	for _, c := range []struct {
		query []orm.FindOption
		want  []int64
	}{
		{[]orm.FindOption{orm.Where("Gold", orm.Lt, 5), orm.OrderBy("Gold")}, []int64{5, 3, 4}},
		{[]orm.FindOption{orm.OrderBy("Gold"), orm.Descending()}, []int64{7, 4, 3, 5}},
		{[]orm.FindOption{orm.OrderBy("Guild")}, []int64{3, 4, 5, 7}},
		{[]orm.FindOption{orm.Where("Gold", orm.Ne, 9)}, []int64{3, 4, 5}},
		{[]orm.FindOption{orm.Where("Guild", orm.Eq, "")}, []int64{3, 4, 5, 7}},
	} {
		for _, limit := range []int{2, 100} {
			if got := findIDs(t, db, limit, c.query); !slices.Equal(got, c.want) {
				t.Errorf("limit %d: got %v, want %v", limit, got, c.want)
			}
		}
	}
}
