// SPDX-License-Identifier: MIT

package troupe

import (
	"sync/atomic"
	"time"
)

// batch holds the timer firings of one tick. One worker runs them in sequence, which is much
// cheaper than waking a worker per actor.
//
// If a batch is unfinished after batchLate, one more worker is always runnable for it:
// each worker that starts wakes the next one before it takes an item. That worker starts as soon as a CPU is free.
// So a firing waits only for a CPU, and never for another firing that blocks. Firings that use the CPU
// get about one worker for each CPU.
type batch struct {
	timers *nodeTimers
	items  []timerFiring
	next   atomic.Int64 // the first item that no worker has taken
	// users counts the workers that have not finished, and lateTimer until it has fired or is stopped.
	users     atomic.Int32
	lateTimer *time.Timer
	isLate    atomic.Bool
}

const (
	// batchItems is the size at which a batch is full. Further firings go into another batch.
	batchItems    = 4096
	batchLate     = time.Millisecond
	prefetchItems = 16
)

// start passes a filled batch to its first worker. The caller must not use b afterwards.
func (b *batch) start() {
	b.users.Store(2) // lateTimer and this call
	if b.lateTimer == nil {
		b.lateTimer = time.AfterFunc(time.Hour, b.beginRounds) // the field must be set before the timer can fire
	}
	b.lateTimer.Reset(batchLate)
	b.addWorker()
	b.release()
}

// beginRounds runs on the goroutine of lateTimer.
func (b *batch) beginRounds() {
	b.isLate.Store(true)
	b.addWorker()
	b.release()
}

// addWorker wakes another worker if items remain. The caller must be counted in users.
func (b *batch) addWorker() {
	if b.next.Load() < int64(len(b.items)) && !b.timers.stopped.Load() {
		b.users.Add(1)
		schedulerOf(b.timers.node).Start(&job{env: envelope{ptr: pointer(b)}})
	}
}

// work takes items until none is left. After a runtime.Goexit, the replacement worker calls it again.
func (b *batch) work(t *runner) {
	if b.isLate.Load() {
		b.addWorker()
	}
	prefetched := int64(0)
	for !b.timers.stopped.Load() {
		i := b.next.Add(1) - 1
		if i >= int64(len(b.items)) {
			break
		}
		if i >= prefetched {
			prefetched = b.prefetch(i)
		}
		b.fire(t, i)
	}
	if !b.isLate.Load() && b.lateTimer.Stop() {
		b.release()
	}
	b.release()
}

// prefetch reads the memory that the next items need, so that their cache misses overlap. It
// returns the index of the first item that it did not read.
func (b *batch) prefetch(from int64) int64 {
	to := min(from+prefetchItems, int64(len(b.items)))
	for _, f := range b.items[from:to] {
		c := f.Value.base.cell
		_, _, _ = c.ext.Load(), c.held.Load(), f.Timer.Touch()
	}
	return to
}

// fire runs item i, which the caller has taken, on its actor's turn: directly if the actor is idle,
// and otherwise through the system lane. It also runs the following items while they belong to the
// same actor.
func (b *batch) fire(t *runner, i int64) {
	f := b.items[i]
	c := f.Value.base.cell
	if !c.tryBorrow() {
		queueFiring(f)
		return
	}
	c.turn, t.cell = t, c
	for {
		begun := c.beginTurn()
		c.runGameTurn(func(c *cell) { c.runTimer(b.items[i]) })
		c.endTurn(begun)
		i++
		isSameActor := i < int64(len(b.items)) && b.items[i].Value.base.cell == c
		mayContinue := c.state == stateActive && c.sys.Load() == nil && !b.timers.stopped.Load()
		if !isSameActor || !mayContinue || !b.next.CompareAndSwap(i, i+1) {
			break
		}
	}
	if b.isLate.Load() && c.sys.Load() != nil && c.depth() > 0 {
		c.beginRounds() // the messages may have waited for a slow timer already
	}
	c.endBorrowed()
}

// release ends one use of the batch. The last user recycles it.
func (b *batch) release() {
	if b.users.Add(-1) == 0 {
		b.reset()
		b.timers.recycle(b)
	}
}

func (b *batch) reset() {
	clear(b.items) // do not keep timers alive
	b.items = b.items[:0]
	b.next.Store(0)
	b.isLate.Store(false)
}
