// SPDX-License-Identifier: MIT

// The gate's side of package lane: the offer of a lane to a connection, and its counters.

package gate

import (
	"fmt"
	"net"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
)

// LaneMetrics is an optional extension of Metrics, for a gate with Config.Lane.
type LaneMetrics interface {
	// Lanes reports the number of lanes in a state, once a second; see lane.State.
	Lanes(state string, n int)
	// LaneDatagrams reports new datagrams with the result "sent", "received", "lost" or "rejected",
	// and LaneBytes new bytes that were "sent" or arrived "first"; see lane.Stats.
	LaneDatagrams(result string, n uint64)
	LaneBytes(result string, n uint64)
}

// validateLane refuses to send the secrets of lanes over a network in plain text.
func (c *Config) validateLane() error {
	if c.Lane == nil || c.TLS != nil || c.PlainText {
		return nil
	}
	if addr, ok := c.Lane.LocalAddr().(*net.UDPAddr); ok && !addr.IP.IsLoopback() {
		return fmt.Errorf("%w: Lane on %v, which is not loopback: set TLS, or PlainText behind a proxy that terminates TLS", ErrConfig, addr)
	}
	return nil
}

// offerLane answers WantLane. A gate without lanes ignores it, and so does a connection that has one.
func (l *link) offerLane() error {
	s, watched := l.s, l.watched
	s.mu.Lock()
	if err := l.heardLocked(0); err != nil || l.lane != nil || l.g.cfg.Lane == nil {
		s.mu.Unlock()
		return err
	}
	c, offer, err := l.g.cfg.Lane.Open(lane.Stream{Src: l.conn, Read: l.reader.Total, Written: l.written})
	if err != nil {
		s.mu.Unlock()
		l.g.log.Warn("gate: failed to open a lane", "error", err)
		return nil
	}
	l.lane, l.reader.Src, l.watched, l.records = c, c, nil, nil
	s.out.enqueue(entry{raw: true, body: (*frame.Lane)(&offer).Append(nil)})
	s.wakeLocked()
	s.mu.Unlock()
	if watched == nil {
		return nil
	}
	// The reader now waits for two sources, so it leaves the pool for a goroutine of its own.
	watched.Wait()
	l.g.readers.LinkEnded()
	go l.Run()
	return errReaderReplaced
}

// reportLanes passes the changes since last to the metrics, and returns the present counters.
func (g *Gate) reportLanes(last lane.Stats) lane.Stats {
	m, ok := g.metrics.(LaneMetrics)
	if !ok || g.cfg.Lane == nil {
		return last
	}
	now := g.cfg.Lane.Stats()
	for state, n := range now.Lanes {
		m.Lanes(lane.State(state).String(), n)
	}
	m.LaneDatagrams("sent", now.Sent-last.Sent)
	m.LaneDatagrams("received", now.Received-last.Received)
	m.LaneDatagrams("lost", now.Lost-last.Lost)
	m.LaneDatagrams("rejected", now.Rejected-last.Rejected)
	m.LaneBytes("sent", now.BytesSent-last.BytesSent)
	m.LaneBytes("first", now.BytesFirst-last.BytesFirst)
	return now
}
