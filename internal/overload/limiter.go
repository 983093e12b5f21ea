// SPDX-License-Identifier: MIT

package overload

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Errors returned by Limiter.Acquire.
var (
	// ErrRejected means that the deadline passed in the admission queue, or the queue overflowed.
	ErrRejected = errors.New("overload: call rejected")
	// ErrCanceled means that the caller's context was canceled in the admission queue.
	ErrCanceled = errors.New("overload: call canceled")
)

// A Limiter is an adaptive concurrency limiter. It admits as many external calls as the node
// can run without being overloaded. Further calls wait in an admission queue, before they have
// had any effect. The zero value is inactive, and callers bypass an inactive Limiter.
//
//   - OL1: work that has started completes. Calls made by handlers bypass the Limiter.
//   - OL2: a stalled queue opens. The limit falls only while the node is overloaded and calls
//     complete. Otherwise it rises while it is nearly used up, because the admitted calls may be
//     waiting for a database or for a queued call.
//   - OL4: a queued call is kept until its deadline.
//   - OL5: the newest call is admitted first, because the oldest is the most likely to time out.
//
// A burst of calls starts the Limiter as a precaution. Until it sees overload, the limit doubles while most admitted
// calls do not complete: their callers only wait, for example for a deferred reply on another node.
//
// A Limiter is safe for concurrent use.
type Limiter struct {
	active atomic.Bool

	mu         sync.Mutex
	limit      float64
	inFlight   int
	queue      []*waiter // newest last; nil where a waiter has left
	front      int       // all entries of queue before this index are nil
	queued     int       // number of non-nil entries of queue
	neededAt   int64     // last sample with overload, queued calls or shed calls
	released   int       // calls completed since the last sample
	releasedAt int64     // last sample at which released was not 0
	shed       int       // calls shed since the last sample
	retryAfter int64     // delay that shed calls are given
	stats      Stats
	// isPrecaution: the Limiter was started for a burst, and has seen neither overload nor a long wait.
	isPrecaution bool
}

// Stats counts the calls that a Limiter held back while it was active.
type Stats struct {
	delayed  int // queued or shed
	rejected int // queued and never admitted
}

// A waiter is a call in the admission queue.
type waiter struct {
	ready chan struct{} // closed when the call is admitted or evicted
	index int           // position in Limiter.queue, or dequeued or evicted
	since int64
}

// Values of waiter.index after the waiter has left the queue.
const (
	dequeued = -1 // admitted, or abandoned by the caller
	evicted  = -2 // removed because the queue overflowed
)

const (
	initialLimit = 128
	minLimit     = 16
	maxQueued    = 1 << 16
	compactAfter = 1 << 10                       // nil entries tolerated at the front of the queue
	idleTime     = int64(time.Second)            // a Limiter stops when it is not needed for this long
	stallTime    = int64(100 * time.Millisecond) // calls are stalled when none completes for this long
	longWait     = int64(250 * time.Millisecond) // in the admission queue; it ends a precaution
	shedTarget   = 128                           // shed calls per sample above which retryAfter grows
	floodCalls   = shedTarget / 2
)

// Active reports whether calls have to acquire a slot.
func (l *Limiter) Active() bool { return l.active.Load() }

// isNeeded reports whether the Limiter is active, and not only as a precaution.
func (l *Limiter) isNeeded() bool {
	if !l.Active() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.isPrecaution
}

// flooded reports whether more than floodCalls are queued, or were shed since the last sample.
func (l *Limiter) flooded() bool {
	if !l.Active() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.queued+l.shed > floodCalls
}

// Start activates the Limiter. It reports false if the Limiter was already active.
func (l *Limiter) Start(now int64) (started bool) { return l.start(now, false) }

func (l *Limiter) start(now int64, isPrecaution bool) (started bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.Active() {
		return false
	}
	l.limit, l.neededAt, l.releasedAt, l.stats = initialLimit, now, now, Stats{}
	l.isPrecaution = isPrecaution
	l.active.Store(true)
	return true
}

// Stop deactivates the Limiter and admits all queued calls. It reports whether the Limiter was
// active.
func (l *Limiter) Stop() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.limit = math.MaxInt32
	l.admitLocked()
	return l.active.Swap(false)
}

// Saturate starts the Limiter with inFlight calls that never complete. Tests use it to simulate
// overload.
func (l *Limiter) Saturate(now int64, inFlight int) {
	l.Start(now)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inFlight, l.limit, l.isPrecaution = inFlight, initialLimit, false
}

