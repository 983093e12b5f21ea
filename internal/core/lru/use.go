// SPDX-License-Identifier: MIT

package lru

import (
	"sync/atomic"
	"time"
)

// Use records in 4 bytes how long an object has been idle. A use reads no clock, and usually writes nothing. The
// next call of Idle stamps the time instead, so the idle time is too short by up to the time between two calls.
//
// The zero Use is not tracked. Only the object's owner calls Begin, Mark and End. Any goroutine may call Idle.
type Use struct{ word atomic.Uint32 }

// Values of Use.word.
const (
	untracked = iota
	marked
	stamped = 1 << 31 // the other bits are the time in units, which wraps around
)

// Unit returns the resolution of idle times for objects that expire after limit.
func Unit(limit time.Duration) time.Duration {
	return max(min(limit/1024, time.Millisecond), limit>>28, 1)
}

// Begin starts tracking with a use.
func (u *Use) Begin() { u.word.Store(marked) }

// End stops tracking.
func (u *Use) End() { u.word.Store(untracked) }

// IsTracked reports whether Begin was called after the last End.
func (u *Use) IsTracked() bool { return u.word.Load() != untracked }

// IsUnused reports whether the object is tracked, and has not been used since the last Idle.
func (u *Use) IsUnused() bool { return u.word.Load() >= stamped }

// Mark notes a use, if the object is tracked.
func (u *Use) Mark() {
	if u.IsUnused() {
		u.word.Store(marked)
	}
}

// Idle returns how long the object has been idle at least. isBusy reports that it is in use now. The result is 0
// for an object that is not tracked. All calls must pass the same unit.
func (u *Use) Idle(now, unit time.Duration, isBusy bool) time.Duration {
	word := u.word.Load()
	if word == untracked {
		return 0
	}
	if word == marked || isBusy {
		u.word.CompareAndSwap(word, stamped|uint32((now+unit-1)/unit))
		return 0
	}
	units := int32((uint32(now/unit)-word)<<1) >> 1 // negative for a stamp that was rounded up, or is newer than now
	return time.Duration(max(units, 0)) * unit
}
