// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// stuckStore holds back the first save: it reports an error to the caller and
// keeps the request, to be delivered long after.
type stuckStore struct {
	forgetful
	stuck []orm.Group
}

func (s *stuckStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.stuck == nil {
		s.stuck = slices.Clone(groups)
		return nil, errors.New("the connection broke")
	}
	return s.forgetful.Save(ctx, groups)
}

// deliver lets the request arrive that was held back.
func (s *stuckStore) deliver(t *testing.T) {
	if out, err := s.forgetful.Save(t.Context(), s.stuck); err != nil || len(out) != 1 || out[0] != orm.Fenced {
		t.Errorf("a write of an activation that is over: got %v, %v, want it refused", out, err)
	}
}

// TestLateWriteOfForgottenLoad: an activation whose load the database forgot
// panics, and the next one loads under the same fence. A write of the first,
// stuck in the network until then, must neither replace what the second saves
// nor pass for it.
func TestLateWriteOfForgottenLoad(t *testing.T) {
	for _, test := range []struct {
		name          string
		before, after int // saves of the second activation before and after the late write
	}{
		{"before the first save", 0, 1},
		{"after it", 1, 0},
		{"between two", 1, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := &stuckStore{Memory: ormtest.NewMemory()}
				if err := store.Migrate(t.Context(), []*orm.Table{playerType.Table()}); err != nil {
					t.Fatal(err)
				}
				seed(t, store.Memory)
				db := openDB(t, store, orm.Config{FlushEvery: time.Hour})

				store.table = "player" // its loads are forgotten from now on
				first := newPlayer(t, db)
				first.run(func() {
					first.doc.Data.Gold = 666
					if err := first.doc.Save(t.Context()); !errors.Is(err, orm.ErrFenced) {
						t.Errorf("save of the forgotten load: got %v, want ErrFenced", err)
					}
				})
				store.table = "" // the database is well again
				second := newPlayer(t, db)
				gold := int64(100)
				save := func(times int) {
					for range times {
						second.run(func() {
							gold++
							second.doc.Data.Gold = gold
							if err := second.doc.Save(t.Context()); err != nil {
								t.Errorf("save of the second activation: %v", err)
							}
						})
					}
				}
				save(test.before)
				store.deliver(t)
				save(test.after)
				third := newPlayer(t, db)
				if third.doc.Data.Gold != gold {
					t.Errorf("loaded %d, but %d was acknowledged", third.doc.Data.Gold, gold)
				}
			})
		})
	}
}

// seed puts a player into the store, saved under an older fence.
func seed(t *testing.T, store *ormtest.Memory) {
	t.Helper()
	db := openDB(t, store, orm.Config{FlushEvery: time.Hour})
	p := newHero(t, db, 1, 1, 1)
	p.run(func() {
		p.doc.Data.Gold = 100
		if err := p.doc.Save(t.Context()); err != nil {
			t.Fatal(err)
		}
	})
}

// newPlayer is an activation of player 1 with one document, under one and the
// same fence.
func newPlayer(t *testing.T, db *orm.DB) *hero {
	t.Helper()
	h := &hero{owner: newOwner(1, 1, 2)}
	h.doc.Use(db)
	h.run(func() {
		if err := h.doc.Load(t.Context(), h); err != nil {
			t.Fatalf("load: %v", err)
		}
	})
	return h
}
