// SPDX-License-Identifier: MIT

// A lane sends the frames of one connection with few system calls and goroutine switches.
//
// A sender queues its frame under lane.mu. Then kickAndUnlock chooses which goroutine writes:
//
//   - If a write is in progress, that goroutine writes the frame or wakes the writer afterward.
//   - If the reader is handling a batch (corked), it flushes the responses together at the end.
//   - During a flood, the sender that fills a segment writes it; see flood.
//   - With Meta.Now, the sender writes inline, unless many goroutines are sending (burst).
//   - Otherwise the connection's writer goroutine is woken, possibly after Config.BatchDelay.
//
// Inline writes never block, and need a TCP socket (conn.raw). The writer completes a partial
// write. When a connection fails, unwritten frames stay queued for the next one. They are dropped
// and reported if the lane is closed or stays down for Config.UnreachableAfter.

package transport

import (
	"context"
	"encoding"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
)

// lane holds one bidirectional connection of a link, its send queue and its dialing state.
//
// Invariants (T1 and T2 are in queue.go):
//
//	T3  At most one goroutine writes: the one that set writing. It may pass this
//	    right to the writer goroutine of a connection (conn.holdsWrite).
//	T4  At most one reader delivers frames. The reader of a new connection waits for
//	    the previous connection's reader, even if that belongs to an earlier link.
//	T5  Both ends agree on which connection is the current one; see accept.
type lane struct {
	link *link
	id   Lane
	ep   *Endpoint

	mu      sync.Mutex // guards everything below
	idle    sync.Cond  // signalled when writing turns off
	q       outQueue
	conn    *conn // nil unless up
	last    *conn // the newest connection, up or not
	writing bool  // T3
	corked  bool  // the reader is handling a batch and will flush after it
	burst   bool  // many frames recently: let the writer goroutine batch them
	singles int   // consecutive wake-ups of the writer that found at most one frame
	flood   flood
	space   chan struct{}

	used        bool  // something was sent: keep a connection
	closed      error // why the lane was closed; never reset
	unreachable error // sends fail until a connection is up
	lastErr     error // why the last dial failed
	downSince   time.Time
	shortLived  int   // connections in a row, which delay the next dial
	maxFrame    int   // the smaller of both ends' limits
	full        error // the preallocated ErrBackpressure error
	dialing     bool  // runDial is running
	confirming  bool  // our dial has sent its confirm and waits for the decision
	gone        nonce // the last connection lost or given up

	delivering sync.Mutex // serializes late deliveries of an Interceptor
}

// burstEnd is the value of lane.singles that ends a burst, so that senders write inline again.
const burstEnd = 16

// burstFrames is how many frames in one read begin a burst. The replies to such a batch, or the
// next calls of the callers that it wakes, would otherwise take one system call each.
const burstFrames = 4

func newLane(l *link, id Lane) *lane {
	ln := &lane{link: l, id: id, ep: l.ep}
	ln.idle.L = &ln.mu
	ln.q.maxBytes, ln.q.maxFrames = l.ep.cfg.QueueBytes, l.ep.cfg.QueueFrames
	ln.q.pool, ln.q.buffers = &l.ep.segments, &l.ep.buffers
	ln.maxFrame = l.ep.cfg.MaxFrameBytes
	ln.full = &SendError{NodeID: l.Peer().NodeID, Lane: id, Err: ErrBackpressure}
	return ln
}

func (l *lane) send(how sendqueue.Options, m Meta, frame []byte) error {
	l.mu.Lock()
	if err := l.refuseLocked(how.Class, len(frame)); err != nil {
		l.mu.Unlock()
		return err
	}
	if m.Over != nil && m.Over.Load() {
		l.mu.Unlock()
		return ErrOver
	}
	l.q.push(how, m.Key, frame)
	l.kickAndUnlock(m.Now)
	return nil
}

func (l *lane) sendAppend(m Meta, a encoding.BinaryAppender) error {
	l.mu.Lock()
	err := l.refuseLocked(sendqueue.OneWay, 0)
	if err == nil && m.Over != nil && m.Over.Load() {
		err = ErrOver
	}
	if err == nil {
		err = l.pushAppendLocked(m.Key, a)
	}
	if err != nil {
		l.mu.Unlock()
		return err
	}
	l.kickAndUnlock(m.Now)
	return nil
}

