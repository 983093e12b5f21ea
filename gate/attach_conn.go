// SPDX-License-Identifier: MIT

package gate

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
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
	framing  Framing
	link     *link
	target   *frameTarget
	draining atomic.Bool // further frames are not executed

	requests uint64 // owned by the reader
	executed uint64 // owned by the running request
	// beforeKick has the frames of a session that was kicked during its login. It is constant after the login.
	beforeKick []byte

	// Owned by the writer.
	position   streamPosition // of the last numbered message
	broken     bool           // a message is missing, so only the goodbye may follow
	unwritable bool           // a write has failed
	responses  responseFilter
}

func newAttachedConn(g *Gate, conn net.Conn, framing Framing, target *frameTarget) *attachedConn {
	_ = conn.SetDeadline(time.Time{}) // of the login dialog; if it fails, so does reading
	c := &attachedConn{framing: framing, target: target}
	c.link = &link{g: g, conn: c, reader: frame.Reader{Src: c}}
	if framing.Size != nil {
		c.link.reader.Size = c.size
	} else {
		near, far := net.Pipe()
		conn = &receivedConn{Conn: conn, frames: near}
		g.wg.Go(func() {
			defer far.Close()
			_ = c.pump(far) // the reader sees the end of the pipe
		})
	}
	metered := g.meter(conn)
	metered.preface.checked = true
	c.Conn = metered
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

func (c *attachedConn) parse(whole []byte) (id uint32, body []byte, err error) {
	defer c.recoverFraming(&err)
	id, body, err = c.framing.Parse(whole)
	if err != nil {
		return 0, nil, protocolError(cut("invalid frame: "+err.Error(), frame.MaxTextBytes))
	}
	return id, body, nil
}

// handle is link.handle for a frame of the game.
func (c *attachedConn) handle(whole []byte) error {
	if err := c.link.throttle(); err != nil {
		return err
	}
	id, body, err := c.parse(whole)
	if err != nil {
		return err
	}
	if c.draining.Load() {
		return c.link.ack(0)
	}
	c.requests++
	return c.link.request(frame.Request{Seq: c.requests, Method: id, Args: body})
}

// disconnected ends the session of a connection that has been closed.
func (c *attachedConn) disconnected() {
	c.link.s.endAttached(frame.Goodbye{Reason: cmp.Or(c.link.why, frame.ReasonBye)}, 0)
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
		var seq uint64
		out, seq = c.translate(out, frame.Kind(rest[frame.HeaderBytes]), rest[frame.HeaderBytes+1:end])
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
		_ = c.link.ack(last) // fails only after the session's end
	}
	return len(p), nil
}

// lastRequestsTime is how long the gate still reads from a connection after a write has failed.
const lastRequestsTime = 5 * time.Second

