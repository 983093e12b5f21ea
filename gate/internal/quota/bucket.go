// SPDX-License-Identifier: MIT

package quota

import "time"

// A Bucket is a token bucket that may go into debt: Take always succeeds, and
// returns how long the caller must pause to keep the long-term rate. The zero
// value is full at its first use. It is not safe for concurrent use.
type Bucket struct {
	level float64 // tokens left; negative is debt
	at    time.Time
}

// Take removes n tokens from a bucket of that rate per second and burst. A
// rate of zero or less, or a negative burst, means no limit.
func (b *Bucket) Take(now time.Time, n, rate, burst float64) (pause time.Duration) {
	if rate <= 0 || burst < 0 {
		return 0
	}
	if b.at.IsZero() {
		b.level = burst
	} else {
		b.level = min(burst, b.level+now.Sub(b.at).Seconds()*rate)
	}
	b.at = now
	b.level -= n
	if b.level >= 0 {
		return 0
	}
	return time.Duration(-b.level / rate * float64(time.Second))
}

// Allow takes n tokens if they are available, and reports whether they were.
func (b *Bucket) Allow(now time.Time, n, rate, burst float64) bool {
	if b.Take(now, n, rate, burst) == 0 {
		return true
	}
	b.level += n
	return false
}

// Full reports whether an idle bucket can be forgotten without consequence.
func (b *Bucket) Full(now time.Time, rate, burst float64) bool {
	return rate <= 0 || burst < 0 || b.level+now.Sub(b.at).Seconds()*rate >= burst
}
