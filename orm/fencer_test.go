// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// laterStore counts how documents are loaded, and can be made to fail.
type laterStore struct {
	orm.FenceLater
	memory                *ormtest.Memory
	loads, reads, fences  atomic.Int32
	installs, failInstall atomic.Int32
	onInstall             func()
	locked                string // a row whose fence nobody can set
}

func newLaterStore() *laterStore {
	m := ormtest.NewMemory()
	return &laterStore{FenceLater: m.Late(), memory: m}
}

func (s *laterStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	s.loads.Add(1)
	return s.FenceLater.LoadFence(ctx, t, key, first)
}

func (s *laterStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	s.reads.Add(1)
	return s.FenceLater.Read(ctx, t, key)
}

func (s *laterStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if s.failInstall.Add(-1) >= 0 {
		return nil, errDown
	}
	if s.onInstall != nil {
		s.onInstall()
	}
	if slices.ContainsFunc(fences, func(f orm.Install) bool { return f.Key == s.locked }) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	s.installs.Add(1)
	s.fences.Add(int32(len(fences)))
	return s.FenceLater.Install(ctx, fences)
}

// later runs test with a DB over a laterStore that has the players 1 to 3 with
// 100 gold each, saved by an older owner.
func later(t *testing.T, cfg orm.Config, test func(t *testing.T, s *laterStore, db *orm.DB)) {
	synctest.Test(t, func(t *testing.T) {
		s := newLaterStore()
		old := openDB(t, s, orm.Config{FlushEvery: time.Hour})
		for id := range int64(3) {
			p := newHero(t, old, id+1, 1, 1)
			p.run(func() {
				p.doc.Data.Gold, p.bag.Data.Bag = 100, map[int32]int64{1: 1}
				if err := p.doc.Save(t.Context()); err != nil {
					t.Fatal(err)
				}
			})
		}
		cfg.FlushEvery = time.Hour
		db := openDB(t, s, cfg)
		for _, c := range []*atomic.Int32{&s.loads, &s.reads, &s.fences, &s.installs} {
			c.Store(0)
		}
		test(t, s, db)
	})
}

// loadPlayer is an activation with one document.
func loadPlayer(t *testing.T, db *orm.DB, id int64, epoch uint64) *hero {
	t.Helper()
	h := &hero{owner: newOwner(id, 1, epoch)}
	h.doc.Use(db)
	h.run(func() {
		if err := h.doc.Load(t.Context(), h); err != nil {
			t.Fatalf("load: %v", err)
		}
	})
	return h
}

// setGold changes the document and saves it.
func (h *hero) setGold(t *testing.T, gold int64) (err error) {
	h.run(func() {
		h.doc.Data.Gold = gold
		err = h.doc.Save(t.Context())
	})
	return err
}

// TestFenceLater: loads return before their fences, which travel together; a
// save goes behind its fence and does not wait for others.
func TestFenceLater(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Minute}, func(t *testing.T, s *laterStore, db *orm.DB) {
		first, second := loadPlayer(t, db, 1, 2), loadPlayer(t, db, 2, 2)
		if s.reads.Load() != 2 || s.loads.Load() != 0 || s.installs.Load() != 0 {
			t.Fatalf("%d reads, %d loads, %d installs, want 2, 0, 0", s.reads.Load(), s.loads.Load(), s.installs.Load())
		}
		start := time.Now()
		if err := first.setGold(t, 101); err != nil {
			t.Error(err)
		}
		if took := time.Since(start); took >= time.Minute {
			t.Errorf("the save waited %v", took)
		}
		if s.installs.Load() != 1 || s.fences.Load() != 2 {
			t.Errorf("%d fences in %d installs, want 2 in 1", s.fences.Load(), s.installs.Load())
		}
		if err := second.setGold(t, 102); err != nil {
			t.Error(err)
		}
		third := loadPlayer(t, db, 3, 2)
		time.Sleep(2 * time.Minute) // nobody is in a hurry
		if got := s.memory.RowTokens("player")["player/3"]; got != third.doc.Token() {
			t.Errorf("the row has token %v, the owner %v", got, third.doc.Token())
		}
	})
}

