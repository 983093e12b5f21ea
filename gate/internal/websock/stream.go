// SPDX-License-Identifier: MIT

// Package websock is the server's side of RFC 6455: the upgrade, and binary messages as a stream of bytes.
package websock

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
)

// Config is shared by the WebSockets of a gate.
type Config struct {
	MessageBytes              int           // maximum size of a client's message
	ControlRate, ControlBurst float64       // of a client's control frames; see package tokenbucket
	ControlTimeout            time.Duration // for writing control frames
	Linger                    time.Duration // time for the client to read the closing frame
	Buffers                   *sync.Pool    // *[]byte

	// TryWrite sends all of p if that needs no waiting, and otherwise nothing.
	TryWrite func(conn net.Conn, p []byte) bool
	// Decoded reports that the data from conn had n bytes of payload.
	Decoded func(conn net.Conn, n int)
	// Violation returns the error of Read for a client that breaks a limit, and can still receive messages.
	Violation func(text string) error
	// Watchable returns the connection below conn that a poll.Pool can watch, or nil.
	Watchable func(conn net.Conn) poll.Socket
}

// A Stream is an open WebSocket: the payloads of its binary messages
// are one stream of bytes. Message boundaries carry no meaning.
type Stream struct {
	net.Conn
	cfg    *Config
	frames wsFrames
	early  []byte // bytes that arrived with the handshake
	failed error  // why nothing more can be decoded
	told   bool   // Read has returned failed

	writing sync.Mutex // held during each write
	ended   bool       // the closing frame is out: nothing may follow it. Guarded by writing
	splits  bool       // messages have at most SplitBytes. Guarded by writing
	mu      sync.Mutex // guards answers
	answers []byte     // control frames that wait to be sent
}

// NewStream returns the WebSocket on conn. It copies early, the bytes that arrived with the handshake.
func NewStream(cfg *Config, conn net.Conn, early []byte) Stream {
	return Stream{Conn: conn, cfg: cfg, frames: wsFrames{cfg: cfg, now: time.Now}, early: append([]byte(nil), early...)}
}

// Watchable is Config.Watchable, or nil while c holds unread bytes.
func (c *Stream) Watchable() poll.Socket {
	if len(c.early) > 0 {
		return nil
	}
	return c.cfg.Watchable(c.Conn)
}

// Read reads into p and removes the WebSocket framing in place. After it has
// returned a decoding error, it returns raw bytes, so that the caller can drain
// the connection.
func (c *Stream) Read(p []byte) (int, error) {
	for c.failed == nil {
		n, err := 0, error(nil)
		if len(c.early) > 0 {
			n = copy(p, c.early)
			if c.early = c.early[n:]; len(c.early) == 0 {
				c.early = nil
			}
		} else {
			n, err = c.Conn.Read(p)
		}
		n, c.failed = c.frames.decode(p[:n])
		if c.failed == nil && len(c.frames.answers) > 0 {
			c.answer()
		}
		if n > 0 {
			c.cfg.Decoded(c.Conn, n)
			return n, nil // the next call returns the error, if any
		}
		if err != nil && c.failed == nil {
			return 0, err
		}
	}
	if c.told {
		return c.Conn.Read(p)
	}
	c.told = true
	if w := c.Watchable(); w != nil {
		w.Wait() // block again, to drain the connection
	}
	if broken, ok := errors.AsType[violationError](c.failed); ok {
		c.answer()
		return 0, c.cfg.Violation(string(broken))
	}
	c.finish()
	return 0, c.failed
}

// finish sends the closing frame, and drains the connection until the client
// closes it. Closing with unread data would send a TCP reset, which can discard
// the frame.
func (c *Stream) finish() {
	c.writing.Lock()
	c.mu.Lock()
	b := append(c.answers, c.frames.answers...)
	c.answers, c.frames.answers = nil, nil
	c.mu.Unlock()
	if c.cfg.ControlTimeout > 0 {
		_ = c.SetWriteDeadline(time.Now().Add(c.cfg.ControlTimeout))
	}
	var err error
	if !c.ended { // else this is the client's answer to End
		_, err = c.Conn.Write(b)
	}
	c.ended = true
	c.writing.Unlock()
	if err == nil && c.cfg.Linger > 0 && c.CloseWrite() == nil {
		_ = c.SetReadDeadline(time.Now().Add(c.cfg.Linger))
		_, _ = io.CopyN(io.Discard, c.Conn, 64<<10)
	}
}

// SplitBytes is the size of a split message. Browsers report only complete messages, so a long
// one on a narrow link would look like a dead connection.
const SplitBytes = 8 << 10

// SplitMessages is for clients of frame.VersionMobile. Older ones get whole frames in each message.
func (c *Stream) SplitMessages() {
	c.writing.Lock()
	c.splits = true
	c.writing.Unlock()
	c.sendAnswers()
}

