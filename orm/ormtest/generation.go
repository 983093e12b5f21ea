// SPDX-License-Identifier: MIT

package ormtest

import (
	"reflect"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// testTokenStore lists tokens in pages, and clears those of clusters in a range of keys.
func testTokenStore(t *testing.T, open Open) {
	f := newFixture(t, open)
	store, ok := f.store.(orm.TokenStore)
	if !ok {
		t.Skip("the store is not an orm.TokenStore")
	}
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
