// SPDX-License-Identifier: MIT

package admission

import (
	"math"
	"time"
)

// A recentCount approximates the number of events in the last recentSpan. It is not safe for concurrent use.
type recentCount struct {
	count float64
	last  time.Time
}

// recentSpan is well below MaxWait, so that the queue can serve a recentCount of sign-ups in time.
const recentSpan = 2 * time.Second

func (c *recentCount) add(now time.Time) { c.count, c.last = c.at(now)+1, now }

func (c *recentCount) at(now time.Time) float64 {
	return c.count * math.Exp(-float64(now.Sub(c.last))/float64(recentSpan))
}
