// SPDX-License-Identifier: MIT

// The commit queue, which passes groups from their owners to the committers in
// commit.go.
//
// A job moves from queued to taken, and from there to finished or to set aside
// (aside.go). Jobs that a caller of Save waits for have priority. An owner can
// replace its waiting job by a newer one, but never has two writes in flight
// (O5). The queue counts a job's size until the outcome is known, which lets
// the DB limit the memory that unsaved changes use.

package orm

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// job is one owner's group, from its encoding until the outcome of its write.
// Its bytes and tokens never change (O3). Only the owner may access docs and
// proofs. err is written before done is closed, and read only afterward.
type job struct {
	unit   *unit
	docs   []*binding // changed documents
	proofs []*binding // unchanged documents that are written to verify their fences; see unit.unproven
	fences []*install // to be installed first
	group  Group
	// inserts counts the writes of history and of SaveLater; see writes.
	inserts int
	history []carried
	bytes   int
	since   time.Time // of the oldest change in it
	// alone gives the job a transaction of its own, because the database has
	// refused the owner's last group.
	alone bool
	// notify is the function done of SaveLater, or nil.
	notify func(error)

	retried time.Time // when runAside first tried it

	place place // guarded by the queue
	then  *job  // guarded by the queue; the successor to queue when this job has finished
	lazy  bool  // guarded by the queue; the job counts in lazyBytes

	replaced atomic.Bool // by a newer job, so a nil err does not prove a write

	metLock atomic.Bool           // one of its own rows was locked, not only one of its batch
	doubted atomic.Bool           // a failed attempt may have been applied
	why     atomic.Pointer[error] // error of the last failed attempt
	done    chan struct{}
	err     error
}

// place is the state of a job in the commit queue.
type place uint8

const (
	placeNone    place = iota // not queued yet, or finished
	placeQueued               // waiting for a committer
	placeTaken                // a committer is writing it
	placeAside                // waiting for runAside
	placeRetried              // runAside is writing it
)

// isDone reports whether the outcome is known. Any goroutine may call it.
func (j *job) isDone() bool {
	select {
	case <-j.done:
		return true
	default:
		return false
	}
}

func (j *job) finish(err error) {
	for _, in := range j.fences {
		if !in.isDone() { // the job ended before its fences were installed
			cause := ErrClosed
			if permanent(err) {
				cause = fmt.Errorf("%w: %w", errNotInstalled, err)
			}
			j.unit.db.fences.finish(in, cause)
		}
	}
	if j.notify != nil && err != nil {
		j.unit.abandon(err) // before the owner can see the outcome, and save again
	}
	j.err = err
	close(j.done)
	j.unit.written(j)
	if j.notify != nil {
		j.notify(err)
	}
}

// failed records the error of an attempt, which Save reports if it times out.
func (j *job) failed(err error) {
	if j.why.Store(&err); !permanent(err) {
		j.doubted.Store(true)
	}
}

// reason returns the error of the last failed attempt, or nil.
func (j *job) reason() error {
	if err := j.why.Load(); err != nil {
		return *err
	}
	return nil
}

// commitQueue holds jobs until a committer takes a batch of them. Durable jobs,
// which a caller waits for, go first. They leave 1/4 of every batch to the lazy
// jobs of periodic flushes. A lazy job that does not fit into that share begins
// the next batch.
type commitQueue struct {
	maxDocs, maxBytes int

	mu         sync.Mutex
	more       chan struct{} // signaled when there may be jobs to take
	durable    fifo
	lazy       fifo
	taken      map[*job]struct{} // being written, or set aside
	nbytes     int               // of all unfinished jobs
	ndocs      int
	lazyBytes  int    // of the unfinished lazy jobs that were not set aside
	lazyFirst  bool   // the last batch had no space for the first lazy job
	aside      []*job // see runAside; entries whose place is not placeAside are stale
	asideBytes int
	asideMore  chan struct{} // signaled when jobs were set aside
	closed     bool
	idle       chan struct{} // closed when closed and empty
}

