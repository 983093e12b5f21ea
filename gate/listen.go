// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
	"github.com/troupe-go/troupe/gate/internal/quota"
	"github.com/troupe-go/troupe/internal/backoff"
)

const (
	transportTCP       = "tcp"
	transportWebSocket = "websocket"
)

// ServeTCP accepts clients from l until Stop is called or l fails permanently, and then
// closes l. It blocks. With Config.TLS the gate performs the TLS handshake, so pass a
// plain listener. Without TLS, ServeTCP returns ErrConfig unless l is on loopback or
// Config.PlainText is set. It returns nil when Stop ends it, and ErrStopped if the gate
// had stopped before the call.
//
// Running out of file descriptors is not a permanent failure: the gate accepts connections
// again as soon as descriptors are free.
func (g *Gate) ServeTCP(l net.Listener) error { return g.accept(l, g.serveTCP) }

// accept gives each client of l to serve, on a goroutine of its own.
func (g *Gate) accept(l net.Listener, serve func(net.Conn)) error {
	limited, err := g.listen(l)
	if err != nil {
		return err
	}
	defer limited.Close()
	handshakes := handshakePool{g: g, serve: serve, next: make(chan net.Conn)}
	defer close(handshakes.next)
	for {
		conn, err := limited.Accept()
		if err != nil {
			if g.stopped.Load() {
				return nil
			}
			return err
		}
		handshakes.give(conn)
	}
}

// A handshakePool runs the handshakes of a listener's new connections, one
// goroutine each. It keeps up to idleHandshakeWorkers idle goroutines, because
// a login needs a deep stack, which a new goroutine would have to grow three
// times.
type handshakePool struct {
	g     *Gate
	serve func(net.Conn)
	next  chan net.Conn // closing it ends the idle goroutines
	spare atomic.Int32
}

const idleHandshakeWorkers = 16

// give starts the handshake of conn, and takes ownership of it. It does not
// block.
func (p *handshakePool) give(conn net.Conn) {
	select {
	case p.next <- conn:
	default:
		if p.g.enter() {
			go p.run(conn)
		} else {
			_ = conn.Close()
		}
	}
}

func (p *handshakePool) run(conn net.Conn) {
	defer p.g.wg.Done()
	for conn != nil {
		if m, ok := conn.(*meteredConn); !ok || m.admitLate() {
			p.serve(conn)
		}
		conn = nil
		if p.spare.Add(1) <= idleHandshakeWorkers {
			conn = <-p.next
		}
		p.spare.Add(-1)
	}
}

func (g *Gate) serveTCP(conn net.Conn) {
	begun := time.Now()
	if secured := g.secureInTime(conn); secured != nil {
		g.start(&streamConn{Conn: secured}, begun)
	}
}

// secureInTime is secure within Timeouts.Handshake. Without Config.TLS it returns conn.
func (g *Gate) secureInTime(conn net.Conn) net.Conn {
	if g.cfg.TLS == nil {
		return conn
	}
	if limit := g.cfg.Timeouts.Handshake; limit > 0 {
		_ = conn.SetDeadline(time.Now().Add(limit))
	}
	conn = g.secure(conn)
	if conn != nil {
		_ = conn.SetDeadline(time.Time{})
	}
	return conn
}

// ServeConn serves one connection that was accepted elsewhere, for custom transports and
// tests. The caller must enforce per-address limits. ServeConn returns when the client has
// a session or was refused. The gate owns and closes conn.
func (g *Gate) ServeConn(conn net.Conn) {
	if !g.enter() {
		_ = conn.Close()
		return
	}
	defer g.wg.Done()
	g.start(&streamConn{Conn: conn}, time.Now())
}

// start registers a connection and serves it.
func (g *Gate) start(c transport, begun time.Time) {
	if !g.track(c) {
		_ = c.Close()
		return
	}
	g.metrics.Connected(c.Name())
	g.serve(c, begun)
}

// streamConn is a TCP, TLS or pipe connection as a transport.
type streamConn struct{ net.Conn }

func (c *streamConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	noteFramed(c.Conn, n)
	return n, err
}

func (c *streamConn) Name() string { return transportTCP }

func (c *streamConn) Watchable() poll.Socket { return watchable(c.Conn) }

