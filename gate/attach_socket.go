// SPDX-License-Identifier: MIT

// The connection below an attachedConn. It can be of any library, whose Close may wait for the client, as those of
// TLS and WebSocket do. A stopping gate does not wait that long.

package gate

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
)

// closeTime is how long the gate waits for the Close of a connection. A slower Close continues on its own goroutine.
const closeTime = 100 * time.Millisecond

// A signal is an event that occurs once.
type signal struct {
	done <-chan struct{}
	set  func()
}

func newSignal() signal {
	done := make(chan struct{})
	return signal{done, sync.OnceFunc(func() { close(done) })}
}

func (s signal) waitFor(limit time.Duration) {
	if limit <= 0 {
		return
	}
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-s.done:
	case <-timer.C:
	}
}

// closeSoon closes conn, and waits for that at most closeTime.
func closeSoon(conn io.Closer) {
	closed := newSignal()
	go func() {
		defer closed.set()
		_ = conn.Close()
	}()
	closed.waitFor(closeTime)
}

// open makes conn the connection of c. conn is already metered if it is from AttachListener.
func (c *attachedConn) open(conn net.Conn) {
	g, accepted := c.link.g, meterOf(conn)
	if accepted != nil && c.framing.Receive == nil {
		c.Conn = conn
		return
	}
	if accepted != nil {
		accepted.anyRate = true // the meter of the pipe counts the frames
	}
	if c.framing.Receive != nil {
		near, far := net.Pipe()
		conn = &receivedConn{Conn: conn, frames: near}
		go func() { // Receive fails after Close
			defer far.Close()
			_ = c.pump(far) // the reader sees the end of the pipe
		}()
	}
	metered := g.meter(conn)
	metered.preface.checked = true
	if accepted != nil {
		metered.release() // the connection counts once
		metered.slot = accepted.slot
	}
	c.Conn = metered
}

// Read implements transport. It also notes when the reader has caught up with the client; see arrival.
func (c *attachedConn) Read(p []byte) (int, error) {
	var begun time.Time
	if !c.pausedSince.IsZero() {
		begun = time.Now()
	}
	n, err := c.streamConn.Read(p)
	isEmpty := err == poll.ErrNothing //nolint:errorlint // never wrapped, and on the hot path
	if !begun.IsZero() && (isEmpty || time.Since(begun) >= emptyAfter) {
		c.pausedSince = time.Time{}
	}
	if err != nil && !isEmpty && isTimeout(err) {
		err = os.ErrDeadlineExceeded // kcp-go has its own error
	}
	return n, err
}

func isTimeout(err error) bool {
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout()
}

// End implements transport. It does not block.
func (c *attachedConn) End(why frame.Reason) error {
	go func() {
		defer c.written.set()
		_ = c.streamConn.End(why) // Close follows in any case
	}()
	return nil
}

// Close implements transport. It does not block; see awaitClose.
func (c *attachedConn) Close() error {
	if c.isClosing.Swap(true) {
		return nil
	}
	c.written.set()
	go func() {
		defer c.closed.set()
		_ = c.Conn.Close()
	}()
	return nil
}

func (c *attachedConn) awaitClose() { c.closed.waitFor(closeTime) }

// pump passes the results of Framing.Receive to a receivedConn. Without Framing.Size, each gets its length as a prefix.
func (c *attachedConn) pump(to io.Writer) (err error) {
	defer c.recoverFraming(&err)
	for {
		received, err := c.framing.Receive()
		if err != nil {
			return err
		}
		if c.framing.Size == nil {
			header := binary.BigEndian.AppendUint32(make([]byte, 0, frame.HeaderBytes+len(received)), uint32(len(received)))
			received = append(header, received...)
		}
		if _, err := to.Write(received); err != nil {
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
