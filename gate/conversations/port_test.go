// SPDX-License-Identifier: MIT

package conversations

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A port is where clients reach one gate, over TCP and WebSocket alike, as long as the
// network is up.
type port struct {
	name  string
	addr  string
	serve func(net.Conn) // a TCP connection
	web   chan net.Conn  // WebSockets
	ended chan struct{}

	mu    sync.Mutex
	down  bool
	conns map[*mutable]bool
}

// open listens on the loopback interface. Connections over TCP go to serve, requests of
// WebSockets to handler.
func open(t *testing.T, name string, serve func(net.Conn), handler http.Handler) *port {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	p := &port{name: name, addr: listener.Addr().String(), serve: serve, web: make(chan net.Conn), ended: make(chan struct{}), conns: make(map[*mutable]bool)}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	var all sync.WaitGroup
	all.Go(func() { _ = server.Serve(webListener{listener, p}) })
	all.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			all.Go(func() { p.accept(&mutable{Conn: conn}) })
		}
	})
	t.Cleanup(func() {
		close(p.ended)
		p.set(true)
		_ = server.Close() // with the listener
		all.Wait()
	})
	return p
}

// accept tells a request for a WebSocket from a frame, whose length begins with 0.
func (p *port) accept(conn *mutable) {
	p.mu.Lock()
	down := p.down
	if !down {
		p.conns[conn] = true
	}
	p.mu.Unlock()
	if down {
		_ = conn.SetReadDeadline(time.Now().Add(time.Second))
		_, _ = conn.Read(make([]byte, 1)) // the client must see the end of the connection after its request
		_ = conn.Close()
		return
	}
	peeked := &peekedConn{Conn: conn, r: bufio.NewReader(conn)}
	first, err := peeked.r.Peek(1)
	switch {
	case err != nil:
		_ = conn.Close()
	case first[0] == 'G':
		select {
		case p.web <- peeked:
		case <-p.ended:
		}
	default:
		p.serve(peeked)
	}
}

// cut breaks all connections.
func (p *port) cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for conn := range p.conns {
		_ = conn.Close()
		delete(p.conns, conn)
	}
}

// connections returns those that were accepted and not cut.
func (p *port) connections() []*mutable {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Keys(p.conns))
}

// set says whether the network is down.
func (p *port) set(down bool) {
	p.mu.Lock()
	p.down = down
	p.mu.Unlock()
	if down {
		p.cut()
	}
}

type peekedConn struct {
	net.Conn
	r *bufio.Reader
}

func (c *peekedConn) Read(b []byte) (int, error) { return c.r.Read(b) }

// webListener gives the WebSockets among the connections of a port to an HTTP server.
type webListener struct {
	net.Listener
	port *port
}

func (l webListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.port.web:
		return conn, nil
	case <-l.port.ended:
		return nil, net.ErrClosed
	}
}

// url is what clients are told of the gate with that name.
func url(gate string, web bool) string {
	if web {
		return "ws://" + gate + "/"
	}
	return gate + ":1"
}

// host tells a player where a gate really is.
func (p *port) host(web bool) string {
	if web {
		return fmt.Sprintf("%s=ws://%s/", p.name, p.addr)
	}
	return fmt.Sprintf("%s=tcp://%s", p.name, p.addr)
}

// dialer connects to the hosts that stand for the names of gates.
func dialer(hosts map[string]string) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		name, _, err := net.SplitHostPort(addr)
		if err != nil {
			return nil, err
		}
		_, to, ok := strings.Cut(hosts[name], "://")
		if !ok {
			return nil, fmt.Errorf("no gate %s", addr)
		}
		return new(net.Dialer).DialContext(ctx, "tcp", strings.TrimSuffix(to, "/"))
	}
}