// maxPooledBytes is the largest buffer that returns to Config.Buffers.
const maxPooledBytes = 32 << 10

// Write sends p with one write.
func (c *Stream) Write(p []byte) (int, error) {
	c.writing.Lock()
	if c.ended {
		c.writing.Unlock()
		return 0, net.ErrClosed
	}
	buf, _ := c.cfg.Buffers.Get().(*[]byte)
	if buf == nil {
		buf = new([]byte)
	}
	b, rest := (*buf)[:0], p
	for ; c.splits && len(rest) > SplitBytes; rest = rest[SplitBytes:] {
		b = append(wsHeader(b, wsBinary, SplitBytes), rest[:SplitBytes]...)
	}
	b = append(wsHeader(b, wsBinary, len(rest)), rest...)
	_, err := c.Conn.Write(b)
	if *buf = b; cap(b) <= maxPooledBytes {
		c.cfg.Buffers.Put(buf)
	}
	c.writing.Unlock()
	c.sendAnswers()
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

func (c *Stream) TryWrite(p []byte) bool {
	if !c.writing.TryLock() {
		return false
	}
	ok := !c.ended && c.cfg.TryWrite(c.Conn, append(wsHeader(make([]byte, 0, 64), wsBinary, len(p)), p...))
	c.writing.Unlock()
	c.sendAnswers()
	return ok
}

// answer sends the responses to the control frames that were read. It does not
// wait for a write in progress, whose writer sends them afterward.
func (c *Stream) answer() {
	c.mu.Lock()
	c.answers = append(c.answers, c.frames.answers...)
	c.mu.Unlock()
	c.frames.answers = c.frames.answers[:0]
	c.sendAnswers()
}

// sendAnswers sends the waiting control frames, unless a write is in progress.
// Every writer calls it after unlocking, so none stay behind.
func (c *Stream) sendAnswers() {
	for c.asked() && c.writing.TryLock() {
		c.mu.Lock()
		b := c.answers
		c.answers = nil
		c.mu.Unlock()
		if c.cfg.ControlTimeout > 0 {
			_ = c.SetWriteDeadline(time.Now().Add(c.cfg.ControlTimeout))
		}
		if !c.ended {
			_, _ = c.Conn.Write(b) // if it fails, so does reading
		}
		c.writing.Unlock()
	}
}

func (c *Stream) asked() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.answers) > 0
}

// Ping sends a WebSocket ping, which keeps a proxy from closing an idle connection. It may block.
func (c *Stream) Ping() {
	c.mu.Lock()
	c.answers = wsHeader(c.answers, wsPing, 0)
	c.mu.Unlock()
	c.sendAnswers()
}

// End sends the closing frame behind a goodbye, under the goodbye's write deadline.
func (c *Stream) End(why frame.Reason) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	if !c.ended {
		c.ended = true
		if _, err := c.Conn.Write(binary.BigEndian.AppendUint16(wsHeader(nil, wsClose, 2), closeCode(why))); err != nil {
			return err
		}
	}
	return c.CloseWrite()
}

// closeCode returns the status code that follows a goodbye.
func closeCode(why frame.Reason) uint16 {
	switch why {
	case frame.ReasonMove, frame.ReasonShutdown, frame.ReasonTimeout:
		return wsGoingAway
	case frame.ReasonProtocol, frame.ReasonVersion:
		return wsProtocolError
	case frame.ReasonDenied, frame.ReasonDuplicate, frame.ReasonSlow, frame.ReasonFlood:
		return wsPolicy
	case frame.ReasonBusy:
		return wsTryLater
	default:
		return wsNormal
	}
}

// CloseWrite ends the writing half of the connection below.
func (c *Stream) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// wsHeader appends the header of a whole message or control frame of a server.
func wsHeader(b []byte, opcode byte, length int) []byte {
	b = append(b, wsFinal|opcode)
	switch {
	case length < 126:
		return append(b, byte(length))
	case length < 1<<16:
		return binary.BigEndian.AppendUint16(append(b, 126), uint16(length))
	}
	return binary.BigEndian.AppendUint64(append(b, 127), uint64(length))
}

// Refuse ends a WebSocket that has just been opened. The caller then closes it.
func (c *Stream) Refuse(reason string) {
	b := binary.BigEndian.AppendUint16(wsHeader(nil, wsClose, 2+len(reason)), wsPolicy)
	_ = c.SetWriteDeadline(time.Now().Add(time.Second))
	if _, err := c.Conn.Write(append(b, reason...)); err == nil && c.CloseWrite() == nil {
		_ = c.SetReadDeadline(time.Now().Add(time.Second)) // drain, because a TCP reset could discard the reason
		_, _ = io.CopyN(io.Discard, c.Conn, 4<<10)
	}
}
