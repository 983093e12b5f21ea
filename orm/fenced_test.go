// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestDatabaseOfAnotherCluster: a load that a database with newer fences refuses
// says who wrote it, who asks, and where to read on; and it loses nothing.
func TestDatabaseOfAnotherCluster(t *testing.T) {
	for _, test := range []struct {
		name  string
		owner orm.Fence
		want  []string
	}{
		{"a new cluster", orm.Fence{Generation: 3, Epoch: 17}, []string{
			"player/1", "generation 3, epoch 5120", "generation 3, epoch 17", "younger than the database",
		}},
		{"another generation", orm.Fence{Generation: 1, Epoch: 9000}, []string{
			"generation 3, epoch 5120", "generation 1, epoch 9000", "another cluster", "recovery",
		}},
		{"a single node", orm.Fence{}, []string{"standalone node", "written by a cluster"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			store := ormtest.NewMemory()
			db := openDB(t, store, orm.Config{FlushEvery: time.Hour})
			old := newHero(t, db, 1, 3, 5120)
			old.run(func() {
				old.doc.Data.Gold = 7
				if err := old.doc.Save(t.Context()); err != nil {
					t.Error(err)
				}
			})
			late := &hero{owner: newOwner(1, test.owner.Generation, test.owner.Epoch)}
			late.doc.Use(openDB(t, store, orm.Config{FlushEvery: time.Hour}))
			err := late.doc.Load(t.Context(), late)
			if !errors.Is(err, orm.ErrFenced) {
				t.Fatalf("load: got %v, want ErrFenced", err)
			}
			for _, part := range append(test.want, "docs/incidents/recovery.md") {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q does not say %q", err, part)
				}
			}
			old.run(func() { // it is not disturbed
				old.doc.Data.Gold = 8
				if err := old.doc.Save(t.Context()); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// TestNextGeneration: a cluster with a later generation takes the database over.
func TestNextGeneration(t *testing.T) {
	store := ormtest.NewMemory()
	db := openDB(t, store, orm.Config{FlushEvery: time.Hour})
	old := newHero(t, db, 1, 3, 5120)
	old.run(func() {
		old.doc.Data.Gold = 7
		if err := old.doc.Save(t.Context()); err != nil {
			t.Error(err)
		}
	})
	fresh := newHero(t, openDB(t, store, orm.Config{FlushEvery: time.Hour}), 1, 4, 1)
	if fresh.doc.Data.Gold != 7 {
		t.Errorf("gold: got %d, want 7", fresh.doc.Data.Gold)
	}
}

// TestClockSetBack: the epochs of a node by itself come from its clock. After that was set
// back, a later activation has a lesser one, and owns the documents all the same.
func TestClockSetBack(t *testing.T) {
	store := ormtest.NewMemory()
	var before *hero
	for gold, epoch := range []uint64{9_000_000, 17, 18, 5} {
		h := newHero(t, openDB(t, store, orm.Config{FlushEvery: time.Hour}), 1, 0, epoch)
		h.run(func() {
			if got := h.doc.Data.Gold; got != int64(gold) {
				t.Errorf("epoch %d: loaded %d, want %d", epoch, got, gold)
			}
			h.doc.Data.Gold++
			if err := h.doc.Save(t.Context()); err != nil {
				t.Errorf("epoch %d: %v", epoch, err)
			}
		})
		if before != nil {
			before.run(func() {
				before.doc.Data.Gold = -1
				if err := before.doc.Save(t.Context()); !errors.Is(err, orm.ErrFenced) {
					t.Errorf("the owner before epoch %d: got %v, want ErrFenced", epoch, err)
				}
			})
		}
		before = h
	}
}
