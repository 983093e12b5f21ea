// SPDX-License-Identifier: MIT

// The seat of a session's player in a room; see roomlink.Notice.
//
// Each request acknowledges the frames that the client had received when the game made that request, and keeps that number
// through a resume. The gate therefore knows for which stay a command was sent, with the clients of all releases.
// A command behind the request that has taken a seat is for that seat, whatever the client had received.

package gate

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

const (
	// A seated client is probed after seatProbeTicks of silence, and has seatAnswerTicks to send any frame.
	seatProbeTicks  = 5
	seatAnswerTicks = 4
	// longFrame is the size above which a slow link may need more than both times for one frame.
	longFrame = 32 << 10
	// A request to the player can cause a notice for up to joinTime, and for afterReply after its reply.
	joinTime   = 10 * time.Second
	afterReply = 250 * time.Millisecond
)

// seatState is what the notices have told a session. The session's lock guards it.
type seatState struct {
	stay roomlink.Stay
	// waited counts the ticks since the probe, from 1 on.
	waited int16
	// calling is true while a call to the player runs that is not a command.
	calling bool
	// joinsUntil is the time until which a request of the client can be the cause of a new stay.
	joinsUntil time.Time
	// firstSeq is the first frame that can tell the client of the stay, or 0 if all commands are for this stay.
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
		if s.lastRequest != 0 { // earlier requests were not recorded
			s.commands.seat.beginRequest(false)
		}
	}
	seat := &s.commands.seat
	isRequested := notice.Own && time.Now().Before(seat.joinsUntil)
	switch {
	case seat.stay == notice.Stay:
	case notice.Replaces && !isRequested:
		seat.firstSeq = s.out.next
	default:
		seat.firstSeq = 0
	}
	seat.stay, seat.waited, s.seated = notice.Stay, 0, notice.Seated
	s.endRouteLocked()
}

// noteVolatileLocked is called for each volatile push, which can show a new stay without a sequence number.
func (s *session) noteVolatileLocked() {
	if s.seated && s.commands.seat.firstSeq == s.out.next {
		s.commands.seat.firstSeq--
	}
}

// beginRequest records a request to the player that is not a command.
func (t *seatState) beginRequest(isCall bool) {
	t.calling, t.joinsUntil = isCall, time.Now().Add(joinTime)
}

// endRequest records the end of any request. A handler whose outcome is unknown may still run.
func (t *seatState) endRequest(status *StatusError) {
	if t.calling && status.Code != CodeUnknown {
		t.joinsUntil = time.Now().Add(afterReply)
	}
	t.calling = false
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
	return s.link
}

// resumeTimeLocked returns how long the session is kept after the end of its connection. A client that has missed a
// probe may only be busy, as in the load of a scene. It keeps the time that Timeouts.Idle would have given it.
func (s *session) resumeTimeLocked() time.Duration {
	t := &s.g.cfg.Timeouts
	missedProbe := s.commands != nil && s.commands.seat.waited > seatAnswerTicks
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
