// SPDX-License-Identifier: MIT

package orm_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// windowStore is one node's way to the store: fences wait until the test lets one
// through, and a save can be held back.
type windowStore struct {
	orm.FenceLater
	allow chan struct{}
	hold  bool
	stuck []orm.Group
}

func (s *windowStore) Close() error { return nil }

// Capabilities makes the DB send the same requests as it would send the store itself.
func (s *windowStore) Capabilities() orm.Capabilities {
	can := s.FenceLater.Capabilities()
	can.Self = nil
	return can
}

// Purge keeps unused rows, because the model decides when a row is removed.
func (s *windowStore) Purge(context.Context, *orm.Table, []orm.Row) error { return nil }

func (s *windowStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	select {
	case <-s.allow:
		return s.FenceLater.Install(ctx, fences)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *windowStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if !s.hold {
		return s.FenceLater.Save(ctx, groups)
	}
	for _, g := range groups {
		g = slices.Clone(g)
		for i := range g {
			g[i].Data = bytes.Clone(g[i].Data)
		}
		s.stuck = append(s.stuck, g)
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

// windowOwner is an activation, on a node of its own.
type windowOwner struct {
	*hero
	db    *orm.DB
	store *windowStore
	// What the model knows: the row's version that was read, whether the fence is
	// still on its way, whether this one can still do anything.
	was     int
	pending bool
	over    bool
	view    []string // as it was sent or loaded
	// idle: it believes that nobody else can be writing, rightly or not, so its
	// fence goes with its first save.
	idle bool
}

func (o *windowOwner) Undisturbed(orm.Fence) bool { return o.idle }

// windowWorld is the reference model of one row: who may write it, how often it
// has changed, and its contents.
type windowWorld struct {
	t       *testing.T
	rand    *rand.Rand
	memory  *ormtest.Memory
	owners  []*windowOwner
	single  bool
	owner   *windowOwner
	version int
	notes   []string
	acked   []string
	count   int

	// shortLived adds deletions and the purge. listed is the result of its last listing, at the version listedAt.
	shortLived bool
	listed     []orm.Row
	listedAt   int
}

// note returns a new one.
func (w *windowWorld) note() string {
	w.count++
	return fmt.Sprint(w.count)
}

// TestFenceWindow drives owners of one document through every order of loading,
// fencing, saving, crashing, and writes that arrive late, and compares each
// outcome with the model: a fence succeeds only over what was read, a save only
// behind its fence and for the last one to have set it, and whatever was
// acknowledged is in the row for good.
func TestFenceWindow(t *testing.T) {
	testlevel.Landing(t, "a model")
	windowRuns(t, false)
}

// TestFenceWindowWithPurge adds deletions, and a purge that does not wait. That is the view of an owner
// that was frozen for days: it must neither restore the deleted document nor overwrite a new one.
func TestFenceWindowWithPurge(t *testing.T) {
	testlevel.Landing(t, "a model")
	windowRuns(t, true)
}

func windowRuns(t *testing.T, shortLived bool) {
	runs := uint64(2000)
	if !testlevel.IsLong() {
		runs = 200
	}
	for _, single := range []bool{false, true} {
		for seed := range runs {
			synctest.Test(t, func(t *testing.T) {
				windowRun(t, rand.New(rand.NewPCG(seed, 0)), single, shortLived)
			})
			if t.Failed() {
				t.Fatalf("single=%t, seed %d", single, seed)
			}
		}
	}
}

func windowRun(t *testing.T, random *rand.Rand, single, shortLived bool) {
	w := &windowWorld{t: t, rand: random, memory: ormtest.NewMemory(), single: single, shortLived: shortLived}
	defer func() {
		for _, o := range w.owners {
			w.close(o)
		}
	}()
	first := w.load()
	if !single { // the load has created the row, with its fence. Standalone nodes race to create it.
		first.pending, w.owner = false, first
		w.save(first)
	}
	steps, kinds := 4+random.IntN(25), 9
	if shortLived {
		steps, kinds = 2*steps, 16
	}
	for range steps {
		o := w.owners[len(w.owners)-1-random.IntN(min(3, len(w.owners)))]
		switch random.IntN(kinds) {
		case 0, 9:
			w.load()
		case 1, 2:
			if !o.idle {
				w.fence(o)
			}
		case 3, 4, 5:
			w.save(o)
		case 6:
			w.close(o)
		case 7:
			w.crashInSave(o)
		case 8:
			w.deliver(o)
		case 10, 11:
			w.write(o, nil)
		case 12, 13:
			w.list()
		case 14, 15:
			w.purge()
		}
		w.check()
	}
}

func (w *windowWorld) load() *windowOwner {
	o := &windowOwner{was: w.version, pending: true, view: slices.Clone(w.notes), idle: !w.single && w.rand.IntN(2) == 0}
	o.store = &windowStore{FenceLater: w.memory.Late(), allow: make(chan struct{})}
	typ := playerType
	if w.shortLived {
		typ = shortLivedType
	}
	var err error
	o.db, err = orm.Open(context.Background(), o.store, orm.Config{
		Types: []*orm.Type{typ}, FlushEvery: 1 << 50, FenceDelay: 1,
	})
	if err != nil {
		w.t.Fatal(err)
	}
	generation, epoch := uint64(1), uint64(len(w.owners)+1)
	if w.single {
		generation, epoch = 0, 0
	}
	w.owners = append(w.owners, o) // to be closed, whatever happens
	o.hero = &hero{owner: newOwner(1, generation, epoch)}
	o.doc.Use(o.db)
	hasRow := len(w.memory.RowTokens("player")) == 1
	loaded := make(chan error, 1)
	go o.run(func() { loaded <- o.doc.Load(context.Background(), o) })
	synctest.Wait()
	if len(loaded) == 0 {
		w.finishLoad(o)
	}
	err = <-loaded
	if err != nil || !slices.Equal(o.doc.Data.Notes, w.notes) {
		w.t.Fatalf("load: got %v, %v, want %v", o.doc.Data.Notes, err, w.notes)
	}
	if foundNothing := len(o.view) == 0; foundNothing && (w.shortLived || hasRow) { // the load has written its fence
		o.pending, o.view, w.owner = false, slices.Clone(w.notes), o
		w.version++
	}
	time.Sleep(time.Microsecond) // its fence is at the store now
	synctest.Wait()
	return o
}

// finishLoad lets the fence of an empty row through, for which the load waits. The row may change first.
func (w *windowWorld) finishLoad(o *windowOwner) {
	hasEmptyRow := len(w.notes) == 0 && len(w.memory.RowTokens("player")) == 1
	if !w.shortLived || !hasEmptyRow {
		w.t.Fatal("a load without an empty row waits for its fence")
	}
	switch w.rand.IntN(3) {
	case 0:
		w.list()
		w.purge()
	case 1:
		w.save(w.owner)
	}
	o.allow()
}

// fence lets o's fence through.
func (w *windowWorld) fence(o *windowOwner) {
	if !o.pending || o.over {
		return
	}
	o.allow()
	o.pending = false
	if w.version != o.was {
		select {
		case <-o.fenced:
		default:
			w.t.Fatalf("an owner whose row has changed since is not ended")
		}
		return
	}
	w.owner = o
	w.version++
}

func (o *windowOwner) allow() {
	o.store.allow <- struct{}{}
	synctest.Wait()
}

// save adds a note and makes it durable.
func (w *windowWorld) save(o *windowOwner) { w.write(o, append(slices.Clone(o.view), w.note())) }

// write saves the notes, or deletes the document if there are none. If the fence is still on its
// way, the write must wait for it, and another owner may write meanwhile.
func (w *windowWorld) write(o *windowOwner, view []string) {
	if o.over {
		return
	}
	done := make(chan error, 1)
	go o.run(func() {
		if view == nil {
			done <- o.doc.Delete(context.Background())
			return
		}
		o.doc.Data.Notes = slices.Clone(view)
		done <- o.doc.Save(context.Background())
	})
	synctest.Wait()
	if o.pending {
		if len(done) > 0 {
			w.t.Fatalf("saved without a fence: %v", <-done)
		}
		if other := w.owner; other != nil && other != o && w.rand.IntN(2) == 0 {
			w.save(other)
		}
		w.fence(o)
	}
	switch err := <-done; {
	case w.owner != o && !errors.Is(err, orm.ErrFenced):
		w.t.Fatalf("save of an owner that does not have the row: got %v, want ErrFenced", err)
	case w.owner != o:
		o.over = true
	case err != nil:
		w.t.Fatalf("save of the owner: %v", err)
	case view == nil:
		o.view, w.notes, w.acked = nil, nil, nil
		w.version++
	default:
		o.view, w.notes, w.acked = view, view, append(w.acked, view[len(view)-1])
		w.version++
	}
}

// crashInSave ends o's node while a save of it is in the network.
func (w *windowWorld) crashInSave(o *windowOwner) {
	if o.over || o.pending {
		return
	}
	o.store.hold = true
	note := w.note()
	done := make(chan error, 1)
	go o.run(func() {
		o.doc.Data.Notes = append(o.doc.Data.Notes, note)
		done <- o.doc.Save(context.Background())
	})
	synctest.Wait()
	o.view = append(slices.Clone(o.view), note)
	w.close(o)
	if err := <-done; err == nil {
		w.t.Fatal("a save was acknowledged that has not arrived")
	}
}

// deliver lets the write arrive that o's node has left in the network.
func (w *windowWorld) deliver(o *windowOwner) {
	if o.store.stuck == nil {
		return
	}
	out, err := w.memory.Save(context.Background(), o.store.stuck)
	o.store.stuck = nil
	want := orm.Fenced
	if w.owner == o {
		want = orm.Saved
		w.notes = o.view
		w.version++
	}
	if err != nil || out[0] != want {
		w.t.Fatalf("a late write: got %v, %v, want outcome %d", out, err, want)
	}
}

// list is the first phase of the purge.
func (w *windowWorld) list() {
	listed, _, err := w.memory.EmptyRows(context.Background(), playerType.Table(), "", 2)
	if err != nil {
		w.t.Fatal(err)
	}
	w.listed, w.listedAt = listed, w.version
}

// purge is the second phase. It must remove the row exactly if that was empty and has not been used since.
func (w *windowWorld) purge() {
	want := len(w.memory.RowTokens("player"))
	if len(w.listed) > 0 && w.version == w.listedAt {
		w.owner, want = nil, 0
		w.version++
	}
	err := w.memory.Purge(context.Background(), playerType.Table(), w.listed)
	if rows := len(w.memory.RowTokens("player")); err != nil || rows != want {
		w.t.Fatalf("%d rows after the purge, want %d: %v", rows, want, err)
	}
}

// close ends o's node at once.
func (w *windowWorld) close(o *windowOwner) {
	if o.db == nil {
		return
	}
	gone, cancel := context.WithCancel(context.Background())
	cancel()
	_ = o.db.Close(gone) // it may have something unsaved
	o.over, o.db = true, nil
	synctest.Wait()
}

// check compares the row with the model.
func (w *windowWorld) check() {
	rows, err := w.memory.Find(context.Background(), playerType.Table(), orm.Query{Limit: 2})
	if err != nil || len(rows) != min(1, len(w.notes)) {
		w.t.Fatalf("%d rows, %v", len(rows), err)
	}
	for _, note := range w.acked {
		if !bytes.Contains(rows[0].Data, []byte(`"`+note+`"`)) {
			w.t.Fatalf("%s was acknowledged and is not in %s", note, rows[0].Data)
		}
	}
	for _, note := range w.notes {
		if !bytes.Contains(rows[0].Data, []byte(`"`+note+`"`)) {
			w.t.Fatalf("the row is %s, want %v", rows[0].Data, w.notes)
		}
	}
}
