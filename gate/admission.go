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

// A ceiling is the number of sessions that a gate had when its node was full for more than a
// moment. Afterwards the places of those who have left are free at once, and further ones a few
// at first: a player's load shows only after its login, and who is in stays. Without it each
// calm second would let in all who wait, until those who play have nothing left.
//
// Times count from the gate's begin.
type ceiling struct {
	mu       sync.Mutex
	wasFull  bool
	sessions int // 0: there is no ceiling
	at       time.Duration
}

const (
	// ceilingFrom sessions on a gate has a ceiling: fewer are not why a node is full.
	ceilingFrom = 256
	// The share that may come on top is ceilingFirst, and twice as much after each ceilingDoubles
	// in which the node keeps up: as many again after 15 s.
	ceilingFirst   = 0.005
	ceilingDoubles = 2 * time.Second
	ceilingFor     = 16 * time.Second
)

// note is told each second whether the node is full.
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
