// SPDX-License-Identifier: MIT

// Package sched runs jobs on worker goroutines. A job may block for any time, and then delays no other job.
//
// Waking a goroutine costs more than most jobs, so jobs wait in queues and share workers. Each worker has a
// queue for the jobs that its own jobs create. Each shard has a queue for the jobs of other goroutines.
//
// The scheduler cannot see that a job blocks or that a CPU is idle, but Go's runtime can. A queue with jobs
// therefore has a helper: a worker that was woken for the queue, and has not started yet. The runtime starts
// the helper as soon as a CPU is free, and the helper then steals jobs. While all CPUs are busy, the helper
// stays runnable and costs nothing.
//
// A single job that a job creates waits in its worker's slot without a helper, so that a chain of messages
// wakes no goroutine. A timer guards the slots; see slot.go.
//
// # Invariants
//
//	SC1  Each job runs exactly once. It is in at most one slot or queue, which one goroutine empties.
//	SC2  A queue with jobs has a helper, or its owner is runnable in yield and then wakes one. So a queued
//	     job waits only for a CPU, and never for a job that blocks.
//	SC3  A job leaves a slot within two check periods.
//	SC4  A worker parks only with an empty slot and queue. So no job waits while all workers are parked.
//	SC5  Queues are FIFO, and at most slotStreak jobs from the slot pass the oldest job of a queue.
//	SC6  Until Quiet or Close, starting and parking a worker writes only memory of one shard.
//
// model_test.go checks them in many orders of the atomic operations. It needs the build tag mpscmodel.
//
// # Sources
//
// The slot and the theft of half a queue are from Go's runtime. The limit on the slot is from Tokio.
package sched

import (
	"math/bits"
	"sync"

	"github.com/troupe-go/troupe/internal/core/stripe"
)

// A Runner runs the jobs of one worker, one at a time.
type Runner[J any] interface {
	// Job returns where the scheduler stores the next job. The result must be constant.
	Job() *J
	// Run runs that job. woken reports that the worker was parked before it.
	Run(woken bool)
	// Exited is called if Run has not returned, as after runtime.Goexit. A new goroutine then calls Run again.
	Exited()
}

// Scheduler owns the workers. Any goroutine may call its methods.
type Scheduler[J any] struct {
	newRunner func(*Worker[J]) Runner[J]
	shards    []shard[J] // a power of two
	maxParked int        // of each shard, without its hot worker
	closed    atomicBool

	checker checker

	countOnce sync.Once
	mu        mutex         // after shard.mu
	awake     int           // workers of the counted shards that are not parked
	quiet     chan struct{} // closed when awake becomes 0; nil unless Quiet waits
}

// shard holds the parked workers for some of the goroutines that create jobs. The most recently parked worker
// is reused first, because its stack is still in the CPU cache.
type shard[J any] struct {
	// hot is a parked worker that is taken and parked without the lock. It stays empty once counted is set: park
	// checks counted after it stores a worker, and startCounting empties hot after it sets counted.
	hot     atomicPointer[Worker[J]]
	counted atomicBool

	mu      mutex
	parked  []*Worker[J]
	workers int          // that have not ended
	watched []*Worker[J] // workers that have used their slot recently
	period  atomicInt64  // the shortest check period that one of watched needs, or 0

	queue queue[J]
	_     [64]byte
}

// minParked is the least number of parked workers for which a further shard is useful.
const minParked = 8

// New returns a scheduler without workers. It keeps up to maxParked idle workers, at least 1. newRunner is
// called for each new worker.
func New[J any](maxParked int, newRunner func(*Worker[J]) Runner[J]) *Scheduler[J] {
	shards := min(stripe.Count(), 1<<(bits.Len(uint(max(maxParked/minParked, 1)))-1))
	return &Scheduler[J]{newRunner: newRunner, shards: make([]shard[J], shards), maxParked: maxParked/shards - 1}
}

func (s *Scheduler[J]) ownShard() *shard[J] {
	return &s.shards[int(stripe.OfGoroutine())&(len(s.shards)-1)]
}

// Submit queues a copy of job. The jobs of a burst share workers.
func (s *Scheduler[J]) Submit(job *J) {
	if q := &s.ownShard().queue; q.push(job) {
		s.wakeHelper(q)
	}
}

