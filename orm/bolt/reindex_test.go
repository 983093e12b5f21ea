// SPDX-License-Identifier: MIT

package bolt

import (
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestIndexWasAway: a release without an index has saved documents; the next one has
// it again, and finds each of them once, by its value of today.
func TestIndexWasAway(t *testing.T) {
	s, ctx := openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{}), t.Context()
	with := ormtest.Table()
	with.Columns = with.Columns[:1]
	level := int64(1)
	with.Extract = func(int, []byte) ([]any, error) { return []any{level}, nil }
	without := &orm.Table{Name: with.Name}
	migrate := func(table *orm.Table, refill bool) {
		t.Helper()
		again := *table
		again.Refill = refill
		if err := s.Migrate(ctx, []*orm.Table{&again}); err != nil {
			t.Fatal(err)
		}
	}
	save := func(table *orm.Table, index []any) {
		t.Helper()
		row, err := s.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 0))
		if err != nil {
			t.Fatal(err)
		}
		row.Token.Seq++
		w := orm.Write{Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: []byte("{}"), Index: index}
		if out, err := s.Save(ctx, []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
			t.Fatalf("Save: got %v, %v", out, err)
		}
	}
	find := func(when string) {
		t.Helper()
		rows, err := s.Find(ctx, with, orm.Query{OrderBy: with.Columns[0].Name, Limit: 10})
		if err != nil || len(rows) != 1 || rows[0].Order != level {
			t.Errorf("%s: got %v, %v, want one row with %d", when, rows, err, level)
		}
	}
	migrate(with, false)
	save(with, []any{level})
	migrate(without, false)
	save(without, nil)
	level = 2
	migrate(with, false)
	find("when the index is back")
	save(with, []any{level})
	find("after a save")

	// Both releases at a time: only Reindex can tell.
	save(without, nil)
	level = 3
	save(with, []any{level})
	migrate(with, true)
	find("after Reindex")
}

// TestRefillBesideSaves: while all documents are looked at, others are saved.
func TestRefillBesideSaves(t *testing.T) {
	s, ctx := openPath(t, filepath.Join(t.TempDir(), "docs.db"), Options{}), t.Context()
	table := ormtest.Table()
	table.Columns = table.Columns[:1]
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	save := func(keys ...string) {
		var groups []orm.Group
		for _, key := range keys {
			row, err := s.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 0))
			if err != nil {
				t.Error(err)
			}
			row.Token.Seq++
			groups = append(groups, orm.Group{{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte("{}"), Index: []any{int64(1)}}})
		}
		if _, err := s.Save(ctx, groups); err != nil {
			t.Error(err)
		}
	}
	var keys []string
	for i := range 10 * refillPage {
		keys = append(keys, fmt.Sprintf("a/%d", 100_000+i))
	}
	save(keys...)

	again, seen, saved := *table, 0, make(chan struct{})
	var during atomic.Bool
	pause := 2 * time.Millisecond
	again.Refill = true
	again.Extract = func(int, []byte) ([]any, error) {
		if seen == 0 {
			go func() {
				defer close(saved)
				save("b/1")
			}()
		}
		// The refill pauses on each page until the save is done, for longer each time. The save must
		// wait for the lock for 1 ms to be next (see sync.Mutex), and its goroutine may be stalled.
		if seen++; seen%refillPage == 1 || seen == len(keys) {
			select {
			case <-saved:
				during.Store(true)
			case <-time.After(pause):
				pause = min(3*pause, 10*time.Second)
			}
		}
		return []any{int64(2)}, nil
	}
	if err := s.Migrate(ctx, []*orm.Table{&again}); err != nil {
		t.Fatal(err)
	}
	<-saved
	if !during.Load() {
		t.Error("a save has waited for all documents")
	}
	rows, err := s.Find(ctx, table, orm.Query{Where: []orm.Condition{{Column: table.Columns[0].Name, Op: orm.Eq, Value: int64(2)}}, Limit: 1 << 20})
	if err != nil || len(rows) < len(keys) {
		t.Errorf("got %d documents with the new value, %v, want %d", len(rows), err, len(keys))
	}
}
