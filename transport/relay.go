// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Relay lets two nodes connect through a third while their direct route is broken. The service
// "relay" forwards the bytes of a connection. TLS and the handshake are end-to-end, so the
// relaying node can neither read the traffic nor impersonate a node. The functions are called
// on any goroutine, with no lock held, and must not block.
type Relay struct {
	// Through returns the addresses of the nodes that can relay to addr, best first. It is
	// called before each dial. The relays are used only if the direct route fails.
	Through func(addr string) []string

	// Allow returns the ID of the node at addr if connections of from may be relayed to it. It
	// returns false if there is no such node or relaying is not allowed. Only that node
	// receives the data that from sends.
	Allow func(from Peer, addr string) (node string, ok bool)
}

// A relayed connection consists of two streams of the relay service: one from the dialer to the
// relay, and one from the relay to the destination. The destination treats its stream like a newly
// accepted connection. Each stream begins with a relay message:
//
//	dialer                     relay                       destination
//	relay, address ->          relay, no address ->
//	               <- ready or refuse      <- ready or refuse
//
// The relay authenticates the destination before it forwards anything. So a node that advertises a
// false address cannot make the relay forward bytes to that address.
const (
	serviceRelay = "relay"
	msgRelay     = msgRefuse + 1

	// relayMax is how many connections a node relays at most. One node may use half of them.
	relayMax = 256

	// relayDialTimeout is the timeout of a relay's dial to the destination.
	relayDialTimeout = 2 * time.Second
)

// relays counts what this node relays for others.
type relays struct {
	mu  sync.Mutex
	all int
	by  map[string]int // by the node that asked
}

func (r *relays) take(node string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all >= relayMax || r.by[node] >= relayMax/2 {
		return false
	}
	if r.by == nil {
		r.by = make(map[string]int)
	}
	r.all++
	r.by[node]++
	return true
}

func (r *relays) give(node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all--
	if r.by[node]--; r.by[node] == 0 {
		delete(r.by, node)
	}
}

// dispatchRelay serves an accepted stream of the relay service in a new goroutine.
func (e *Endpoint) dispatchRelay(nc net.Conn, from Peer) error {
	if !e.relays.take(from.NodeID) {
		return fmt.Errorf("%w: %s has too many relayed connections", ErrBusy, from.NodeID)
	}
	if !e.spawn() {
		e.relays.give(from.NodeID)
		return ErrClosed
	}
	go func() {
		defer e.wg.Done()
		err := e.serveRelay(nc, from)
		e.relays.give(from.NodeID)
		if err != nil {
			_ = closeSocket(nc)
			e.cfg.Logger.Debug("transport: relaying failed", "node", from.NodeID, "err", err)
		}
	}()
	return nil
}

// serveRelay reads the relay message and serves it. As the relay, it returns when the connection
// ends. As the destination, it returns after the inner handshake. If it returns an error, the
// caller must close nc.
func (e *Endpoint) serveRelay(nc net.Conn, from Peer) error {
	defer context.AfterFunc(e.ctx, func() { _ = closeSocket(nc) })()
	_ = nc.SetDeadline(time.Now().Add(e.cfg.HandshakeTimeout))
	ready := appendMessage(nil, msgReady, nil)
	if _, err := nc.Write(ready); err != nil { // the end of the handshake
		return err
	}
	budget := maxHandshakeBytes
	addr, err := readMessage(nc, msgRelay, &budget)
	if err != nil {
		return err
	}
	if len(addr) == 0 {
		return e.acceptRelayed(nc, ready)
	}
	there, err := e.relayTo(from, string(addr))
	if err != nil {
		return refuse(nc, err)
	}
	defer context.AfterFunc(e.ctx, func() { _ = there.Close() })()
	if _, err := nc.Write(ready); err != nil {
		return errors.Join(err, there.Close())
	}
	_ = nc.SetDeadline(time.Time{})
	splice(nc, there)
	return nil
}

// relayTo connects to the node at addr on behalf of from, if Relay.Allow permits it.
func (e *Endpoint) relayTo(from Peer, addr string) (net.Conn, error) {
	node, ok := e.cfg.Relay.Allow(from, addr)
	if !ok || addr == e.self.Addr {
		return nil, fmt.Errorf("%w: not from %s to %q", ErrRoleForbidden, from.NodeID, addr)
	}
	ctx, cancel := context.WithTimeout(e.ctx, relayDialTimeout)
	defer cancel()
	return e.dialRelay(ctx, addr, node, "")
}

// acceptRelayed runs the acceptor's handshake on a connection that was relayed to this node.
func (e *Endpoint) acceptRelayed(nc net.Conn, ready []byte) error {
	if !e.takeSlot(nc) {
		return refuse(nc, ErrBusy)
	}
	c := &relayedConn{Conn: nc}
	if !e.admitOpening(c) {
		return ErrClosed
	}
	if _, err := nc.Write(ready); err != nil {
		_ = c.Close() // the handshake then fails and frees the slot
	}
	e.runHandshake(c)
	return nil
}

// splice copies in both directions until either side ends. Data in transit then has lingerTime to
// arrive.
func splice(a, b net.Conn) {
	way := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		if cw, ok := to.(interface{ CloseWrite() error }); ok {
			_ = cw.CloseWrite()
		}
		end := time.Now().Add(lingerTime)
		_ = a.SetDeadline(end)
		_ = b.SetDeadline(end)
	}
	var back sync.WaitGroup
	back.Go(func() { way(a, b) })
	way(b, a)
	back.Wait()
	_, _ = closeSocket(a), closeSocket(b)
}

// dialRelay opens a relay stream to the address via. If node is not empty, the peer must have that
// ID. The peer is asked to relay to addr or, if addr is empty, to be the destination.
func (e *Endpoint) dialRelay(ctx context.Context, via, node, addr string) (*relayedConn, error) {
	stream, err := e.openRelayStream(ctx, via)
	if err != nil {
		return nil, err
	}
	c := &relayedConn{Conn: stream.Conn, via: via}
	if node != "" && stream.peer.NodeID != node {
		return nil, errors.Join(fmt.Errorf("%w: %q, want %q", ErrWrongPeer, stream.peer.NodeID, node), c.Close())
	}
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(e.cfg.HandshakeTimeout))
	budget := maxHandshakeBytes
	if _, err = c.Write(appendMessage(nil, msgRelay, []byte(addr))); err == nil {
		_, err = readMessage(c, msgReady, &budget)
	}
	if err == nil && !stop() {
		err = ctx.Err()
	}
	if err != nil {
		stop()
		return nil, errors.Join(err, c.Close())
	}
	return c, c.SetDeadline(time.Time{})
}

// relayedConn is either end of a connection that another node relays.
type relayedConn struct {
	net.Conn // the stream to the relay

	// The remaining fields are set only on the dialing side.
	via    string
	lane   bool // the connection carries frames, and is closed with a close frame
	detour *detour
	over   atomic.Bool // the detour has ended
}

// Close closes the socket directly, because closing TLS can block on the relay.
func (c *relayedConn) Close() error {
	if c.detour != nil {
		c.detour.drop(c)
	}
	return closeSocket(c.Conn)
}

// CloseWrite ends the stream to the other side and keeps reading.
func (c *relayedConn) CloseWrite() error {
	if cw, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return cw.CloseWrite()
	}
	return errors.ErrUnsupported
}

// closeSocket closes the socket below TLS, without sending a TLS alert.
func closeSocket(nc net.Conn) error {
	if t, ok := nc.(*tls.Conn); ok {
		nc = t.NetConn()
	}
	return nc.Close()
}
