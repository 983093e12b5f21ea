// SPDX-License-Identifier: MIT

package ormtest

import (
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// nextLoad returns the first token of the load after that of token.
func nextLoad(token orm.Token) orm.Token {
	return orm.LoadToken(token, orm.FirstToken(token.Fence(), 0))
}

func testSwapToken(t *testing.T, open Open) {
	f := newFixture(t, open)
	swap := func(what string, was, to, want orm.Token) {
		t.Helper()
		if got, err := f.store.SwapToken(f.ctx, f.table, "a/1", was, to); err != nil || got != want {
			t.Fatalf("%s: got %v, %v, want %v", what, got, err, want)
		}
	}
	swap("a missing row", orm.Token{}, orm.FirstToken(fence(1, 1), 1), orm.Token{})

	loaded := f.load("a/1", fence(1, 1)).Token
	second := nextLoad(loaded)
	swap("another token", next(loaded), second, loaded)
	swap("the token of a load", loaded, second, second)
	swap("a repetition", loaded, second, second)
	f.saveOne(f.write("a/1", next(loaded), doc(1)), orm.Fenced)

	saved := next(second)
	f.saveOne(f.write("a/1", saved, doc(2)), orm.Saved)
	third := nextLoad(saved)
	swap("an earlier token", second, third, saved)
	swap("the token of a write", saved, third, third)
	f.expect("a/1", doc(2))
	f.saveOne(f.write("a/1", next(saved), doc(3)), orm.Fenced)

	successor := f.load("a/1", fence(1, 2)).Token
	swap("a row with a new owner", third, nextLoad(third), successor)
	f.saveOne(f.write("a/1", next(successor), doc(4)), orm.Saved)
}

// testGroupOfTwoOwners saves the group of a transaction: rows with different fences, and a Table that
// Migrate has not seen, as it comes from another node.
func testGroupOfTwoOwners(t *testing.T, open Open) {
	f := newFixture(t, open)
	f.ctx = orm.WithLockLimit(f.ctx, 30*time.Second)
	a, b := next(f.load("a/1", fence(1, 1)).Token), next(f.load("a/2", fence(1, 7)).Token)
	group := func(n int) orm.Group {
		remote := f.write("a/2", b, doc(n+1))
		remote.Table, remote.Index = &orm.Table{Name: f.table.Name, Columns: f.table.Columns[:1]}, remote.Index[:1]
		return orm.Group{f.write("a/1", a, doc(n)), remote}
	}
	if out := f.save(group(1)); out[0] != orm.Saved {
		t.Fatalf("got outcome %d, want Saved", out[0])
	}
	f.load("a/2", fence(1, 8))
	a, b = next(a), next(b)
	if out := f.save(group(3)); out[0] != orm.Fenced {
		t.Fatalf("with a stale owner: got outcome %d, want Fenced", out[0])
	}
	f.expect("a/1", doc(1))
	f.expect("a/2", doc(2))
}

// testSwapRace runs a swap at the same time as the group that it is to exclude. Exactly one wins.
func testSwapRace(t *testing.T, open Open) {
	f := newFixture(t, open)
	a, b := f.load("a/1", fence(1, 1)).Token, f.load("a/2", fence(1, 2)).Token
	want := ""
	for round := range 30 {
		b = next(b)
		var out []orm.Outcome
		var saveErr error
		var saving sync.WaitGroup
		group := orm.Group{f.write("a/1", next(a), doc(round)), f.write("a/2", b, doc(round))}
		saving.Go(func() { out, saveErr = f.store.Save(f.ctx, []orm.Group{group}) })
		time.Sleep(time.Duration(round*round) * 3 * time.Microsecond) // varies the order
		now, err := f.store.SwapToken(f.ctx, f.table, "a/1", a, nextLoad(a))
		saving.Wait()
		switch {
		case err != nil || saveErr != nil:
			t.Fatalf("round %d: SwapToken: %v, Save: %v", round, err, saveErr)
		case out[0] == orm.Saved && now == next(a):
			want = doc(round)
		case out[0] != orm.Fenced || now != nextLoad(a):
			t.Fatalf("round %d: the group has outcome %d, but the swap from %v returned %v", round, out[0], a, now)
		}
		f.expect("a/1", want)
		f.expect("a/2", want)
		a = now
	}
}
