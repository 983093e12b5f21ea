// SPDX-License-Identifier: MIT

// The seat of a session's player in a room; see roomlink.Notice.
//
// Each request acknowledges the frames that the client had received when the game made that request, and keeps that number
// through a resume. The gate therefore knows for which stay a command was sent, with the clients of all releases.
//
// A client that knows that it has no seat can ask for one, and send commands at once. They are for the seat that a
// handler of its requests takes. Only the player knows which code has taken a seat, so it decides on these commands.

package gate

import (
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe/gate/internal/codec"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

const (
	// A seated client is probed after seatProbeTicks of silence, and has seatAnswerTicks to send any frame.
	seatProbeTicks  = 5
	seatAnswerTicks = 4
	// longFrame is the size above which a slow link may need more than both times for one frame.
	longFrame = 32 << 10
)

// A knownSeat is what the notices have told a session. It moves with the session. The session's lock guards it.
type knownSeat struct {
	Stay   roomlink.Stay `troupe:"1"`
	Seated bool          `troupe:"2"`
	// FirstSeq is the first frame that can tell the client of the stay, or 0 if all commands are for this stay.
	FirstSeq uint64 `troupe:"3"`
	// LeftSeq is the notice of the stay's end, or 0 if the session has not seen the player in a seat.
	LeftSeq uint64 `troupe:"4"`
	// HasAsked reports that the client has sent its player a request while it knew that it had no seat.
	HasAsked bool `troupe:"5"`
}

func (k *knownSeat) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &k.Stay)
		c.Bool(2, &k.Seated)
		codec.Number(&c, 3, &k.FirstSeq)
		codec.Number(&c, 4, &k.LeftSeq)
		c.Bool(5, &k.HasAsked)
	}
}

// note applies the notice that has the sequence number seq.
func (k *knownSeat) note(n roomlink.Notice, seq uint64) {
	if k.Stay != n.Stay {
		replaces := n.Replaces || k.Stay != 0
		isExpected := n.MayBeKnown || n.Requested && k.HasAsked
		k.FirstSeq = 0
		if replaces && !isExpected {
			k.FirstSeq = seq + 1
		}
	}
	if k.Seated && !n.Seated {
		k.LeftSeq = seq
	}
	k.Stay, k.Seated, k.HasAsked = n.Stay, n.Seated, k.HasAsked && !n.Seated
}

// noteRequest records a request to the player that is not a command. received is the result of receivedLocked.
func (k *knownSeat) noteRequest(received uint64) {
	if !k.Seated && received >= k.LeftSeq {
		k.HasAsked = true
	}
}

// stayOf returns the stay for which a client has sent a command. received is the result of receivedLocked.
func (k *knownSeat) stayOf(received uint64) roomlink.Stay {
	switch {
	case k.HasAsked:
		return roomlink.NextStay
	case k.Stay == 0:
		return roomlink.NoStay
	case received < k.FirstSeq:
		return k.Stay.Before()
	}
	return k.Stay
}

// receivedLocked returns the last frame that the client had received when the game made a request that has just arrived.
func (s *session) receivedLocked(r *frame.Request) uint64 {
	// The protocol allows a client to leave Ack at 0. Other clients do so only before a session's first frame.
	hasJustReturned := s.out.acked == 0 && s.who.LastContact != 0
	if r.Ack == 0 && !hasJustReturned {
		return math.MaxUint64
	}
	return r.Ack
}

// noteSeatLocked is called with the body of each push that has just been added to the window.
func (s *session) noteSeatLocked(body []byte) {
	notice, ok := roomlink.ParseNotice(body)
	if !ok {
		return
	}
	p := s.commandPathLocked(s.lastRequest)
	p.seat.note(notice, s.out.next-1)
	p.waited, s.seated = 0, notice.Seated
	s.endRouteLocked()
}

// noteVolatileLocked is called for each volatile push, which can show a new stay without a sequence number.
func (s *session) noteVolatileLocked() {
	if s.seated && s.commands.seat.FirstSeq == s.out.next {
		s.commands.seat.FirstSeq--
	}
}

// probeSeatedLocked runs once a second. It returns the connection of a seated client that has not answered its probe.
func (s *session) probeSeatedLocked() (dead *link) {
	if !s.seated {
		return nil
	}
	p := s.commands
	isConnected := s.state == sessionOpen && s.link != nil
	isSilent := s.pulse.silent >= seatProbeTicks && s.pulse.delayed == 0
	if !isConnected || !isSilent {
		p.waited = 0
		return nil
	}
	p.waited++
	if p.waited == 1 {
		s.sendProbeLocked()
	}
	if p.waited <= seatAnswerTicks {
		return nil
	}
	hasLongFrame := slices.ContainsFunc(s.out.window, func(e entry) bool { return len(e.body) > longFrame })
	if hasLongFrame && s.mayBeDownloadingLocked() {
		return nil
	}
	return s.link
}

// resumeTimeLocked returns how long the session is kept after the end of its connection. A client that has missed a
// probe may only be busy, as in the load of a scene. It keeps the time that Timeouts.Idle would have given it.
func (s *session) resumeTimeLocked() time.Duration {
	t := &s.g.cfg.Timeouts
	missedProbe := s.commands != nil && s.commands.waited > seatAnswerTicks
	if !missedProbe {
		return t.Resume
	}
	silence := time.Duration(s.pulse.silent) * time.Second
	return t.Resume + max(t.Idle-silence, 0)
}

// dropLink closes a dead connection without blocking. The client can resume its session.
func (s *session) dropLink(dead *link) {
	s.g.goUnlessStopped(func() {
		s.detach(dead, frame.ReasonTimeout.String())
		_ = dead.conn.Close()
	})
}
