// SPDX-License-Identifier: MIT

package client

import (
	"cmp"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
)

// Link describes the quality of a client's connection.
type Link struct {
	// RoundTrip is that of the last ping, or 0 before the first one.
	RoundTrip time.Duration
	// Loss is the share of the gate's recent datagrams that did not arrive. It is 0 without a lane.
	Loss float64
	Lane lane.State
}

// Link returns the present link statistics.
func (c *Client) Link() Link {
	c.mu.Lock()
	defer c.mu.Unlock()
	status := c.laneStatusLocked()
	return Link{RoundTrip: c.roundTrip, Loss: status.Loss, Lane: status.State}
}

func (c *Client) laneStatusLocked() lane.Status {
	if c.lane == nil {
		return lane.Status{}
	}
	return c.lane.Status()
}

// ServerNow returns the gate's time, accurate to half a round trip. It reports false during the
// first round trip after the login, and with a gate that does not send its time.
func (c *Client) ServerNow() (time.Time, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.readings) == 0 {
		return time.Time{}, false
	}
	best := slices.MinFunc(c.readings, func(a, b reading) int { return cmp.Compare(a.roundTrip, b.roundTrip) })
	return best.zero.Add(c.now()), true
}

// A reading is the gate's time from one pong.
type reading struct {
	roundTrip time.Duration
	zero      time.Time // the gate's time when the client's clock was 0
}

const keptReadings = 8

// now is the client's clock.
func (c *Client) now() time.Duration { return time.Since(c.begun) }

func (c *Client) pong(p frame.Pong) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acceptedLocked(p.LastRequest)
	c.contact = cmp.Or(p.Millis, c.contact)
	now := c.now()
	if p.Stamp == 0 || p.Stamp-1 > uint64(now.Milliseconds()) {
		return // an unsolicited pong only shows that the gate is alive
	}
	c.roundTrip = now - time.Duration(p.Stamp-1)*time.Millisecond
	c.recent = keep(c.recent, c.roundTrip)
	if p.Millis != 0 {
		r := reading{c.roundTrip, time.UnixMilli(int64(p.Millis)).Add(c.roundTrip/2 - now)}
		// Readings that contradict this one are from before the machine slept, or from another gate.
		c.readings = keep(slices.DeleteFunc(c.readings, func(old reading) bool {
			return old.zero.Sub(r.zero).Abs() > (old.roundTrip+r.roundTrip)/2+2*time.Millisecond
		}), r)
	}
}

// keep appends v, and drops the oldest value beyond keptReadings.
func keep[T any](s []T, v T) []T { return append(s[max(0, len(s)-keptReadings+1):], v) }

// NetworkChanged makes the client reconnect at once and resume its session. Call it when the
// system reports another network.
func (c *Client) NetworkChanged() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ready {
		c.watch.giveUpLocked(errNetworkChanged)
		return
	}
	select {
	case c.hurry <- struct{}{}:
	default:
	}
	if c.abort != nil {
		c.abort()
	}
}

var (
	errSilence        = errors.New("client: the gate is silent")
	errNetworkChanged = errors.New("client: the network has changed")
)

// calmAfter is the age of a connection at which earlier silent ones no longer count.
const calmAfter = time.Minute

// lateTimer is the least delay of a timer that indicates a paused process.
const lateTimer = 50 * time.Millisecond

// A watch pings, and detects a dead connection. While the client expects data, silence for half of
// Config.SilenceTimeout causes a ping. If the silence continues, the client resumes.
type watch struct {
	c         *Client
	conn      stream
	heartbeat time.Duration
	welcomed  time.Duration

	// Written by the reader, without the lock.
	waiting   atomic.Int64 // when the reader began to wait for bytes
	streaming atomic.Bool  // volatile pushes have arrived since the last probe
	fast      atomic.Bool  // the timer is set for SilenceTimeout, not only for the heartbeat
	stopped   atomic.Bool

	// Guarded by c.mu.
	timer         *time.Timer
	since, probed time.Duration // when the client began to expect data; the last probe
	due           time.Duration // of the timer
	graced        bool          // the last check was late and was repeated; this is allowed once, because a throttled process is always late
	cause         error
}

// Other values of watch.waiting.
const (
	notWaiting = -1 // the reader handles a frame
	probing    = -2 // the reader has received nothing since the last probe
)

func (c *Client) startWatchLocked(conn stream) {
	w := &watch{c: c, conn: conn, heartbeat: c.heartbeat, welcomed: c.now()}
	w.waiting.Store(notWaiting)
	w.timer = time.AfterFunc(w.heartbeat, w.check)
	c.watch, c.pinged = w, w.welcomed
}

// expectLocked notes that the gate should send something.
func (w *watch) expectLocked() {
	if limit := w.c.cfg.SilenceTimeout; limit > 0 && !w.fast.Swap(true) {
		w.since = w.c.now()
		w.due = min(w.since+limit/2, w.c.pinged+w.heartbeat)
		w.timer.Reset(w.due - w.since)
	}
}

// streams notes a volatile push, after which more are likely.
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
		next = now + w.heartbeat
	}
	if w.fast.Load() {
		next = min(next, w.checkSilenceLocked(now))
	}
	if !w.stopped.Load() {
		w.due = next
		w.timer.Reset(next - now)
	}
}

// checkSilenceLocked returns the time of the next check.
func (w *watch) checkSilenceLocked(now time.Duration) time.Duration {
	c, half := w.c, w.c.cfg.SilenceTimeout/2
	heard := time.Duration(w.waiting.Load())
	wait := half
	if len(c.recent) > 0 { // the fastest counts, because a pause or a large push delays single pongs
		wait = max(half, 4*slices.Min(c.recent))
	}
	wait = min(wait<<min(c.silences, 8), 3*w.heartbeat)
	if heard == probing && now >= w.probed+wait || c.laneStatusLocked().Stalled > 2*half+wait {
		if now-w.due > max(half/4, lateTimer) && !w.graced { // the process was paused, and the pong may still be unread
			w.graced = true
			return now + half/4
		}
		c.silences++
		w.giveUpLocked(errSilence)
	}
	w.graced = false
	if heard == probing {
		return min(w.probed+wait, now+half)
	}
	if now-w.welcomed > calmAfter {
		c.silences = 0
	}
	if w.fast.Store(false); len(c.pending) == 0 && !w.streaming.Load() {
		return now + w.heartbeat
	}
	w.fast.Store(true)
	if at := max(heard, w.since) + half; now < at {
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
