// SPDX-License-Identifier: MIT

// Package wheel is a hierarchical timing wheel and the goroutine that drives it.
package wheel

import (
	"math/bits"
	"time"
)

// The wheel, seen as the digits of a tick number:
//
//	 level 4   level 3   level 2   level 1    level 0
//	[6 bits ] [6 bits ] [6 bits ] [6 bits ] [10 bits  ]   beyond 2^34 ticks: far
//
// A timer is stored in the level of the highest digit in which its tick differs from the current
// tick. When the current tick reaches that digit, the slot's timers move to lower levels (a
// cascade). Each slot of level 0 holds exactly one tick.
//
// This is the hierarchical wheel of Varghese and Lauck (SOSP 1987, scheme 7), except that the level
// is chosen by the differing digit instead of by distance. That has two benefits. A timer never
// overtakes an older one of the same tick that waits in a higher level. And every occupied slot
// lies ahead of the current one, so finding the next occupied slot takes one bit scan per level,
// without wrap-around.
//
// Invariants, checked by the tests:
//
//	W1  a timer never expires before its time, and expires in the first tick
//	    boundary at or after it (a timer whose time has passed: the next one).
//	W2  timers of one tick expire in the order in which they were armed, unless
//	    one was armed while an advance was interrupted by its limit.
//	W3  every occupied slot lies ahead of the current tick, except while an
//	    advance is interrupted by its limit.
//	W4  a cancelled timer is unlinked at once; the wheel keeps no reference.
//	    Every linked chunk holds a timer, so the memory for n timers is bounded.
//	W5  a bit of busy is set exactly when its slot holds a timer.
const (
	wheelLevels   = 5
	wheelBits0    = 10 // level 0: 1024 slots; with 256, 1 s timers cascade four times as often
	wheelBits     = 6  // levels 1 to 4: 64 slots, one word of busy
	wheelSlots0   = 1 << wheelBits0
	wheelSlots    = 1 << wheelBits
	wheelFar      = wheelSlots0 + (wheelLevels-1)*wheelSlots // the list beyond level 4
	wheelLists    = wheelFar + 1
	wheelSpanBits = wheelBits0 + (wheelLevels-1)*wheelBits // 34: five years of 10 ms

	// wheelWorkLimit bounds the timers that one advance call moves between
	// levels, and with it the time for which a lock around the call is held
	// (some 50 ns each).
	wheelWorkLimit = 1024
)

// wheel is a hierarchical timing wheel: arm, cancel and expiry cost O(1)
// per timer, whatever their number. It is pure: time is an argument, counted
// from an arbitrary start and never decreasing, and it starts nothing.
// Advancing over time without timers costs nothing.
//
// A wheel is not safe for concurrent use; Driver adds the locks and the goroutine. It holds about
// 20 KiB and must not be copied. T is the type of the timers' values.
type wheel[T any] struct {
	tick    int64  // length of a tick in nanoseconds
	cur     int64  // the current tick: everything before it has expired
	sorted  int64  // cur >> wheelSpanBits at the last sortFar
	count   int    // linked timers
	skipped uint64 // firings dropped by Policy

	busy        [wheelLists/64 + 1]uint64 // W5: bit s%64 of word s/64
	lists       [wheelLists]wheelList[T]
	spare       *wheelChunk[T] // empty chunks for reuse, linked by next
	spares      int
	maxSpares   int
	prefetchSum int64 // see prefetch
}

// Firing is one expiry of a timer. The owner handles it between Timer.Begin and Driver.End. Begin
// refuses it if the timer has been cancelled since.
type Firing[T any] struct {
	Timer *Timer[T]
	Gen   uint32
	last  bool // the timer is pooled and fires once; see Driver.End
	Value T    // a copy, because the timer may be reused before the firing is handled

	Period time.Duration // 0 if the timer fires once
}

// init sets the resolution, and the number of empty chunks to keep. tick must be positive.
func (w *wheel[T]) init(tick time.Duration, maxSpares int) {
	w.tick, w.maxSpares = int64(tick), maxSpares
}

