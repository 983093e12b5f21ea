// SPDX-License-Identifier: MIT

// The seat of a session's player in a room; see roomlink.Notice.
//
// Each request acknowledges the frames that the client had received when the game made that request, and keeps that number
// through a resume. The gate therefore knows for which stay a command was sent, with the clients of all releases.

package gate

import (
	"slices"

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

// seatState is what the notices have told a session. The session's lock guards it.
type seatState struct {
	stay roomlink.Stay
	// waited counts the ticks since the probe, from 1 on.
	waited int16
	// firstSeq is the first frame that can tell the client of the stay, or 0 if the client has known no other.
	firstSeq uint64
}

// noteSeatLocked is called with the body of each push that has just been added to the window.
func (s *session) noteSeatLocked(body []byte) {
	notice, ok := roomlink.ParseNotice(body)
	if !ok {
		return
	}
	if s.commands == nil {
		s.commands = new(commandPath)
	}
	seat := &s.commands.seat
	hasChanged := seat.stay != 0 && seat.stay != notice.Stay // the first notice of a stay can be lost
	if notice.Replaces || hasChanged {
		seat.firstSeq = s.out.next
	}
	seat.stay, seat.waited, s.seated = notice.Stay, 0, notice.Seated
	s.endRouteLocked()
}

// precedesStayLocked reports whether the client has made a request before it knew of the current stay.
func (s *session) precedesStayLocked(r *frame.Request) bool {
	// The protocol allows a client to leave Ack at 0. Other clients do so only before a session's first frame.
	hasJustReturned := s.out.acked == 0 && s.who.LastContact != 0
	isKnown := r.Ack != 0 || hasJustReturned
	return isKnown && r.Ack < s.commands.seat.firstSeq
}

// probeSeatedLocked runs once a second. It returns the connection of a seated client that has not answered its probe.
func (s *session) probeSeatedLocked() (dead *link) {
	if !s.seated {
		return nil
	}
	seat := &s.commands.seat
	isConnected := s.state == sessionOpen && s.link != nil
	isSilent := s.pulse.silent >= seatProbeTicks && s.pulse.delayed == 0
	if !isConnected || !isSilent {
		seat.waited = 0
		return nil
	}
	seat.waited++
	if seat.waited == 1 {
		s.sendEmptyRepliesLocked(probeFrames)
	}
	if seat.waited <= seatAnswerTicks {
		return nil
	}
	hasLongFrame := slices.ContainsFunc(s.out.window, func(e entry) bool { return len(e.body) > longFrame })
	if hasLongFrame && s.mayBeDownloadingLocked() {
		return nil
	}
	seat.waited = 0
	return s.link
}

// dropLink closes a dead connection without blocking. The client can resume its session.
func (s *session) dropLink(dead *link) {
	s.g.goUnlessStopped(func() {
		s.detach(dead, frame.ReasonTimeout.String())
		_ = dead.conn.Close()
	})
}