func (c *streamConn) TryWrite(p []byte) bool { return tryWriteTo(c.Conn, p) }

func (c *streamConn) End(frame.Reason) error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// watchable returns the connection below conn that a poll.Pool can watch, or nil.
func watchable(conn net.Conn) (w poll.Socket) {
	switch c := conn.(type) {
	case *meteredConn:
		if len(c.preface.early) == 0 { // the pool would not notice these bytes
			w, _ = c.Conn.(poll.Socket)
		}
	case *tlsConn:
		return watchable(c.meteredConn)
	}
	return w
}

// tryWriteTo is transport.TryWrite. It needs a TCP connection without a foreign wrapper.
func tryWriteTo(conn net.Conn, p []byte) bool {
	switch c := conn.(type) {
	case *meteredConn:
		return c.tryWrite(p)
	case *tlsConn:
		return c.tryWrite(p)
	}
	return false
}

// listen registers l and wraps it with the per-address limits.
func (g *Gate) listen(l net.Listener) (*limitedListener, error) {
	if addr, ok := l.Addr().(*net.TCPAddr); ok && g.cfg.TLS == nil && !g.cfg.PlainText && !addr.IP.IsLoopback() {
		_ = l.Close()
		return nil, fmt.Errorf("%w: plain text on %v, which is not loopback: set TLS, or PlainText behind a proxy that terminates TLS", ErrConfig, addr)
	}
	if g.cfg.TLS == nil {
		l = g.readers.Listener(l, g.cfg.Timeouts.Idle)
	}
	limited := &limitedListener{Listener: l, g: g}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopped.Load() {
		_ = l.Close()
		return nil, ErrStopped
	}
	g.listeners[limited] = struct{}{}
	return limited, nil
}

// A limitedListener drops TCP connections over the per-address limits right
// after the accept, before it reads or allocates buffers. It retries after
// accept errors. Its connections count their bytes.
type limitedListener struct {
	net.Listener
	g *Gate
}

// Accept returns the next connection within limits.
func (l *limitedListener) Accept() (net.Conn, error) {
	pauses := backoff.Backoff{Min: 5 * time.Millisecond, Max: time.Second}
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			isClosed := errors.Is(err, net.ErrClosed) || errors.Is(err, io.ErrClosedPipe) // the second is that of kcp-go
			if isClosed || l.g.stopped.Load() {
				return nil, err
			}
			pause := pauses.Next()
			l.g.metrics.Refused("accept")
			l.g.log.Warn("gate: accept failed", "error", err, "retry", pause)
			if l.g.pause(pause) != nil {
				return nil, net.ErrClosed
			}
			continue
		}
		pauses.Reset()
		if l.g.crowded() {
			l.g.refused("connections", "too many connections, see Limits.Sessions and Limits.Pending")
			_ = conn.Close()
			continue
		}
		m := l.g.meter(conn)
		switch conn.(type) {
		case *net.TCPConn, poll.Socket:
			if m.late = l.g.expectsHeader(conn.RemoteAddr()); !m.late && !m.admit() {
				continue
			}
		default:
			m.late = true
		}
		return m, nil
	}
}

// meter wraps a new connection, which counts as open until the result is closed.
func (g *Gate) meter(conn net.Conn) *meteredConn {
	g.open.Add(1)
	m := &meteredConn{Conn: g.readers.Pollable(conn), g: g}
	tcp, ok := conn.(syscall.Conn) // a TCP connection, or a wrapper of one
	if !ok {
		return m
	}
	raw, err := tcp.SyscallConn()
	if err != nil { // if it fails, so does reading
		return m
	}
	// Use Idle, not Write: a client that pauses reading, such as a phone app in the background, is still alive.
	poll.SetUserTimeout(raw, g.cfg.Timeouts.Idle)
	if _, ok := m.Conn.(poll.Socket); !ok { // otherwise raw would keep package net's connection in memory
		m.raw = raw
	}
	return m
}

// crowded reports whether the open connections have reached Limits.Sessions
// plus Limits.Pending. That also bounds connections that never send a hello.
func (g *Gate) crowded() bool {
	lim := &g.cfg.Limits
	return lim.Sessions >= 0 && lim.Pending >= 0 && over(int(g.open.Load())+1, lim.Sessions+lim.Pending)
}

