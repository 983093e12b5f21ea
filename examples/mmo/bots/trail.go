// SPDX-License-Identifier: MIT

package bots

import (
	"sync/atomic"
	"time"
)

// A trail is where a bot has been last, and when it said so. The bot writes it while others
// read.
type trail struct {
	steps [64]struct {
		spot atomic.Uint32
		at   atomic.Int64 // 0: being written
	}
	n atomic.Uint32 // of all steps
}

// spot packs a place in a zone.
func spot(x, y int32) uint32 { return uint32(x)<<16 | uint32(y) }

// note adds a step, unless the bot stands.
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

// when returns when the bot went to a spot, the last time.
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
