// SPDX-License-Identifier: MIT

// The scheduler: runs each cell that has messages on a worker goroutine.
//
// The number of workers is not fixed. A cell takes a parked worker, or starts a new one, so a
// handler that blocks delays only its own actor. Two optimizations save goroutine wake-ups: an
// actor that a handler wakes runs next on the same worker (nextSlot), and the timers of one tick
// share a worker (batch). Both can leave work behind a handler that blocks, so each has a
// timer that passes such work to another worker.

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/running"
)

// scheduler manages the workers of a node. Workers without a job are parked for reuse. The most
// recently parked worker is reused first, because its stack is still in the CPU cache.
type scheduler struct {
	node      *Node
	maxParked int

	// hot holds one parked worker, which is taken and parked without the lock. It stays empty once
	// strict is set: park checks strict after it stores a worker, and the goroutine that sets
	// strict empties hot afterwards.
	hot    atomic.Pointer[worker]
	strict atomic.Bool

	mu     sync.Mutex
	parked []*worker
	total  int           // workers that have not ended
	quiet  chan struct{} // closed when all workers are parked; nil unless waitQuiet was called
	closed bool
	users  []*worker // workers that have used their nextSlot recently
	// checkTimer runs checkSlots. It is nil until it is needed.
	checkTimer *time.Timer
	// checkPeriod is that of checkTimer while it is armed or checkSlots is running, and otherwise 0.
	checkPeriod time.Duration

	// workers can grow after close: a sender or a timer may still hold a cell that it has to pass on.
	workers running.Group
}

// worker is one parked or running goroutine. Its job is a cell, whose consumer it becomes, or a
// batch. While the worker is parked, the goroutine that has taken it from the scheduler owns cell,
// batch, at and turn.env.
type worker struct {
	wake  chan struct{} // capacity 1: waking a parked worker never blocks
	turn  runner        // turn.env is the message to handle first, if it has a method
	cell  *cell
	batch *batch
	at    time.Duration // node time at which the job was assigned; 0 unless sampled
	clean bool          // the goroutine ends normally, and not by runtime.Goexit
	wakes uint32        // number of wake-ups
	lent  func()        // calls scheduler.runLent for this worker; nil until it is needed
	// onLoan: runLent is running. Only the goroutine that runs the job accesses it.
	onLoan bool

	next   nextSlot     // the cell to run after the current one
	listed atomic.Int64 // the period of checkSlots that it needs; 0 if it is not in scheduler.users
	seen   uint32       // next.hops at the last checkSlots; guarded by scheduler.mu
	yield  atomic.Bool  // set by checkSlots to make the worker call runtime.Gosched
}

// give passes c to a worker. If first is not nil, the worker handles it before the mailbox. The
// caller must be the consumer of c, and gives up that role. give reports whether it had to start a
// goroutine.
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

// ready assigns c to the worker that idle has returned, or to a new one if that is nil. The caller
// may then set a first message, and must start the worker with wake.
func (s *scheduler) ready(w *worker, c *cell) (_ *worker, made bool) {
	if made = w == nil; made {
		w = newWorker()
	}
	w.cell, w.at = c, s.node.sampler.stamp()
	return w, made
}

// giveBatch wakes a worker for b.
func (s *scheduler) giveBatch(b *batch) {
	w := s.idle()
	made := w == nil
	if made {
		w = newWorker()
	}
	w.batch = b
	s.wake(w, made)
}

// idle takes a parked worker. If there is none, it returns nil, and the caller must start a new
// worker, which total already counts.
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

// idleLocked is idle without the check of hot. The caller holds s.mu.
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
		s.workers.Add()
		go s.work(w)
		return
	}
	w.wake <- struct{}{}
}

// work is the goroutine of a worker. It ends if MaxParked workers are parked already, or at close.
func (s *scheduler) work(w *worker) {
	defer s.workers.Done()
	defer func() {
		if !w.clean {
			s.replace(w)
		}
	}()
	for {
		if w.batch != nil {
			w.turn.worker = nil // actors that a timer wakes must not wait for the whole batch
			w.batch.work(&w.turn)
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
			w.handOn()
			w.clean = true
			return
		}
		<-w.wake
		if w.cell == nil && w.batch == nil {
			w.handOn()
			w.clean = true
			return
		}
		if w.wakes++; w.cell != nil && (w.cell.contended > 0 || w.wakes%contentionProbe == 0) {
			w.yieldToCallers()
		}
	}
}

// lend is give for a caller that runs the job on its own goroutine, by calling the returned
// function. The worker's goroutine stays parked. If no worker is parked, a new one runs the job,
// and lend returns nil.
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

// lentCells limits the cells that run on a borrowed goroutine, because actors may wake each other
// forever.
const lentCells = 2

