// SPDX-License-Identifier: MIT

package wheel

// wheelList holds the timers of one slot in the order in which they were armed, as a list of
// chunks. The textbook design links the timers directly. But timers that expire together are
// scattered in memory, so following such links costs a cache miss each (about 170 ns). The timers
// of a chunk can be prefetched in parallel; see prefetch.
type wheelList[T any] struct{ head, tail *wheelChunk[T] }

// wheelChunkLen makes a chunk 256 bytes on 64-bit machines, 9 bytes a timer.
const wheelChunkLen = 29

const (
	// wheelMaxSpares bounds the empty chunks kept for reuse, 16 KiB a wheel.
	wheelMaxSpares = 64
	// preciseMaxSpares is that bound for a precise wheel. Timers of up to 100 ms occupy 400 of its slots, which
	// become empty before each cascade.
	preciseMaxSpares = 512
)

// wheelChunk holds the timers items[first:end] of one slot, with nil where one
// was cancelled. It exists only as long as it holds a timer (live > 0).
type wheelChunk[T any] struct {
	next, prev       *wheelChunk[T]
	slot             uint16
	first, end, live uint8
	items            [wheelChunkLen]*Timer[T]
}

// prefetch prefetches the timers of c. The reads are independent, so their cache misses overlap.
func (w *wheel[T]) prefetch(c *wheelChunk[T]) {
	sum := int64(0)
	for _, t := range c.items[c.first:c.end] {
		if t != nil {
			sum += t.at + t.period
		}
	}
	w.prefetchSum = sum // keeps the compiler from removing the loop
}

// addChunk appends an empty chunk to slot.
func (w *wheel[T]) addChunk(slot int) *wheelChunk[T] {
	c := w.spare
	if c == nil {
		c = &wheelChunk[T]{}
	} else {
		w.spare = c.next
		w.spares--
	}
	list := &w.lists[slot]
	c.slot, c.next, c.prev = uint16(slot), nil, list.tail
	if list.tail == nil {
		list.head = c
		w.busy[slot/64] |= 1 << (slot % 64)
	} else {
		list.tail.next = c
	}
	list.tail = c
	return c
}

// dropChunk removes c, which is empty, from its slot.
func (w *wheel[T]) dropChunk(c *wheelChunk[T]) {
	list := &w.lists[c.slot]
	if c.prev == nil {
		list.head = c.next
	} else {
		c.prev.next = c.next
	}
	if c.next == nil {
		list.tail = c.prev
	} else {
		c.next.prev = c.prev
	}
	if list.head == nil {
		w.busy[c.slot/64] &^= 1 << (c.slot % 64)
	}
	w.recycle(c)
}

// recycle keeps c, which is empty and in no list, for reuse or leaves it to the
// garbage collector.
func (w *wheel[T]) recycle(c *wheelChunk[T]) {
	c.next, c.prev, c.first, c.end, c.live = nil, nil, 0, 0, 0
	if w.spares < w.maxSpares {
		c.next = w.spare
		w.spare = c
		w.spares++
	}
}
