// SPDX-License-Identifier: MIT

package admission

import (
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// RetrySchedule assigns retry times to the clients that an overloaded gate has
// rejected, one per retrySpacing. The load of the retries therefore does
// not grow with the number of waiting clients, and they do not all return at
// once.
type RetrySchedule struct {
	last atomic.Int64 // the latest assigned time, in nanoseconds since the gate started
}

const (
	retrySpacing  = 10 * time.Millisecond
	MinRetryAfter = time.Second
	// maxRetryAfter is the longest retry delay. If all earlier times are
	// assigned, a client gets a random time in the second half.
	maxRetryAfter = 30 * time.Second
)

// Next returns the retry delay for one client. It is at least least, up to
// maxRetryAfter/2. now is the time since the gate started.
func (a *RetrySchedule) Next(now, least time.Duration) time.Duration {
	earliest := int64(now + min(least, maxRetryAfter/2))
	for {
		last := a.last.Load()
		at := max(earliest, last+int64(retrySpacing))
		if at > int64(now+maxRetryAfter) {
			return maxRetryAfter/2 + rand.N(maxRetryAfter/2)
		}
		if a.last.CompareAndSwap(last, at) {
			return time.Duration(at) - now
		}
	}
}

// A SessionCap caps the sessions of a gate after an overload. The cap starts at
// the session count during the overload, and rises exponentially. A player's
// load appears only after the login, and sessions are never evicted. Without
// the cap, one quiet second would admit all waiting clients and overload the
// node again.
//
// Times are measured from the start of the gate.
type SessionCap struct {
	mu       sync.Mutex
	wasFull  bool
	sessions int // 0: there is no cap
	at       time.Duration
}

const (
	// CapMinSessions is the session count below which there is no cap, because so
	// few sessions are not the cause of an overload.
	CapMinSessions = 256
	// The fraction of extra sessions starts at capInitialExtra, and doubles with
	// each capDoublesEvery without overload. It reaches 100% after 15 s. The cap
	// ends after capDuration.
	capInitialExtra = 0.005
	capDoublesEvery = 2 * time.Second
	capDuration     = 16 * time.Second
)

// Note is called once a second. full is whether the gate refuses all logins. Two
// consecutive seconds of that set the cap, and one resets an active cap.
func (c *SessionCap) Note(now time.Duration, full bool, sessions int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if full && (c.wasFull || c.holdsLocked(now)) {
		c.sessions, c.at = sessions, now
	}
	c.wasFull = full
}

func (c *SessionCap) holdsLocked(now time.Duration) bool {
	return c.sessions >= CapMinSessions && now-c.at < capDuration
}

// Allows reports whether a gate with so many sessions may take another.
func (c *SessionCap) Allows(now time.Duration, sessions int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.holdsLocked(now) {
		return true
	}
	more := capInitialExtra * math.Exp2(float64(now-c.at)/float64(capDoublesEvery))
	return float64(sessions) < float64(c.sessions)*(1+more)
}
