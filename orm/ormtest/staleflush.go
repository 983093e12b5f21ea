// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// testStaleFlush pauses an owner in the middle of a flush, has another one take its
// two documents over, and lets the flush go on at each moment of that. Whatever was
// acknowledged, to either of them, must be there for the next owner; once the fence
// is in, the flush must be refused.
func testStaleFlush(t *testing.T, open Open) {
	moments := []struct {
		name string
		// later: it exists only where fences follow their loads.
		later bool
		run   func(*takeover)
		// accepted: the flush must be saved; otherwise it must be refused.
		accepted bool
	}{
		{"before the read", false, func(k *takeover) { k.land(); k.activate(); k.buy() }, true},
		{"between read and fence", true, func(k *takeover) { k.at(1, k.land); k.activate(); k.buy() }, true},
		{"between the fences of two documents", true, func(k *takeover) { k.at(2, k.land); k.activate(); k.buy() }, false},
		{"after the fence", false, func(k *takeover) { k.activate(); k.land(); k.buy() }, false},
		{"after the first save", false, func(k *takeover) { k.activate(); k.buy(); k.land() }, false},
	}
	f := newFixture(t, open)
	for i, m := range moments {
		t.Run(m.name, func(t *testing.T) {
			k := newTakeover(t, f, int64(i))
			if m.later && k.later == nil {
				t.Skip("this store fences in the load")
			}
			m.run(k)
			if m.accepted != (k.oldErr == nil) {
				t.Errorf("the flush of the old owner: got %v, want accepted %t", k.oldErr, m.accepted)
			}
			k.audit()
		})
	}
}

// testStaleRace is testStaleFlush with a flush that races the fence and the first
// save of the new owner.
func testStaleRace(t *testing.T, open Open) {
	f := newFixture(t, open)
	for i := range int64(20) {
		k := newTakeover(t, f, i)
		landed := make(chan struct{})
		race := func() { go func() { defer close(landed); k.land() }() }
		if k.later != nil {
			k.at(1, race)
		} else {
			race()
		}
		k.activate()
		k.buy()
		<-landed
		k.audit()
	}
}

// takeover is two nodes over one store: one whose owner is paused in a flush, and
// one that takes its documents.
type takeover struct {
	*fixture
	id         int64
	later      orm.FenceLater // the store, if it is one
	old, fresh *ownersActor
	oldErr     error // what became of the flush

	resume  func()
	flushed chan error

	installs atomic.Int32
	moment   int32
	then     func()

	acked []int64 // purchases, of both owners
}

// pausedStore pauses in Save while it has to.
type pausedStore struct {
	orm.Store
	pause  atomic.Bool
	paused chan struct{}
	resume chan struct{}
}

func (s *pausedStore) Close() error { return nil }

func (s *pausedStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.pause.Swap(false) {
		close(s.paused)
		<-s.resume
	}
	return s.Store.Save(ctx, groups)
}

// momentStore does something right before a fence is installed.
type momentStore struct {
	orm.FenceLater
	k *takeover
}

func (s momentStore) Close() error { return nil }

func (s momentStore) Install(_ context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if s.k.installs.Add(1) == s.k.moment {
		s.k.then()
	}
	// The DB allows an Install 2 s and then fails the load. A slow machine must not cause that here.
	return s.FenceLater.Install(s.k.ctx, fences)
}

// newTakeover leaves the old owner with one purchase acknowledged and the flush of
// another one paused.
func newTakeover(t *testing.T, f *fixture, id int64) *takeover {
	k := &takeover{fixture: &fixture{t, f.ctx, f.store, f.table}, id: id, flushed: make(chan error, 1)}
	k.later, _ = k.store.(orm.FenceLater)
	link := &pausedStore{Store: k.store, paused: make(chan struct{}), resume: make(chan struct{})}
	k.resume = sync.OnceFunc(func() { close(link.resume) })
	var err error
	if k.old, err = k.owner(link, 1); err != nil {
		t.Fatal(err)
	}
	if err := k.old.buy(k.ctx, 1, true); err != nil {
		t.Fatal(err)
	}
	k.acked = []int64{1}
	t.Cleanup(k.resume) // before the node is closed
	link.pause.Store(true)
	go func() { k.flushed <- k.old.buy(k.ctx, 2, true) }()
	<-link.paused
	return k
}

// owner activates an owner on a node of its own.
func (k *takeover) owner(store orm.Store, epoch uint64) (*ownersActor, error) {
	k.t.Helper()
	name := "s_" + k.table.Name
	db, err := orm.Open(k.ctx, store, orm.Config{
		Types:  []*orm.Type{orm.Document[ownersData](name), orm.Document[ownersTwin](name + "_twin")},
		Logger: quiet(),
	})
	if err != nil {
		k.t.Fatal(err)
	}
	k.t.Cleanup(func() { _ = db.Close(context.Background()) }) // an owner that has lost has nothing to save
	a := &ownersActor{ref: troupe.ID("owner", k.id), fence: fence(1, epoch)}
	a.doc.Use(db)
	a.twin.Use(db)
	return a, a.run(func() error { return errors.Join(a.doc.Load(k.ctx, a), a.twin.Load(k.ctx, a)) })
}

// at calls then right before the n-th fence of the new owner is installed.
func (k *takeover) at(n int32, then func()) { k.moment, k.then = n, then }

// land lets the old owner's flush go on, and waits for what becomes of it.
func (k *takeover) land() {
	k.resume()
	k.oldErr = <-k.flushed
}

// activate makes the new owner. It may lose against the flush already.
func (k *takeover) activate() {
	k.t.Helper()
	var store orm.Store = &pausedStore{Store: k.store}
	if k.later != nil {
		store = momentStore{FenceLater: k.later, k: k}
	}
	var err error
	k.fresh, err = k.owner(store, 2)
	if err != nil && !errors.Is(err, orm.ErrFenced) {
		k.t.Fatal(err)
	}
}

// buy is the first save of the new owner.
func (k *takeover) buy() {
	k.t.Helper()
	switch err := k.fresh.buy(k.ctx, 3, true); {
	case err == nil:
		k.acked = append(k.acked, 3)
	case !errors.Is(err, orm.ErrFenced):
		k.t.Errorf("the first save of the new owner: %v", err)
	}
}

// audit loads the documents once more. Each owner but the last must be refused.
func (k *takeover) audit() {
	k.t.Helper()
	want := slices.Clone(k.acked)
	switch {
	case k.oldErr == nil:
		want = append(want, 2)
	case !errors.Is(k.oldErr, orm.ErrFenced):
		k.t.Errorf("the flush of the old owner: %v", k.oldErr)
	}
	last, err := k.owner(&pausedStore{Store: k.store}, 3)
	if err != nil {
		k.t.Fatal(err)
	}
	got := slices.Clone(last.doc.Data.Purchases)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		k.t.Errorf("the database has the purchases %v, want %v", got, want)
	}
	if last.doc.Data.Count != last.twin.Data.Count {
		k.t.Errorf("count %d, its twin's %d", last.doc.Data.Count, last.twin.Data.Count)
	}
	for _, a := range []*ownersActor{k.old, k.fresh} {
		if err := a.buy(k.ctx, 4, true); !errors.Is(err, orm.ErrFenced) && !errors.Is(err, orm.ErrNotLoaded) {
			k.t.Errorf("save of an owner that was taken over from: got %v, want ErrFenced", err)
		}
	}
}