// send writes to the client, and returns only a timeout. Other errors usually mean that the client has closed the
// connection. Closing it here would discard the client's last requests, so the reader closes it.
func (c *attachedConn) send(out []byte) error {
	if c.unwritable {
		return nil
	}
	_, err := c.Conn.Write(out)
	if err == nil {
		return nil
	}
	if failure, ok := errors.AsType[net.Error](err); ok && failure.Timeout() {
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

// writeBeforeKick writes those messages.
func (c *attachedConn) writeBeforeKick() {
	if len(c.beforeKick) == 0 {
		return
	}
	_ = c.SetWriteDeadline(time.Now().Add(c.link.g.cfg.Timeouts.Linger))
	if _, err := c.Write(c.beforeKick); err != nil {
		_ = c.Close() // the goodbye must not follow a partial frame
	}
}

// translate appends what the client gets for a frame of the session, and returns the frame's sequence number or 0.
// The gate has encoded the frame, so it parses.
func (c *attachedConn) translate(out []byte, kind frame.Kind, body []byte) (_ []byte, seq uint64) {
	switch kind {
	case frame.KindPush:
		push, _ := frame.ParsePush(body)
		return c.appendMessage(out, push.Data), push.Seq
	case frame.KindReply: // a probe
		seq, _ = binary.Uvarint(body)
	case frame.KindLost:
		c.endAtLoss()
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
			c.endAtLoss()
		}
		c.position = at
	}
	switch {
	case c.broken, !c.responses.admit(e):
	case c.responses.isOvertaken(e):
		c.endAtLoss()
	case !e.isFailure():
		out = c.framing.Append(out, e.id(), e.body())
	case c.framing.Failed != nil:
		request, status := e.failure()
		out = c.framing.Failed(out, Frame{Session: session, ID: e.id(), Body: request, Number: e.request()}, status)
	}
	return out
}

// A responseFilter passes only the first response to a request. If a call times out or its connection breaks, both
// the gate and the player can respond, in either order.
type responseFilter struct {
	answered uint64   // the highest request to which the player has responded
	failed   uint64   // the highest request to which the gate has responded
	inDoubt  []uint64 // the last requests for which the gate has reported an unknown outcome
}

// maxInDoubt limits responseFilter.inDoubt.
const maxInDoubt = 256

func (f *responseFilter) admit(e envelope) bool {
	request, isFromPlayer := e.request(), e.position().session != 0
	switch {
	case request == 0:
		return true
	case isFromPlayer:
		f.answered = max(f.answered, request)
		return !slices.Contains(f.inDoubt, request)
	case request == f.answered: // the gate responds before it begins the next request
		return false
	}
	f.failed = request
	if _, status := e.failure(); status.Code == CodeUnknown {
		f.inDoubt = append(f.inDoubt, request)
		f.inDoubt = f.inDoubt[max(0, len(f.inDoubt)-maxInDoubt):]
	}
	return true
}

// isOvertaken reports whether e responds to an earlier request than the gate has, as a large reply in transit can.
func (f *responseFilter) isOvertaken(e envelope) bool {
	return e.request() != 0 && e.request() < f.failed
}

func (c *attachedConn) endAtLoss() {
	c.broken = true
	c.link.s.end(frame.Goodbye{Reason: frame.ReasonReload, Text: "a message to the client was lost"})
}

// appendGoodbye also logs the reasons that indicate a fault, because the client may not show them.
func (c *attachedConn) appendGoodbye(out []byte, bye frame.Goodbye) []byte {
	g, s := c.link.g, c.link.s
	isFault := bye.Reason == frame.ReasonProtocol || bye.Reason == frame.ReasonReload
	if isFault && s != nil {
		reason := bye.Reason.String()
		g.failures.Log(g.log, slog.LevelInfo, reason, "gate: attached connection closed", "player", s.who.Player, "reason", reason, "cause", quote(bye.Text))
	}
	if c.framing.Goodbye == nil {
		return out
	}
	return c.framing.Goodbye(out, newGoodbye(bye))
}

// pump passes the frames of Framing.Receive to a receivedConn, each with its length.
func (c *attachedConn) pump(to io.Writer) (err error) {
	defer c.recoverFraming(&err)
	for {
		whole, err := c.framing.Receive()
		if err != nil {
			return err
		}
		header := binary.BigEndian.AppendUint32(make([]byte, 0, frame.HeaderBytes+len(whole)), uint32(len(whole)))
		if _, err := to.Write(append(header, whole...)); err != nil {
			return err
		}
	}
}

// A receivedConn reads from a pipe, which has the read deadlines that Framing.Receive lacks.
type receivedConn struct {
	net.Conn
	frames net.Conn
}

func (c *receivedConn) Read(p []byte) (int, error) { return c.frames.Read(p) }

func (c *receivedConn) SetReadDeadline(t time.Time) error { return c.frames.SetReadDeadline(t) }

func (c *receivedConn) Close() error { return errors.Join(c.frames.Close(), c.Conn.Close()) }
