// SPDX-License-Identifier: MIT

// The heartbeats of an attached client. It cannot respond to a probe, so only its own frames show that it is there.

package gate

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

const (
	// missedHeartbeats is the number of silent intervals after which a client is absent.
	missedHeartbeats = 2
	// heartbeatSlack allows for the network, and for the precision of pulse.silent.
	heartbeatSlack = 2 * infoInterval
	// reasonSilent is the Reason of the Offline event for such a client.
	reasonSilent = "missed heartbeats"
	// queuedRequestBytes is what a queued request counts in addition to its body, if only Limits.InboxBytes applies.
	queuedRequestBytes = 128
)

// noteFrame is called for each frame of the client.
func (c *attachedConn) noteFrame() error {
	s := c.link.s
	s.mu.Lock()
	err, wasSilent := c.link.heardLocked(0), c.isSilent
	c.isSilent = false
	s.mu.Unlock()
	if err == nil && wasSilent {
		s.g.tell(s, Online, "")
	}
	return err
}

func (c *attachedConn) respondToHeartbeat(f Frame) error {
	if c.framing.Pong == nil {
		return nil
	}
	content := append(newEnvelope(f.address(), len(f.Body)), f.Body...)
	return c.link.pong(controlFrame(frame.KindPong, content))
}

// checkHeartbeatLocked runs once a second. It queues the gate's own heartbeat, and reports whether the client has just become absent.
func (s *session) checkHeartbeatLocked() (fellSilent bool) {
	c := s.attached
	if c == nil || s.link == nil || c.framing.HeartbeatInterval == 0 {
		return false
	}
	interval := c.framing.HeartbeatInterval
	c.ticksToPing--
	if c.framing.Ping != nil && c.ticksToPing <= 0 {
		c.ticksToPing = int(interval / infoInterval)
		s.out.enqueue(entry{raw: true, body: controlFrame(frame.KindPing, nil)})
		s.wakeLocked()
	}
	silence := time.Duration(s.pulse.silent) * infoInterval
	isOverdue := silence >= missedHeartbeats*interval+heartbeatSlack && s.pulse.delayed == 0
	if !isOverdue || c.isAbsentLocked() {
		return false
	}
	c.isSilent = true
	return true
}

// isAbsentLocked reports whether an attached client is gone although its connection is open. c may be nil.
func (c *attachedConn) isAbsentLocked() bool { return c != nil && (c.isSilent || c.hasHungUp) }

// isConnectedLocked reports whether the session has a connection whose client is not known to be gone.
func (s *session) isConnectedLocked() bool { return s.link != nil && !s.attached.isAbsentLocked() }

// idleLimit returns the time without a frame after which the gate closes the session's connection, or a negative time.
func (s *session) idleLimit() time.Duration {
	limit := s.g.cfg.Timeouts.Idle
	if s.attached == nil || limit < 0 {
		return limit
	}
	return max(limit, (missedHeartbeats+1)*s.attached.framing.HeartbeatInterval)
}

// inboxIsFullLocked reports whether the reader must wait before it queues a request. The reader of a client with
// Framing.Pong should not wait during a failover, because the heartbeats are behind the requests.
func (s *session) inboxIsFullLocked(r *frame.Request) bool {
	lim, count, bytes := &s.g.cfg.Limits, len(s.inbox)+1, s.inboxBytes+len(r.Args)
	if s.attached != nil && s.attached.framing.Pong != nil && lim.InboxBytes >= 0 {
		return count > 1 && over(bytes+count*queuedRequestBytes, lim.InboxBytes)
	}
	return over(count, lim.InboxRequests) || count > 1 && over(bytes, lim.InboxBytes)
}
