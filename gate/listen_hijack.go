// SPDX-License-Identifier: MIT

// Connections that an http.Server has accepted, and that the gate takes over for a WebSocket.

package gate

import (
	"crypto/tls"
	"net"

	"github.com/troupe-go/troupe/gate/internal/poll"
)

// takeOver returns the connection to use instead of one that Hijack has returned. The poll.Pool
// can watch the result if conn is a TCP connection, or one of an httpListener with or without TLS.
// Any other wrapper may buffer or transform bytes, so the gate reads through it.
//
// The result has no slot in the limits per address: an httpConn has left its own at Hijack, and the
// wsConn holds that of the gate.
func (g *Gate) takeOver(conn net.Conn) net.Conn {
	switch c := conn.(type) {
	case *meteredConn, *tlsConn: // of the gate's own listener
		return conn
	case *httpConn:
		return g.meterHTTP(c)
	case *tls.Conn:
		switch below := c.NetConn().(type) {
		case *meteredConn:
			return conn
		case *httpConn:
			return g.takeOverTLS(c, below)
		}
	}
	m := g.meter(conn)
	m.preface.checked = true
	return m
}

// meterHTTP returns a connection that continues where the last Read of c has ended.
func (g *Gate) meterHTTP(c *httpConn) *meteredConn {
	m := g.meter(c.Conn)
	m.preface = c.preface
	return m
}

// takeOverTLS keeps secure, with its keys and buffered data, and replaces the connection below it.
func (g *Gate) takeOverTLS(secure *tls.Conn, below *httpConn) net.Conn {
	m := g.meterHTTP(below)
	if _, ok := m.Conn.(poll.Socket); !ok {
		m.Conn, m.raw = secure, nil
		m.preface.early = nil // secure reads them from below
		return m
	}
	polled := &tlsConn{meteredConn: m, tls: secure, ready: true, arriving: below.arriving}
	below.wire = (*tlsWire)(polled)
	return polled
}
