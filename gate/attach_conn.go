// SPDX-License-Identifier: MIT

package gate

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"log/slog"
	"math"
	"net"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// An attachedConn is a transport that translates between a game's frames and those of a session.
type attachedConn struct {
	streamConn
	framing   Framing // with the default of HeartbeatInterval
	link      *link
	target    *frameTarget
	draining  atomic.Bool  // further frames are not accepted
	kicked    atomic.Bool  // further requests do not begin
	lastEnded atomic.Int64 // when the last request has ended, measured from the gate's start

	// See attach_socket.go.
	written, closed signal
	isClosing       atomic.Bool

	executed   uint64      // owned by the running request
	requestIDs *requestIDs // nil without Framing.MaxBodyBytes
	// beforeKick has the frames of a session that was kicked during its login. It is constant after the login.
	beforeKick []byte

	// Owned by the reader.
	requests    uint64
	pausedSince time.Time // see arrival

	// Guarded by the session's lock; see attach_heartbeat.go.
	isSilent, hasHungUp bool
	ticksToPing         int

	// Owned by the writer.
	position   streamPosition // of the last numbered message
	broken     bool           // a message is missing, so only the goodbye may follow
	isMuted    bool           // not even the goodbye may follow; see checkResult
	unwritable bool           // a write has failed
	responses  responseFilter
}

func newAttachedConn(g *Gate, conn net.Conn, framing Framing, target *frameTarget) *attachedConn {
	_ = conn.SetDeadline(time.Time{}) // of the login dialog; if it fails, so does reading
	if g.cfg.statesHeartbeat {
		framing.HeartbeatInterval = cmp.Or(framing.HeartbeatInterval, g.cfg.Timeouts.Heartbeat)
	}
	c := &attachedConn{framing: framing, target: target, written: newSignal(), closed: newSignal()}
	c.link = &link{g: g, conn: c, reader: frame.Reader{Src: c}}
	if framing.Size != nil {
		c.link.reader.Size = c.size
	}
	if framing.MaxBodyBytes > 0 {
		c.requestIDs = new(requestIDs)
	}
	c.open(conn)
	return c
}

func (c *attachedConn) Name() string { return transportAttached }

