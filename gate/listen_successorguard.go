// SPDX-License-Identifier: MIT

// The PROXY protocol on the HTTP listener of a server that waits for its database, and so has no gate yet.

package gate

import (
	"io"
	"net"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/forwarded"
)

// successorHeaderTimeout limits the wait for the header.
const successorHeaderTimeout = 5 * time.Second

type successorGuard struct{ proxies forwarded.Proxies }

// GuardSuccessor implements the server's successorGuard.
func (g successorGuard) GuardSuccessor(l net.Listener) net.Listener { return successorListener{l, g} }

type successorListener struct {
	net.Listener
	guard successorGuard
}

func (l successorListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || !l.guard.proxies.Contains(ipOf(conn.RemoteAddr())) {
		return conn, err
	}
	return &successorConn{Conn: conn}, nil
}

// A successorConn reads its header when an httpConn would.
type successorConn struct {
	net.Conn
	opened  sync.Once
	preface preface
	usable  bool
}

func (c *successorConn) open() {
	_ = c.SetReadDeadline(time.Now().Add(successorHeaderTimeout))
	c.usable, _ = c.preface.consume(c.Conn) // the gate logs invalid headers, once it has started
	c.preface.checked = true
	_ = c.SetReadDeadline(time.Time{})
}

func (c *successorConn) RemoteAddr() net.Addr {
	c.opened.Do(c.open)
	return c.preface.remote(c.Conn)
}

func (c *successorConn) Read(p []byte) (int, error) {
	c.opened.Do(c.open)
	if !c.usable {
		return 0, io.EOF
	}
	return c.preface.read(nil, c.Conn, p) // it needs no gate, because the first bytes count as checked
}
