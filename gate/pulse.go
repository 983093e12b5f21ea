// SPDX-License-Identifier: MIT

// Connection liveness: finds out whether a silent client is still there.

package gate

import "github.com/troupe-go/troupe/gate/internal/frame"

// A pulse counts upkeep ticks, which are one second apart.
type pulse struct {
	silent int32 // since the client's last frame
	probe  int32 // since the last probe, from 1 on; 0: there is no recent one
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

// reassureLocked sends an unsolicited pong if the client's pings may be queued
// behind its requests. The client would otherwise treat the silence as a dead
// connection.
func (s *session) reassureLocked() {
	if l := s.link; l != nil && l.mobile && (l.delayed.Swap(false) || l.full) && len(s.out.queue) == 0 {
		s.out.enqueue(entry{raw: true, body: l.pongLocked(0)})
		s.wakeLocked()
	}
}

// liveness is what a gate knows about the client of a session.
type liveness int32

const (
	clientAlive   liveness = 0 // also the answer of gates that do not probe
	clientProbed  liveness = 1 // ask again
	clientMissing liveness = 2
)

// probe returns whether the session's client is there, and starts a probe if that is not known.
// The probe consists of replies to request 0, which clients of all versions ignore and acknowledge.
func (s *session) probe() liveness {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch p := &s.pulse; {
	case s.link == nil:
		return clientMissing
	case p.silent < recentTicks || p.silent < p.probe:
		return clientAlive
	case p.probe > answerTicks:
		return clientMissing
	case p.probe == 0:
		p.probe = 1
		body := new(frame.Reply).AppendBody(nil)
		for range probeFrames {
			s.out.add(frame.KindReply, body, true)
		}
		s.measureLocked()
		s.wakeLocked()
	}
	return clientProbed
}

// sameDevice reports whether two logins name the same device. "go" is the default of all Go
// clients, and names none.
func sameDevice(a, b string) bool { return a == b && a != "" && a != "go" }