// TestOldOwnerWritesBeforeTheFence: its write is not lost, the new owner ends
// without having saved anything, and its successor finds the write.
func TestOldOwnerWritesBeforeTheFence(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Second}, func(t *testing.T, s *laterStore, db *orm.DB) {
		other := openDB(t, s, orm.Config{FlushEvery: time.Hour}) // another node
		old := loadPlayer(t, other, 1, 2)
		if err := old.setGold(t, 5); err != nil {
			t.Fatal(err)
		}
		fresh := loadPlayer(t, db, 1, 3)
		if err := old.setGold(t, 6); err != nil {
			t.Fatalf("save before the fence: %v", err)
		}
		<-fresh.fenced // without a save: it must not serve for ever what it has read
		if err := fresh.setGold(t, 7); !errors.Is(err, orm.ErrFenced) {
			t.Errorf("save of an owner that lost its row: got %v, want ErrFenced", err)
		}
		next := loadPlayer(t, db, 1, 4)
		if next.doc.Data.Gold != 6 {
			t.Errorf("loaded %d, but 6 was acknowledged", next.doc.Data.Gold)
		}
		if err := next.setGold(t, 8); err != nil {
			t.Error(err)
		}
		if err := old.setGold(t, 9); !errors.Is(err, orm.ErrFenced) {
			t.Errorf("save behind the fence: got %v, want ErrFenced", err)
		}
	})
}

// TestSecondDocumentWaitsForFence: an older owner cannot write both documents
// between the loads of one and the other.
func TestSecondDocumentWaitsForFence(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Second}, func(t *testing.T, s *laterStore, db *orm.DB) {
		old := newHero(t, openDB(t, s, orm.Config{FlushEvery: time.Hour}), 1, 1, 2)
		h := loadPlayer(t, db, 1, 3)
		h.bag.Use(db)
		old.run(func() {
			old.doc.Data.Gold, old.bag.Data.Bag = 5, map[int32]int64{1: 5}
			if err := old.doc.Save(t.Context()); err != nil {
				t.Errorf("save before the fence: %v", err)
			}
		})
		h.run(func() {
			if err := h.bag.Load(t.Context(), h); !errors.Is(err, orm.ErrFenced) {
				t.Errorf("load of the second document: got %v, want ErrFenced: the first is of another time", err)
			}
		})
	})
}

// TestNoSecondDocumentWithoutTheFirst: an owner that has lost the fence of one
// document does not get another one, with which it could go on by itself.
func TestNoSecondDocumentWithoutTheFirst(t *testing.T) {
	for _, pause := range []time.Duration{0, 30 * time.Second} {
		later(t, orm.Config{FenceDelay: time.Second}, func(t *testing.T, s *laterStore, db *orm.DB) {
			old := loadPlayer(t, openDB(t, s, orm.Config{FlushEvery: time.Hour}), 1, 2)
			h := loadPlayer(t, db, 1, 3)
			h.bag.Use(db)
			if err := old.setGold(t, 5); err != nil {
				t.Errorf("save before the fence: %v", err)
			}
			h.run(func() { // a long turn, perhaps OnActivate
				<-h.fenced
				time.Sleep(pause)
				if err := h.bag.Load(t.Context(), h); !errors.Is(err, orm.ErrFenced) {
					t.Errorf("load of the second document: got %v, want ErrFenced", err)
				}
				h.bag.Data.Bag = map[int32]int64{1: 7}
				if err := h.bag.Save(t.Context()); err == nil {
					t.Error("the second document was saved without the first")
				}
			})
			time.Sleep(3 * time.Hour)
			if n := db.Stats().Owners; n != 0 {
				t.Errorf("%d owners are remembered, want none", n)
			}
		})
	}
}

// TestFencesAreRepeated: while the database is away, changes wait.
func TestFencesAreRepeated(t *testing.T) {
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		s.failInstall.Store(3)
		h := loadPlayer(t, db, 1, 2)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		h.run(func() {
			h.doc.Data.Gold = 5
			if err := h.doc.Save(ctx); !errors.Is(err, orm.ErrUnsaved) {
				t.Errorf("Save: got %v, want ErrUnsaved", err)
			}
		})
		if !h.dirty() {
			t.Error("an unsaved document is not dirty")
		}
		h.run(func() {
			if err := h.doc.Save(t.Context()); err != nil {
				t.Errorf("Save: %v", err)
			}
		})
		wantDoc(t, s.memory, "player", "player/1", `{"Gold":5,"Name":"","Notes":null,"Ratio":0}`)
	})
}

