// SPDX-License-Identifier: MIT

// The connection to a server in this process.

package mq

import (
	"bytes"
	"net"
	"os"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// inProcess returns the option that connects a client to a server in this process.
func inProcess(s nats.InProcessConnProvider) nats.Option {
	return nats.InProcessServer(readingAhead{s})
}

type readingAhead struct{ server nats.InProcessConnProvider }

func (r readingAhead) InProcessConn() (net.Conn, error) {
	pipe, err := r.server.InProcessConn()
	if err != nil {
		return nil, err
	}
	c := &readAheadConn{Conn: pipe, changed: make(chan struct{}, 1)}
	c.filling.Go(c.fill)
	return c, nil
}

// readAheadConn receives the server's output also while the client does not read.
//
// The server's own connection is a net.Pipe, which has no buffer. A server that closes it first stops
// reading and writes its remaining output. The client holds its mutex while it writes, and needs that
// mutex to go on reading, so the two sides would block each other until the server's write deadline.
//
// The buffer has no limit: the client stops reading only for as long as one of its writes takes.
type readAheadConn struct {
	net.Conn
	filling sync.WaitGroup // fill ends when either side closes
	changed chan struct{}  // signaled when Read should check the buffer again

	mu       sync.Mutex
	buffer   bytes.Buffer
	err      error // returned once the buffer is empty
	deadline time.Time
}

const (
	readAheadChunk = 64 << 10
	// readAheadKept is the largest capacity that an empty buffer keeps.
	readAheadKept = 1 << 20
)

func (c *readAheadConn) fill() {
	chunk := make([]byte, readAheadChunk)
	for {
		n, err := c.Conn.Read(chunk)
		c.mu.Lock()
		c.buffer.Write(chunk[:n])
		c.err = err
		c.mu.Unlock()
		if c.wake(); err != nil {
			return
		}
	}
}

func (c *readAheadConn) wake() {
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// Read supports one caller at a time.
func (c *readAheadConn) Read(b []byte) (int, error) {
	for {
		c.mu.Lock()
		n, _ := c.buffer.Read(b) // its only error means that it is empty
		if c.buffer.Len() == 0 && c.buffer.Cap() > readAheadKept {
			c.buffer = bytes.Buffer{}
		}
		err, deadline := c.err, c.deadline
		c.mu.Unlock()
		switch {
		case n > 0 || len(b) == 0:
			return n, nil
		case err != nil:
			return 0, err
		case deadline.IsZero():
			<-c.changed
		case !time.Now().Before(deadline):
			return 0, os.ErrDeadlineExceeded
		default:
			select {
			case <-c.changed:
			case <-time.After(time.Until(deadline)):
			}
		}
	}
}

func (c *readAheadConn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

func (c *readAheadConn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	c.deadline = t
	c.mu.Unlock()
	c.wake()
	return nil
}

func (c *readAheadConn) Close() error {
	defer c.filling.Wait()
	return c.Conn.Close()
}