// pushAppendLocked queues the frame that a encodes. If a panics, it unlocks l.mu.
func (l *lane) pushAppendLocked(key uint64, a encoding.BinaryAppender) error {
	returned := false
	defer func() {
		if !returned {
			l.mu.Unlock()
		}
	}()
	err := l.q.pushAppend(key, a, func(n int) error { return l.refuseLocked(sendqueue.OneWay, n) })
	returned = true
	return err
}

// refuseLocked returns why a frame of n bytes cannot be accepted now, or nil if it can.
func (l *lane) refuseLocked(class sendqueue.Class, n int) error {
	switch {
	case l.closed != nil:
		return l.sendError(ErrClosed, l.closed)
	case n > l.maxFrame:
		return l.sendError(ErrFrameTooLarge, nil)
	case l.unreachable != nil:
		l.used = true
		return l.sendError(ErrPeerUnreachable, l.unreachable)
	case !l.q.room(class, n):
		l.ep.cfg.Metrics.Dropped(l.id, 1, ErrBackpressure)
		return l.full
	}
	return nil
}

func (l *lane) sendError(sentinel, cause error) error {
	if errors.Is(cause, sentinel) && errors.Is(sentinel, cause) {
		cause = nil
	}
	// Sends on a closed link do not count as drops.
	if sentinel != ErrClosed { //nolint:errorlint // one of our sentinels as it is
		l.ep.cfg.Metrics.Dropped(l.id, 1, sentinel)
	}
	return &SendError{NodeID: l.link.Peer().NodeID, Lane: l.id, Err: sentinel, Cause: cause}
}

// kickAndUnlock arranges for the queue to be written; see the top of this file. now is Meta.Now.
func (l *lane) kickAndUnlock(now bool) {
	l.used = true
	c := l.conn
	if now {
		l.flood = flood{urgent: l.writing}
	}
	switch {
	case c == nil:
		l.startDialLocked()
		l.mu.Unlock()
	case l.writing || !c.ready || (l.corked && l.q.bytes < segmentBytes):
		l.mu.Unlock()
	case l.flood.on:
		l.joinFloodAndUnlock(c)
	case now && !l.burst && c.raw != nil:
		l.writeInlineAndUnlock(c)
	case !now && l.delayLocked(c):
		l.mu.Unlock()
	default:
		l.wakeLocked(c)
		l.mu.Unlock()
	}
}