// arm makes t expire at the first tick boundary at or after at, and then every period if period is
// positive. If t is already armed, it is moved. Its pending firings are invalidated. arm returns
// the tick in which t expires.
func (w *wheel[T]) arm(t *Timer[T], at, period time.Duration, c Policy) int64 {
	if t.chunk != nil {
		w.unlink(t)
	}
	if t.word.Load()&wheelWaitingMask > 0 {
		t.renew()
	}
	t.at, t.period, t.policy = int64(at), int64(period), c
	if t.period > 0 && t.period < w.tick {
		t.period = w.tick
	}
	due := max(w.tickAt(t.at), w.cur+1)
	w.link(t, due)
	return due
}

// cancel disarms t and voids a firing that was not handled yet. It reports
// whether there was something to cancel: an armed timer or such a firing.
func (w *wheel[T]) cancel(t *Timer[T]) bool {
	armed := t.chunk != nil
	if armed {
		w.unlink(t)
	}
	return t.renew() || armed
}

// advance moves the wheel to now and appends timers that expired to batch, at
// most up to its capacity, so it never allocates. It reports whether work is
// left, because batch is full or because wheelWorkLimit was reached: then call
// it again. Arming and cancelling between such calls is allowed.
//
// A periodic timer is armed again on the way: its next time is its scheduled
// time plus whole periods, so it does not drift.
func (w *wheel[T]) advance(now time.Duration, batch []Firing[T]) ([]Firing[T], bool) {
	target, work := int64(now)/w.tick, wheelWorkLimit
	for {
		next, ok := w.nextTick()
		if !ok || next > target {
			w.cur = max(w.cur, target)
			if !ok {
				w.sorted = w.cur >> wheelSpanBits
			}
			return batch, false
		}
		w.cur = next
		if work = w.cascade(work); work == 0 {
			return batch, true
		}
		list := &w.lists[w.cur&(wheelSlots0-1)]
		for c := list.head; c != nil; c = list.head {
			w.prefetch(c)
			for list.head == c {
				if len(batch) == cap(batch) || work == 0 {
					return batch, true
				}
				t := w.pop(c)
				if w.expire(t, int64(now)) {
					batch = append(batch, Firing[T]{t, t.Generation(), t.pooled && t.period == 0, t.Value, time.Duration(t.period)})
				} else {
					work--
				}
			}
		}
	}
}

// next returns the time from now to the next tick in which a timer expires or cascades. It returns
// false if no timer is armed.
func (w *wheel[T]) next(now time.Duration) (time.Duration, bool) {
	tick, ok := w.nextTick()
	if !ok {
		return 0, false
	}
	return max(0, time.Duration(tick*w.tick)-now), true
}

// expire handles t, which was just unlinked, and arms it again if it is periodic. It reports
// whether to deliver a firing. None is delivered while an earlier one is pending: the owner then
// learns of it from Timer.end.
func (w *wheel[T]) expire(t *Timer[T], now int64) bool {
	if t.period == 0 {
		t.word.Add(1) // no firing waits: arm has started a new generation
		return true
	}
	passed, next := wheelPassed(t.at, now, t.period)
	t.at = next
	w.link(t, max(w.tickAt(next), w.cur+1))
	for {
		word := t.word.Load() // only end, on the owner's turn, races with this
		waiting := word & wheelWaitingMask
		fires := t.policy.fires(waiting, passed)
		if t.word.CompareAndSwap(word, word+fires) {
			w.skipped += uint64(passed - int64(fires))
			return waiting == 0 && fires > 0
		}
	}
}

// cascade empties the slots that the current tick has reached into lower
// levels, highest first. It returns what is left of work, 0 to interrupt.
func (w *wheel[T]) cascade(work int) int {
	if span := w.cur >> wheelSpanBits; span != w.sorted {
		w.sorted = span
		w.sortFar()
	}
	for level := wheelLevels - 1; level > 0; level-- {
		list := &w.lists[wheelSlot(level, w.cur)]
		for c := list.head; c != nil && work > 0; c = list.head {
			w.prefetch(c)
			for ; list.head == c && work > 0; work-- {
				t := w.pop(c)
				w.link(t, max(w.tickAt(t.at), w.cur)) // w.cur if it was overdue when armed
			}
		}
	}
	return work
}