// Sample adjusts the limit. It starts the Limiter on overload, and stops it when it has not
// been needed for one second. If the Limiter stops, Sample returns its statistics and true.
func (l *Limiter) Sample(overloaded bool, now int64) (stats Stats, stopped bool) {
	if !l.Active() {
		if overloaded {
			l.Start(now)
		}
		return stats, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	callersWait := l.released < int(l.limit)/2
	if l.released > 0 {
		l.released, l.releasedAt = 0, now
	}
	isUsedUp := l.inFlight >= int(l.limit)*3/4
	switch {
	case overloaded && now-l.releasedAt < stallTime:
		l.limit = max(minLimit, l.limit*0.9)
	case isUsedUp && callersWait && l.isPrecaution && !overloaded:
		l.limit *= 2
	case isUsedUp:
		l.limit += 1 + l.limit/16
	}
	l.admitLocked()
	if oldest := l.oldestLocked(); overloaded || oldest != nil && now-oldest.since > longWait {
		l.isPrecaution = false
	}
	if overloaded || l.queued > 0 || l.shed > 0 {
		l.neededAt = now
	}
	if l.shed > shedTarget { // back off, or shedding becomes most of the node's work
		l.retryAfter = min(l.retryAfter+l.retryAfter/4, int64(time.Second))
	} else {
		l.retryAfter = max(l.retryAfter-l.retryAfter/8, int64(SamplePeriod))
	}
	l.shed = 0
	if now-l.neededAt < idleTime {
		return stats, false
	}
	l.queue, l.front = nil, 0
	l.active.Store(false)
	return l.stats, true
}

// admitLocked admits queued calls, newest first, until the limit is reached.
func (l *Limiter) admitLocked() {
	for l.inFlight < int(l.limit) && l.queued > 0 {
		end := len(l.queue) - 1
		w := l.queue[end]
		l.queue[end] = nil
		l.queue = l.queue[:end]
		if w == nil {
			continue
		}
		w.index = dequeued
		l.queued--
		l.inFlight++
		close(w.ready)
	}
	if l.queued == 0 {
		l.queue = l.queue[:0]
	}
	l.front = min(l.front, len(l.queue))
}

// oldestLocked returns the oldest waiter, or nil if the queue is empty. It also compacts the
// queue: old waiters time out and leave nil entries at the front, which admission never reaches.
func (l *Limiter) oldestLocked() *waiter {
	for l.front < len(l.queue) && l.queue[l.front] == nil {
		l.front++
	}
	if l.front > compactAfter && l.front > len(l.queue)/2 {
		l.queue = slices.Delete(l.queue, 0, l.front)
		l.front = 0
		for i, w := range l.queue {
			if w != nil {
				w.index = i
			}
		}
	}
	if l.front == len(l.queue) {
		return nil
	}
	return l.queue[l.front]
}

// Acquire waits for a slot, which the caller must return with Release. The timeout applies only
// if ctx has no deadline. The error is ErrRejected or ErrCanceled, and is not wrapped.
func (l *Limiter) Acquire(ctx context.Context, now int64, timeout time.Duration) error {
	w := l.enqueue(now)
	if w == nil {
		return nil
	}
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	select {
	case <-w.ready:
		return l.outcome(w)
	case <-ctx.Done():
	}
	if !l.abandon(w) {
		l.Release()
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return ErrCanceled
	}
	return ErrRejected
}

// enqueue takes a free slot and returns nil, or adds a waiter to the queue and returns it.
func (l *Limiter) enqueue(now int64) *waiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queued == 0 && l.inFlight < int(l.limit) || !l.Active() {
		l.inFlight++
		return nil
	}
	w := &waiter{ready: make(chan struct{}), index: len(l.queue), since: now}
	l.queue = append(l.queue, w)
	l.queued++
	l.stats.delayed++
	if l.queued > maxQueued {
		l.evictOldestLocked()
	}
	return w
}

// TryAcquire takes a slot without waiting. If no slot is free, the call is shed, and TryAcquire
// returns the delay after which the caller should retry.
func (l *Limiter) TryAcquire() (retryAfter time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.inFlight < int(l.limit) {
		l.inFlight++
		return 0, true
	}
	l.shed++
	l.stats.delayed++
	return time.Duration(max(l.retryAfter, int64(SamplePeriod))), false
}

// evictOldestLocked rejects the oldest waiter.
func (l *Limiter) evictOldestLocked() {
	oldest := l.oldestLocked()
	l.queue[oldest.index], oldest.index = nil, evicted
	l.queued--
	l.stats.rejected++
	close(oldest.ready)
}

// outcome returns the result of Acquire for a waiter whose ready channel is closed.
func (l *Limiter) outcome(w *waiter) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.index == evicted {
		return ErrRejected
	}
	return nil
}

// abandon removes w from the queue. It reports false if w was already admitted and holds a slot.
func (l *Limiter) abandon(w *waiter) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.index < 0 {
		return w.index == evicted
	}
	l.queue[w.index], w.index = nil, dequeued
	l.queued--
	l.stats.rejected++
	return true
}

// Release returns a slot that Acquire or TryAcquire granted.
func (l *Limiter) Release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inFlight--
	l.released++
	l.admitLocked()
}

// QueueDelay returns how long the oldest queued call has waited, or 0 if the queue is empty.
func (l *Limiter) QueueDelay(now int64) time.Duration {
	if !l.Active() {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.oldestLocked(); w != nil {
		return time.Duration(now - w.since)
	}
	return 0
}
