// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// scheduler runs cells on goroutines ("workers"). A cell gets a worker when its
// mailbox becomes non-empty, so a handler that blocks holds up nobody but its
// own actor. Workers without a cell park and are used again, the one that
// parked last first because its stack is still in the cache.
type scheduler struct {
	node      *Node
	maxParked int

	// hot is a parked worker that is given and parked without the lock. While
	// strict is set, no worker stays there: park looks at strict after it has
	// put one in, and whoever sets strict looks at hot afterwards.
	hot    atomic.Pointer[worker]
	strict atomic.Bool

	mu     sync.Mutex
	parked []*worker
	total  int           // workers that have not ended
	quiet  chan struct{} // closed when all are parked; nil if nobody waits
	closed bool
	users  []*worker // that have used their place lately; see place
	// checkTimer runs look; nil until it is needed.
	checkTimer *time.Timer
	watching   bool // checkTimer is armed, or look runs

	workers sync.WaitGroup
}

// worker is one parked or running goroutine. Its job is a cell, of which it
// becomes the consumer, or a batch: while it is parked, cell, batch, at and
// turn.env belong to whoever took it from the list.
type worker struct {
	wake  chan struct{} // capacity 1: waking a parked worker never blocks
	turn  runner        // with the message to be handled first, if it has a method
	cell  *cell
	batch *batch
	at    time.Duration // when the job was given, 0 unless sampled
	clean bool          // the goroutine ends because it was told to
	wakes uint32        // how often it was woken
	lent  func()        // scheduler.runLent for this worker; nil until it is needed

	next   nextSlot    // a cell to be run when the turn is over; see place
	listed atomic.Bool // in scheduler.users
	seen   uint32      // place.hops at the last look; guarded by the scheduler
	yield  atomic.Bool // look asks the worker to let others run
}

// give lets a worker run c, and handle first before what is in the mailbox
// unless it is nil. The caller is the consumer of c and is not any more. give
// reports whether a goroutine had to be made because none was parked.
func (s *scheduler) give(c *cell, first *envelope) (made bool) {
	return s.start(s.idle(), c, first)
}

// start is give for a worker that idle has returned.
func (s *scheduler) start(w *worker, c *cell, first *envelope) (made bool) {
	w, made = s.ready(w, c)
	if first != nil {
		w.turn.env = *first
	}
	s.wake(w, made)
	return made
}

// ready gives the job of running c to a worker that idle has returned. It may get a
// message to be handled first, and starts with wake.
func (s *scheduler) ready(w *worker, c *cell) (_ *worker, made bool) {
	if made = w == nil; made {
		w = newWorker()
	}
	w.cell, w.at = c, s.node.sampler.stamp()
	return w, made
}

// giveBatch lets one more worker work on b.
func (s *scheduler) giveBatch(b *batch) {
	b.workers.Add(1)
	w := s.idle()
	made := w == nil
	if made {
		w = newWorker()
	}
	w.batch = b
	s.wake(w, made)
}

