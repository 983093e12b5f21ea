// SPDX-License-Identifier: MIT

package gate

import (
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/poll"
)

// A tlsConn is a TLS connection that a poll.Pool can watch.
//
// Read passes poll.ErrNothing through crypto/tls, which keeps a partial record after a temporary error.
// Writes cannot be interrupted like that, and crypto/tls holds a lock during them that its Read
// needs for alerts and key updates. It therefore writes to memory, and tlsConn sends the records
// outside of that lock.
//
// Invariants: GT1 after the handshake, no call into crypto/tls waits for a client to read. GT2
// records reach the socket in the order of encryption, and none follows a failed write.
type tlsConn struct {
	*meteredConn // over a poll.Socket
	tls          *tls.Conn

	ready bool  // the handshake is complete
	reads uint8 // of plaintext and of records since the last poll.ErrNothing; owned by the reader

	arriving recordCursor // owned by the reader

	sending sync.Mutex // held from encryption until the socket has the records
	failed  error      // of a write to the socket; guarded by sending

	mu         sync.Mutex
	unsent     *[]byte // records, in a buffer of Gate.buffers; nil: none
	encrypting bool    // the holder of sending adds to unsent and will take it
}

const (
	// manyReads is the number of reads in one run after which another worker
	// must poll. manyFrames is not enough, because key updates, empty records
	// and fragments of handshake messages cost time without completing a frame.
	manyReads = 16
	// maxUnsentBytes bounds the answers to key updates, about 150, that wait for the next write.
	maxUnsentBytes = 4 << 10
	// recordHeaderBytes are the type, version and length of a record.
	recordHeaderBytes = 5
	// encryptBytes is how much of a long write is held as ciphertext at a time.
	encryptBytes = 64 << 10
)

var errKeyUpdates = errors.New("gate: too many TLS key updates")

// Read never writes to the socket. The answer to a key update precedes the next write, as RFC 8446,
// section 4.6.3, requires, and Close sends a fatal alert.
func (c *tlsConn) Read(p []byte) (int, error) {
	c.countRead()
	n, err := c.tls.Read(p)
	if err == poll.ErrNothing { //nolint:errorlint // crypto/tls does not wrap it
		c.reads = 0
	}
	return n, err
}

// countRead keeps a long run from delaying other connections.
func (c *tlsConn) countRead() {
	if c.reads++; c.reads%manyReads == 0 {
		c.g.readers.Cover()
	}
}

// Write returns when the socket has taken p, like that of a plain connection.
func (c *tlsConn) Write(p []byte) (int, error) {
	c.sending.Lock()
	defer c.sending.Unlock()
	for done := 0; done < len(p); done += encryptBytes {
		if err := c.encryptLocked(p[done:min(done+encryptBytes, len(p))]); err != nil {
			return done, err
		}
		if err := c.sendLocked(); err != nil {
			return done, err
		}
	}
	return len(p), nil
}

// tryWrite is transport.TryWrite, except that encryption cannot be undone: if the socket is full,
// the rest of the record precedes the next write. Until then tryWrite reports false.
func (c *tlsConn) tryWrite(p []byte) bool {
	if !c.sending.TryLock() {
		return false
	}
	defer c.sending.Unlock()
	c.mu.Lock()
	behind := c.unsent != nil
	c.mu.Unlock()
	if behind || c.encryptLocked(p) != nil {
		return false
	}
	c.trySendLocked()
	return true
}

// CloseWrite sends close_notify, under the write deadline.
func (c *tlsConn) CloseWrite() error {
	c.sending.Lock()
	defer c.sending.Unlock()
	if err := c.tls.CloseWrite(); err != nil {
		return err
	}
	return c.sendLocked()
}

// Close sends a pending alert and close_notify if that needs no waiting.
func (c *tlsConn) Close() error {
	if c.sending.TryLock() {
		_ = c.tls.CloseWrite() // the connection ends anyway
		c.trySendLocked()
		c.sending.Unlock()
	}
	return c.meteredConn.Close()
}

