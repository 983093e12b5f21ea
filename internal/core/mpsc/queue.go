// SPDX-License-Identifier: MIT

package mpsc

import (
	"sync/atomic"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/stripe"
	"github.com/troupe-go/troupe/internal/tuning"
)

// aheadBytes is the size of queued messages from which a push that begins a new segment returns
// PushedAhead. It is the size of an L1 cache. Halving or doubling it makes no measurable
// difference, but without any limit a message takes twice as long.
const aheadBytes = 32 << 10

// PushResult is the result of a push.
type PushResult uint8

const (
	// Pushed: the message is in the queue, which already has a consumer.
	Pushed PushResult = iota
	// PushedFirst: the message is in the queue, which was idle. The caller must start a consumer.
	PushedFirst
	// PushedAhead: like Pushed, but the producers are far ahead of the consumer. The caller should
	// yield the CPU once if it can, so that the queued messages stay in the cache.
	PushedAhead
	// Full: the message was refused, because the queue is at its limit.
	Full
	// Closed: the message was refused, because the queue is permanently closed.
	Closed
	// Acquired: the queue was idle, and the caller is now its consumer. The message was not queued,
	// and the caller must handle it before any queued message. Only PushOrAcquire returns this.
	Acquired
)

// OK reports whether the message is in the queue.
func (r PushResult) OK() bool { return r <= PushedAhead }

// PopResult is the result of a pop.
type PopResult uint8

const (
	// Popped: a message was taken out.
	Popped PopResult = iota
	// Empty: the queue is empty. Continue with TryIdle or TryClose.
	Empty
	// Pending: a producer has claimed the next slot but has not published it yet. The producer does
	// not block, but it may have been preempted. Spin briefly, then yield the CPU.
	Pending
)

// Queue is a FIFO queue with many producers and one consumer. It also tracks whether it has a
// consumer.
//
// Any goroutine may push. Only the consumer may pop, or call TryIdle or TryClose. A goroutine
// becomes the consumer through PushedFirst, Acquired or a successful TryAcquire, and may pass that
// role to another goroutine. The role ends when TryIdle or TryClose returns true. Two concurrent
// consumers corrupt the queue.
//
// In the terminology of the Go memory model, a push synchronizes before the pop that returns its
// message. A TryIdle that returns true synchronizes before the next push or TryAcquire that finds
// the queue idle.
//
// A Queue must be initialized by Init and must not be copied. It is 88 bytes, and owns no other
// memory while at rest.
type Queue[T any] struct {
	// tail is the shared state, see word. Written by producers and consumer.
	tail atomic.Uint64

	// Set by Init. They share the cache line of tail, which a producer loads anyway.
	pool  *Pool[T]
	limit uint32 // 0: none
	shard uint32 // the free list of pool that is tried first

	// first is the ref of the segment that ended the last rest. The producer that installs the
	// segment sets it, and the consumer resets it to 0 on entering the segment.
	first atomic.Uint64

	// hint caches the last segment if that is a large one, which saves producers the directory
	// lookup. It may be stale. The producer that installs a segment sets hint before it publishes
	// its slot. The consumer clears hint before a rest, so that a queue at rest keeps no segment
	// alive.
	hint atomic.Pointer[segment[T]]

	rests uint32 // number of rests so far; owned by the consumer, which writes tail at the same time

	// Charged is for the user of the queue, who can add up the sizes of the messages in it. It shares the cache line
	// of tail, which a producer writes anyway.
	Charged atomic.Int64

	_ [8]byte // keeps the consumer's fields off the cache line of tail

	// consumed counts the pops. Written by the consumer.
	consumed atomic.Uint64

	// Owned by the consumer, and passed to the next consumer through tail. end and known are values
	// of uint32(consumed). Slots are used from the last to the first.
	seg   *segment[T] // the segment that is read, nil at rest
	end   uint32      // number of the message after the last in seg
	known uint32      // number of the first message not known to be published
}

// Init prepares an idle queue that draws its segments from pool. A push is
// refused while limit messages are in the queue; 0 means no limit.
//
// Init must be called before the queue is shared, and once.
func (q *Queue[T]) Init(pool *Pool[T], limit uint32) {
	q.pool, q.limit = pool, limit
	q.shard = stripe.OfAddress(unsafe.Pointer(q)) & (tuning.Shards - 1)
	q.tail.Store(uint64(restWord(handleIdle, 0)))
}

// Push appends a copy of *v. It never blocks, and allocates only when the pool
// has no free segment.
func (q *Queue[T]) Push(v *T) PushResult { return q.push(v, false) }

