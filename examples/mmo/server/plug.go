// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
)

// errUnplugged is the error of all network operations after a kill.
var errUnplugged = errors.New("this node was killed")

// plug holds a node's connections to the other nodes. To them, pulling it looks like a crash: the
// connections are reset.
//
// It does not wrap connections, because the transport is faster with a plain *net.TCPConn.
type plug struct {
	mu        sync.Mutex
	pulled    bool
	listeners []net.Listener
	conns     []*net.TCPConn
}

// pull closes all connections and listeners, and refuses new ones.
func (p *plug) pull() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pulled = true
	for _, l := range p.listeners {
		_ = l.Close()
	}
	for _, c := range p.conns {
		_ = c.SetLinger(0) // discards unsent data; both fail only if c is already closed
		_ = c.Close()
	}
}

func (p *plug) isPulled() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pulled
}

// track adds a new connection, or closes it if the plug has been pulled.
func (p *plug) track(c net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pulled {
		return nil, errors.Join(errUnplugged, c.Close())
	}
	closed := func(c *net.TCPConn) bool { return errors.Is(c.SetNoDelay(true), net.ErrClosed) } // true is the default
	p.conns = append(slices.DeleteFunc(p.conns, closed), c.(*net.TCPConn))
	return c, nil
}

// Listen implements transport.Network.
func (p *plug) Listen(ctx context.Context, addr string) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pulled {
		return nil, errors.Join(errUnplugged, l.Close())
	}
	p.listeners = append(p.listeners, l)
	return &pluggedListener{Listener: l, plug: p}, nil
}

// Dial implements transport.Network.
func (p *plug) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if p.isPulled() {
		return nil, errUnplugged
	}
	return p.track(new(net.Dialer).DialContext(ctx, "tcp", addr))
}

type pluggedListener struct {
	net.Listener
	plug *plug
}

func (l *pluggedListener) Accept() (net.Conn, error) {
	for {
		if c, err := l.plug.track(l.Listener.Accept()); !errors.Is(err, errUnplugged) {
			return c, err
		}
	}
}
