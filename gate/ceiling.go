// SPDX-License-Identifier: MIT

package gate

import (
	"math"
	"sync"
	"time"
)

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
