// SPDX-License-Identifier: MIT

package transport

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"
)

// conn is one established connection of a lane. It has a reader goroutine and a writer goroutine.
type conn struct {
	lane     *lane
	nc       net.Conn    // TLS or plain
	sock     net.Conn    // the socket below TLS; equal to nc without TLS
	raw      *rawWriter  // nil if inline writes are not possible
	records  *recordConn // nil without TLS on a TCP socket, and until ready
	peer     Peer
	id       nonce
	notAfter time.Time // see expiryOf
	since    time.Time
	pre      []byte // written before any frame

	wake     chan struct{}
	delay    *time.Timer   // wakes the writer after Config.BatchDelay
	dead     chan struct{} // closed by fail, after err is set
	readDone chan struct{} // closed when the reader has delivered its last event (T4)

	// Guarded by lane.mu.
	err          error
	ready        bool     // pre is written
	holdsWrite   bool     // the writer holds the right to write (T3)
	ping         bool     // the writer should send a ping
	unfinished   *segment // partly written by a sender; the writer completes it
	unfinishedAt int

	delayed bool // delay is running

	tooLarge      [][]byte // dropped at install, for the reader to report
	reads, writes atomic.Uint64
	refused       atomic.Bool // set by Link.Refuse; the reader then closes the connection

	// Owned by the maintenance goroutine.
	seenReads, seenWrites uint64
	readAt, wroteAt       time.Time
}

const (
	// readBufferBytes is the size of a connection's read buffer, and so the limit of one read. It
	// must hold a whole physical frame.
	readBufferBytes = 64 << 10

	// lingerTime is how long a closing connection waits for the peer to read the reason.
	lingerTime = 500 * time.Millisecond
)

var pingFrame = appendPhysical(nil, kindPing, nil)

func newConn(l *lane, nc net.Conn, peer Peer, id nonce) *conn {
	c := &conn{
		lane: l, nc: nc, sock: nc, peer: peer, id: id, since: time.Now(),
		wake: make(chan struct{}, 1), dead: make(chan struct{}), readDone: make(chan struct{}),
		delay: time.NewTimer(maxBatchDelay),
	}
	c.delay.Stop()
	if t, ok := nc.(*tls.Conn); ok {
		c.sock = t.NetConn()
		c.notAfter = l.ep.expiryOf(nc)
	} else {
		c.raw = newRawWriter(nc)
	}
	return c
}

// fail closes the connection immediately. Only the first reason is recorded.
func (c *conn) fail(err error) {
	l := c.lane
	l.mu.Lock()
	c.failLocked(err)
	l.mu.Unlock()
	_ = c.sock.Close()
}

func (c *conn) failLocked(err error) {
	if c.err == nil {
		c.err = c.wrap(err)
	}
	if !c.isDead() {
		close(c.dead)
	}
	c.detachLocked()
}

func (c *conn) isDead() bool {
	select {
	case <-c.dead:
		return true
	default:
		return false
	}
}

// detachLocked takes the connection out of its lane.
func (c *conn) detachLocked() {
	l := c.lane
	if l.conn == c {
		l.conn = nil
		l.gone = c.id
		l.downSince = time.Now()
		l.lastErr = c.err
		l.wakeWaitersLocked()
		// A connection that ends soon after it came up must not be redialed in
		// a tight loop.
		cfg := &l.ep.cfg
		if l.downSince.Sub(c.since) > cfg.BackoffMax {
			l.shortLived = 0
		} else {
			l.shortLived++
		}
	}
}

func (c *conn) wrap(err error) error {
	if _, ok := errors.AsType[*ConnError](err); ok {
		return err
	}
	return &ConnError{NodeID: c.peer.NodeID, Addr: c.peer.Addr, Lane: c.lane.id, Err: err}
}

// closeWithReason sends the reason to the peer in a close frame, and ends the connection. It blocks for at
// most about lingerTime. The reader closes the socket.
func (c *conn) closeWithReason(reason error) {
	l := c.lane
	deadline := time.Now().Add(lingerTime)
	l.mu.Lock()
	if c.err != nil {
		l.mu.Unlock()
		return
	}
	c.err = c.wrap(reason)
	c.detachLocked()
	_ = c.nc.SetDeadline(deadline)
	for l.writing {
		l.idle.Wait()
	}
	l.writing = true
	l.mu.Unlock()
	if !c.isDead() { // otherwise the last write may have ended inside a frame
		c.writeLast(appendClose(nil, reason))
	}
	l.mu.Lock()
	c.failLocked(reason)
	l.releaseAndUnlock()
}

// tick pings an idle connection. It closes the connection if nothing arrives, a write is stuck, a
// certificate has expired, or the connection uses a relay that is no longer needed.
func (c *conn) tick(now time.Time) {
	cfg := &c.lane.ep.cfg
	l := c.lane
	l.mu.Lock()
	handling := l.corked // time spent in the handler does not count as idle
	l.mu.Unlock()
	if r := c.reads.Load(); r != c.seenReads || handling || c.readAt.IsZero() {
		c.seenReads, c.readAt = r, now
	}
	if w := c.writes.Load(); w != c.seenWrites || c.wroteAt.IsZero() {
		c.seenWrites, c.wroteAt = w, now
	}
	switch {
	case now.Sub(c.readAt) >= cfg.IdleTimeout:
		c.fail(fmt.Errorf("%w for %v", ErrIdle, cfg.IdleTimeout))
		return
	case l.ep.expired(c.notAfter, now):
		if l.ep.spawn() {
			go func() {
				defer l.ep.wg.Done()
				c.closeWithReason(ErrCertExpired)
			}()
		}
		return
	case c.detoured() && l.ep.spawn():
		go func() {
			defer l.ep.wg.Done()
			c.closeWithReason(errDirect)
		}()
		return
	}
	l.mu.Lock()
	stuck := l.writing && l.conn == c && now.Sub(c.wroteAt) >= cfg.WriteTimeout
	if !l.writing && l.conn == c && c.ready && now.Sub(c.wroteAt) >= cfg.PingEvery {
		c.ping = true
		l.wakeLocked(c)
	}
	l.mu.Unlock()
	if stuck {
		c.fail(fmt.Errorf("%w for %v", ErrStalled, cfg.WriteTimeout))
	}
}
