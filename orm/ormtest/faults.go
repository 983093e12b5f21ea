// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// faultLedger and faultTwin are two documents of one owner that must agree.
type faultLedger struct {
	Count int64 `orm:"index"`
	Trail []int64
}

type faultTwin struct{ Count int64 }

// faultClerk counts, durably.
type faultClerk struct {
	troupe.Actor
	doc  orm.Doc[faultLedger]
	twin orm.Doc[faultTwin]
}

// OnActivate loads both documents.
func (c *faultClerk) OnActivate(ctx context.Context) error {
	return errors.Join(c.doc.Load(ctx, c), c.twin.Load(ctx, c))
}

// Add counts one up and returns when it is durable.
func (c *faultClerk) Add(ctx context.Context) (int64, error) {
	c.doc.Data.Count++
	c.twin.Data.Count++
	c.doc.Data.Trail = append(c.doc.Data.Trail, c.doc.Data.Count)
	return c.doc.Data.Count, c.doc.Save(ctx)
}

// RunFaults runs actors against a server behind a Proxy that injects network faults. It checks that
// no acknowledged save is lost, that counters never decrease, that documents saved together stay consistent,
// and that transfers between actors are atomic and their results true. target is the server's "host:port". open must
// return a store that connects to addr, with the same tables every time.
func RunFaults(t *testing.T, target string, open func(t *testing.T, addr string) orm.Store) {
	proxy := NewProxy(t, target)
	f := startFaults(t, open(t, proxy.Addr()))
	direct := open(t, target)
	migrate(t, direct, f.types()...)
	length := faultTime
	if testing.Short() {
		length = faultTime / 4
	}
	f.run(length, faultEvery, func() { f.breakProxy(proxy, direct) }, func() {
		proxy.Delay(0)
		proxy.Down(false)
	})
	f.stop()
	f.check(direct)
}

// RunCrashes runs actors against a server that crash kills and restarts, and makes the same checks
// as RunFaults. crash is called several times, and must return when the server responds again. open
// must return a store with the same tables every time.
func RunCrashes(t *testing.T, open func(t *testing.T) orm.Store, crash func()) {
	f := startFaults(t, open(t))
	f.run(faultTime, crashEvery, func() {
		f.awaitAck() // a restart may take longer than crashEvery
		crash()
	}, func() {})
	f.stop()
	f.check(open(t))
}

// newFaults returns the books of clerks whose documents have that name.
func newFaults(t *testing.T, name string) *faults {
	f := &faults{t: t, acked: make(map[int64]int64)}
	f.types = func() []*orm.Type {
		return []*orm.Type{orm.Document[faultLedger](name), orm.Document[faultTwin](name + "_twin")}
	}
	return f
}

// startFaults starts a node with clerks over store.
func startFaults(t *testing.T, store orm.Store) *faults {
	f := newFaults(t, "f_"+randomName())
	f.bank = newBank(t)
	f.start(store)
	return f
}

