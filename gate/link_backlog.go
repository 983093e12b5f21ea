// SPDX-License-Identifier: MIT

// How a link keeps a slow client in the present: it drops volatile pushes while its backlog keeps growing.
//
// The backlog is what the gate and the socket have not sent yet. Its size or age alone would be the wrong test. A large
// snapshot also causes a backlog, and a drop would cause the next snapshot. The link measures the socket's part instead of
// limiting it with TCP_NOTSENT_LOWAT, because each write that blocks occupies a worker of the writerPool.

package gate

import (
	"crypto/tls"
	"time"

	"github.com/troupe-go/troupe/gate/internal/poll"
)

const (
	// backlogInterval is the least time between two measurements, just below two ticks of 100 ms. Each costs a system call.
	backlogInterval = 190 * time.Millisecond
	// A client is behind if the backlog has lasted for behindAfter measurements, and has grown since the second one.
	behindAfter = 4
	// Smaller backlogs are ignored. A lane delivers the frames that wait in the connection, so it has a higher limit.
	leastBacklog         = 1 << 10
	leastBacklogWithLane = 32 << 10
)

// A backlogMeter is guarded by the session's lock.
type backlogMeter struct {
	next       time.Duration // the earliest time of the next measurement, from the gate's start
	unmeasured int32         // bytes of volatile pushes since the last one
	batch      int32         // bytes that the writer has taken, and may not have written
	// baseline is the second measurement, which includes the burst that has begun the backlog. While the client is
	// behind, it is the backlog at which pushes are accepted again.
	baseline     int32
	measurements uint8 // in a row that have found a backlog
	isBehind     bool
	hasDropped   bool // since the last upkeep
}

// isBehindLocked reports whether a volatile push of that size would be outdated when it arrives.
func (l *link) isBehindLocked(size int) bool {
	m := &l.meter
	if m.isBehind {
		m.hasDropped, m.isBehind = true, l.backlogLocked() > m.baseline
		if m.isBehind {
			return true
		}
		l.g.wg.Go(l.s.tellMissed) // at the next upkeep, the snapshot would wait behind a new backlog
	}
	m.unmeasured = min(m.unmeasured+int32(size), leastBacklog)
	if m.measurements == 0 && m.unmeasured < leastBacklog {
		return false
	}
	now := time.Since(l.g.begun)
	if now < m.next {
		return false
	}
	m.next, m.unmeasured = now+backlogInterval, 0
	least := int32(leastBacklog)
	if l.lane != nil {
		least = leastBacklogWithLane
	}
	m.record(l.backlogLocked(), least)
	return m.isBehind
}

// staysBehindLocked reports whether the client is still behind at an upkeep. While pushes arrive, it leaves the end of
// that state to them, so that the client gets a current frame before the snapshot.
func (l *link) staysBehindLocked() bool {
	m := &l.meter
	m.isBehind = m.isBehind && (m.hasDropped || l.backlogLocked() > m.baseline)
	m.hasDropped = false
	return m.isBehind
}

func (m *backlogMeter) record(backlog, least int32) {
	if backlog == 0 {
		m.measurements = 0
		return
	}
	m.measurements = min(m.measurements+1, behindAfter)
	switch {
	case m.measurements == 2:
		m.baseline = backlog
	case m.measurements == behindAfter && backlog > max(m.baseline, least):
		m.isBehind, m.baseline, m.measurements = true, least/4, 0
	}
}

func (l *link) backlogLocked() int32 {
	return int32(l.s.out.queueBytes+poll.Unsent(innermost(l.conn))) + l.meter.batch
}

// innermost returns the connection below the gate's wrappers and TLS.
func innermost(conn any) any {
	for {
		switch c := conn.(type) {
		case *streamConn:
			conn = c.Conn
		case *attachedConn:
			conn = c.Conn
		case *receivedConn:
			conn = c.Conn
		case *wsConn:
			conn = c.Conn
		case *tlsConn:
			conn = c.meteredConn
		case *meteredConn:
			conn = c.Conn
		case *tls.Conn:
			conn = c.NetConn()
		default:
			return conn
		}
	}
}