// sharesSocket reports whether closing the listener also ends its connections.
func (l *limitedListener) sharesSocket() bool {
	_, isUDP := l.Addr().(*net.UDPAddr)
	return isUDP
}

// Close closes the listener once.
func (l *limitedListener) Close() error {
	l.g.mu.Lock()
	delete(l.g.listeners, l)
	l.g.mu.Unlock()
	return l.Listener.Close()
}

// A meteredConn is a connection from the network. It has the limits per address, and the rate limit
// for overhead.
type meteredConn struct {
	net.Conn
	g        *Gate
	raw      syscall.RawConn // nil: there is none, or a poll.Socket
	slot     *quota.Slot
	turn     quota.HandshakeTurn
	preface  preface
	late     bool // the limits per address are left to admitLate
	anyRate  bool // Limits.BytesPerSecond does not apply
	overhead overheadMeter
	close    sync.Once
}

// admit applies the limits per address, and closes a connection that exceeds them.
func (c *meteredConn) admit() (ok bool) {
	if c.g.clients.Proxies.Contains(ipOf(c.RemoteAddr())) {
		return true
	}
	if c.slot, ok = c.g.enterAddress(&c.g.ips, c.RemoteAddr()); !ok {
		_ = c.Close()
	}
	c.slot.Await(c, time.Now())
	return ok
}

// admitLate is admit on the connection's own goroutine. A header of the PROXY protocol, which a
// wrapping listener reads in RemoteAddr, must not hold up the accept loop.
func (c *meteredConn) admitLate() bool {
	if !c.late {
		return true
	}
	ctx, cancel := within(c.g.ctx, c.g.cfg.Timeouts.Handshake)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = c.Conn.Close() })
	usable := !c.g.expectsHeader(c.RemoteAddr()) || c.preface.readHeader(c.g, c.Conn)
	if !stop() || !usable {
		c.g.metrics.Refused("no hello")
		_ = c.Close()
		return false
	}
	return c.admit()
}

// RemoteAddr returns the address of the client.
func (c *meteredConn) RemoteAddr() net.Addr { return c.preface.remote(c.Conn) }

const (
	// maxReadBytes bounds the overhead of one read, and so the pause that follows it.
	maxReadBytes = 128 << 10
	// longReadBytes is the size of a read after which more data is likely to follow.
	longReadBytes = 16 << 10
)

// Read pauses as long as the rate for overhead is exceeded, and then reads.
func (c *meteredConn) Read(p []byte) (int, error) {
	c.turn.BeforeRead()
	if c.overhead.unframed >= overheadStep {
		if err := c.awaitOverheadRate(); err != nil {
			return 0, err
		}
	}
	n, err := c.preface.read(c.g, c.Conn, p[:min(len(p), maxReadBytes)])
	if n == 0 {
		return 0, err
	}
	if n >= longReadBytes {
		c.g.readers.Cover() // a large frame must not delay other connections
	}
	c.overhead.unframed += int32(n) + 1 // the read counts too, for a client that sends single bytes
	c.turn.AfterRead()
	return n, err
}

func (c *meteredConn) Write(p []byte) (int, error) {
	c.turn.End()
	return c.Conn.Write(p)
}

// tryWrite is transport.TryWrite.
func (c *meteredConn) tryWrite(p []byte) bool {
	n := 0
	if w, ok := c.Conn.(poll.Socket); ok {
		n = w.TryWrite(p)
	} else if _, plain := c.Conn.(*net.TCPConn); plain && c.raw != nil { // a wrapper may transform the bytes
		n = poll.TryWrite(c.raw, p)
	}
	if n > 0 && n < len(p) {
		_, _ = c.Conn.Write(p[n:]) // if it fails, so does reading
	}
	return n > 0
}

// CloseWrite ends the writing half.
func (c *meteredConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

// Close closes the connection and frees its slot in the per-address limits.
func (c *meteredConn) Close() error {
	c.turn.End()
	c.release()
	return c.Conn.Close()
}

// release makes the connection no longer count as open.
func (c *meteredConn) release() {
	c.close.Do(func() {
		c.slot.Leave()
		c.g.open.Add(-1)
	})
}
