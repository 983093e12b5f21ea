// SPDX-License-Identifier: MIT

// Slow attached clients. They acknowledge nothing, so their link cannot measure a lag as in link_lag.go. It drops volatile
// pushes while its backlog keeps growing.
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
	// A client is behind if the backlog has lasted for behindAfter measurements, and has grown since the second one.
	behindAfter = 4
	// Smaller backlogs are ignored.
	leastBacklog = 1 << 10
)

// A backlogMeter is guarded by the session's lock.
type backlogMeter struct {
	next  time.Duration // the earliest time of the next measurement, from the gate's start
	batch int32         // bytes that the writer has taken, and may not have written
	// baseline is the second measurement, which includes the burst that has begun the backlog.
	baseline     int32
	measurements uint8 // in a row that have found a backlog
	isBehind     bool
}

// hasBacklogLocked is isBehindLocked for an attached client. Each measurement costs a system call.
func (l *link) hasBacklogLocked(size int) bool {
	if l.drainsBacklogLocked() {
		return true
	}
	m := &l.backlog
	l.unmeasured = int32(min(int(l.unmeasured)+size, measureBytes))
	if m.measurements == 0 && l.unmeasured < measureBytes {
		return false
	}
	now := time.Since(l.g.begun)
	if now < m.next {
		return false
	}
	m.next, l.unmeasured = now+measureEvery, 0
	m.record(l.backlogLocked())
	return m.isBehind
}

// drainsBacklogLocked reports whether the client is behind, and has not caught up. Otherwise it ends that state.
func (l *link) drainsBacklogLocked() bool {
	m := &l.backlog
	m.isBehind = m.isBehind && l.backlogLocked() > leastBacklog/4
	return m.isBehind
}

func (m *backlogMeter) record(backlog int32) {
	if backlog == 0 {
		m.measurements = 0
		return
	}
	m.measurements = min(m.measurements+1, behindAfter)
	switch {
	case m.measurements == 2:
		m.baseline = backlog
	case m.measurements == behindAfter && backlog > max(m.baseline, leastBacklog):
		m.isBehind, m.measurements = true, 0
	}
}

func (l *link) backlogLocked() int32 {
	return int32(l.s.out.queueBytes+poll.Unsent(innermost(l.conn))) + l.backlog.batch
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
