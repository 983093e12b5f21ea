// SPDX-License-Identifier: MIT

// The PROXY protocol and the limits per address on the HTTP listener of package server.

package gate

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/quota"
	"github.com/troupe-go/troupe/internal/forwarded"
)

// An httpGuard is shared with the server, which calls GuardListener before it serves players.
type httpGuard struct {
	g      *Gate
	secure bool // the listener has TLS
}

// GuardListener implements the server's listenerGuard.
func (h httpGuard) GuardListener(l net.Listener, web *http.Server) net.Listener {
	var unheard connSet
	web.RegisterOnShutdown(unheard.close)
	web.ConnState = func(conn net.Conn, state http.ConnState) {
		if secure, ok := conn.(*tls.Conn); ok {
			conn = secure.NetConn()
		}
		c := conn.(*httpConn)
		unheard.set(c, state == http.StateNew)
		switch state {
		case http.StateNew: // in the accept loop, before open
		case http.StateActive:
			c.slot.Heard()
		case http.StateIdle:
			c.slot.Await(c, time.Now())
		case http.StateHijacked, http.StateClosed:
			c.slot.Leave()
		}
	}
	return &httpListener{Listener: l, guard: h, shedder: shedder{g: h.g}}
}

// A connSet has the connections whose first request has not arrived. A stopping http.Server no longer serves them,
// but would wait for them, ahead of the players' saves.
type connSet struct{ conns sync.Map }

func (s *connSet) set(c *httpConn, isMember bool) {
	if isMember {
		s.conns.Store(c, nil)
	} else {
		s.conns.Delete(c)
	}
}

func (s *connSet) close() {
	for c := range s.conns.Range {
		_ = c.(*httpConn).Conn.Close()
	}
}

// An httpListener has one caller of Accept.
type httpListener struct {
	net.Listener
	guard   httpGuard
	shedder shedder
}

func (l *httpListener) Accept() (net.Conn, error) {
	for {
		begun := time.Now()
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		l.shedder.gather(time.Since(begun))
		if l.guard.secure || !l.shedder.shed(conn) {
			return &httpConn{Conn: conn, guard: l.guard}, nil
		}
	}
}

// An httpConn is admitted at its first RemoteAddr or Read. Package net/http makes that call on the
// connection's own goroutine, so a late header does not delay other connections.
type httpConn struct {
	net.Conn
	guard httpGuard

	opened  sync.Once
	preface preface
	slot    *quota.Slot
	turn    quota.HandshakeTurn
	refused bool

	arriving recordCursor // with TLS; owned by the reader
	// wire replaces Conn for the calls of crypto/tls, after takeOverTLS.
	wire *tlsWire
}

func (c *httpConn) open() {
	g := c.guard.g
	if g.expectsHeader(c.Conn.RemoteAddr()) {
		if limit := g.cfg.Timeouts.Handshake; limit > 0 {
			_ = c.SetReadDeadline(time.Now().Add(limit))
		}
		c.refused = !c.preface.readHeader(g, c.Conn)
		_ = c.SetReadDeadline(time.Time{})
	}
	if client := c.preface.remote(c.Conn); !c.refused && g.clients.Proxies.Direct(ipOf(client), c.guard.secure) {
		slot, ok := g.enterAddress(&g.httpConns, client)
		c.slot, c.refused = slot, !ok
		if c.guard.secure {
			c.turn.Begin(c.slot)
		}
		c.slot.Await(c, time.Now())
	}
}

func (c *httpConn) RemoteAddr() net.Addr {
	c.opened.Do(c.open)
	return c.preface.remote(c.Conn)
}

// Read ends a refused connection with io.EOF, which the server does not log again.
func (c *httpConn) Read(p []byte) (int, error) {
	if c.wire != nil {
		return c.wire.Read(p)
	}
	c.opened.Do(c.open)
	if c.refused {
		return 0, io.EOF
	}
	c.turn.BeforeRead()
	defer c.turn.AfterRead()
	n, err := c.preface.read(c.guard.g, c.Conn, p)
	if c.guard.secure {
		c.arriving.advance(p[:n])
	}
	return n, err
}

func (c *httpConn) Write(p []byte) (int, error) {
	if c.wire != nil {
		return c.wire.Write(p)
	}
	c.turn.End()
	return c.Conn.Write(p)
}

func (c *httpConn) SetWriteDeadline(t time.Time) error {
	if c.wire != nil {
		return c.wire.SetWriteDeadline(t)
	}
	return c.Conn.SetWriteDeadline(t)
}

func (c *httpConn) Close() error {
	c.turn.End()
	return c.Conn.Close()
}

// ReadFrom keeps sendfile available for static files.
func (c *httpConn) ReadFrom(r io.Reader) (int64, error) { return io.Copy(c.Conn, r) }

// CloseWrite ends the writing half.
func (c *httpConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// enterRequest counts the client of a request, if its address is known. For a client over the quota
// it responds with status 429 and reports false.
func (g *Gate) enterRequest(table *quota.Table, w http.ResponseWriter, client forwarded.Client) (slot *quota.Slot, ok bool) {
	if !client.Known {
		return nil, true
	}
	if slot, ok = g.enterAddress(table, &net.TCPAddr{IP: client.Addr.AsSlice()}); !ok {
		w.Header().Set("Retry-After", "1")
		http.Error(w, "too many requests from your address", http.StatusTooManyRequests)
	}
	return slot, ok
}

// admitLogin applies the limit per address to a request to the login endpoint. A foreign page is refused
// before it counts. Without Sec-Fetch-Site, the page may be the game's own behind a proxy that changes Host.
func (g *Gate) admitLogin(w http.ResponseWriter, r *http.Request) bool {
	if r.Header.Get("Sec-Fetch-Site") != "" && g.fromForeignPage(r) {
		g.refuseOrigin(w, r)
		return false
	}
	_, client := g.clients.Resolve(r)
	slot, ok := g.enterRequest(&g.logins, w, client)
	slot.Leave()
	return ok
}
