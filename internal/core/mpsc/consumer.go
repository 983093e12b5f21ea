// SPDX-License-Identifier: MIT

package mpsc

import "github.com/troupe-go/troupe/internal/tuning"

// TryAcquire makes the caller the consumer of an idle queue. It returns false if the queue is
// closed or already has a consumer, running or scheduled. Any goroutine may call it.
func (q *Queue[T]) TryAcquire() bool {
	for {
		w := q.load()
		if w.handle() != handleIdle {
			return false
		}
		if q.swap(w, restWord(handleOwned, w.gen())) {
			return true
		}
	}
}

// Idle reports whether the queue has no messages and no consumer. If so, all of the caller's
// earlier pushes have been popped. Any goroutine may call it.
func (q *Queue[T]) Idle() bool { return q.load().handle() == handleIdle }

// IsClosed reports whether the queue refuses all pushes. Any goroutine may call it.
func (q *Queue[T]) IsClosed() bool { return word(q.tail.Load()).handle() == handleClosed }

// TryIdle makes an empty queue idle, so that the caller is no longer its consumer. If a message is
// queued or being pushed, it returns false and the caller remains the consumer.
func (q *Queue[T]) TryIdle() bool { return q.tryRest(handleIdle) }

// TryClose is like TryIdle, but closes the queue permanently.
func (q *Queue[T]) TryClose() bool { return q.tryRest(handleClosed) }

// tryRest puts an empty queue at rest, in the state handle, and returns its segment to the pool.
//
// It resets the consumer's fields before the swap, because afterward the next consumer may already
// be running on another CPU.
func (q *Queue[T]) tryRest(handle uint32) bool {
	seg := q.seg
	for {
		w := q.load()
		if !q.drained(w) {
			return false
		}
		q.seg = nil
		if q.hint.Load() != nil {
			tuning.Point()
			q.hint.Store(nil)
		}
		q.rests++
		if q.swap(w, restWord(handle, q.rests)) {
			if seg != nil {
				q.pool.put(seg, q.shard)
			}
			return true
		}
		q.seg = seg
	}
}

// drained reports whether nothing has been claimed beyond what was popped.
func (q *Queue[T]) drained(w word) bool {
	if q.seg == nil {
		return w.handle() < firstHandle // otherwise q.first is set, or is about to be
	}
	return w.ref() == q.seg.ref() && segmentEnd-w.next() == q.unread()
}

// emptyOrPending is the result of a pop that found nothing published.
func (q *Queue[T]) emptyOrPending() PopResult {
	if q.drained(q.load()) {
		return Empty
	}
	return Pending
}

// scanAhead is the maximum number of slots that one call of Find checks.
const scanAhead = 16

// Find scans for newly published messages. Call it when Ready returns false. The result Popped
// means that Take can return at least one message.
func (q *Queue[T]) Find() PopResult {
	left := q.unread()
	if left == 0 {
		if r := q.advance(); r != Popped {
			return r
		}
		left = q.unread()
	}
	gen, slots := q.seg.ref().gen(), q.seg.slots[left-min(left, scanAhead):left]
	found := uint32(0)
	for i := len(slots) - 1; i >= 0; i-- {
		tuning.Point()
		if slots[i].state.Load() != gen {
			break
		}
		found++
	}
	if found == 0 {
		return q.emptyOrPending()
	}
	q.known += found
	return Popped
}

// advance moves the consumer to the next segment. It is called when the current segment is
// exhausted or nil. The result Popped means that there is a next segment.
func (q *Queue[T]) advance() PopResult {
	last := q.seg
	if last == nil {
		tuning.Point()
		first := ref(q.first.Load())
		if first == 0 {
			return q.emptyOrPending()
		}
		storeRelease64(&q.first, 0) // a producer sets it again only after the next rest
		q.enter(first)
		return Popped
	}
	tuning.Point()
	next := ref(last.next.Load())
	if next == 0 {
		return q.emptyOrPending()
	}
	q.enter(next)
	// All slots of last were published and its next is set, so no producer accesses it any more
	// (MP2, MP3).
	q.pool.put(last, q.shard)
	return Popped
}

func (q *Queue[T]) enter(r ref) {
	q.seg = q.pool.segment(r.handle())
	q.known = uint32(q.consumed.Load())
	q.end = q.known + uint32(len(q.seg.slots))
}

// unread returns the number of slots of the segment that were not popped.
func (q *Queue[T]) unread() uint32 {
	if q.seg == nil {
		return 0
	}
	return q.end - uint32(q.consumed.Load())
}
