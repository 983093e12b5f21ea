// SPDX-License-Identifier: MIT

package bots

import (
	"sync/atomic"
	"time"
)

// A trail holds a bot's recent positions, and the times at which it sent them. The bot writes it while other
// bots read it.
type trail struct {
	steps [64]struct {
		spot atomic.Uint32
		at   atomic.Int64 // 0: being written
	}
	n atomic.Uint32 // of all steps
}

// spot packs a position in a zone into one number.
func spot(x, y int32) uint32 { return uint32(x)<<16 | uint32(y) }

// note adds a step, unless the position is unchanged.
func (t *trail) note(spot uint32, now time.Time) {
	n := t.n.Load()
	if n > 0 && t.steps[(n-1)%uint32(len(t.steps))].spot.Load() == spot {
		return
	}
	s := &t.steps[n%uint32(len(t.steps))]
	s.at.Store(0)
	s.spot.Store(spot)
	s.at.Store(now.UnixNano())
	t.n.Store(n + 1)
}

// when returns the last time at which the bot moved to a spot.
func (t *trail) when(spot uint32) (at time.Time, ok bool) {
	n := t.n.Load()
	for i := range min(n, uint32(len(t.steps))) {
		s := &t.steps[(n-1-i)%uint32(len(t.steps))]
		if s.spot.Load() == spot {
			nanos := s.at.Load()
			return time.Unix(0, nanos), nanos > 0
		}
	}
	return time.Time{}, false
}