// sortFar links the timers of the far list again, which moves those now in range into the levels.
// It ignores the work limit, because most timers may return to the same list. It runs once in
// 2^wheelSpanBits ticks.
func (w *wheel[T]) sortFar() {
	c := w.lists[wheelFar].head
	w.lists[wheelFar] = wheelList[T]{}
	w.busy[wheelFar/64] = 0
	for c != nil {
		next := c.next
		for i, t := range c.items[:c.end] {
			if t != nil {
				c.items[i] = nil
				w.count--
				w.link(t, max(w.tickAt(t.at), w.cur))
			}
		}
		w.recycle(c)
		c = next
	}
}

// nextTick returns the first tick from the current one on that needs work.
func (w *wheel[T]) nextTick() (int64, bool) {
	if w.count == 0 {
		return 0, false
	}
	for level := 1; level < wheelLevels; level++ { // an interrupted cascade
		if s := wheelSlot(level, w.cur); w.busy[s/64]&(1<<(s%64)) != 0 {
			return w.cur, true
		}
	}
	first := int(w.cur & (wheelSlots0 - 1))
	word := w.busy[first/64] &^ (1<<(first%64) - 1)
	for i := first / 64; ; word = w.busy[i] {
		if word != 0 {
			return w.cur&^(wheelSlots0-1) | int64(i*64+bits.TrailingZeros64(word)), true
		}
		if i++; i == wheelSlots0/64 {
			break
		}
	}
	for level := 1; level < wheelLevels; level++ {
		s := wheelSlot(level, w.cur)
		word := w.busy[s/64] &^ (2<<(s%64) - 1)
		if word != 0 {
			shift := wheelShift(level)
			window := w.cur >> (shift + wheelBits) << wheelBits
			return (window | int64(bits.TrailingZeros64(word))) << shift, true
		}
	}
	return (w.cur>>wheelSpanBits + 1) << wheelSpanBits, true // far
}

// link appends t to the slot for tick due, which is not before the current one.
func (w *wheel[T]) link(t *Timer[T], due int64) {
	slot := wheelFar
	if differ := uint64(due ^ w.cur); differ < wheelSlots0 {
		slot = int(due & (wheelSlots0 - 1))
	} else if differ < 1<<wheelSpanBits {
		slot = wheelSlot((bits.Len64(differ)-wheelBits0-1)/wheelBits+1, due)
	}
	list := &w.lists[slot]
	c := list.tail
	if c == nil || int(c.end) == len(c.items) {
		c = w.addChunk(slot)
	}
	t.chunk, t.index = c, c.end
	c.items[c.end] = t
	c.end++
	c.live++
	w.count++
}

// unlink removes t, which is linked.
func (w *wheel[T]) unlink(t *Timer[T]) {
	c := t.chunk
	c.items[t.index] = nil
	t.chunk = nil
	w.count--
	if c.live--; c.live == 0 {
		w.dropChunk(c)
		return
	}
	for c.items[c.end-1] == nil {
		c.end-- // so that alternating arm and cancel reuse one item
	}
}

// pop removes the first timer of c.
func (w *wheel[T]) pop(c *wheelChunk[T]) *Timer[T] {
	for c.items[c.first] == nil {
		c.first++
	}
	t := c.items[c.first]
	c.items[c.first] = nil
	c.first++
	t.chunk = nil
	w.count--
	if c.live--; c.live == 0 {
		w.dropChunk(c)
	}
	return t
}

// tickAt returns the first tick boundary at or after at.
func (w *wheel[T]) tickAt(at int64) int64 {
	tick := at / w.tick
	if tick*w.tick < at {
		tick++
	}
	return tick
}

// wheelShift returns the position of a level's digit in a tick number.
func wheelShift(level int) int { return wheelBits0 + (level-1)*wheelBits }

// wheelSlot returns the slot of level (1 and up) that tick falls into.
func wheelSlot(level int, tick int64) int {
	return wheelSlots0 + (level-1)*wheelSlots + int(tick>>wheelShift(level))&(wheelSlots-1)
}