// fifo is a list of jobs. Entries whose place is not placeQueued are stale, and
// peek skips them.
type fifo struct {
	jobs []*job
	head int
}

func (f *fifo) push(j *job) {
	if f.head > len(f.jobs)/2 { // compact, because a busy list may never become empty
		n := copy(f.jobs, f.jobs[f.head:])
		clear(f.jobs[n:])
		f.jobs, f.head = f.jobs[:n], 0
	}
	f.jobs = append(f.jobs, j)
}

func (f *fifo) peek() *job {
	for f.head < len(f.jobs) {
		if j := f.jobs[f.head]; j.place == placeQueued {
			return j
		}
		f.drop()
	}
	return nil
}

func (f *fifo) drop() {
	f.jobs[f.head] = nil
	if f.head++; f.head == len(f.jobs) {
		f.jobs, f.head = f.jobs[:0], 0
	}
}

func (q *commitQueue) init(cfg Config) {
	q.maxDocs, q.maxBytes = cfg.MaxBatchDocs, cfg.MaxBatchBytes
	q.more = make(chan struct{}, cfg.Writers)
	q.taken = make(map[*job]struct{})
	q.asideMore = make(chan struct{}, 1)
	q.idle = make(chan struct{})
}

// push queues j. After shut it finishes it at once with ErrClosed.
func (q *commitQueue) push(j *job, durable bool) {
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		j.finish(ErrClosed)
		return
	}
	q.countLocked(j, 1)
	if !durable {
		j.lazy = true
		q.lazyBytes += j.bytes
	}
	q.addLocked(j, durable)
	q.mu.Unlock()
	q.wake()
}

func (q *commitQueue) addLocked(j *job, durable bool) {
	j.place = placeQueued
	if durable {
		q.durable.push(j)
	} else {
		q.lazy.push(j)
	}
}

// countLocked adds j to the totals if n is 1, and subtracts it if n is -1.
func (q *commitQueue) countLocked(j *job, n int) {
	q.nbytes += n * j.bytes
	q.ndocs += n * len(j.group)
}

// isWaiting reports whether j is queued or set aside, and so is not being
// written.
func (q *commitQueue) isWaiting(j *job) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return j.place == placeQueued || j.place == placeAside
}

// isAside reports whether j was set aside.
func (q *commitQueue) isAside(j *job) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return j.place == placeAside
}

// prioritize gives a queued job the priority of a durable one.
func (q *commitQueue) prioritize(j *job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if j.place == placeQueued {
		q.durable.push(j) // it leaves both lists when it is taken
	}
}

// follow replaces j by next, which must contain every document of j. If j is
// being written, next is queued after that attempt, because an owner has at
// most one write in flight (O5). An earlier attempt of j that arrives late is
// harmless, because its tokens are older.
func (q *commitQueue) follow(j, next *job) {
	q.mu.Lock()
	switch j.place {
	case placeQueued, placeAside:
		q.countLocked(next, 1)
		if j.place == placeAside {
			q.asideLocked(next)
		} else {
			q.addLocked(next, true)
		}
		q.dropLocked(j)
		j.group = nil
		close(j.done) // a waiter finds next in unit.pending
	case placeTaken, placeRetried:
		q.countLocked(next, 1)
		j.then = next
	default:
		q.mu.Unlock()
		q.push(next, true)
		return
	}
	q.mu.Unlock()
	q.wake()
}

// dropLocked removes j from the queue's accounting.
func (q *commitQueue) dropLocked(j *job) {
	delete(q.taken, j)
	q.countLocked(j, -1)
	q.uncountLazyLocked(j)
	if j.place == placeAside || j.place == placeRetried {
		q.asideBytes -= j.bytes
	}
	j.place = placeNone
}

func (q *commitQueue) uncountLazyLocked(j *job) {
	if j.lazy {
		j.lazy = false
		q.lazyBytes -= j.bytes
	}
}

func (q *commitQueue) wake() {
	select {
	case q.more <- struct{}{}:
	default:
	}
}

