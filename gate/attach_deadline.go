// SPDX-License-Identifier: MIT

// Framing.RequestTimeout. The player's Router decides whether a request is late, because a request can also wait in
// the network and in the mailbox. The deadline is a time of the gate's clock, which may differ from the player's.

package gate

import (
	"cmp"
	"time"
)

// failoverTime is how long a request without a deadline waits for its player, because its client does not retry.
const failoverTime = 25 * time.Second

// emptyAfter is the duration of a Read that shows that no data has been waiting.
const emptyAfter = 2 * time.Millisecond

// notePause is called before the reader waits for a rate limit, or for room in the inbox. c may be nil.
func (c *attachedConn) notePause() {
	if c != nil && c.pausedSince.IsZero() {
		c.pausedSince = c.link.g.clock()
	}
}

// arrival returns the earliest time at which the reader's current frame can have arrived. From a pause
// until the reader has caught up, frames wait in the socket.
func (c *attachedConn) arrival() time.Time {
	if c.pausedSince.IsZero() {
		return c.link.g.clock()
	}
	return c.pausedSince
}

// requestDeadline returns Frame.Deadline of the reader's current frame.
func (c *attachedConn) requestDeadline() int64 {
	if c.framing.RequestTimeout == 0 {
		return 0
	}
	return c.arrival().Add(c.framing.RequestTimeout).UnixMilli()
}

// longestWait bounds the time for which a request waits for its player.
func (c *attachedConn) longestWait() time.Duration {
	return max(c.framing.RequestTimeout, failoverTime)
}

// timeLeft returns how long a request that is next to run may still wait for its player.
func (s *session) timeLeft(f *Frame) time.Duration {
	if f.Deadline == 0 {
		return failoverTime
	}
	return time.Duration(f.Deadline-s.g.clock().UnixMilli()) * time.Millisecond
}

// A gateClock gives a player an upper bound of the clock of its session's gate.
//
// The gate sends a frame only after the result of the previous one, or long after that frame's deadline. So when the
// player began a frame in time, the gate's clock was at most Frame.Sent of the next frame. The same holds for the
// login, and for a refused frame that the gate repeats. If the bound is too loose, the player refuses a frame that
// is in time. The gate then repeats that frame at once, which makes the bound tight.
type gateClock struct {
	// At the time local, the gate's clock was at most gate. local is zero if nothing is known.
	local time.Time
	gate  int64

	previous time.Time // of the last frame or the login, or zero
	refused  uint64    // Frame.Number of the last frame if it was refused, otherwise 0
}

// Two clocks differ by at most 1/maxDrift of an interval.
const maxDrift = 1000

// latest returns the latest time that the gate's clock can show, in Unix milliseconds.
func (c *gateClock) latest(now time.Time) int64 {
	elapsed := now.Sub(c.local)
	return c.gate + (elapsed + elapsed/maxDrift).Milliseconds()
}

// admit reports whether the deadline of a frame has certainly not passed.
func (c *gateClock) admit(f *Frame, now time.Time) bool {
	followsPrevious := !c.previous.IsZero() && cmp.Or(c.refused, f.Number) == f.Number
	if followsPrevious && (c.local.IsZero() || f.Sent < c.latest(c.previous)) {
		c.local, c.gate = c.previous, f.Sent
	}
	isInTime := !c.local.IsZero() && c.latest(now) < f.Deadline
	c.previous, c.refused = now, f.Number
	if isInTime {
		c.refused = 0
	}
	return isInTime
}
