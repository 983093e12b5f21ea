// SPDX-License-Identifier: MIT

package client

import "time"

// liveEvent is live.Event.
const liveEvent = 127

// The types of the two pushes for view 0 with which the client tells its mirrors of a new session;
// see "Mirrors and new sessions" in gate/PROTOCOL.md.
const (
	markStale  = 0
	emptyStale = 2
)

// staleFor is how long the server has in a new session to show a view again. Until then the mirror
// keeps its state, so that an unchanged value does not flicker.
const staleFor = time.Second

// mirrors is what the client's goroutine knows about the game's mirrors of package live.
type mirrors struct {
	used  bool          // a push for them has arrived
	stale bool          // markStale was delivered, and emptyStale was not
	until time.Duration // the end of staleFor on this connection, by Client.now
}

// awaitSnapshots runs after each welcome. The caller calls stop when the connection ends.
func (c *Client) awaitSnapshots(resumed bool) (stop func() bool) {
	if !resumed && c.mirrors.used {
		c.mirrors.stale = true
		c.tellMirrors(markStale)
	}
	if !c.mirrors.stale {
		return func() bool { return false }
	}
	c.mirrors.until = c.now() + staleFor
	return time.AfterFunc(staleFor, func() { // the pong wakes the client's goroutine, on which OnPush runs
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.ready {
			c.pingLocked()
		}
	}).Stop
}

// emptyStaleMirrors runs after each pong.
func (c *Client) emptyStaleMirrors() {
	if c.mirrors.stale && c.now() >= c.mirrors.until {
		c.mirrors.stale = false
		c.tellMirrors(emptyStale)
	}
}

func (c *Client) tellMirrors(what byte) {
	c.cfg.OnPush(Push{Event: liveEvent, Data: []byte{what, 0, 0}})
}