// idle returns a parked worker, or nil for a new one, for one more job.
func (s *scheduler) idle() *worker {
	if s.hot.Load() != nil {
		if w := s.hot.Swap(nil); w != nil {
			return w
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.idleLocked()
}

// idleLocked is idle without hot, for a caller who holds the lock.
func (s *scheduler) idleLocked() *worker {
	n := len(s.parked)
	if n == 0 {
		s.total++
		return nil
	}
	w := s.parked[n-1]
	s.parked[n-1] = nil
	s.parked = s.parked[:n-1]
	return w
}

func newWorker() *worker { return &worker{wake: make(chan struct{}, 1)} }

// wake starts the job of a worker that is parked or new.
func (s *scheduler) wake(w *worker, made bool) {
	if made {
		s.workers.Add(1)
		go s.work(w)
		return
	}
	w.wake <- struct{}{}
}

// work is the goroutine of a worker. It ends when too many are parked, or at
// close.
func (s *scheduler) work(w *worker) {
	defer s.workers.Done()
	defer func() {
		if !w.clean {
			s.replace(w)
		}
	}()
	for {
		if w.batch != nil {
			w.turn.worker = nil // what a timer wakes does not wait for the batch
			w.batch.work(s, &w.turn)
			w.batch = nil
		} else {
			w.turn.worker = w
			if w.at != 0 {
				s.node.sampler.age(w)
			}
			if !w.cell.runOne(&w.turn) {
				w.cell.run(&w.turn)
			}
		}
		if w.cell = w.next.take(&w.turn.env); w.cell != nil {
			w.yieldIfAsked()
			continue
		}
		if !s.park(w) {
			s.unlist(w)
			w.clean = true
			return
		}
		<-w.wake
		if w.cell == nil && w.batch == nil {
			s.unlist(w)
			w.clean = true
			return
		}
		if w.wakes++; w.cell != nil && (w.cell.contended > 0 || w.wakes%contentionProbe == 0) {
			w.yieldToCallers()
		}
	}
}

// lend is give for a caller who does the job itself, by calling what lend returns: the goroutine
// of the worker stays parked. If no worker is, a new one does the job, and the result is nil.
func (s *scheduler) lend(c *cell, first *envelope) func() {
	w, made := s.ready(s.idle(), c)
	w.turn.env = *first
	if made {
		s.wake(w, made)
		return nil
	}
	if w.lent == nil {
		w.lent = func() { s.runLent(w) }
	}
	return w.lent
}

// lentCells is how many cells somebody runs in a worker's place: actors may wake each other
// for ever.
const lentCells = 2

// runLent is work on the goroutine of who was lent w.
func (s *scheduler) runLent(w *worker) {
	returned := false
	defer func() {
		if !returned {
			s.replace(w)
			w.cell = nil
		}
		if !returned || w.cell != nil || !s.park(w) {
			w.wake <- struct{}{} // to go on, or without a cell to end
		}
	}()
	w.turn.worker = w
	if w.at != 0 {
		s.node.sampler.age(w)
	}
	for n := 0; n < lentCells && w.cell != nil; n++ {
		if !w.cell.runOne(&w.turn) {
			w.cell.run(&w.turn)
		}
		w.cell = w.next.take(&w.turn.env)
	}
	returned = true
}

// An actor that many call at the same time has its worker woken by the first of them,
// and would answer one after the other, with two switches of goroutines for each call.
// So its worker lets the others run first: then their calls wait together.
const (
	contendedRuns   = 8    // how often that is done after a run that had several messages
	contentionProbe = 1024 // and else at one in how many wake-ups, to find out
)

// yieldToCallers lets other goroutines run, which are likely to call the worker's cell.
func (w *worker) yieldToCallers() {
	if w.turn.env.meta == nil {
		return // a plain send: its sender does not wait
	}
	if w.cell.contended > 0 {
		w.cell.contended--
	}
	runtime.Gosched()
}

// park offers the worker for the next job. It reports false when the worker is
// to end instead.
func (s *scheduler) park(w *worker) bool {
	if s.hot.Load() == nil && !s.strict.Load() && s.hot.CompareAndSwap(nil, w) {
		if !s.strict.Load() || !s.hot.CompareAndSwap(w, nil) {
			return true
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.quiet != nil && len(s.parked) == s.total-1 {
		close(s.quiet)
		s.quiet = nil
	}
	if s.closed || len(s.parked) >= s.maxParked {
		s.total--
		return false
	}
	s.parked = append(s.parked, w)
	return true
}

// beStrictLocked empties hot for good.
func (s *scheduler) beStrictLocked() {
	s.strict.Store(true)
	if w := s.hot.Swap(nil); w != nil {
		s.parked = append(s.parked, w)
	}
}

// replace continues after a handler that ended its goroutine with
// runtime.Goexit (testing.T.FailNow does that): its message fails like one that
// panicked, and another goroutine takes over.
func (s *scheduler) replace(w *worker) {
	next := newWorker()
	next.cell, next.batch = w.cell, w.batch
	s.unlist(w)
	t := &w.turn
	c := t.running
	if c != nil && t.exited != nil {
		if m := t.meta; m != nil {
			answer(t.env.m, m, nil, t.exited)
		}
		p := t.exited
		c.pushSystemOwned(func(c *cell) { c.fail(p) })
		if w.batch != nil {
			s.give(c, nil) // the batch goes on without this cell
		}
	}
	s.workers.Add(1)
	go s.work(next)
}

// waitQuiet returns a channel that is closed once no cell runs. It is for the end
// of a node: workers park more slowly from then on.
func (s *scheduler) waitQuiet() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.beStrictLocked()
	if s.quiet == nil {
		s.quiet = make(chan struct{})
	}
	ch := s.quiet
	if len(s.parked) == s.total {
		close(s.quiet)
		s.quiet = nil
	}
	return ch
}

// close ends the parked workers; the others end after their job.
func (s *scheduler) close() {
	s.mu.Lock()
	s.closed = true
	s.beStrictLocked()
	for _, w := range s.parked {
		w.wake <- struct{}{}
	}
	s.total -= len(s.parked)
	s.parked = nil
	if s.checkTimer != nil {
		s.checkTimer.Stop()
	}
	s.mu.Unlock()
}

// wait waits for the workers to end; one whose handler does not return is left
// behind when ctx and stopGrace are over.
func (s *scheduler) wait(ctx context.Context) error {
	if waitGroup(ctx, &s.workers) {
		return nil
	}
	grace, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	if waitGroup(grace, &s.workers) {
		return nil
	}
	return fmt.Errorf("stop node %q: a handler does not return: %w", s.node.name, ctx.Err())
}

// An actor that a handler wakes runs next on the handler's own worker, when the
// turn is over: there its message is in the cache, and no goroutine has to be
// woken. Each worker has one place for that, worker.place.
//
// The cell that waits there must not wait for long, so it is given to another
// worker
//
//   - when the actor that runs has another message to handle (run),
//   - when its handler waits for a call or for room in a mailbox,
//   - when the handler takes its time, or waits for something else: look finds
//     out within two lookPeriods. Looking costs nothing while no place is used.
//
// N1: whoever swaps a cell out of a place is its consumer, and runs it or hands
// it on. Only the worker puts one in, and only while the place is empty: so the
// message beside it belongs to the worker, then to who took the cell. N2: a
// place is looked at while a cell is in it: keep stores the cell before it reads
// listed, and look stores listed before it reads the place.
// It looks while any worker is listed.
//
// A worker that goes from place to place lets other goroutines run at each look:
// what a yield costs, mostly the switch to another processor, is lost in 500 us.

// slotCheckPeriod is how often cells that wait for a turn to end are looked at.
const slotCheckPeriod = 500 * time.Microsecond

// nextSlot is where a cell waits for the end of a worker's turn, with the message
// to be handled first, if that has a method.
type nextSlot struct {
	cell  atomic.Pointer[cell]
	first envelope      // written by the worker while the place is free
	hops  atomic.Uint32 // uses of the place
}

// slotEmptying is in a place whose cell somebody else takes out.
var slotEmptying cell

// keep puts c, of which the caller is the consumer, into the worker's place. It
// reports false if the place is taken. It is called by the handler that runs on
// the worker.
func (w *worker) keep(c *cell, first *envelope) bool {
	p := &w.next
	if p.cell.Load() != nil {
		return false
	}
	if first != nil {
		p.first = *first
	}
	p.cell.Store(c)
	p.hops.Add(1)
	if !w.listed.Load() {
		c.kind.node.sched.watch(w)
	}
	return true
}

// take returns the cell in the place, and its message in *first, or nil. It is
// called by the worker.
func (p *nextSlot) take(first *envelope) *cell {
	c := p.cell.Load()
	if c == nil || c == &slotEmptying || !p.cell.CompareAndSwap(c, nil) {
		return nil
	}
	p.empty(first)
	return c
}

// takeAway is take for others than the worker.
func (p *nextSlot) takeAway(first *envelope) *cell {
	c := p.cell.Load()
	if c == nil || c == &slotEmptying || !p.cell.CompareAndSwap(c, &slotEmptying) {
		return nil
	}
	p.empty(first)
	p.cell.Store(nil)
	return c
}

func (p *nextSlot) empty(first *envelope) {
	if p.first.m != nil {
		*first, p.first = p.first, envelope{}
	}
}

// handOn gives the cell that waits for the end of the turn to another worker.
func (t *runner) handOn() {
	if t == nil || t.worker == nil || t.worker.next.cell.Load() == nil {
		return
	}
	t.worker.handOn()
}

func (w *worker) handOn() {
	var first envelope
	if c := w.next.take(&first); c != nil {
		c.kind.node.sched.give(c, &first)
	}
}

// yieldIfAsked lets other goroutines run if look has asked for it.
func (w *worker) yieldIfAsked() {
	if w.yield.Load() {
		w.yield.Store(false)
		runtime.Gosched()
	}
}

// watch sees to it that look runs and knows w.
func (s *scheduler) watch(w *worker) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !w.listed.Load() {
		w.listed.Store(true)
		s.users = append(s.users, w)
	}
	if s.watching || s.closed {
		return
	}
	s.watching = true
	if s.checkTimer == nil {
		s.checkTimer = time.AfterFunc(slotCheckPeriod, s.checkSlots)
	} else {
		s.checkTimer.Reset(slotCheckPeriod)
	}
}

// unlist forgets a worker that ends, and hands on what is in its place.
func (s *scheduler) unlist(w *worker) {
	s.mu.Lock()
	s.users = slices.DeleteFunc(s.users, func(u *worker) bool { return u == w })
	s.mu.Unlock()
	w.handOn()
}

// checkSlots hands on the cells that have waited for a turn to end since the last
// look. It runs on the goroutine of checkTimer.
func (s *scheduler) checkSlots() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users = slices.DeleteFunc(s.users, func(w *worker) (unused bool) {
		if hops := w.next.hops.Load(); hops != w.seen {
			w.seen = hops
			w.yield.Store(true)
			return false
		}
		w.listed.Store(false) // N2
		var first envelope
		if c := w.next.takeAway(&first); c != nil {
			s.start(s.idleLocked(), c, &first)
		}
		return true
	})
	if s.watching = len(s.users) > 0 && !s.closed; s.watching {
		s.checkTimer.Reset(slotCheckPeriod)
	}
}

// batch is the timers of a tick, that one worker works off: much cheaper than to
// wake a worker for each actor. When the turns take long another worker helps, and
// that one calls for another, up to GOMAXPROCS. If a handler blocks, stalled notices
// and one more worker goes on with the rest.
type batch struct {
	items   []timerFiring
	next    atomic.Int64 // the first item that no worker has taken
	workers atomic.Int32 // that have been given the batch and are not done with it
	seen    int64        // next at the last look; owned by the one who calls stalled
}

const (
	// batchItems is the size of a batch: the firings of more than that are several.
	batchItems = 4096
	// batchCheck is after how many items a worker looks at the clock; sooner at first.
	batchCheck = 16
	// batchSlow is how long the items between two looks take when help is called.
	batchSlow = int64(50 * time.Microsecond)
)

// work takes items until none is left.
func (b *batch) work(s *scheduler, t *runner) {
	prefetched, done, checkAt := int64(0), int64(0), int64(1)
	begun := s.node.now()
	for {
		i := b.next.Add(1) - 1
		if i >= int64(len(b.items)) {
			break
		}
		if i >= prefetched {
			prefetched = b.prefetch(i)
		}
		done += b.fire(t, i)
		if done >= checkAt {
			now := s.node.now()
			if now-begun > batchSlow && !b.done() && b.workers.Load() < int32(runtime.GOMAXPROCS(0)) {
				s.giveBatch(b)
			}
			begun, checkAt = now, done+min(done, batchCheck)
		}
	}
	b.workers.Add(-1) // not if a handler ends the goroutine: another one takes over
}

// prefetch reads what the next items need, so that the processor fetches all of it from
// memory at the same time, before they are handled one after the other. It returns
// the first item that it has left out.
func (b *batch) prefetch(from int64) int64 {
	to := min(from+batchCheck, int64(len(b.items)))
	for _, f := range b.items[from:to] {
		c := f.Value.base.cell
		_, _, _ = c.ext.Load(), c.held.Load(), f.Timer.Touch()
	}
	return to
}

// fire brings item i, which the caller has taken, to its actor's turn: at once if
// the actor is idle, through its system lane otherwise. It goes on with the items
// behind it while they are of the same actor, and returns how many it has fired.
func (b *batch) fire(t *runner, i int64) (fired int64) {
	f := b.items[i]
	c := f.Value.base.cell
	if !c.tryAcquire() {
		if !c.pushSystem(func(c *cell) { c.runTimer(f) }) {
			driverOf(c.kind.node.timers).End(f, 1)
		}
		return 1
	}
	c.turn, t.running = t, c
	for {
		begun := c.beginTurn()
		c.runTimer(b.items[i])
		c.endTurn(begun)
		fired++
		i++
		if i >= int64(len(b.items)) || b.items[i].Value.base.cell != c ||
			c.state != stateActive || c.sys.Load() != nil || !b.next.CompareAndSwap(i, i+1) {
			break
		}
	}
	c.turnEnd()
	c.leaveTurn()
	return fired
}

// stalled reports whether nothing was taken since the last call though there is
// something left.
func (b *batch) stalled() bool {
	next := b.next.Load()
	stalled := next == b.seen && next < int64(len(b.items))
	b.seen = next
	return stalled
}

func (b *batch) done() bool { return b.next.Load() >= int64(len(b.items)) }

// reuse makes an empty batch of one that is done. It reports false if a worker
// still looks at it.
func (b *batch) reuse() bool {
	if b.workers.Load() != 0 {
		return false
	}
	clear(b.items) // do not keep timers alive
	b.items, b.seen = b.items[:0], 0
	b.next.Store(0)
	return true
}
