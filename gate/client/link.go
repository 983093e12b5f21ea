// SPDX-License-Identifier: MIT

package client

import (
	"cmp"
	"slices"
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
// first round trip after the login.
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
	c.contact = p.Millis
	now := c.now()
	if p.Stamp == 0 || p.Stamp-1 > uint64(now.Milliseconds()) {
		return // an unsolicited pong only shows that the gate is alive
	}
	c.roundTrip = now - time.Duration(p.Stamp-1)*time.Millisecond
	c.recent = keep(c.recent, c.roundTrip)
	r := reading{c.roundTrip, time.UnixMilli(int64(p.Millis)).Add(c.roundTrip/2 - now)}
	// Readings that contradict this one are from before the machine slept, or from another gate.
	c.readings = keep(slices.DeleteFunc(c.readings, func(old reading) bool {
		return old.zero.Sub(r.zero).Abs() > (old.roundTrip+r.roundTrip)/2+2*time.Millisecond
	}), r)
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
