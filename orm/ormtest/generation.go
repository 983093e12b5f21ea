// SPDX-License-Identifier: MIT

package ormtest

import (
	"reflect"
	"testing"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm"
)

// testTokens lists tokens in pages, and clears those of clusters in a range of keys.
func testTokens(t *testing.T, open Open) {
	f := newFixture(t, open)
	store := f.store
	var want []orm.Row
	for i, key := range []string{"B", "a", "b", "c", "é"} { // in the order of their bytes
		token := f.load(key, fence(uint64(i), 7)).Token
		if i%2 == 1 { // the others stay without data
			token.Seq++
			f.saveOne(f.write(key, token, `{"a":1}`), orm.Saved)
		}
		want = append(want, orm.Row{Key: key, Token: token})
	}
	check := func() {
		t.Helper()
		first, err := store.Tokens(f.ctx, f.table, "", 2)
		if err != nil {
			t.Fatalf("Tokens: %v", err)
		}
		rest, err := store.Tokens(f.ctx, f.table, "a", 9)
		if got := append(first, rest...); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("Tokens: got %v, %v, want %v", got, err, want)
		}
	}
	check()
	if err := store.ClearTokens(f.ctx, f.table, "B", "c"); err != nil {
		t.Fatalf("ClearTokens: %v", err)
	}
	for i := 1; i <= 3; i++ {
		want[i].Token = orm.Token{}
	}
	check()
	if row := f.load("c", fence(0, 1)); string(row.Data) != `{"a":1}` {
		t.Fatalf("after ClearTokens: got %q", row.Data)
	}
}

// testOwnerRecord writes, replaces and removes the row that names the cluster of a database.
func testOwnerRecord(t *testing.T, open Open) {
	type data struct{ N int }
	ctx := t.Context()
	db, err := orm.Open(ctx, unclosed.Store(open(t)), orm.Config{Types: []*orm.Type{orm.Document[data](Table().Name)}})
	if err != nil {
		t.Fatalf("Open: %v", err)
	}
	defer db.Close(ctx)
	owner := identity.Of(db)
	read := func(err error, generation uint64) identity.Record {
		t.Helper()
		r, readErr := identity.Read(ctx, owner)
		if err != nil || readErr != nil || r.Generation != generation {
			t.Fatalf("got %+v, %v, %v, want generation %d", r, err, readErr, generation)
		}
		return r
	}
	read(identity.Clear(ctx, owner), 0)
	first := read(identity.Reserve(ctx, owner, "game", "n1", 2), 2)
	read(identity.Reserve(ctx, owner, "game", "n1", 3), 3)
	_, err = owner.Swap(ctx, first, first)
	read(err, 3)
	read(identity.Clear(ctx, owner), 0)
}
