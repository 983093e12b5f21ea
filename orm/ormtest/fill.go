// SPDX-License-Identifier: MIT

package ormtest

import (
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// testFillValues refills extreme values, from documents that exceed the bytes of a page.
func testFillValues(t *testing.T, open Open) {
	f := newFixture(t, open)
	values := [][]any{
		{int64(0), 0.0, ""},
		{int64(math.MaxInt64), math.MaxFloat64, `it's "a\b", {?} `},
		{int64(math.MinInt64), -math.MaxFloat64, "NULL"},
		{int64(-1), 0.00012345678901234567, "公会😀"},
		{int64(1), 1.0 / 3, strings.Repeat("x", orm.MaxIndexTextBytes)},
		{int64(2), 1e-300, "last"},
	}
	for i := range values {
		key, data := fmt.Sprint("a/", i), fmt.Sprintf(`[%d,"é\\%s"]`, i, strings.Repeat(".", 900<<10))
		f.saveOne(f.write(key, next(f.load(key, fence(1, 1)).Token), data), orm.Saved)
	}
	f.refill(func(_ int, data []byte) ([]any, error) { return values[data[1]-'0'], nil })
	for i, index := range values {
		f.expectIndex(fmt.Sprint("a/", i), index)
	}
}

// testFillSaved saves a document after a fill has read it. A store may also let that save wait.
func testFillSaved(t *testing.T, open Open) {
	f := newFixture(t, open)
	var token orm.Token
	for _, key := range []string{"a/1", "a/2"} {
		token = next(f.load(key, fence(1, 1)).Token)
		f.saveOne(f.write(key, token, doc(1)), orm.Saved)
	}
	newer, filled := f.write("a/2", next(token), doc(2)), []any{int64(70), 7.0, "filled"}
	saved := make(chan struct{})
	save := sync.OnceFunc(func() {
		go func() {
			defer close(saved)
			if _, err := f.store.Save(f.ctx, []orm.Group{{newer}}); err != nil {
				t.Errorf("Save: %v", err)
			}
		}()
		select {
		case <-saved:
		case <-time.After(200 * time.Millisecond):
		}
	})
	f.refill(func(_ int, data []byte) ([]any, error) {
		save()
		if string(data) == doc(2) {
			return newer.Index, nil
		}
		return filled, nil
	})
	save()
	<-saved
	f.expectIndex("a/1", filled)
	f.expectIndex("a/2", newer.Index)
}

func (f *fixture) refill(extract func(int, []byte) ([]any, error)) {
	f.t.Helper()
	table := &orm.Table{Name: f.table.Name, Columns: f.table.Columns, Extract: extract, Refill: true}
	if err := f.store.Migrate(f.ctx, []*orm.Table{table}); err != nil {
		f.t.Fatalf("Migrate: %v", err)
	}
}

// expectIndex checks that each of the values finds exactly the row of key.
func (f *fixture) expectIndex(key string, index []any) {
	f.t.Helper()
	for i, c := range f.table.Columns {
		rows, err := f.store.Find(f.ctx, f.table, orm.Query{Where: []orm.Condition{{Column: c.Name, Op: orm.Eq, Value: index[i]}}, Limit: 2})
		if err != nil || len(rows) != 1 || rows[0].Key != key {
			f.t.Errorf("Find %s = %v: got %d rows, %v, want %s", c.Name, index[i], len(rows), err, key)
		}
	}
}
