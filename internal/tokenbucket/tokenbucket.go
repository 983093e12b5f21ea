// SPDX-License-Identifier: MIT

// Package tokenbucket has the token bucket of all rate limits. The caller passes the time and the limit
// to each method, so that a bucket takes only 16 bytes of a session.
//
// A rate is in tokens per second, and a burst is the capacity in tokens. A rate of zero or less, or a
// negative burst, means no limit.
package tokenbucket

import (
	"math"
	"time"
)

// origin is an arbitrary time with a reading of the monotonic clock.
var origin = time.Now()

// At converts a time for the methods of Bucket. A caller with its own monotonic clock can pass that instead.
func At(t time.Time) time.Duration { return t.Sub(origin) }

// Now is At(time.Now()).
func Now() time.Duration { return time.Since(origin) }

// Every returns the rate of one token per interval.
func Every(interval time.Duration) float64 { return 1 / interval.Seconds() }

// A Bucket is a token bucket. The zero value is full. It is not safe for concurrent use.
type Bucket struct {
	used float64 // the tokens that were missing at the time at; more than the burst is debt
	at   time.Duration
}

// Take removes n tokens, even if that is a debt. It returns how long the caller must pause to keep the rate.
func (b *Bucket) Take(now time.Duration, n, rate, burst float64) (pause time.Duration) {
	if rate <= 0 || burst < 0 {
		return 0
	}
	b.used, b.at = b.usedAt(now, rate)+n, now
	return timeToRefill(b.used-burst, rate)
}

// Wait returns the time until n tokens are available. It takes none.
func (b *Bucket) Wait(now time.Duration, n, rate, burst float64) time.Duration {
	trial := *b
	return trial.Take(now, n, rate, burst)
}

// Allow takes n tokens if they are available, and reports whether they were.
func (b *Bucket) Allow(now time.Duration, n, rate, burst float64) bool {
	trial := *b
	if trial.Take(now, n, rate, burst) > 0 {
		return false
	}
	*b = trial
	return true
}

// Refund returns n tokens.
func (b *Bucket) Refund(n float64) { b.used = max(0, b.used-n) }

// UntilFull returns the time until the bucket is full. A full bucket can be forgotten.
func (b *Bucket) UntilFull(now time.Duration, rate float64) time.Duration {
	return timeToRefill(b.usedAt(now, rate), rate)
}

func (b *Bucket) usedAt(now time.Duration, rate float64) float64 {
	refilled := rate * (now - b.at).Seconds()
	if b.used > 0 && b.used > refilled { // the zero value has no time, and now can be negative
		return b.used - refilled
	}
	return 0
}

// timeToRefill rounds to nanoseconds, so that the error of a rate such as 1/300 does not delay a token that is due.
func timeToRefill(tokens, rate float64) time.Duration {
	if tokens <= 0 {
		return 0
	}
	const longest = 1 << 62 // a larger number could overflow
	return time.Duration(min(math.Round(tokens/rate*float64(time.Second)), longest))
}