// runLent runs the job of w on the goroutine that called lend.
func (s *scheduler) runLent(w *worker) {
	returned := false
	w.onLoan = true
	defer func() {
		w.onLoan = false
		if !returned {
			s.replace(w)
			w.cell = nil
		}
		if !returned || w.cell != nil || !s.park(w) {
			w.wake <- struct{}{} // the worker's goroutine continues with w.cell, or ends if that is nil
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

// When many goroutines call one actor, the first call wakes the worker. The worker would then
// answer the calls one at a time, with two goroutine switches each. It therefore yields first, so
// that the other calls can queue up and are handled in one run.
const (
	contendedRuns   = 8    // wake-ups that yield after a run with several messages
	contentionProbe = 1024 // otherwise one in this many wake-ups yields, to detect contention
)

// yieldToCallers lets other goroutines run, which are likely to call the worker's cell.
func (w *worker) yieldToCallers() {
	if w.turn.env.meta == nil {
		return // a plain send, whose sender does not wait
	}
	if w.cell.contended > 0 {
		w.cell.contended--
	}
	runtime.Gosched()
}

// park makes the worker available for the next job. It reports false if the worker must end
// instead.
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

// beStrictLocked permanently disables hot, so that parked lists all parked workers.
func (s *scheduler) beStrictLocked() {
	s.strict.Store(true)
	if w := s.hot.Swap(nil); w != nil {
		s.parked = append(s.parked, w)
	}
}

// replace starts a new worker after a handler has ended its goroutine with runtime.Goexit, as
// testing.T.FailNow does. The message fails as if the handler had panicked.
func (s *scheduler) replace(w *worker) {
	next := newWorker()
	next.cell, next.batch = w.cell, w.batch
	w.handOn()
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
	s.workers.Add()
	go s.work(next)
}

// waitQuiet returns a channel that is closed once no cell is running. It is meant for shutdown,
// because from then on parking a worker always takes the lock.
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

// wait waits for the workers to end, until ctx ends and then for another stopGrace. A worker whose
// handler does not return is abandoned.
func (s *scheduler) wait(ctx context.Context) error {
	if waitWithGrace(ctx, &s.workers) {
		return nil
	}
	return fmt.Errorf("stop node %q: a handler does not return: %w", s.node.name, ctx.Err())
}

// An actor that a handler wakes runs next on the handler's own worker. Its message is then still in
// the CPU cache, and no goroutine has to be woken. Each worker has one slot for such a cell,
// worker.next.
//
// The cell must not wait long in the slot. It is passed to another worker:
//
//   - when the running actor has another message to handle (see run);
//   - when the running handler waits for a call or for mailbox space;
//   - when the handler is slow or blocks on anything else. checkSlots detects that within two
//     slotCheckPeriods, and does not run while no slot is in use.
//
// Invariants:
//
//   - N1: The goroutine that swaps a cell out of a slot becomes the cell's consumer, and must run
//     it or pass it on. Only the slot's worker stores a cell, and only into an empty slot. So
//     nextSlot.first needs no lock: it belongs to the worker while the slot is empty, and then to
//     the goroutine that takes the cell.
//   - N2: checkSlots never overlooks an occupied slot. keep stores the cell before it reads
//     worker.listed, and checkSlots clears listed before it reads the slot. So either checkSlots
//     sees the cell, or keep lists the worker again. checkSlots repeats while any worker is listed.
//
// A worker that runs a chain of such cells yields once per checkSlots. The cost of a yield, mostly
// a move to another CPU, is negligible once in 500 us.

const (
	// slotCheckPeriod is the period of checkSlots.
	slotCheckPeriod = 500 * time.Microsecond
	// lentCheckPeriod replaces it while only lent workers use their slots. A gateway lends its reader
	// only while handlers are fast, and each check costs about as much as a client's message.
	lentCheckPeriod = 5 * time.Millisecond
)

// nextSlot holds the cell that a worker runs next. If first has a method, it is the message to
// handle first.
type nextSlot struct {
	cell  atomic.Pointer[cell]
	first envelope      // written by the worker while the slot is empty
	hops  atomic.Uint32 // counts the uses of the slot
}

// slotEmptying marks a slot while takeAway copies its message out.
var slotEmptying cell

// keep puts c into the worker's slot, and reports false if the slot is occupied. The caller must be
// the consumer of c, and must be the handler that runs on w.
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
	period := slotCheckPeriod
	if w.onLoan {
		period = lentCheckPeriod
	}
	if listed := time.Duration(w.listed.Load()); listed == 0 || listed > period {
		c.kind.node.sched.watch(w, period)
	}
	return true
}

// take empties the slot. It returns the cell, or nil, and stores the cell's message in *first. Only
// the slot's worker calls it.
func (p *nextSlot) take(first *envelope) *cell {
	c := p.cell.Load()
	if c == nil || c == &slotEmptying || !p.cell.CompareAndSwap(c, nil) {
		return nil
	}
	p.empty(first)
	return c
}

// takeAway is take for other goroutines.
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

// handOn passes the cell in the worker's slot, if any, to another worker.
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

// yieldIfAsked lets other goroutines run if checkSlots has requested that.
func (w *worker) yieldIfAsked() {
	if w.yield.Load() {
		w.yield.Store(false)
		runtime.Gosched()
	}
}

// watch lists w for checkSlots, and arms checkTimer if necessary.
func (s *scheduler) watch(w *worker, period time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w.listed.Load() == 0 {
		s.users = append(s.users, w)
	}
	w.listed.Store(int64(period))
	soonEnough := s.checkPeriod != 0 && s.checkPeriod <= period
	if soonEnough || s.closed {
		return
	}
	s.checkPeriod = period
	if s.checkTimer == nil {
		s.checkTimer = time.AfterFunc(period, s.checkSlots)
	} else {
		s.checkTimer.Reset(period)
	}
}

// checkSlots passes each cell that has been in a slot since the previous check to another worker.
// It runs on the goroutine of checkTimer. A worker that has ended stays in users until this check finds it unused.
func (s *scheduler) checkSlots() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users = slices.DeleteFunc(s.users, func(w *worker) (unused bool) {
		if hops := w.next.hops.Load(); hops != w.seen {
			w.seen = hops
			w.yield.Store(true)
			return false
		}
		w.listed.Store(0) // N2
		var first envelope
		if c := w.next.takeAway(&first); c != nil {
			s.start(s.idleLocked(), c, &first)
		}
		return true
	})
	if len(s.users) == 0 || s.closed {
		s.checkPeriod = 0
		return
	}
	s.checkPeriod = lentCheckPeriod
	for _, w := range s.users {
		s.checkPeriod = min(s.checkPeriod, time.Duration(w.listed.Load()))
	}
	s.checkTimer.Reset(s.checkPeriod)
}