// Start wakes a worker for a copy of job. It is faster than Submit for a caller that then waits for the job.
func (s *Scheduler[J]) Start(job *J) { s.take().start(job) }

// Lend is Start for a caller that runs the job on its own goroutine, by calling the result exactly once.
func (s *Scheduler[J]) Lend(job *J) func() {
	w := s.take()
	*w.job = *job
	w.hasJob = true
	if w.lent == nil {
		w.lent = w.runLent
	}
	return w.lent
}

func (s *Scheduler[J]) wakeHelper(q *queue[J]) {
	w := s.take()
	w.helps = q
	w.wake()
}

// take returns a parked or new worker. The caller must give it a job or a queue, and wake it.
func (s *Scheduler[J]) take() *Worker[J] {
	home := s.ownShard()
	if home.hot.Load() != nil {
		if w := home.hot.Swap(nil); w != nil {
			return w
		}
	}
	home.mu.Lock()
	defer home.mu.Unlock()
	return s.takeLocked(home)
}

func (s *Scheduler[J]) takeLocked(home *shard[J]) *Worker[J] {
	if home.counted.Load() {
		s.addAwake(1)
	}
	last := len(home.parked) - 1
	if last < 0 {
		home.workers++
		return s.newWorker(home)
	}
	w := home.parked[last]
	home.parked[last] = nil
	home.parked = home.parked[:last]
	return w
}

func (s *Scheduler[J]) newWorker(home *shard[J]) *Worker[J] {
	w := &Worker[J]{sched: s, home: home, woken: make(chan struct{}, 1)}
	w.queue.isOwned = true
	w.runner = s.newRunner(w)
	w.job = w.runner.Job()
	return w
}

// park makes a worker available. It reports false if the worker must end instead; see end.
func (s *Scheduler[J]) park(w *Worker[J]) bool {
	home := w.home
	if home.hot.Load() == nil && !home.counted.Load() && home.hot.CompareAndSwap(nil, w) {
		if !home.counted.Load() || !home.hot.CompareAndSwap(w, nil) {
			return true
		}
	}
	home.mu.Lock()
	defer home.mu.Unlock()
	if s.closed.Load() || len(home.parked) >= s.maxParked {
		return false
	}
	home.parked = append(home.parked, w)
	if home.counted.Load() {
		s.addAwake(-1)
	}
	return true
}

// end is the last call of a worker's goroutine.
func (s *Scheduler[J]) end(w *Worker[J]) {
	home := w.home
	home.mu.Lock()
	defer home.mu.Unlock()
	home.workers--
	if home.counted.Load() {
		s.addAwake(-1)
	}
}

func (s *Scheduler[J]) addAwake(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awake += n
	if s.awake == 0 && s.quiet != nil {
		close(s.quiet)
		s.quiet = nil
	}
}

// startCounting makes all shards keep awake up to date.
func (s *Scheduler[J]) startCounting() {
	for i := range s.shards {
		home := &s.shards[i]
		home.mu.Lock()
		home.counted.Store(true)
		if w := home.hot.Swap(nil); w != nil {
			home.parked = append(home.parked, w)
		}
		s.addAwake(home.workers - len(home.parked))
		home.mu.Unlock()
	}
}

// Quiet returns a channel that is closed once no job runs or waits. After Close, all workers have then ended.
// It is meant for shutdown, because all workers share a lock from then on.
func (s *Scheduler[J]) Quiet() <-chan struct{} {
	s.countOnce.Do(s.startCounting)
	s.mu.Lock()
	if s.quiet == nil {
		s.quiet = make(chan struct{})
	}
	quiet := s.quiet
	s.mu.Unlock()
	s.addAwake(0)
	return quiet
}

// Close ends the parked workers. The others end when they have no job. Later jobs still run.
func (s *Scheduler[J]) Close() {
	s.countOnce.Do(s.startCounting)
	s.closed.Store(true)
	for i := range s.shards {
		home := &s.shards[i]
		home.mu.Lock()
		s.addAwake(len(home.parked))
		for _, w := range home.parked {
			w.wake()
		}
		home.parked = nil
		home.mu.Unlock()
	}
	s.checker.stop()
}