// PushOrAcquire is like Push, except on an idle queue. There it makes the caller the consumer and
// returns Acquired without queuing the message. The caller would have to start a consumer anyway,
// and a queue that never holds a message needs no segment.
func (q *Queue[T]) PushOrAcquire(v *T) PushResult { return q.push(v, true) }

func (q *Queue[T]) push(v *T, acquire bool) PushResult {
	// One add both reads the end of the queue and claims that slot. The segment that the word names
	// cannot be recycled before the claimed slot is published (MP2).
	tuning.Point()
	s := q.hint.Load()
	if acquire && s == nil { // the queue may be at rest, where the add would be a useless locked instruction
		switch w := q.load(); {
		case w.handle() == handleClosed:
			return Closed
		case w.handle() == handleIdle && q.swap(w, restWord(handleOwned, w.gen())):
			return Acquired
		}
	}
	tuning.Point()
	w := word(q.tail.Add(1) - 1)
	if i := w.index(); i < segmentEnd {
		// Refs of segments in use are unique, and a dropped segment has ref 0, so a stale hint
		// never matches.
		if s == nil || s.ref() != w.ref() {
			s = q.pool.segment(w.handle())
		}
		s.publish(i, w.gen(), v)
		return Pushed
	}
	return q.pushSlow(v, acquire)
}

// manyMax is the maximum number of slots that PushMany claims with one add.
const manyMax = 16

// PushMany appends copies of vs in order. It claims up to manyMax adjacent slots with one atomic
// add. It returns how many messages were appended. r is Full or Closed if not all were, and
// otherwise Pushed or PushedAhead. If first is true, the queue was idle and the caller must start a
// consumer.
func (q *Queue[T]) PushMany(vs []T) (n int, first bool, r PushResult) {
	ahead := Pushed
	for n < len(vs) {
		k := uint32(min(len(vs)-n, manyMax))
		tuning.Point()
		s := q.hint.Load()
		tuning.Point()
		w := word(q.tail.Add(uint64(k)) - uint64(k))
		if i := w.index(); i < segmentEnd {
			// The part of the add that exceeds the segment claims nothing.
			if s == nil || s.ref() != w.ref() {
				s = q.pool.segment(w.handle())
			}
			for end := min(i+k, segmentEnd); i < end; i++ {
				s.publish(i, w.gen(), &vs[n])
				n++
			}
			continue
		}
		switch r = q.pushSlow(&vs[n], false); r {
		case Full, Closed:
			return n, first, r
		case PushedFirst:
			first = true
		case PushedAhead:
			ahead = r
		}
		n++
	}
	return n, first, ahead
}

// publish fills the slot that the caller has claimed.
func (s *segment[T]) publish(index, gen uint32, v *T) {
	sl := &s.slots[segmentEnd-1-index]
	sl.val = *v                  // we own the slot
	storeRelease(&sl.state, gen) // the consumer owns it
}

// Next removes the oldest message and returns a pointer to its slot, or nil unless the result is
// Popped. The pointer is valid until the consumer's next call on the queue. The caller must zero
// the slot, or it keeps the message's references alive. Pop does that.
func (q *Queue[T]) Next() (*T, PopResult) {
	if !q.Ready() {
		if r := q.Find(); r != Popped {
			return nil, r
		}
	}
	return q.Take(), Popped
}

// Ready reports whether Take can return a message. If not, call Find.
//
// Ready, Find and Take are the parts of Next, for use in loops. Ready and Take can be inlined,
// which saves 1/3 of the time per message.
func (q *Queue[T]) Ready() bool { return uint32(q.consumed.Load()) != q.known }

// Take is like Next, but requires that Ready returned true or Find returned Popped.
func (q *Queue[T]) Take() *T {
	n := q.consumed.Load()
	storeRelease64(&q.consumed, n+1)
	return &q.seg.slots[q.end-uint32(n)-1].val
}

// Pop moves the oldest message into *out, which is left alone unless the
// result is Popped.
func (q *Queue[T]) Pop(out *T) PopResult {
	v, r := q.Next()
	if v != nil {
		var zero T
		*out, *v = *v, zero
	}
	return r
}

// Len returns the number of slots that are claimed and not popped, for metrics. Concurrent
// operations make it approximate.
func (q *Queue[T]) Len() int {
	for {
		w := q.load()
		if w.handle() < firstHandle {
			return 0
		}
		if depth, _, ok := q.depth(w); ok {
			return int(depth)
		}
	}
}