// TestReloadWaitsForFence: an activation that comes and goes at once does not
// fence its successor on the same node.
func TestReloadWaitsForFence(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Minute}, func(t *testing.T, _ *laterStore, db *orm.DB) {
		for epoch := range uint64(5) {
			h := loadPlayer(t, db, 1, epoch+2)
			if err := h.deactivate(t.Context()); err != nil {
				t.Error(err)
			}
		}
		h := loadPlayer(t, db, 1, 6) // the same fence again, after a panic
		if err := h.setGold(t, 5); err != nil {
			t.Error(err)
		}
	})
}

// calmHero is an activation that knows that nobody else can be writing.
type calmHero struct{ *hero }

func (calmHero) Undisturbed(orm.Fence) bool { return true }

// TestIdleFences: where nobody else can be writing, fences go with the first save of
// their owner, all of them, and not at all if there is none.
func TestIdleFences(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Second}, func(t *testing.T, s *laterStore, db *orm.DB) {
		load := func(id int64) calmHero {
			h := calmHero{&hero{owner: newOwner(id, 1, 2)}}
			h.doc.Use(db)
			h.run(func() {
				if err := h.doc.Load(t.Context(), h); err != nil {
					t.Fatalf("load: %v", err)
				}
			})
			return h
		}
		reader, writer := load(1), load(2)
		time.Sleep(time.Minute)
		if err := reader.deactivate(t.Context()); err != nil {
			t.Error(err)
		}
		if n := s.installs.Load(); n != 0 {
			t.Errorf("%d installs for owners that wrote nothing", n)
		}
		if err := writer.setGold(t, 5); err != nil {
			t.Error(err)
		}
		if n := s.fences.Load(); n != 1 {
			t.Errorf("%d fences for one owner that wrote, want 1", n)
		}
		wantDoc(t, s.memory, "player", "player/2", goldDoc(5))

		// The second document waits for the fence of the first, as always.
		two := load(3)
		two.bag.Use(db)
		two.run(func() {
			if err := two.bag.Load(t.Context(), two); err != nil {
				t.Error(err)
			}
		})
		if n := s.fences.Load(); n != 2 {
			t.Errorf("%d fences, want 2", n)
		}
		two.run(func() {
			two.bag.Data.Bag = map[int32]int64{1: 7}
			if err := two.bag.Save(t.Context()); err != nil {
				t.Error(err)
			}
		})

		// Whoever is wrong about it loses no write of others.
		wrong, other := load(2), loadPlayer(t, db, 2, 3)
		if err := other.setGold(t, 6); err != nil {
			t.Error(err)
		}
		if err := wrong.setGold(t, 7); !errors.Is(err, orm.ErrFenced) {
			t.Errorf("save over what came in between: got %v, want ErrFenced", err)
		}
		wantDoc(t, s.memory, "player", "player/2", goldDoc(6))
	})
}

// TestIdleFenceDatabaseAway: a first save whose fence cannot be installed goes on like
// any other, and Close does not wait for it.
func TestIdleFenceDatabaseAway(t *testing.T) {
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		h := calmHero{&hero{owner: newOwner(1, 1, 2)}}
		h.doc.Use(db)
		h.run(func() {
			if err := h.doc.Load(t.Context(), h); err != nil {
				t.Fatal(err)
			}
		})
		s.failInstall.Store(3)
		if err := h.setGold(t, 5); err != nil {
			t.Errorf("Save, when the database is back: %v", err)
		}
		wantDoc(t, s.memory, "player", "player/1", goldDoc(5))

		h = calmHero{&hero{owner: newOwner(2, 1, 2)}}
		h.doc.Use(db)
		h.run(func() {
			if err := h.doc.Load(t.Context(), h); err != nil {
				t.Fatal(err)
			}
		})
		s.failInstall.Store(1 << 30)
		saved := make(chan error, 1)
		go func() { saved <- h.setGold(t, 6) }()
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := db.Close(ctx); err == nil {
			t.Error("Close did not say that a document is unsaved")
		}
		if err := <-saved; err == nil {
			t.Error("a save without a fence was acknowledged")
		}
		if err := h.setGold(t, 7); !errors.Is(err, orm.ErrClosed) {
			t.Errorf("Save after Close: got %v, want ErrClosed", err)
		}
	})
}

