// SPDX-License-Identifier: MIT

// Login admission under overload: retry times for rejected clients, and a cap on sessions
// that rises gradually after the overload.

package gate

import (
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// appointments assigns retry times to the clients that an overloaded gate has
// rejected, one per appointmentEvery. The load of the retries therefore does
// not grow with the number of waiting clients, and they do not all return at
// once.
type appointments struct {
	last atomic.Int64 // the latest assigned time, in nanoseconds since the gate started
}

const (
	appointmentEvery = 10 * time.Millisecond
	// maxAway is the longest retry delay. If all earlier times are assigned, a
	// client gets a random time in the second half.
	maxAway = 30 * time.Second
)

// next returns the retry delay for one client. It is at least least, up to
// maxAway/2. now is the time since the gate started.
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

// A ceiling caps the sessions of a gate after an overload. The cap starts at
// the session count during the overload, and rises exponentially. A player's
// load appears only after the login, and sessions are never evicted. Without
// the cap, one quiet second would admit all waiting clients and overload the
// node again.
//
// Times are measured from the start of the gate.
type ceiling struct {
	mu       sync.Mutex
	wasFull  bool
	sessions int // 0: there is no ceiling
	at       time.Duration
}

const (
	// ceilingFrom is the session count below which there is no cap, because so
	// few sessions are not the cause of an overload.
	ceilingFrom = 256
	// The fraction of extra sessions starts at ceilingFirst, and doubles with
	// each ceilingDoubles without overload. It reaches 100% after 15 s. The cap
	// ends after ceilingFor.
	ceilingFirst   = 0.005
	ceilingDoubles = 2 * time.Second
	ceilingFor     = 16 * time.Second
)

// note is called once a second. Two consecutive seconds of overload set the
// cap, and any overload resets an active cap.
func (c *ceiling) note(now time.Duration, full bool, sessions int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if full && (c.wasFull || c.holdsLocked(now)) {
		c.sessions, c.at = sessions, now
	}
	c.wasFull = full
}

func (c *ceiling) holdsLocked(now time.Duration) bool {
	return c.sessions >= ceilingFrom && now-c.at < ceilingFor
}

// allows reports whether a gate with so many sessions may take another.
func (c *ceiling) allows(now time.Duration, sessions int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.holdsLocked(now) {
		return true
	}
	more := ceilingFirst * math.Exp2(float64(now-c.at)/float64(ceilingDoubles))
	return float64(sessions) < float64(c.sessions)*(1+more)
}
