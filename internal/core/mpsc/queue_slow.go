// SPDX-License-Identifier: MIT

package mpsc

import (
	"unsafe"

	"github.com/troupe-go/troupe/internal/tuning"
)

// pushSlow pushes v when the add of the fast path claimed nothing: at rest, at the end of a
// segment, and near the limit. A failed swap means that another goroutine made progress, so the
// loop is lock-free.
func (q *Queue[T]) pushSlow(v *T, acquire bool) PushResult {
	var spare *segment[T] // taken out of the pool and not installed yet
	result := Full
	for done := false; !done; {
		w := q.load()
		switch {
		case w.handle() == handleClosed:
			result, done = Closed, q.settle(w)
		case acquire && w.handle() == handleIdle:
			result, done = Acquired, q.swap(w, restWord(handleOwned, w.gen()))
		case w.handle() < firstHandle:
			result, spare, done = q.pushAtRest(w, spare, v)
		case w.next() == segmentEnd:
			result, spare, done = q.pushBehind(w, spare, v)
		case w.exact():
			result, done = q.pushExact(w, v)
		case q.swap(w, w+1):
			q.pool.segment(w.handle()).publish(w.next(), w.gen(), v)
			result, done = Pushed, true
		}
	}
	if spare != nil {
		q.pool.put(spare, q.shard)
	}
	return result
}

// pushAtRest ends a rest by installing a small segment whose first slot holds v. s is a spare
// segment or nil. It returns the result, the segment if it remains spare, and false if the caller
// must retry.
func (q *Queue[T]) pushAtRest(w word, s *segment[T], v *T) (PushResult, *segment[T], bool) {
	if s == nil {
		s = q.pool.get(small, q.shard)
	}
	if s == nil {
		return Full, nil, true
	}
	storeRelease64(&s.base, q.popped())
	if !q.swap(w, q.opening(s, 0)) {
		return Full, s, false
	}
	// consumed cannot change now until v is published. It may have changed before the swap, if the
	// queue was used and returned to the same word (ABA). Then base must be corrected.
	if c := q.popped(); c != s.before() {
		storeRelease64(&s.base, c)
	}
	s.publish(s.start(), s.ref().gen(), v)
	storeRelease64(&q.first, uint64(s.ref()))
	if w.handle() == handleIdle {
		return PushedFirst, nil, true
	}
	return Pushed, nil, true
}

// pushBehind appends a large segment, whose first slot holds v, to the full segment of w. The
// arguments and results are those of pushAtRest.
func (q *Queue[T]) pushBehind(w word, s *segment[T], v *T) (PushResult, *segment[T], bool) {
	depth, base, ok := q.depth(w)
	if !ok {
		return Full, s, false
	}
	if q.limit != 0 && depth >= uint64(q.limit) {
		return Full, s, q.settle(w)
	}
	if s == nil || s.class() == small {
		// A small one is left over from an attempt to end a rest.
		if s != nil {
			q.pool.put(s, q.shard)
		}
		s = q.pool.get(large, q.shard)
	}
	if s == nil {
		return Full, nil, true
	}
	storeRelease64(&s.base, base)
	if !q.swap(w, q.opening(s, depth)) {
		return Full, s, false
	}
	// The full segment is not recycled until its next is set (MP3), so the base computed from it
	// now is correct even after ABA.
	last := q.pool.segment(w.handle())
	if b := last.before() + uint64(len(last.slots)); b != base {
		storeRelease64(&s.base, b)
	}
	storeRelease64(&last.next, uint64(s.ref()))
	tuning.Point()
	q.hint.Store(s)
	s.publish(s.start(), s.ref().gen(), v)
	if depth*uint64(unsafe.Sizeof(slot[T]{})) >= aheadBytes {
		return PushedAhead, nil, true
	}
	return Pushed, nil, true
}

// opening returns the word that installs s with its first slot claimed. depth is the number of
// queued messages before s. If not all of s fits under the limit, the word is exact, so that every
// push checks the limit.
func (q *Queue[T]) opening(s *segment[T], depth uint64) word {
	if q.limit != 0 && depth+uint64(len(s.slots)) > uint64(q.limit) {
		return exactWord(s.ref(), s.start()+1)
	}
	return openWord(s.ref(), s.start()+1)
}

// pushExact claims the next slot if the limit allows it. It returns false if the caller must retry.
//
// Both outcomes are linearizable, because claims and pops only increase. consumed is read after w.
// At that read the real depth is at least the computed one, which justifies a refusal. If the swap
// finds w unchanged, the real depth is then at most the computed one, which justifies the claim.
func (q *Queue[T]) pushExact(w word, v *T) (PushResult, bool) {
	depth, _, ok := q.depth(w)
	if !ok {
		return Full, false
	}
	if depth >= uint64(q.limit) {
		return Full, q.settle(w)
	}
	if !q.swap(w, exactWord(w.ref(), w.next()+1)) {
		return Full, false
	}
	q.pool.segment(w.handle()).publish(w.next(), w.gen(), v)
	return Pushed, true
}

// depth returns the number of queued messages according to w, and the total number of claims so
// far. It returns false if the segment of w is no longer the last one, because the segment may then
// have been reused by another queue.
func (q *Queue[T]) depth(w word) (depth, claimed uint64, ok bool) {
	s := q.pool.segment(w.handle())
	if s == nil {
		return 0, 0, false
	}
	claimed = s.before() + uint64(w.next()-s.start())
	consumed := q.popped()
	if q.load().ref() != w.ref() {
		return 0, 0, false
	}
	return claimed - min(consumed, claimed), claimed, true
}

// settle removes the adds of refused pushes from the word before its index can overflow. It returns
// false if the word has changed and the caller must retry.
func (q *Queue[T]) settle(w word) bool {
	return !w.unsettled() || q.swap(w, w.settled())
}

func (q *Queue[T]) load() word {
	tuning.Point()
	return word(q.tail.Load())
}

func (q *Queue[T]) swap(old, new word) bool {
	tuning.Point()
	return q.tail.CompareAndSwap(uint64(old), uint64(new))
}

// popped returns the number of pops in the life of the queue.
func (q *Queue[T]) popped() uint64 {
	tuning.Point()
	return q.consumed.Load()
}
