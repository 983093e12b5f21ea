// SPDX-License-Identifier: MIT

package client

import (
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

var (
	errSilence        = errors.New("client: the gate is silent")
	errNetworkChanged = errors.New("client: the network has changed")
)

// Earlier silent connections no longer count when a connection has lasted calmAfter, or has needed no probe for fluentAfter.
const (
	calmAfter   = time.Minute
	fluentAfter = 5 * time.Second
)

// lateTimer is the least delay of a timer that indicates a paused process.
const lateTimer = 50 * time.Millisecond

// minTick is the least interval of a stream's pushes. Closer pushes count as one.
const minTick = 10 * time.Millisecond

// A watch pings, and detects a dead connection. While the client expects data, silence for half of
// Config.SilenceTimeout causes a ping. If the silence continues, or a heartbeat gets no answer, the
// client resumes. See "Dead connections" in gate/PROTOCOL.md.
type watch struct {
	c         *Client
	conn      stream
	heartbeat time.Duration
	welcomed  time.Duration

	// Owned by the reader.
	ticked time.Duration // when the last reliable push arrived

	// Written by the reader, without the lock.
	waiting   atomic.Int64 // when the reader began to wait for bytes
	streaming atomic.Bool  // pushes of a stream have arrived since the last probe
	slack     atomic.Int64 // delays the probe, so that a slow stream needs no ping between its pushes
	fast      atomic.Bool  // the timer is set for SilenceTimeout, not only for the heartbeat
	stopped   atomic.Bool

	// Guarded by c.mu.
	timer         *time.Timer
	since, probed time.Duration // when the client began to expect data; the last probe
	due           time.Duration // of the timer
	handshake     time.Duration // from the hello to the welcome; the round trip until the first pong
	beat, beatDue time.Duration // the unanswered heartbeat, or 0; when the client stops waiting for its answer
	graced        bool          // the last check was late and was repeated; this is allowed once, because a throttled process is always late
	cause         error
}

// Other values of watch.waiting.
const (
	notWaiting = -1 // the reader handles a frame
	probing    = -2 // the reader has received nothing since the last probe
)

func (c *Client) startWatchLocked(welcome *frame.Welcome) {
	w := &watch{c: c, conn: c.conn, heartbeat: c.heartbeat, welcomed: c.now()}
	w.handshake = w.welcomed - c.greeted
	w.ticked = w.welcomed - 2*c.cfg.SilenceTimeout
	if welcome.Resumed { // the first push may continue a stream
		w.ticked = w.welcomed - minTick
	}
	w.waiting.Store(notWaiting)
	w.timer = time.AfterFunc(w.heartbeat, w.check)
	c.watch, c.pinged = w, w.welcomed
}

// expectLocked notes that the gate should send something.
func (w *watch) expectLocked() {
	if limit := w.c.cfg.SilenceTimeout; limit > 0 && !w.fast.Swap(true) {
		w.since = w.c.now()
		w.due = min(w.since+limit/2, w.c.pinged+w.heartbeat)
		if w.beat != 0 {
			w.due = min(w.due, w.beatDue)
		}
		w.timer.Reset(w.due - w.since)
	}
}

// pushed notes a reliable push. One that follows another within SilenceTimeout is part of a stream.
func (w *watch) pushed() {
	if w.c.cfg.SilenceTimeout <= 0 {
		return
	}
	now := w.c.now()
	interval := now - w.ticked
	if interval < minTick {
		return
	}
	w.ticked = now
	if interval <= w.c.cfg.SilenceTimeout {
		w.slack.Store(int64(interval / 4))
		w.streams()
	}
}

// answered notes a pong. It moves the timer, so that an idle client wakes only once per heartbeat.
func (w *watch) answered(p frame.Pong) {
	c := w.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if w.beat != 0 && !w.fast.Load() {
		w.due = c.pinged + w.heartbeat
		w.timer.Reset(w.due - c.now())
	}
	w.beat = 0
	if p.Stamp != 0 {
		w.handshake = 0
	}
}

// streams notes a push after which more are likely.
func (w *watch) streams() {
	if w.streaming.Store(true); !w.fast.Load() {
		w.c.mu.Lock()
		defer w.c.mu.Unlock()
		w.expectLocked()
	}
}

func (w *watch) check() {
	c := w.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if w.stopped.Load() {
		return
	}
	now := c.now()
	next := c.pinged + w.heartbeat
	if now >= next {
		c.pingLocked()
		w.awaitAnswerLocked(now)
		next = now + w.heartbeat
	}
	if w.beat != 0 {
		next = min(next, w.checkHeartbeatLocked(now))
	}
	if w.fast.Load() && !w.stopped.Load() {
		next = min(next, w.checkSilenceLocked(now))
	}
	if !w.stopped.Load() {
		w.due = next
		w.timer.Reset(next - now)
	}
}

// awaitAnswerLocked notes a heartbeat. The wait covers the slowest recent round trip, because an idle radio
// takes time to wake up. It also covers a heartbeat since the last data, because a download on a slow link
// arrives in large TLS records.
func (w *watch) awaitAnswerLocked(now time.Duration) {
	c, heard := w.c, time.Duration(w.waiting.Load())
	waitsAlready := heard == probing || w.beat != 0 && heard <= w.beat
	if c.cfg.SilenceTimeout <= 0 || waitsAlready {
		return
	}
	w.calmLocked(now)
	wait := c.cfg.SilenceTimeout/2 + w.pongWaitLocked()
	if len(c.recent) > 0 {
		wait = max(wait, 2*slices.Max(c.recent))
	}
	w.beat, w.beatDue, w.graced = now, max(now+wait, heard+w.heartbeat), false
}

// checkHeartbeatLocked returns the time of the next check.
func (w *watch) checkHeartbeatLocked(now time.Duration) time.Duration {
	heard := time.Duration(w.waiting.Load())
	switch {
	case heard > w.beat, heard == notWaiting, heard == probing: // data has arrived, or a probe decides
		w.beat = 0
		return now + w.heartbeat
	case now < w.beatDue:
		return w.beatDue
	}
	return w.expireLocked(now)
}

// pongWaitLocked returns how long the answer to a probe may take.
func (w *watch) pongWaitLocked() time.Duration {
	c, roundTrip := w.c, w.handshake
	if len(c.recent) > 0 { // the fastest counts, because a pause or a large push delays single pongs
		roundTrip = max(roundTrip, slices.Min(c.recent))
	}
	wait := max(c.cfg.SilenceTimeout/2, 4*roundTrip)
	return min(wait<<min(c.silences, 8), 3*w.heartbeat)
}

// expireLocked gives the connection up. After a pause of the process the pong may still be unread, so it
// first returns the time of one more check.
func (w *watch) expireLocked(now time.Duration) time.Duration {
	grace := w.c.cfg.SilenceTimeout / 8
	if now-w.due > max(grace, lateTimer) && !w.graced {
		w.graced = true
		return now + grace
	}
	w.c.silences++
	w.giveUpLocked(errSilence)
	return now
}

// calmLocked forgets the earlier silent connections if this one has lasted.
func (w *watch) calmLocked(now time.Duration) {
	if now-w.welcomed > calmAfter || now-max(w.welcomed, w.probed) > fluentAfter {
		w.c.silences = 0
	}
}

// checkSilenceLocked returns the time of the next check.
func (w *watch) checkSilenceLocked(now time.Duration) time.Duration {
	c, half := w.c, w.c.cfg.SilenceTimeout/2
	heard, wait := time.Duration(w.waiting.Load()), w.pongWaitLocked()
	unanswered := heard == probing && now >= w.probed+wait
	if unanswered || c.laneStatusLocked().Stalled > 2*half+wait {
		return w.expireLocked(now)
	}
	w.graced = false
	if heard == probing {
		return min(w.probed+wait, now+half)
	}
	w.calmLocked(now)
	if w.fast.Store(false); len(c.pending) == 0 && !w.streaming.Load() {
		return now + w.heartbeat
	}
	w.fast.Store(true)
	at := max(heard, w.since) + half
	if len(c.pending) == 0 {
		at += time.Duration(w.slack.Load())
	}
	if now < at {
		return at
	}
	if heard != notWaiting && w.waiting.CompareAndSwap(int64(heard), probing) {
		w.streaming.Store(false)
		w.probed = now
		c.pingLocked()
	}
	return now + half
}

// giveUpLocked interrupts the reader, and leaves the connection open.
func (w *watch) giveUpLocked(cause error) {
	if !w.stopped.Swap(true) {
		w.cause = cause
		_ = w.conn.SetReadDeadline(time.Now())
	}
}

// stop ends the watch. It returns the cause if the watch has abandoned the connection.
func (w *watch) stop() error {
	w.c.mu.Lock()
	defer w.c.mu.Unlock()
	w.stopped.Store(true)
	w.timer.Stop()
	return w.cause
}
