// SPDX-License-Identifier: MIT

package transport

import (
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
)

// recordConn lies between TLS and a TCP socket. On a lane it collects the records that TLS writes. A segment then
// takes one system call instead of one for each 16 KiB, and a sender can encrypt without blocking on the socket.
// Until collect is called, and so for handshakes and streams, it passes each write on.
type recordConn struct {
	net.Conn
	raw        *rawWriter
	pool       *bufferPool
	collecting atomic.Bool

	mu      sync.Mutex // TLS also writes on the reader's goroutine, for example an alert
	records []byte

	// Only the goroutine that has the right to write (T3) uses these fields.
	small  []byte // the buffer for short writes
	sealed []byte // the records of the segment in progress, or nil
	sent   int    // bytes of sealed
}

// A TLS 1.3 record is a header that ends with the length of the rest, the data, a type byte and a tag.
const (
	recordHeadBytes = 5
	recordTailBytes = 1 + 16
	minRecordBytes  = 1 << 10 // TLS fills each record but the last with at least this much data
)

// belowTLS returns the connection on which TLS is to run. nc is sock, or a wrapper that leaves its writes alone.
func (e *Endpoint) belowTLS(nc, sock net.Conn) net.Conn {
	if raw := newRawWriter(sock); raw != nil {
		return &recordConn{Conn: nc, raw: raw, pool: &e.buffers}
	}
	return nc
}

// collect makes all later records wait for flush.
func (r *recordConn) collect() {
	r.small = make([]byte, 0, maxUnpooledBytes)
	r.collecting.Store(true)
}

func (r *recordConn) Write(b []byte) (int, error) {
	if !r.collecting.Load() {
		return r.Conn.Write(b)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.records = append(r.records, b...)
	return len(b), nil
}

// seal encrypts b with secure, the TLS connection above r. It does not block.
func (r *recordConn) seal(secure net.Conn, b []byte) error {
	buf := r.small
	if need := len(b) + (len(b)/minRecordBytes+1)*(recordHeadBytes+recordTailBytes); need > cap(buf) {
		buf = r.pool.get(need)
	}
	r.mu.Lock()
	r.records = append(buf, r.records...)
	r.mu.Unlock()
	_, err := secure.Write(b)
	r.mu.Lock()
	r.sealed, r.sent, r.records = r.records, 0, nil
	r.mu.Unlock()
	return err
}

// flush writes the rest of the sealed records or, without wait, as much as the socket takes at once. It reports
// whether all are written.
func (r *recordConn) flush(wait bool) (isDone bool, err error) {
	var n int
	if wait {
		n, err = r.Conn.Write(r.sealed[r.sent:])
	} else {
		n, err = r.raw.tryWrite(r.sealed[r.sent:])
	}
	r.sent += n
	if r.sent < len(r.sealed) {
		return false, err
	}
	r.pool.put(r.sealed)
	r.sealed = nil
	return true, err
}

// readable returns how many bytes of data the peer can decrypt from the records that were sent. A record of TLS's own
// counts as data. The result can therefore be too large, but never too small, which would repeat a frame (T2).
func (r *recordConn) readable() (n int) {
	for rest := r.sealed[:r.sent]; len(rest) >= recordHeadBytes; {
		size := int(binary.BigEndian.Uint16(rest[recordHeadBytes-2:]))
		if len(rest) < recordHeadBytes+size {
			break
		}
		n, rest = n+size-recordTailBytes, rest[recordHeadBytes+size:]
	}
	return n
}