// recoverFraming turns a panic of a Framing into an error. It must be deferred.
func (c *attachedConn) recoverFraming(err *error) {
	if p := recover(); p != nil {
		g := c.link.g
		g.failures.Log(g.log, slog.LevelWarn, "framing", "gate: panic in Framing, connection closed", "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
		*err = protocolError("the server cannot process a frame")
	}
}

// size implements frame.Reader.Size.
func (c *attachedConn) size(start []byte) (size int, err error) {
	defer c.recoverFraming(&err)
	size = c.framing.Size(start)
	switch limit := c.link.reader.MaxBytes; {
	case size < 0:
		return 0, protocolError("invalid frame header")
	case size > limit:
		return 0, protocolError(fmt.Sprintf("frame of %d bytes is too large, the limit is %d", size, limit))
	case size == 0 && len(start) >= limit:
		return 0, protocolError(fmt.Sprintf("frame is too large, the limit is %d bytes", limit))
	}
	return size, nil
}

func (c *attachedConn) decode(whole []byte) (f Frame, err error) {
	defer c.recoverFraming(&err)
	f, err = c.framing.Decode(whole)
	if err == nil && !isRoute(f.Route) {
		err = errRoute
	}
	if err != nil {
		return f, protocolError(cut("invalid frame: "+err.Error(), frame.MaxTextBytes))
	}
	return f, nil
}

// handle is link.handle for a frame of the game.
func (c *attachedConn) handle(whole []byte) error {
	deadline := c.requestDeadline()
	if err := c.link.throttle(); err != nil {
		return err
	}
	f, err := c.decode(whole)
	if err == nil {
		err = c.noteFrame()
	}
	switch {
	case err != nil:
		return err
	case f.Heartbeat:
		return c.respondToHeartbeat(f)
	case c.draining.Load():
		return nil
	}
	c.requests++
	r := frame.Request{Seq: c.requests, Method: f.ID, Route: f.Route, ID: int64(f.Tag), Args: f.Body, Deadline: deadline}
	if f.OneWay {
		r.Flags, r.Deadline = frame.FlagOneWay, 0
	}
	return c.link.request(r)
}

// frameOf returns the Frame from which handle has made a request.
func (s *session) frameOf(r *frame.Request) Frame {
	return Frame{Session: s.id, ID: r.Method, Route: r.Route, Tag: uint64(r.ID), Body: r.Args, OneWay: r.Flags != 0, Deadline: r.Deadline}
}

// Write sends the session's frames in the game's format, and acknowledges them.
func (c *attachedConn) Write(p []byte) (n int, err error) {
	defer c.recoverFraming(&err)
	buffers := &c.link.g.buffers
	buf, _ := buffers.Get().(*[]byte)
	if buf == nil {
		buf = new([]byte)
	}
	out, last := (*buf)[:0], uint64(0)
	for rest := p; len(rest) > 0; {
		end := frame.HeaderBytes + binary.BigEndian.Uint32(rest)
		// The Framing gets only the free space, so that it loses no earlier frame if it returns a slice of its own.
		out = slices.Grow(out, int(end))
		translated, seq := c.translate(out[len(out):], frame.Kind(rest[frame.HeaderBytes]), rest[frame.HeaderBytes+1:end])
		out = append(out, translated...)
		rest, last = rest[end:], max(last, seq)
		endsWrite := len(rest) == 0 || c.framing.Receive != nil
		if endsWrite && len(out) > 0 {
			if err := c.send(out); err != nil {
				return 0, err
			}
			out = out[:0]
		}
	}
	if cap(out) <= writeBatchBytes {
		*buf = out
		buffers.Put(buf)
	}
	if last != 0 {
		c.acknowledge(last)
	}
	return len(p), nil
}

// acknowledge is link.ack for frames that are written, which does not show that the client is there.
func (c *attachedConn) acknowledge(seq uint64) {
	s := c.link.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.link == c.link {
		s.ackLocked(seq)
	}
}

// lastRequestsTime is how long the gate still reads from a connection after a write has failed.
const lastRequestsTime = 5 * time.Second

// send writes to the client, and fails only after a timeout or Close. Other errors usually mean that the client has closed the
// connection. Closing it here would discard the client's last requests, so the reader closes it.
func (c *attachedConn) send(out []byte) error {
	if c.isClosing.Load() {
		return net.ErrClosed
	}
	if c.unwritable {
		return nil
	}
	_, err := c.Conn.Write(out)
	if err == nil {
		return nil
	}
	if isTimeout(err) {
		return err
	}
	c.unwritable = true
	time.AfterFunc(lastRequestsTime, func() { _ = c.Close() })
	return nil
}

// keepBeforeKickLocked saves the messages of a session that is kicked before it has got its connection.
func (c *attachedConn) keepBeforeKickLocked(s *session) {
	if s.issued == 0 && s.out.resume(0) {
		c.link.s, c.beforeKick = s, s.out.pop(nil, math.MaxInt)
	}
}

// writeBeforeKick writes those messages, after the welcome.
func (c *attachedConn) writeBeforeKick() {
	if len(c.beforeKick) == 0 {
		return
	}
	_ = c.SetWriteDeadline(time.Now().Add(c.link.g.cfg.Timeouts.Linger))
	if _, err := c.Write(append(controlFrame(frame.KindWelcome, nil), c.beforeKick...)); err != nil {
		_ = c.Close() // the goodbye must not follow a partial frame
	}
}

// translate appends what the client gets for a frame of the session, and returns the frame's sequence number or 0.
// The gate has encoded the frame, so it parses.
func (c *attachedConn) translate(out []byte, kind frame.Kind, body []byte) (_ []byte, seq uint64) {
	if c.isMuted {
		return out, 0
	}
	switch kind {
	case frame.KindPush:
		push, _ := frame.ParsePush(body)
		return c.appendMessage(out, push.Data), push.Seq
	case frame.KindReply: // a probe
		seq, _ = binary.Uvarint(body)
	case frame.KindWelcome:
		if c.framing.Welcome != nil {
			out = c.checkResult("Welcome", c.framing.Welcome(out))
		}
	case frame.KindPing:
		out = c.checkResult("Ping", c.framing.Ping(out))
	case frame.KindPong:
		heartbeat := envelope(body).frame(c.link.s.id)
		heartbeat.Heartbeat = true
		out = c.checkResult("Pong", c.framing.Pong(out, heartbeat))
	case frame.KindLost:
		c.endAtLoss(lostText)
	case frame.KindGoodbye:
		bye, _ := frame.ParseGoodbye(body)
		out = c.appendGoodbye(out, bye)
	}
	return out, seq
}

func (c *attachedConn) appendMessage(out []byte, e envelope) []byte {
	session := c.link.s.id
	if at := e.position(); at.session == session {
		if !at.follows(c.position) {
			c.endAtLoss(lostText)
		}
		c.position = at
	}
	switch {
	case c.broken, !c.responses.admit(e):
	case c.responses.isOvertaken(e):
		c.endAtLoss(lostText)
	case !e.isFailure():
		out = c.encode(out, e.frame(session))
	case c.framing.Failed != nil:
		request, status := e.failure(session)
		out = c.appendFailure(out, request, *status)
	}
	return out
}

func (c *attachedConn) appendFailure(out []byte, request Frame, status StatusError) []byte {
	status.Text = c.framing.fitText(status.Text)
	return c.checkResult("Failed", c.framing.Failed(out, request, &status))
}

func (c *attachedConn) encode(out []byte, m Frame) []byte {
	if c.framing.exceedsLimit(m.Body) {
		return c.refuseMessage(out, m)
	}
	return c.framing.Encode(out, m)
}

// controlFrame returns a frame of the session that has no sequence number, for translate.
func controlFrame(kind frame.Kind, body []byte) []byte {
	return frame.End(append(frame.Begin(make([]byte, 0, frame.HeaderBytes+1+len(body)), kind), body...), 0)
}

const lostText = "a message to the client was lost"

func (c *attachedConn) endAtLoss(cause string) {
	c.broken = true
	c.link.s.end(frame.Goodbye{Reason: frame.ReasonReload, Text: cause})
}

// appendGoodbye also logs the reasons that indicate a fault, because the client may not show them.
func (c *attachedConn) appendGoodbye(out []byte, bye frame.Goodbye) []byte {
	g, s := c.link.g, c.link.s
	isSilent := bye.Reason == frame.ReasonTimeout
	isFault := isSilent || bye.Reason == frame.ReasonProtocol || bye.Reason == frame.ReasonReload
	if isFault && s != nil {
		reason, cause := bye.Reason.String(), bye.Text
		if isSilent {
			cause = "no frame within Timeouts.Idle, or an incomplete frame; for clients without a heartbeat, set Timeouts.Idle to -1"
		}
		g.failures.Log(g.log, slog.LevelInfo, reason, "gate: attached connection closed", "player", s.who.Player, "reason", reason, "cause", quote(cause))
	}
	if c.framing.Goodbye == nil || bye.Reason == frame.ReasonBye { // the client itself has ended the connection
		return out
	}
	bye.Text = c.framing.fitText(bye.Text)
	return c.checkResult("Goodbye", c.framing.Goodbye(out, newGoodbye(bye)))
}