// wakeLocked hands the right to write to c's writer.
func (l *lane) wakeLocked(c *conn) {
	l.writing, c.holdsWrite = true, true
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// writeInlineAndUnlock makes one non-blocking write on the calling goroutine. It leaves to the
// writer the bytes that the kernel does not accept, and the frames queued in the meantime.
func (l *lane) writeInlineAndUnlock(c *conn) {
	seg := l.q.next()
	if seg == nil {
		l.mu.Unlock()
		return
	}
	l.writing = true
	l.mu.Unlock()
	frames := seg.frames
	n, isDone, err := c.write(seg.b, 0, false)
	c.writes.Add(1)
	if err != nil {
		c.fail(fmt.Errorf("%w: %w", ErrConnLost, err))
	}
	l.mu.Lock()
	if !isDone && !c.isDead() {
		c.unfinished, c.unfinishedAt = seg, n
		l.wakeLocked(c)
		l.mu.Unlock()
		return
	}
	l.q.finish(seg, n)
	if !l.q.empty() && l.conn == c && !l.awaitsFullSegment() {
		// Frames were queued during the write: let the writer batch from now on.
		l.burst, l.singles = true, 0
		l.wakeLocked(c)
		l.mu.Unlock()
		return
	}
	queued := l.q.count
	l.releaseAndUnlock()
	l.ep.cfg.Metrics.Wrote(l.id, frames, n, queued)
}

// releaseAndUnlock gives up the right to write.
func (l *lane) releaseAndUnlock() {
	l.writing = false
	l.idle.Broadcast()
	l.signalSpaceLocked()
	var drops [][]byte
	var why error
	if l.closed != nil && l.conn == nil {
		drops, why = l.drainLocked(), l.closed
	} else if l.unreachable != nil {
		drops, why = l.drainLocked(), l.unreachable
	} else if c := l.conn; c != nil && c.ready && !l.q.empty() && !l.awaitsFullSegment() {
		l.wakeLocked(c)
	}
	l.mu.Unlock()
	l.report(drops, why)
}

func (l *lane) signalSpaceLocked() {
	if l.space != nil && l.q.bytes*2 <= l.q.maxBytes && l.q.count*2 <= l.q.maxFrames {
		l.wakeWaitersLocked()
	}
}

func (l *lane) wakeWaitersLocked() {
	if l.space != nil {
		close(l.space)
		l.space = nil
	}
}

// waitUntil blocks until done, which is called with the lock held, is true.
func (l *lane) waitUntil(ctx context.Context, done func() bool) error {
	for {
		l.mu.Lock()
		if done() {
			l.mu.Unlock()
			return nil
		}
		if l.space == nil {
			l.space = make(chan struct{})
		}
		space := l.space
		l.mu.Unlock()
		select {
		case <-space:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (l *lane) wait(ctx context.Context) error {
	var closed error
	err := l.waitUntil(ctx, func() bool {
		if l.closed != nil {
			closed = l.sendError(ErrClosed, l.closed)
			return true
		}
		return l.q.bytes*2 <= l.q.maxBytes && l.q.count*2 <= l.q.maxFrames
	})
	if err == nil {
		err = closed
	}
	return err
}

// cork holds frames back while the reader handles a batch.
func (l *lane) cork() {
	l.mu.Lock()
	l.corked = true
	l.mu.Unlock()
}

// uncork flushes the frames that were queued while the reader handled a batch. frames and bytes are
// the size of that batch. The reader writes inline if the connection supports it, and more input is unlikely to wait.
func (l *lane) uncork(c *conn, frames, bytes int) {
	l.mu.Lock()
	l.corked = false
	if frames >= burstFrames {
		l.burst, l.singles = true, 0
	}
	switch {
	case l.conn == nil || l.writing || l.q.empty() || !l.conn.ready:
		l.mu.Unlock()
	case l.conn == c && c.raw != nil && bytes < floodBytes:
		l.writeInlineAndUnlock(c)
	default:
		l.wakeLocked(l.conn)
		l.mu.Unlock()
	}
}

func (l *lane) drainLocked() (drops [][]byte) {
	l.q.drain(func(frame []byte) { drops = append(drops, append([]byte(nil), frame...)) })
	return drops
}

// report tells the handler about frames that will not be sent.
func (l *lane) report(drops [][]byte, reason error) {
	if len(drops) == 0 {
		return
	}
	l.ep.cfg.Metrics.Dropped(l.id, len(drops), reason)
	h := l.ep.handlerOrNil()
	for _, frame := range drops {
		if h != nil {
			h.HandleDrop(l.link, l.id, frame, reason)
		}
	}
}

// giveUp makes sends fail and drops the queue until a connection is up.
func (l *lane) giveUp(why error) {
	l.mu.Lock()
	if l.conn != nil || l.closed != nil || l.unreachable != nil {
		l.mu.Unlock()
		return
	}
	l.unreachable = why
	drops := l.drainLocked()
	l.signalSpaceLocked()
	l.mu.Unlock()
	l.report(drops, why)
}

// close closes the lane permanently. The close frame is sent in the background.
func (l *lane) close(reason error) {
	l.mu.Lock()
	if l.closed != nil {
		l.mu.Unlock()
		return
	}
	l.closed = reason
	c := l.conn
	drops := l.drainLocked()
	l.wakeWaitersLocked()
	switch {
	case c == nil:
	case l.ep.spawn():
		go func() {
			defer l.ep.wg.Done()
			c.closeWithReason(reason)
		}()
	default:
		c.failLocked(reason)
		_ = c.sock.Close()
	}
	l.mu.Unlock()
	l.report(drops, reason)
}

// tick is called periodically by the maintenance goroutine.
func (l *lane) tick(now time.Time) {
	l.mu.Lock()
	c := l.conn
	queuing := l.used && l.closed == nil && l.unreachable == nil
	downTooLong := c == nil && !l.downSince.IsZero() && now.Sub(l.downSince) >= l.ep.cfg.UnreachableAfter
	why := l.lastErr
	l.mu.Unlock()
	if queuing && downTooLong {
		if why == nil {
			why = ErrConnLost
		}
		l.giveUp(why)
	}
	if c != nil {
		c.tick(now)
	}
}
