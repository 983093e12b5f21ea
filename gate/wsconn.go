// SPDX-License-Identifier: MIT

package gate

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
	"github.com/troupe-go/troupe/gate/internal/quota"
)

// wsConn is a WebSocket as a transport: the payloads of its binary messages
// are one stream of bytes. Message boundaries carry no meaning.
type wsConn struct {
	net.Conn
	slot           *quota.Slot   // nil if the connection below has the slot
	client         net.Addr      // from X-Forwarded-For, or nil
	controlTimeout time.Duration // timeout for writing control frames
	frames         wsFrames
	linger         time.Duration // time for the client to read the closing frame
	early          []byte        // bytes that arrived with the handshake
	buffers        *sync.Pool    // *[]byte
	failed         error         // why nothing more can be decoded
	told           bool          // Read has returned failed

	writing sync.Mutex // held during each write
	ended   bool       // the closing frame is out: nothing may follow it. Guarded by writing
	splits  bool       // messages have at most wsMessageBytes. Guarded by writing
	mu      sync.Mutex // guards answers
	answers []byte     // control frames that wait to be sent
}

// Read reads into p and removes the WebSocket framing in place. After it has
// returned a decoding error, it returns raw bytes, so that the caller can drain
// the connection.
func (c *wsConn) Read(p []byte) (int, error) {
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
			noteFramed(c.Conn, n)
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
	if w := c.watchable(); w != nil {
		w.Wait() // block again, to drain the connection
	}
	if bye := (*goodbyeError)(nil); errors.As(c.failed, &bye) {
		c.answer()
	} else {
		c.finish()
	}
	return 0, c.failed
}

// finish sends the closing frame, and drains the connection until the client
// closes it. Closing with unread data would send a TCP reset, which can discard
// the frame.
func (c *wsConn) finish() {
	c.writing.Lock()
	c.mu.Lock()
	b := append(c.answers, c.frames.answers...)
	c.answers, c.frames.answers = nil, nil
	c.mu.Unlock()
	if c.controlTimeout > 0 {
		_ = c.SetWriteDeadline(time.Now().Add(c.controlTimeout))
	}
	var err error
	if !c.ended { // else this is the client's answer to End
		_, err = c.Conn.Write(b)
	}
	c.ended = true
	c.writing.Unlock()
	if err == nil && c.linger > 0 && c.CloseWrite() == nil {
		_ = c.SetReadDeadline(time.Now().Add(c.linger))
		_, _ = io.CopyN(io.Discard, c.Conn, 64<<10)
	}
}

// wsMessageBytes is the size of a split message. Browsers report only complete messages, so a long
// one on a narrow link would look like a dead connection.
const wsMessageBytes = 8 << 10

// splitMessages is for clients of frame.VersionMobile. Older ones get whole frames in each message.
func (c *wsConn) splitMessages() {
	c.writing.Lock()
	c.splits = true
	c.writing.Unlock()
	c.sendAnswers()
}

// Write sends p with one write.
func (c *wsConn) Write(p []byte) (int, error) {
	c.writing.Lock()
	if c.ended {
		c.writing.Unlock()
		return 0, net.ErrClosed
	}
	buf, _ := c.buffers.Get().(*[]byte)
	if buf == nil {
		buf = new([]byte)
	}
	b, rest := (*buf)[:0], p
	for ; c.splits && len(rest) > wsMessageBytes; rest = rest[wsMessageBytes:] {
		b = append(wsHeader(b, wsBinary, wsMessageBytes), rest[:wsMessageBytes]...)
	}
	b = append(wsHeader(b, wsBinary, len(rest)), rest...)
	_, err := c.Conn.Write(b)
	if *buf = b; cap(b) <= 2*writeBatchBytes {
		c.buffers.Put(buf)
	}
	c.writing.Unlock()
	c.sendAnswers()
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

func (c *wsConn) TryWrite(p []byte) bool {
	if !c.writing.TryLock() {
		return false
	}
	ok := !c.ended && tryWriteTo(c.Conn, append(wsHeader(make([]byte, 0, 64), wsBinary, len(p)), p...))
	c.writing.Unlock()
	c.sendAnswers()
	return ok
}

// answer sends the responses to the control frames that were read. It does not
// wait for a write in progress, whose writer sends them afterward.
func (c *wsConn) answer() {
	c.mu.Lock()
	c.answers = append(c.answers, c.frames.answers...)
	c.mu.Unlock()
	c.frames.answers = c.frames.answers[:0]
	c.sendAnswers()
}

// sendAnswers sends the waiting control frames, unless a write is in progress.
// Every writer calls it after unlocking, so none stay behind.
func (c *wsConn) sendAnswers() {
	for c.asked() && c.writing.TryLock() {
		c.mu.Lock()
		b := c.answers
		c.answers = nil
		c.mu.Unlock()
		if c.controlTimeout > 0 {
			_ = c.SetWriteDeadline(time.Now().Add(c.controlTimeout))
		}
		if !c.ended {
			_, _ = c.Conn.Write(b) // if it fails, so does reading
		}
		c.writing.Unlock()
	}
}

func (c *wsConn) asked() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.answers) > 0
}

// ping sends a WebSocket ping, which keeps a proxy from closing an idle connection. It may block.
func (c *wsConn) ping() {
	c.mu.Lock()
	c.answers = wsHeader(c.answers, wsPing, 0)
	c.mu.Unlock()
	c.sendAnswers()
}

// End sends the closing frame behind a goodbye, under the goodbye's write deadline.
func (c *wsConn) End(why frame.Reason) error {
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
func (c *wsConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// Close closes the connection and frees its slot.
func (c *wsConn) Close() error {
	c.slot.Leave()
	return c.Conn.Close()
}

// RemoteAddr returns the address of the client.
func (c *wsConn) RemoteAddr() net.Addr {
	if c.client != nil {
		return c.client
	}
	return c.Conn.RemoteAddr()
}

func (c *wsConn) Name() string { return transportWebSocket }

func (c *wsConn) watchable() poll.Socket {
	if len(c.early) > 0 {
		return nil
	}
	return watchable(c.Conn)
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