// start starts the node.
func (f *faults) start(store orm.Store) {
	t := f.t
	types, kinds := f.types(), []troupe.Kind{troupe.Virtual[faultClerk]("clerk")}
	if f.bank != nil {
		types, kinds = append(types, f.bank.typ), append(kinds, f.bank.kind)
	}
	var err error
	f.db, err = orm.Open(t.Context(), store, orm.Config{
		Types: types, FlushEvery: 20 * time.Millisecond, SaveTimeout: time.Second,
		RetryMin: time.Millisecond, RetryMax: 20 * time.Millisecond, Logger: quiet(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if f.node, err = troupe.New(troupe.Config{Logger: quiet()}); err != nil {
		t.Fatal(err)
	}
	troupe.Provide(f.node, f.db)
	if err := errors.Join(f.node.Register(kinds...), f.node.Start(t.Context())); err != nil {
		t.Fatal(err)
	}
}

// stop ends the node in order.
func (f *faults) stop() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := errors.Join(f.node.Stop(ctx), f.db.Close(ctx)); err != nil {
		f.t.Errorf("stop: %v", err)
	}
	f.t.Logf("%d saves acknowledged, %d failed, %d faults; %+v", f.acks, f.fails, f.injected, f.db.Stats())
}

type faults struct {
	t     *testing.T
	node  *troupe.Node
	db    *orm.DB
	types func() []*orm.Type
	bank  *bank // nil: no transactions

	mu       sync.Mutex
	acked    map[int64]int64
	acks     int
	fails    int
	injected int
}

const (
	faultClerks = 8
	minFaults   = 3
	faultTime   = 4 * time.Second
	faultEvery  = 40 * time.Millisecond
	crashEvery  = 700 * time.Millisecond
)

// run lets clerks count while inject is called again and again; mend puts an
// end to what was injected. The run lasts for length, and on a slow machine until
// hasSucceeded, and minFaults were injected.
func (f *faults) run(length, every time.Duration, inject, mend func()) {
	ctx, cancel := context.WithTimeout(f.t.Context(), length+time.Minute)
	defer cancel()
	var wg sync.WaitGroup
	for id := range int64(faultClerks) {
		wg.Go(func() {
			for ctx.Err() == nil {
				f.add(id)
			}
		})
	}
	if f.bank != nil {
		wg.Go(func() { f.bank.run(ctx, f.node, math.MaxInt) })
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	begun := time.Now()
	isComplete := func() bool { return time.Since(begun) >= length && f.hasSucceeded() && f.injected >= minFaults }
	for ctx.Err() == nil && !isComplete() {
		<-tick.C
		f.injected++
		inject()
		if time.Since(begun) > length && !f.hasSucceeded() {
			every += every / 16 // this machine needs longer for a new connection and a save
			tick.Reset(every)
		}
	}
	cancel()
	mend()
	wg.Wait()
}

// hasSucceeded reports whether a save is acknowledged and, in a run with a bank, a transfer has committed.
func (f *faults) hasSucceeded() bool {
	return f.ackCount() > 0 && (f.bank == nil || f.bank.hasCommitted())
}

// awaitAck waits until one more save is acknowledged.
func (f *faults) awaitAck() {
	for before, begun := f.ackCount(), time.Now(); f.ackCount() == before; time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > time.Minute {
			f.t.Error("no save was acknowledged for a minute, although the server responds")
			return
		}
	}
}

func (f *faults) ackCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.acks
}

// breakProxy breaks the connections in one of many ways.
func (f *faults) breakProxy(proxy *Proxy, direct orm.Store) {
	proxy.Delay(0)
	proxy.Down(false)
	switch rand.IntN(6) {
	case 0:
		proxy.Cut()
	case 1:
		proxy.Down(true)
	case 2:
		proxy.Delay(30 * time.Millisecond)
	case 3, 4:
		proxy.Swallow(1 + rand.IntN(6))
	case 5: // another owner takes a clerk's document over
		key := fmt.Sprintf("clerk/%d", rand.IntN(faultClerks))
		if _, err := direct.LoadFence(f.t.Context(), f.types()[0].Table(), key, orm.FirstToken(orm.Fence{}, 0)); err != nil {
			f.t.Errorf("take over %s: %v", key, err)
		}
	}
}

func (f *faults) add(id int64) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var count int64
	err := f.node.Call(ctx, troupe.ID("clerk", id), "Add", &count)
	f.mu.Lock()
	defer f.mu.Unlock()
	if err != nil {
		f.fails++
		return
	}
	f.acks++
	if count <= f.acked[id] {
		f.t.Errorf("clerk %d: %d acknowledged after %d", id, count, f.acked[id])
	}
	f.acked[id] = count
}

// check reads the stored documents at the end of a run.
func (f *faults) check(store orm.Store) {
	migrate(f.t, store, f.types()...)
	if f.bank != nil && f.bank.check(store) == 0 {
		f.t.Error("no transfer has committed: the test proves nothing about transactions")
	}
	db, err := orm.Open(f.t.Context(), store, orm.Config{Types: f.types()})
	if err != nil {
		f.t.Fatal(err)
	}
	defer db.Close(context.Background()) // nothing is waiting
	ledgers, err := orm.Find[faultLedger](f.t.Context(), db)
	if err != nil {
		f.t.Fatal(err)
	}
	twins, err := orm.Find[faultTwin](f.t.Context(), db)
	if err != nil {
		f.t.Fatal(err)
	}
	counts := make(map[string]int64)
	for _, item := range twins.Items {
		counts[item.Key] = item.Data.Count
	}
	for _, item := range ledgers.Items {
		l := item.Data
		if l.Count != counts[item.Key] {
			f.t.Errorf("%s: ledger has %d, its twin %d", item.Key, l.Count, counts[item.Key])
		}
		for i, n := range l.Trail {
			if n != int64(i+1) {
				f.t.Errorf("%s: step %d of the trail is %d", item.Key, i, n)
				break
			}
		}
	}
	for id, count := range f.acked {
		if have := counts[fmt.Sprintf("clerk/%d", id)]; have < count {
			f.t.Errorf("clerk %d: %d in the database, %d was acknowledged", id, have, count)
		}
	}
	if f.acks == 0 {
		f.t.Error("nothing was acknowledged: the test proves nothing")
	}
}
