// SPDX-License-Identifier: MIT

package orm

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// job is one owner's group on its way to the database. Its bytes and tokens
// never change (O3). docs and proofs belong to the owner; err is written before
// done is closed and read afterwards.
type job struct {
	unit   *unit
	docs   []*binding // that have changed
	proofs []*binding // that have not, but whose load is to be proven
	fences []*install // to be installed first
	group  Group
	// inserts counts the writes of history; see writes.
	inserts int
	history []carried
	bytes   int
	since   time.Time // of the oldest change in it
	// alone: it gets a transaction of its own, because the database has refused the
	// last group of its owner.
	alone bool

	retried time.Time // when runAside first tried it

	place place // guarded by the queue
	then  *job  // guarded by the queue: to be queued when this one is over

	metLock atomic.Bool           // one of its own rows was locked, not only one of its batch
	doubted atomic.Bool           // a try that failed may have been applied
	why     atomic.Pointer[error] // of the last try that failed
	done    chan struct{}
	err     error
}

// place is where a job is.
type place uint8

const (
	placeNone    place = iota // with its owner, or over
	placeQueued               // no committer has it yet
	placeTaken                // in a committer's hands
	placeAside                // see runAside
	placeRetried              // taken from there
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
		if !in.isDone() { // the job did not come so far
			cause := ErrClosed
			if permanent(err) {
				cause = fmt.Errorf("%w: %w", errNotInstalled, err)
			}
			j.unit.db.fences.finish(in, cause)
		}
	}
	j.err = err
	close(j.done)
	j.unit.written(j)
}

// failed notes why a try came to nothing, for Save.
func (j *job) failed(err error) {
	if j.why.Store(&err); !permanent(err) {
		j.doubted.Store(true)
	}
}

// reason returns why the last try came to nothing, nil if none has failed.
func (j *job) reason() error {
	if err := j.why.Load(); err != nil {
		return *err
	}
	return nil
}

// commitQueue holds jobs until a committer takes a batch of them. Durable jobs,
// which somebody waits for, go first, but leave a quarter of every batch to the
// others.
type commitQueue struct {
	maxDocs, maxBytes int

	mu         sync.Mutex
	more       chan struct{} // holds a token when a committer should look
	durable    fifo
	lazy       fifo
	taken      map[*job]struct{} // in committers' hands or set aside
	nbytes     int               // of all jobs here or taken
	ndocs      int
	aside      []*job // see runAside; some may have left their place
	asideBytes int
	asideMore  chan struct{} // holds a token when some were set aside
	closed     bool
	idle       chan struct{} // closed when closed and empty
}

// fifo is a list of jobs. Those that are not placeQueued have left it.
type fifo struct {
	jobs []*job
	head int
}

func (f *fifo) push(j *job) {
	if f.head > len(f.jobs)/2 { // it need not have been empty for a long time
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

// countLocked adds n times j to the sums.
func (q *commitQueue) countLocked(j *job, n int) {
	q.nbytes += n * j.bytes
	q.ndocs += n * len(j.group)
}

// isWaiting reports whether nobody is trying to write j.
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

// hurry lets a job that waits go with those that somebody waits for.
func (q *commitQueue) hurry(j *job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if j.place == placeQueued {
		q.durable.push(j) // it leaves both lists when it is taken
	}
}

// follow puts next, which has everything that j writes, in the place of j. While
// somebody is trying to write j, next waits for the end of that: an owner has one write
// on its way at a time (O5). If an earlier try of j arrives late, its tokens are older.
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
		close(j.done) // whoever waits for it finds next in unit.pending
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

// dropLocked takes j off the books.
func (q *commitQueue) dropLocked(j *job) {
	delete(q.taken, j)
	q.countLocked(j, -1)
	if j.place == placeAside || j.place == placeRetried {
		q.asideBytes -= j.bytes
	}
	j.place = placeNone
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
	first := b
	if q.lazy.peek() != nil {
		first.maxDocs, first.maxBytes = max(1, q.maxDocs*3/4), max(1, q.maxBytes*3/4)
	}
	first.fill(&q.durable)
	b.jobs, b.docs, b.bytes = first.jobs, first.docs, first.bytes
	b.fill(&q.lazy)
	b.fill(&q.durable)
	for _, j := range b.jobs {
		q.taken[j] = struct{}{}
	}
	if q.durable.peek() != nil || q.lazy.peek() != nil {
		q.wake() // enough for another committer
	}
	return b.jobs
}

// batch collects jobs within bounds; the first always fits.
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
		b.jobs = append(b.jobs, j)
		b.docs += len(j.group)
		b.bytes += j.bytes
		j.place = placeTaken
		f.drop()
	}
}

// release takes jobs whose outcome is known off the books, once.
func (q *commitQueue) release(jobs []*job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, j := range jobs {
		if _, ok := q.taken[j]; !ok {
			continue
		}
		q.dropLocked(j)
		if next := j.then; next != nil {
			j.then = nil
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

// abandon finishes what is left when the committers are gone.
func (q *commitQueue) abandon() {
	for jobs := q.take(); len(jobs) > 0; jobs = q.take() {
		for _, j := range jobs {
			j.finish(errors.Join(ErrClosed, j.reason()))
		}
		q.release(jobs)
	}
}

// waitingBytes returns the size of what waits for the database, less what is aside.
func (q *commitQueue) waitingBytes() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.nbytes - q.asideBytes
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

// waiting returns how many groups no committer has taken yet, or some more.
func (q *commitQueue) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.durable.jobs) - q.durable.head + len(q.lazy.jobs) - q.lazy.head
}

// oldest returns the time of the oldest change in the queue or in a committer's
// hands, or zero; aside says whether those that were set aside count.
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
