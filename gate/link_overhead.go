// SPDX-License-Identifier: MIT

// The rate limit for overhead: the bytes of a connection that belong to no frame.
//
// Headers of WebSocket fragments, tiny TLS records and key updates cost about 100 times as much CPU
// time per byte as the data of a large frame, and the message rate does not count them.

package gate

import (
	"net"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

const (
	// overheadShare is the ratio of Limits.BytesPerSecond to the rate of overhead, which is at least minOverheadRate.
	overheadShare   = 128
	minOverheadRate = 64 << 10
	// messageOverhead is added to the rate for each of Limits.MessagesPerSecond. It covers a WebSocket
	// header and a TLS record.
	messageOverhead = 64
	// overheadBurst also covers the data that crypto/tls has read and not yet returned.
	overheadBurst = 256 << 10
	// overheadStep is how much overhead a connection collects before it reads the clock.
	overheadStep = 1 << 10
)

// overheadPerSecond returns the rate for overhead, or -1 if there is none.
func (l *Limits) overheadPerSecond() float64 {
	limitsMessages := l.MessagesPerSecond > 0 && l.MessageBurst >= 0
	if !limitsMessages || !l.limitsBytes() {
		return -1
	}
	return max(l.BytesPerSecond/overheadShare, minOverheadRate) + messageOverhead*l.MessagesPerSecond
}

// An overheadMeter belongs to the goroutine that reads a connection.
type overheadMeter struct {
	rate tokenbucket.Bucket
	// unframed is the number of bytes from the network, less those that the transport has returned and
	// those that rate has counted. It is negative after rate has counted data that crypto/tls still held.
	unframed int32
	logged   bool
}

// awaitOverheadRate pauses as long as the connection's overhead exceeds its rate.
func (c *meteredConn) awaitOverheadRate() error {
	m := &c.overhead
	perSecond := c.g.cfg.Limits.overheadPerSecond()
	pause := m.rate.Take(tokenbucket.Now(), float64(m.unframed), perSecond, overheadBurst)
	m.unframed = 0
	if pause <= 0 || c.anyRate {
		return nil
	}
	if !m.logged {
		m.logged = true
		c.g.logDelay(overheadRate, perSecond, "remote", c.RemoteAddr())
	}
	return c.g.pause(pause)
}

// noteFramed records that a transport has found n bytes of frames in the data from conn.
func noteFramed(conn net.Conn, n int) {
	if m := meterOf(conn); m != nil {
		m.overhead.unframed -= int32(n)
	}
}

// meterOf returns the meteredConn below a transport or a connection, or nil.
func meterOf(conn any) *meteredConn {
	switch c := conn.(type) {
	case *meteredConn:
		return c
	case *tlsConn:
		return c.meteredConn
	case *wsConn:
		return meterOf(c.Conn)
	case *attachedConn:
		return meterOf(c.Conn)
	case *streamConn:
		return meterOf(c.Conn)
	case interface{ NetConn() net.Conn }: // a *tls.Conn
		return meterOf(c.NetConn())
	}
	return nil
}