// take returns the next batch, or nil.
func (q *commitQueue) take() []*job {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := batch{maxDocs: q.maxDocs, maxBytes: q.maxBytes}
	oldestLazy := q.lazy.peek()
	if oldestLazy != nil {
		b.maxDocs, b.maxBytes = max(1, q.maxDocs*3/4), max(1, q.maxBytes*3/4)
		if q.lazyFirst {
			b.takeFirst(&q.lazy)
		}
	}
	b.fill(&q.durable)
	b.maxDocs, b.maxBytes = q.maxDocs, q.maxBytes
	b.fill(&q.lazy)
	b.fill(&q.durable)
	q.lazyFirst = oldestLazy != nil && oldestLazy.place == placeQueued
	for _, j := range b.jobs {
		q.taken[j] = struct{}{}
	}
	if q.durable.peek() != nil || q.lazy.peek() != nil {
		q.wake() // enough for another committer
	}
	return b.jobs
}

// batch collects jobs up to its limits. It accepts the first job regardless of
// size.
type batch struct {
	maxDocs, maxBytes int
	jobs              []*job
	docs, bytes       int
}

func (b *batch) fill(f *fifo) {
	for j := f.peek(); j != nil; j = f.peek() {
		if len(b.jobs) > 0 && (b.docs+len(j.group) > b.maxDocs || b.bytes+j.bytes > b.maxBytes || j.alone || b.jobs[0].alone) {
			return
		}
		b.takeFirst(f)
	}
}

// takeFirst moves the first job of f, which must exist, into the batch.
func (b *batch) takeFirst(f *fifo) {
	j := f.peek()
	b.jobs = append(b.jobs, j)
	b.docs += len(j.group)
	b.bytes += j.bytes
	j.place = placeTaken
	f.drop()
}

// release removes finished jobs from the queue's accounting, and queues their
// successors. It ignores jobs that were already released.
func (q *commitQueue) release(jobs []*job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, j := range jobs {
		if _, ok := q.taken[j]; !ok {
			continue
		}
		next, wasAside := j.then, j.place == placeRetried
		j.then = nil
		q.dropLocked(j)
		switch {
		case next != nil && wasAside: // next has the age of j, which is no backlog
			q.asideLocked(next)
			signal(q.asideMore)
		case next != nil:
			q.addLocked(next, true)
			q.wake()
		}
	}
	q.checkIdle()
}

func (q *commitQueue) checkIdle() {
	if q.closed && q.ndocs == 0 {
		select {
		case <-q.idle:
		default:
			close(q.idle)
		}
	}
}

// shut refuses further jobs and returns a channel that is closed when the last
// one is done.
func (q *commitQueue) shut() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	q.checkIdle()
	return q.idle
}

// abandon fails the jobs that remain after the committers have ended.
func (q *commitQueue) abandon() {
	for jobs := q.take(); len(jobs) > 0; jobs = q.take() {
		for _, j := range jobs {
			j.finish(errors.Join(ErrClosed, j.reason()))
		}
		q.release(jobs)
	}
}

// waitingBytes returns the size of the unfinished jobs, without those that were
// set aside, and the part of it that lazy jobs have.
func (q *commitQueue) waitingBytes() (all, lazy int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.nbytes - q.asideBytes, q.lazyBytes
}

func (q *commitQueue) bytes() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.nbytes
}

func (q *commitQueue) docs() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ndocs
}

// waiting returns an upper bound of the number of queued jobs.
func (q *commitQueue) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.durable.jobs) - q.durable.head + len(q.lazy.jobs) - q.lazy.head
}

// oldest returns the time of the oldest change in a job that is queued or being
// written, or zero. If aside is true, it includes the jobs that were set aside.
func (q *commitQueue) oldest(aside bool) time.Time {
	q.mu.Lock()
	defer q.mu.Unlock()
	var oldest time.Time
	see := func(j *job) {
		if oldest.IsZero() || j.since.Before(oldest) {
			oldest = j.since
		}
	}
	for j := range q.taken {
		if aside || j.place == placeTaken {
			see(j)
		}
	}
	for _, f := range []*fifo{&q.durable, &q.lazy} {
		if j := f.peek(); j != nil {
			see(j)
		}
	}
	return oldest
}