// loadStandalone is an activation on a standalone node.
func loadStandalone(t *testing.T, db *orm.DB, id int64) *hero {
	t.Helper()
	h := &hero{owner: newOwner(id, 0, 0)}
	h.doc.Use(db)
	h.run(func() { require.NoError(t, h.doc.Load(t.Context(), h)) })
	return h
}

func TestNewDocumentsShareAFence(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Minute}, func(t *testing.T, s *laterStore, db *orm.DB) {
		first, second := loadStandalone(t, db, 8), loadStandalone(t, db, 9)
		require.NotContains(t, s.memory.RowTokens("player"), "player/8")
		require.NoError(t, first.setGold(t, 1))
		require.NoError(t, second.setGold(t, 2))
		require.Equal(t, []int32{2, 0, 1}, []int32{s.reads.Load(), s.loads.Load(), s.installs.Load()}, "reads, loads and installs")
	})
}

// TestCreationRacesWithFenceFirst: an older version creates a row with LoadFence, as FenceFirst does.
func TestCreationRacesWithFenceFirst(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Minute}, func(t *testing.T, s *laterStore, db *orm.DB) {
		older := openDB(t, s, orm.Config{FlushEvery: time.Hour, FenceFirst: true})
		slow, fast := loadStandalone(t, db, 8), loadStandalone(t, older, 8)
		require.ErrorIs(t, slow.setGold(t, 1), orm.ErrFenced)
		require.NoError(t, fast.setGold(t, 2))
		wantDoc(t, s.memory, "player", "player/8", goldDoc(2))

		replaced := loadStandalone(t, db, 9)
		time.Sleep(2 * time.Minute)
		require.NoError(t, loadStandalone(t, older, 9).setGold(t, 3))
		require.ErrorIs(t, replaced.setGold(t, 4), orm.ErrFenced)
		wantDoc(t, s.memory, "player", "player/9", goldDoc(3))
	})
}

func TestInsertRacesWithLoad(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Minute}, func(t *testing.T, s *laterStore, db *orm.DB) {
		insert := func(h *hero, gold int64) {
			doc := h.doc.Data
			doc.Gold = gold
			require.NoError(t, private.Of(db).Insert(t.Context(), h.Ref(), &doc))
		}
		unfenced := loadStandalone(t, db, 8)
		insert(unfenced, 1)
		require.ErrorIs(t, unfenced.setGold(t, 2), orm.ErrFenced)
		next := loadPlayer(t, db, 8, 2)
		require.EqualValues(t, 1, next.doc.Data.Gold)
		require.NoError(t, next.setGold(t, 3))
		insert(next, 4)
		wantDoc(t, s.memory, "player", "player/8", goldDoc(3))

		fenced := loadPlayer(t, db, 9, 2)
		insert(fenced, 1)
		require.NoError(t, fenced.setGold(t, 2))
		wantDoc(t, s.memory, "player", "player/9", goldDoc(2))
	})
}

// TestFenceFirst: new documents in a cluster and those who ask for it wait for their fence.
func TestFenceFirst(t *testing.T) {
	later(t, orm.Config{FenceFirst: true}, func(t *testing.T, s *laterStore, db *orm.DB) {
		h := loadPlayer(t, db, 1, 2)
		if got := s.memory.RowTokens("player")["player/1"]; got != h.doc.Token() || s.reads.Load() != 0 {
			t.Errorf("the row has token %v, the owner %v; %d reads", got, h.doc.Token(), s.reads.Load())
		}
	})
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		fresh := loadPlayer(t, db, 9, 2)
		if got := s.memory.RowTokens("player")["player/9"]; got != fresh.doc.Token() {
			t.Errorf("the row has token %v, the owner %v", got, fresh.doc.Token())
		}
	})
}

