// SPDX-License-Identifier: MIT

package wheel

import (
	"sync/atomic"
	"time"
)

// Policy decides what a periodic timer does about firings that could not
// happen in time: the actor was still busy with the previous one, or the whole
// process was paused. The schedule itself never shifts: firing n is due at
// start + n*period.
type Policy uint8

const (
	// Skip drops a firing that falls due while the previous one is
	// waiting in the mailbox or running. After a pause the actor sees one
	// firing. This is the default, and what time.Ticker does.
	Skip Policy = iota

	// Once keeps one of the firings that fell due while the previous
	// one was waiting or running, and runs it right after that one.
	Once

	// CatchUp runs every firing, late if need be, so that n periods
	// mean n firings: for simulations with a fixed step. At most
	// MaxCatchUpFirings wait; what exceeds them is dropped.
	CatchUp
)

// MaxCatchUpFirings limits the pending firings under CatchUp, so that a process that was suspended
// for an hour does not replay the whole hour.
const MaxCatchUpFirings = 1000

// fires returns how many new firings the policy accepts. passed is the number that have just fallen
// due, and waiting is the number of earlier ones that are queued or running.
func (c Policy) fires(waiting uint32, passed int64) uint32 {
	limit := int64(1)
	switch c {
	case Once:
		limit = 2 // the one that runs and the one that makes up for the rest
	case CatchUp:
		return uint32(min(passed, max(0, MaxCatchUpFirings-int64(waiting))))
	}
	return uint32(min(1, max(0, limit-int64(waiting))))
}

// wheelPassed returns how many times of the schedule at, at+period, ... have been reached by now
// (at least one), and the first time that has not. at and now are non-negative nanoseconds. next
// saturates at maxWheelTime.
func wheelPassed(at, now, period int64) (passed, next int64) {
	passed, next = 1, at+period
	if next <= now && next > at {
		passed = (now-at)/period + 1
		next = at + passed*period
	}
	if next < at {
		next = maxWheelTime
	}
	return passed, next
}

// maxWheelTime is the largest time, in nanoseconds since the start: about 292 years.
const maxWheelTime = 1<<63 - 1

// Timer is a timer in a wheel. Its owner allocates or embeds it, or gets it from Driver.Add. The
// zero value is ready to be armed. A Timer is 32 bytes plus the value, and takes 9 more bytes in
// the wheel while armed. The wheel keeps it alive only while it is armed. It must not be copied.
//
// The wheel's lock guards all fields except word. An owner that allocates the timer must set Value
// before arming it for the first time.
type Timer[T any] struct {
	chunk *wheelChunk[T] // holds the timer at index; nil if not armed
	at    int64          // the scheduled time, in nanoseconds since the start

	// word holds the generation (upper 20 bits) and the number of queued or running firings. cancel
	// advances the generation, and so does arm if a firing is pending. That invalidates the firing,
	// unless it stays in a mailbox for 2^20 generations. Only end writes word without the wheel's
	// lock.
	word atomic.Uint32

	index  uint8
	shard  uint8 // of the Driver; constant
	policy Policy
	pooled bool // from the driver's pool; constant

	Value T

	// period is in nanoseconds, or 0 for a one-shot timer. It is the last field so that prefetch, which
	// reads at and period, touches both cache lines that a timer may span.
	period int64
}

const (
	wheelWaitingBits = 12
	wheelWaitingMask = 1<<wheelWaitingBits - 1 // more than MaxCatchUpFirings
	wheelLastGen     = 1<<(32-wheelWaitingBits) - 1
)

// Begin starts handling a firing, in the owner's turn. It returns how many times to run the firing,
// or 0 if the timer has been cancelled or armed again since. Unless it returns 0, call Driver.End
// afterward. It takes no lock.
func (t *Timer[T]) Begin(gen uint32) int {
	word := t.word.Load()
	if word>>wheelWaitingBits != gen {
		return 0
	}
	return int(word & wheelWaitingMask)
}

// end marks ran of the firings that Begin returned as finished. It reports whether more are
// pending. If so, the owner must queue the firing again, because the wheel delivers a firing only
// when none is pending. end does nothing if the timer was cancelled or armed again. The owner must
// also end a firing that it cannot run.
func (t *Timer[T]) end(gen uint32, ran int) (more bool) {
	for {
		word := t.word.Load()
		if word>>wheelWaitingBits != gen {
			return false
		}
		waiting := word & wheelWaitingMask
		ended := min(uint32(ran), waiting)
		if t.word.CompareAndSwap(word, word-ended) {
			return ended < waiting
		}
	}
}

// renew starts a new generation, which voids all firings. It reports whether
// any had not been handled completely.
func (t *Timer[T]) renew() bool {
	for {
		word := t.word.Load()
		if t.word.CompareAndSwap(word, (word>>wheelWaitingBits+1)<<wheelWaitingBits) {
			return word&wheelWaitingMask > 0
		}
	}
}

// Generation returns the timer's current generation.
func (t *Timer[T]) Generation() uint32 { return t.word.Load() >> wheelWaitingBits }

// Spread returns a first delay in (0, period] that depends only on key, so
// that the timers of many actors which start at once do not fire at once.
func Spread(key uint64, period time.Duration) time.Duration {
	if period <= 0 {
		return 0
	}
	key ^= key >> 30 // the finalizer of splitmix64 (Steele, Lea, Flood 2014)
	key *= 0xbf58476d1ce4e5b9
	key ^= key >> 27
	key *= 0x94d049bb133111eb
	key ^= key >> 31
	return 1 + time.Duration(key%uint64(period))
}

// Touch prefetches the field that Begin reads.
func (t *Timer[T]) Touch() uint32 { return t.word.Load() }
