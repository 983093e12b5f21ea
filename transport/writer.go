// SPDX-License-Identifier: MIT

package transport

import (
	"fmt"
	"runtime"
	"time"
)

// runWrite is the writer goroutine. It writes the lane's queue whenever it is woken.
func (c *conn) runWrite() {
	l := c.lane
	defer l.ep.wg.Done()
	if !c.writeFirst() {
		return
	}
	pause := time.NewTimer(floodPause)
	defer pause.Stop()
	for {
		select {
		case <-c.wake:
		case <-pause.C:
			c.endFlood()
		case <-c.delay.C:
			c.endDelay()
		case <-c.dead:
			c.releaseWrite()
			return
		}
		l.mu.Lock()
		burst := l.burst
		l.mu.Unlock()
		if burst {
			// Let the goroutines that are about to send do so first: their
			// frames leave in the same system call.
			runtime.Gosched()
		}
		if !c.writeQueue() {
			return
		}
		if l.flooded() {
			pause.Reset(floodPause)
		}
	}
}

// writeFirst writes c.pre and marks the connection ready for frames. It returns false on failure.
func (c *conn) writeFirst() bool {
	l := c.lane
	if c.pre != nil {
		if _, err := c.nc.Write(c.pre); err != nil {
			c.fail(fmt.Errorf("%w: %w", ErrConnLost, err))
			return false
		}
	}
	l.mu.Lock()
	c.ready = true
	if r, ok := c.sock.(*recordConn); ok && l.conn == c {
		r.collect()
		c.records, c.raw = r, r.raw
	}
	if l.conn == c && !l.writing && !l.q.empty() {
		l.wakeLocked(c)
	}
	l.mu.Unlock()
	return true
}

// write writes b from the offset at, which is 0 unless it continues a call that was not done. Without wait, it
// writes only what the socket takes at once. n is the offset up to which the peer can receive b. The caller has the
// right to write (T3).
func (c *conn) write(b []byte, at int, wait bool) (n int, isDone bool, err error) {
	r := c.records
	if r == nil {
		if wait {
			n, err = c.nc.Write(b[at:])
		} else {
			n, err = c.raw.tryWrite(b[at:])
		}
		return at + n, at+n == len(b), err
	}
	if r.sealed == nil {
		if err := r.seal(c.nc, b); err != nil {
			return 0, false, err
		}
	}
	if isDone, err = r.flush(wait); isDone {
		return len(b), true, err
	}
	return min(r.readable(), len(b)), false, err
}

// writeLast writes b, and ends this direction of the connection. The caller has the right to write (T3).
func (c *conn) writeLast(b []byte) {
	if _, _, err := c.write(b, 0, true); err != nil {
		return
	}
	if c.records != nil {
		c.records.collecting.Store(false)
	}
	if cw, ok := c.nc.(interface{ CloseWrite() error }); ok {
		_ = cw.CloseWrite()
	}
}

// releaseWrite releases the right to write if the writer holds it, and requeues a partly written
// segment.
func (c *conn) releaseWrite() {
	l := c.lane
	l.mu.Lock()
	if !c.holdsWrite {
		l.mu.Unlock()
		return
	}
	c.holdsWrite = false
	if c.unfinished != nil {
		l.q.finish(c.unfinished, c.unfinishedAt)
		c.unfinished = nil
	}
	l.releaseAndUnlock()
}

// writeQueue writes the queue if the writer holds the right to write. During a flood it leaves a
// partial segment queued. It returns false if the connection has ended.
func (c *conn) writeQueue() bool {
	l := c.lane
	total, left := 0, 0 // left is the largest backlog after a write, in bytes
	l.mu.Lock()
	if !c.holdsWrite {
		l.mu.Unlock()
		return true
	}
	for {
		if l.conn != c && c.unfinished == nil { // a close frame must not follow a part of a segment
			l.mu.Unlock()
			c.releaseWrite()
			return false
		}
		if c.ping {
			c.ping = false
			l.mu.Unlock()
			if _, _, err := c.write(pingFrame, 0, true); err != nil {
				c.fail(fmt.Errorf("%w: %w", ErrConnLost, err))
			}
			c.writes.Add(1)
			l.mu.Lock()
			continue
		}
		seg, at := c.unfinished, c.unfinishedAt
		c.unfinished, c.unfinishedAt = nil, 0
		if seg == nil {
			l.flood.on = c.raw != nil && left >= floodBytes && !l.flood.urgent
			if l.awaitsFullSegment() {
				break
			}
			seg = l.q.next()
		}
		if seg == nil {
			l.flood = flood{}
			break
		}
		frames, queued := seg.frames, l.q.count
		total += frames
		l.mu.Unlock()
		n, _, err := c.write(seg.b, at, true)
		c.writes.Add(1)
		l.ep.cfg.Metrics.Wrote(l.id, frames, n-at, queued-frames)
		if err != nil {
			c.fail(fmt.Errorf("%w: %w", ErrConnLost, err))
		}
		l.mu.Lock()
		l.q.finish(seg, n)
		left = max(left, l.q.bytes)
		l.signalSpaceLocked()
	}
	c.holdsWrite = false
	if total > 1 {
		l.singles = 0
	} else if l.singles++; l.singles >= burstEnd {
		l.burst = false
	}
	l.releaseAndUnlock()
	return true
}