// encryptLocked adds p to the unsent records. The caller holds sending, and sends them next.
func (c *tlsConn) encryptLocked(p []byte) error {
	if c.failed != nil {
		return c.failed
	}
	c.mu.Lock()
	c.encrypting = true
	c.mu.Unlock()
	_, err := c.tls.Write(p)
	if err != nil {
		c.trySendLocked() // the alert that caused it
	}
	return err
}

// sendLocked writes the unsent records, and waits for the socket if necessary.
func (c *tlsConn) sendLocked() error {
	c.mu.Lock()
	records := c.unsent
	c.unsent, c.encrypting = nil, false
	c.mu.Unlock()
	if records != nil && c.failed == nil {
		_, c.failed = c.meteredConn.Write(*records)
		c.recycle(records)
	}
	return c.failed
}

// trySendLocked writes as much of the unsent records as the socket takes at once.
func (c *tlsConn) trySendLocked() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.encrypting = false
	if c.unsent == nil || c.failed != nil {
		return
	}
	records := *c.unsent
	if n := c.Conn.(poll.Socket).TryWrite(records); n < len(records) {
		*c.unsent = records[:copy(records, records[n:])]
		return
	}
	c.recycle(c.unsent)
	c.unsent = nil
}

func (c *tlsConn) recycle(buf *[]byte) {
	if cap(*buf) <= 2*writeBatchBytes {
		c.g.buffers.Put(buf)
	}
}

// tlsWire is a tlsConn as crypto/tls sees it: the connection that carries the records.
type tlsWire tlsConn

func (w *tlsWire) Read(p []byte) (int, error) {
	(*tlsConn)(w).countRead()
	n, err := w.meteredConn.Read(p)
	w.arriving.advance(p[:n])
	return n, err
}

// Write collects records (GT1). Only the handshake writes to the socket directly.
func (w *tlsWire) Write(p []byte) (int, error) {
	if !w.ready {
		return w.meteredConn.Write(p)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.unsent == nil {
		if w.unsent, _ = w.g.buffers.Get().(*[]byte); w.unsent == nil {
			w.unsent = new([]byte)
		}
		*w.unsent = (*w.unsent)[:0]
	}
	if !w.encrypting && len(*w.unsent) > maxUnsentBytes {
		return 0, errKeyUpdates // crypto/tls keeps the old keys, so the next record ends the connection
	}
	*w.unsent = append(*w.unsent, p...)
	return len(p), nil
}

// SetWriteDeadline ignores crypto/tls, which lets the deadline expire once it has written
// close_notify. That record is still unsent then.
func (*tlsWire) SetWriteDeadline(time.Time) error { return nil }

// A recordCursor follows the record boundaries in a TLS stream. crypto/tls does not report that it
// holds a part of a record.
type recordCursor struct {
	header uint8  // bytes of the header that have arrived
	left   uint16 // bytes of the body that have not; during the header, its last two bytes
}

// partial reports whether a record has begun and is incomplete.
func (r *recordCursor) partial() bool { return r.header > 0 }

func (r *recordCursor) advance(p []byte) {
	for len(p) > 0 {
		if r.header < recordHeaderBytes {
			r.header, r.left, p = r.header+1, r.left<<8|uint16(p[0]), p[1:]
		} else {
			n := min(len(p), int(r.left))
			r.left, p = r.left-uint16(n), p[n:]
		}
		if r.header == recordHeaderBytes && r.left == 0 {
			r.header = 0
		}
	}
}

// recordsOf returns the cursor of the TLS connection below t, or nil.
func recordsOf(t transport) *recordCursor {
	var conn net.Conn
	switch c := t.(type) {
	case *streamConn:
		conn = c.Conn
	case *wsConn:
		conn = c.Conn
	}
	if c, ok := conn.(*tlsConn); ok {
		return &c.arriving
	}
	return nil
}
