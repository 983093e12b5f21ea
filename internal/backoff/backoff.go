// SPDX-License-Identifier: MIT

// Package backoff has the pauses between the attempts of a retry.
package backoff

import (
	"math/rand/v2"
	"time"
)

// Backoff is a series of pauses that doubles from Min up to Max. The zero value has no pauses.
type Backoff struct {
	Min, Max time.Duration
	count    int
}

// Pause returns the pause that follows a number of earlier pauses, for a caller that has its own count.
func (b Backoff) Pause(earlier int) time.Duration {
	doublings := max(earlier, 0)
	if b.Min > b.Max>>doublings {
		return b.Max
	}
	return b.Min << doublings
}

// Next returns the next pause. It is not safe for concurrent use.
func (b *Backoff) Next() time.Duration {
	b.count++
	return b.Pause(b.count - 1)
}

// Reset makes Next begin at Min again.
func (b *Backoff) Reset() { b.count = 0 }

// Jitter returns a random time from pause/2 to pause, so that callers that have failed together retry apart.
func Jitter(pause time.Duration) time.Duration { return pause/2 + rand.N(pause/2+1) }
