// SPDX-License-Identifier: MIT

// Connection liveness: finds out whether a silent client is still there.

package gate

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// A pulse counts upkeep ticks, which are one second apart.
type pulse struct {
	silent  int32 // since the client's last frame
	probe   int16 // since the last probe, from 1 on; 0: there is no recent one
	delayed int16 // in a row in which the client's frames have waited; see reassureLocked
}

const (
	// recentTicks of silence need no probe.
	recentTicks = 2
	// answerTicks is the time that a client has to answer a probe.
	answerTicks = 3
	// probeTicks is how long the result of a probe counts. It covers a client's longest backoff.
	probeTicks = 12
	// keepAliveTicks of silence are followed by a WebSocket ping. Proxies commonly close a connection
	// after 60 s without data, and browsers run the timers of a hidden page only once a minute.
	keepAliveTicks = 30
	// probeFrames is the number of sequenced frames that every client must acknowledge.
	probeFrames = 32
)

// tick reports whether a keep-alive is due.
func (p *pulse) tick() bool {
	p.silent++
	if p.probe > 0 {
		p.probe = (p.probe + 1) % probeTicks
	}
	return p.silent%keepAliveTicks == 0
}

// pongLocked returns a Pong frame for this connection.
func (l *link) pongLocked(stamp uint64) []byte {
	pong := frame.Pong{Stamp: stamp, LastRequest: l.s.lastRequest}
	if l.mobile {
		pong.Millis = uint64(l.g.clock().UnixMilli())
	}
	return pong.Append(make([]byte, 0, 32))
}

// pauseLocked records that the reader is about to wait. The reader clears l.paused afterward.
// The first pause sends a pong at once, because the next upkeep may be too late for a ping under way.
func (l *link) pauseLocked() {
	if !l.hasPaused && l.s.link == l {
		l.volunteerPongLocked()
	}
	l.paused, l.hasPaused = true, true
	l.s.attached.notePause()
	l.s.maybeDelayed.Store(true)
}

// volunteerPongLocked sends an unsolicited pong, unless other frames are about to be written.
func (l *link) volunteerPongLocked() {
	if s := l.s; l.mobile && len(s.out.queue) == 0 {
		s.out.enqueue(entry{raw: true, body: l.pongLocked(0)})
		s.wakeLocked()
	}
}

// reassureLocked runs once a second. It keeps a client connected whose pings and acknowledgments may be
// queued behind its requests. The client would otherwise treat the silence as a dead connection.
func (s *session) reassureLocked() {
	l := s.link
	if l == nil || !s.maybeDelayed.Load() {
		return
	}
	s.maybeDelayed.Store(false)
	hasPaused := l.hasPaused
	wasDelayed := l.delayed.Swap(false) || hasPaused
	l.hasPaused = l.paused
	if !wasDelayed {
		s.pulse.delayed = 0
		return
	}
	s.maybeDelayed.Store(true) // the next call continues or resets the count
	// The client is neither slow nor silent if the gate does not read. The reader may be between two pauses now.
	if hasPaused {
		s.behind.restart(time.Now())
		s.pulse.silent = 0
	}
	l.volunteerPongLocked()
	s.pulse.delayed++
	// Older clients misread an unsolicited pong, but wait for three heartbeats.
	if !l.mobile && time.Duration(s.pulse.delayed)*time.Second >= s.g.cfg.Timeouts.Heartbeat {
		s.pulse.delayed = 0
		s.sendEmptyRepliesLocked(1)
	}
}

// emptyReply is the body of a reply to request 0, which clients of all versions ignore and acknowledge.
var emptyReply = new(frame.Reply).AppendBody(nil)

func (s *session) sendEmptyRepliesLocked(n int) {
	for range n {
		s.out.add(frame.KindReply, emptyReply, true)
	}
	s.measureLocked()
	s.wakeLocked()
}

// probeLength returns the number of empty replies that make the client send an acknowledgment.
func (l *link) probeLength() int {
	if l.acksProbes {
		return 1
	}
	return probeFrames
}

// sendProbeLocked makes the connected client acknowledge at least the sequence number that it returns.
func (s *session) sendProbeLocked() (first uint64) {
	first = s.out.next
	s.sendEmptyRepliesLocked(s.link.probeLength())
	return first
}

// hasRoomForProbeLocked reports whether a probe leaves the session within its limits.
func (s *session) hasRoomForProbeLocked() bool {
	return s.hasRoomLocked(s.link.probeLength() * entry{body: emptyReply}.cost())
}

// liveness is what a gate knows about the client of a session.
type liveness int32

const (
	clientAlive   liveness = 0 // also the answer of gates that do not probe
	clientProbed  liveness = 1 // ask again
	clientMissing liveness = 2
)

// probe returns whether the session's client is there, and starts a probe if that is not known.
func (s *session) probe() liveness {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch p := &s.pulse; {
	case !s.isConnectedLocked():
		return clientMissing
	case s.attached != nil: // its client cannot respond to a probe
		return clientAlive
	case p.silent < recentTicks || p.silent < int32(p.probe):
		return clientAlive
	case p.probe > answerTicks:
		return clientMissing
	case p.probe == 0:
		p.probe = 1
		s.sendProbeLocked()
	}
	return clientProbed
}

// sameDevice reports whether two logins name the same device. "go" is the default of all Go
// clients, and names none.
func sameDevice(a, b string) bool { return a == b && a != "" && a != "go" }
