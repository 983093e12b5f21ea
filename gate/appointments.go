// SPDX-License-Identifier: MIT

package gate

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// appointments are for clients that a full server has refused: each gets a time of its own to
// come back at. So they cost the gate the same however many they are, and do not all come in at
// once when there is room again.
type appointments struct {
	last atomic.Int64 // the latest that was given, in nanoseconds since the gate began
}

const (
	appointmentEvery = 10 * time.Millisecond
	// maxAway is for how long nobody is sent away: beyond it, clients share their times.
	maxAway = 30 * time.Second
)

// next returns after how long a client is to come back, at least after least. now is the time
// since the gate began.
func (a *appointments) next(now, least time.Duration) time.Duration {
	earliest := int64(now + min(least, maxAway/2))
	for {
		last := a.last.Load()
		at := max(earliest, last+int64(appointmentEvery))
		if at > int64(now+maxAway) {
			return maxAway/2 + rand.N(maxAway/2)
		}
		if a.last.CompareAndSwap(last, at) {
			return time.Duration(at) - now
		}
	}
}
