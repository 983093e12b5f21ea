// SPDX-License-Identifier: MIT

// Clients connect over TLS or on loopback. A nonce and a MAC on plain TCP would leave all traffic
// readable, and every client would have to implement a custom security protocol.

package gate

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
	"syscall"

	"github.com/troupe-go/troupe/gate/internal/poll"
)

// secure performs the server's side of the TLS handshake, under the deadline of conn. If that
// fails, it closes conn and returns nil.
func (g *Gate) secure(conn net.Conn) net.Conn {
	var polled *tlsConn
	wire := conn
	if m, ok := conn.(*meteredConn); ok {
		m.turn.Begin(m.slot)
		if _, ok := m.Conn.(poll.Socket); ok {
			polled = &tlsConn{meteredConn: m}
			wire = (*tlsWire)(polled)
		}
	}
	t := tls.Server(wire, g.cfg.TLS)
	if err := t.HandshakeContext(g.ctx); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, net.ErrClosed) { // a TCP health check, or replaced in its quota.Table
			g.metrics.Refused("tls")
		} else {
			g.refused("tls", "TLS handshake failed", "remote", conn.RemoteAddr(), "error", quote(err.Error()))
		}
		_ = conn.Close()
		return nil
	}
	if polled == nil {
		return t
	}
	polled.tls, polled.ready = t, true
	return polled
}

// withoutHTTP2 returns a configuration that follows cfg but never negotiates HTTP/2, which a gate
// does not speak. It decides in each handshake: an http.Server that shares cfg adds "h2" when it
// starts, and cfg may choose another configuration for each client.
func withoutHTTP2(cfg *tls.Config) *tls.Config {
	outer := cfg.Clone()
	outer.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		chosen := cfg
		if cfg.GetConfigForClient != nil {
			own, err := cfg.GetConfigForClient(hello)
			if err != nil {
				return nil, err
			}
			if own != nil {
				chosen = own
			}
		}
		if i := slices.Index(chosen.NextProtos, "h2"); i >= 0 {
			chosen = chosen.Clone()
			chosen.NextProtos = slices.DeleteFunc(slices.Clone(chosen.NextProtos), func(p string) bool { return p == "h2" })
			chosen.NextProtos = slices.Insert(chosen.NextProtos, i, "http/1.1")
		}
		return chosen, nil
	}
	return outer
}