// TestSingleNodesFenceLater: two nodes by themselves that load one document at
// the same moment do not get the same token.
func TestSingleNodesFenceLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newLaterStore()
		load := func(db *orm.DB) *hero {
			h := &hero{owner: newOwner(1, 0, 0)}
			h.doc.Use(db)
			h.run(func() {
				if err := h.doc.Load(t.Context(), h); err != nil {
					t.Fatal(err)
				}
			})
			return h
		}
		nodes := [2]*orm.DB{}
		for i := range nodes {
			nodes[i] = openDB(t, s, orm.Config{FlushEvery: time.Hour, FenceDelay: time.Hour})
		}
		if err := load(nodes[0]).setGold(t, 1); err != nil { // creates it
			t.Fatal(err)
		}
		third := openDB(t, s, orm.Config{FenceDelay: time.Hour})
		s.reads.Store(0)
		first, second := load(third), load(nodes[1])
		if s.reads.Load() != 2 || first.doc.Token() == second.doc.Token() {
			t.Errorf("%d reads, tokens %v and %v, want 2 reads, two tokens", s.reads.Load(), first.doc.Token(), second.doc.Token())
		}
		if err := second.setGold(t, 2); err != nil {
			t.Error(err)
		}
		if err := first.setGold(t, 3); !errors.Is(err, orm.ErrFenced) {
			t.Errorf("save of the slower one: got %v, want ErrFenced", err)
		}
		if err := second.setGold(t, 4); err != nil {
			t.Error(err)
		}
		wantDoc(t, s.memory, "player", "player/1", goldDoc(4))
	})
}

// TestCloseInstallsFences: Close does not wait out the delay, and a context that
// has ended is no error when nothing is unsaved.
func TestCloseInstallsFences(t *testing.T) {
	later(t, orm.Config{FenceDelay: time.Hour}, func(t *testing.T, s *laterStore, db *orm.DB) {
		h := loadPlayer(t, db, 1, 2)
		start := time.Now()
		if err := db.Close(t.Context()); err != nil {
			t.Errorf("Close: %v", err)
		}
		if got := s.memory.RowTokens("player")["player/1"]; got != h.doc.Token() || time.Since(start) > time.Minute {
			t.Errorf("after %v, the row has token %v, the owner %v", time.Since(start), got, h.doc.Token())
		}
	})
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	for range 20 { // once did not always show it
		later(t, orm.Config{FenceDelay: time.Hour}, func(t *testing.T, _ *laterStore, db *orm.DB) {
			loadPlayer(t, db, 1, 2)
			if err := db.Close(gone); err != nil {
				t.Errorf("Close with a context that has ended: %v", err)
			}
		})
	}
}

// TestCloseDuringLoad: a load that is overtaken by Close does not leave a fence
// behind that the next one would wait for.
func TestCloseDuringLoad(t *testing.T) {
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		gate := make(chan struct{})
		s.memory.OnLoad = func(context.Context, string) error { <-gate; return nil }
		var loads sync.WaitGroup
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		load := func() {
			h := &hero{owner: newOwner(1, 1, 2)}
			h.doc.Use(db)
			h.run(func() {
				if err := h.doc.Load(ctx, h); !errors.Is(err, orm.ErrClosed) {
					t.Errorf("Load: got %v, want ErrClosed", err)
				}
			})
		}
		loads.Go(load)
		synctest.Wait()
		if err := db.Close(t.Context()); err != nil {
			t.Errorf("Close: %v", err)
		}
		close(gate)
		loads.Wait()
		load()
	})
}

// TestCloseWithFences: a fence that cannot be written does not hold up Close.
func TestCloseWithFences(t *testing.T) {
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		s.failInstall.Store(1 << 30)
		h := loadPlayer(t, db, 1, 2)
		time.Sleep(time.Second)
		if err := db.Close(t.Context()); err != nil {
			t.Errorf("Close: %v", err)
		}
		if err := h.setGold(t, 5); !errors.Is(err, orm.ErrClosed) {
			t.Errorf("Save: got %v, want ErrClosed", err)
		}
	})
}

// TestLockedRow: a row that somebody has locked, so that its fence cannot be set, does not
// hold up the first saves of others, nor their loads.
func TestLockedRow(t *testing.T) {
	later(t, orm.Config{}, func(t *testing.T, s *laterStore, db *orm.DB) {
		s.locked = "player/1"
		start := time.Now()
		loadPlayer(t, db, 1, 2)
		others := []*hero{loadPlayer(t, db, 2, 2), loadPlayer(t, db, 3, 2)}
		for _, h := range others {
			if err := h.setGold(t, 101); err != nil {
				t.Error(err)
			}
		}
		if took := time.Since(start); took > 5*time.Second {
			t.Errorf("others could save after %v", took)
		}
	})
}
