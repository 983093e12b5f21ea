// SPDX-License-Identifier: MIT

package ormtest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// RunFull fills the disk of a store that keeps its files in dir. It checks that the save that does
// not fit fails with an error that full recognizes, that saved data is intact, and that saving
// resumes without reopening when space is free again. Loads may also fail while the disk is full.
// RunFull mounts an 8 MiB disk, which requires root on Linux. Otherwise it skips the test.
func RunFull(t *testing.T, full func(error) bool, open func(t *testing.T, dir string) orm.Store) {
	dir, makeRoom := smallDisk(t)
	f := newFixture(t, func(t *testing.T) orm.Store { return open(t, dir) })
	big := func(fill string) string { return `"` + strings.Repeat(fill, 100<<10) + `"` }
	kept := make(map[string]orm.Token)
	var err error
	for i := 0; err == nil && i < 100; i++ {
		key := fmt.Sprintf("a/%d", i)
		var row orm.Row
		if row, err = f.store.LoadFence(f.ctx, f.table, key, orm.FirstToken(fence(1, 1), 1)); err != nil {
			break
		}
		var out []orm.Outcome
		if out, err = f.store.Save(f.ctx, []orm.Group{{f.write(key, next(row.Token), big("1"))}}); err == nil {
			if out[0] != orm.Saved {
				t.Fatalf("save %s: got outcome %d", key, out[0])
			}
			kept[key] = next(row.Token)
		}
	}
	if !full(err) || len(kept) == 0 {
		t.Fatalf("after %d documents: got %v, want an error of the full disk", len(kept), err)
	}
	if errors.Is(err, orm.ErrRefused) || errors.Is(err, orm.ErrSchema) {
		t.Errorf("%v: a full disk must not look like a refused document", err)
	}
	check := func(want string) {
		t.Helper()
		rows, err := f.store.Find(f.ctx, f.table, orm.Query{Limit: 1000})
		if err != nil || len(rows) != len(kept) {
			t.Fatalf("%d documents, %v, want %d", len(rows), err, len(kept))
		}
		for _, row := range rows {
			if string(row.Data) != want {
				t.Errorf("%s: got %.4s..., want %.4s...", row.Key, row.Data, want)
			}
		}
	}
	check(big("1"))
	makeRoom()
	for key, token := range kept {
		f.saveOne(f.write(key, next(token), big("2")), orm.Saved)
	}
	check(big("2"))
}
