// SPDX-License-Identifier: MIT

package mpsc

import (
	"sync/atomic"
	"unsafe"

	"github.com/troupe-go/troupe/internal/tuning"
)

// segmentEnd is the end of the index range of every segment. A segment of n slots has the indexes
// [segmentEnd-n, segmentEnd), so one comparison tells whether an index is a valid claim, whatever
// the size. Index i is slots[segmentEnd-1-i].
const segmentEnd = tuning.DenseSlots

// slot holds one message. The producer that claimed it passes it to the consumer by storing state.
type slot[T any] struct {
	val T
	// state equals the segment's generation once val is written. An older generation means
	// unpublished, so a pop need not reset state.
	state atomic.Uint32
}

// segment is a run of slots, owned by one queue at a time or by the pool.
type segment[T any] struct {
	// slots has its last element at index segmentEnd-len(slots). Immutable.
	slots []slot[T]

	// base is the number of messages that were claimed on the queue before the
	// first slot of this segment. Written by the producer that installs it.
	base atomic.Uint64

	// next is the ref of the segment after this one, 0 until it is known.
	// Written once per use by the producer that installs that segment; read
	// and reset by the consumer.
	next atomic.Uint64

	// free links the pool's free list.
	free atomic.Uint32

	// id is the segment's ref, or 0 after it was dropped. It is written only with exclusive access
	// to the segment.
	id atomic.Uint64
}

// largeSegment does not embed its head, so that the compiler generates no methods for it.
type largeSegment[T any] struct {
	head  segment[T]
	array [tuning.LargeSlots]slot[T]
}

// denseSegment is a large segment of small messages.
type denseSegment[T any] struct {
	head  segment[T]
	_     [8]byte // as in smallSegment
	array [tuning.DenseSlots]slot[T]
}

type smallSegment[T any] struct {
	head  segment[T]
	_     [8]byte // the allocator adds no header of its own to small objects
	array [tuning.SmallSlots]slot[T]
}

func newSegment[T any](class sizeClass, r ref) *segment[T] {
	if class == small {
		s := new(smallSegment[T])
		s.head.slots = s.array[:]
		s.head.id.Store(uint64(r))
		return &s.head
	}
	if unsafe.Sizeof(slot[T]{}) <= tuning.DenseBytes {
		s := new(denseSegment[T])
		s.head.slots = s.array[:]
		s.head.id.Store(uint64(r))
		return &s.head
	}
	s := new(largeSegment[T])
	s.head.slots = s.array[:]
	s.head.id.Store(uint64(r))
	return &s.head
}

// start is the index of the slot that is used first.
func (s *segment[T]) start() uint32 { return segmentEnd - uint32(len(s.slots)) }

func (s *segment[T]) ref() ref { return ref(s.id.Load()) }

func (s *segment[T]) class() sizeClass {
	if len(s.slots) == tuning.SmallSlots {
		return small
	}
	return large
}

// renew starts the next generation. The caller must have exclusive access to the segment.
//
// When the generation wraps around, a slot that was unused for a whole cycle could appear
// published. So all states are reset then.
func (s *segment[T]) renew() {
	storeRelease64(&s.next, 0)
	r := s.ref()
	if r.gen() < tuning.MaxGen {
		storeRelease64(&s.id, uint64(makeRef(r.handle(), r.gen()+1)))
		return
	}
	storeRelease64(&s.id, uint64(makeRef(r.handle(), 1)))
	for i := range s.slots {
		s.slots[i].state.Store(0)
	}
}

// before returns base, the number of messages claimed before this segment.
func (s *segment[T]) before() uint64 {
	tuning.Point()
	return s.base.Load()
}
