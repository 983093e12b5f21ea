// SPDX-License-Identifier: MIT

// Route selection: the dialing side of relaying. The protocol is in relay.go.
//
// A dial tries the direct route first. If that fails or is slow, it also tries relays, and uses the
// first connection that succeeds. A relay that worked is remembered as a detour, and later dials to
// the address try it first. One goroutine per detour probes the direct route. When that works
// again, the relayed connections are closed and their users dial again.
//
// A relayed connection also breaks when the relaying node stops, so the direct route is preferred.

package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

const (
	// relayAfter is how long a dial waits for one route before it also tries the next.
	relayAfter = 500 * time.Millisecond

	// relayTries is how many relays a dial tries, in addition to that of an existing detour.
	relayTries = 3

	// relayBackoff is how long relays are not tried for an address after all routes to it failed.
	relayBackoff = 2 * time.Second

	// relayUnknown is how long a node without the relay service is not used as a relay.
	relayUnknown = 10 * time.Minute

	// directEvery is the interval at which a detour probes the direct route.
	directEvery = 5 * time.Second

	// detourIdle is how many of these intervals a detour without connections is kept.
	detourIdle = 12
)

// direct stands for the direct route in a list of relay addresses.
const direct = ""

// detours records which addresses this node reaches through relays.
type detours struct {
	mu      sync.Mutex
	by      map[string]*detour   // by destination address
	backoff map[string]time.Time // destinations for which no relay is tried until that time
	unknown map[string]time.Time // nodes without the relay service, skipped until that time
}

// errDirect ends a relayed connection of a lane.
var errDirect = fmt.Errorf("%w: the direct route works again", ErrClosed)

// detour is a route to one address through the relay at via, with the connections that use it.
type detour struct {
	via string

	mu    sync.Mutex
	conns map[*relayedConn]struct{}
}

func (d *detour) drop(c *relayedConn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.conns, c)
}

func (d *detour) all() []*relayedConn {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := make([]*relayedConn, 0, len(d.conns))
	for c := range d.conns {
		list = append(list, c)
	}
	return list
}

// reach connects to addr: directly, or through another node when that fails or is slow.
func (e *Endpoint) reach(ctx context.Context, addr string, h *hello) (net.Conn, error) {
	if e.cfg.Relay == nil || h.service == serviceRelay {
		return e.dial(ctx, addr)
	}
	routes := e.routesTo(addr)
	if len(routes) == 1 {
		return e.dial(ctx, addr)
	}
	stagger := relayAfter
	if end, ok := ctx.Deadline(); ok {
		stagger = max(min(stagger, time.Until(end)/3), time.Millisecond)
	}
	var why error // the direct route's error, which is more useful than a relay's
	refused := false
	conn, err := dialFirst(ctx, stagger, func(ctx context.Context, via string) (net.Conn, error) {
		if via == direct {
			conn, err := e.dial(ctx, addr)
			why, refused = err, err != nil && ctx.Err() == nil
			return conn, err
		}
		c, err := e.dialRelay(ctx, via, "", addr)
		if err != nil {
			// Do not wrap: a relay's refusal must not be mistaken for one of the destination.
			return nil, fmt.Errorf("through %s: %s", via, err.Error())
		}
		return c, nil
	}, routes)
	c, relayed := conn.(*relayedConn)
	if relayed && refused && routes[0] == direct {
		// The node may have begun to listen between the two dials, as in a rolling restart. The
		// relaying node could be the next to stop, and the frames in transit would be lost.
		again, cancel := context.WithTimeout(ctx, stagger)
		defer cancel()
		if conn, err := e.dial(again, addr); err == nil {
			_ = c.Close()
			return conn, nil
		}
	}
	switch {
	case relayed:
		c.lane = h.service == serviceRPC
		e.recordDetour(addr, c)
	case err != nil:
		e.detours.failed(addr, ctx.Err() == nil)
		if why != nil {
			err = why
		}
	}
	return conn, err
}

// routesTo returns the routes to addr in the order in which to try them. Each is direct or the
// address of a relay.
func (e *Endpoint) routesTo(addr string) []string {
	d, now := &e.detours, time.Now()
	d.mu.Lock()
	known, resting := d.by[addr], now.Before(d.backoff[addr])
	d.mu.Unlock()
	routes, tries := []string{direct}, 1+relayTries
	if known != nil {
		routes, tries = []string{known.via, direct}, 2+relayTries
	} else if resting {
		return routes
	}
	through := e.cfg.Relay.Through(addr)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, via := range through {
		if len(routes) < tries && via != routes[0] && !now.Before(d.unknown[via]) {
			routes = append(routes, via)
		}
	}
	return routes
}

// openRelayStream opens a stream of the relay service to addr. It fails without dialing if that node
// recently lacked the service, because each attempt causes a warning in the node's log.
func (e *Endpoint) openRelayStream(ctx context.Context, addr string) (*streamConn, error) {
	d := &e.detours
	d.mu.Lock()
	unknown := time.Now().Before(d.unknown[addr])
	d.mu.Unlock()
	if unknown {
		return nil, fmt.Errorf("%w: %q", ErrUnknownService, serviceRelay)
	}
	stream, err := e.dialStream(ctx, serviceRelay, addr)
	if errors.Is(err, ErrUnknownService) {
		d.mu.Lock()
		d.unknown = putUntil(d.unknown, addr, relayUnknown)
		d.mu.Unlock()
	}
	return stream, err
}

// failed records that no route to addr worked. asked is false if the dial's context ended first.
// Such a dial proves little, so it does not remove a detour that has connections.
func (d *detours) failed(addr string, asked bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if route := d.by[addr]; route != nil && (asked || len(route.all()) == 0) {
		delete(d.by, addr)
	}
	if asked {
		d.backoff = putUntil(d.backoff, addr, relayBackoff)
	}
}

// putUntil adds key to m with an expiry time of d from now, and deletes the expired keys.
func putUntil(m map[string]time.Time, key string, d time.Duration) map[string]time.Time {
	now := time.Now()
	for k, until := range m {
		if now.After(until) {
			delete(m, k)
		}
	}
	if m == nil {
		m = make(map[string]time.Time)
	}
	m[key] = now.Add(d)
	return m
}

// recordDetour records c's relay as the detour to addr. Later dials try it first, until the direct route
// works again.
func (e *Endpoint) recordDetour(addr string, c *relayedConn) {
	d := &e.detours
	d.mu.Lock()
	route := d.by[addr]
	fresh := route == nil || route.via != c.via
	if fresh {
		route = &detour{via: c.via, conns: make(map[*relayedConn]struct{})}
		if d.by == nil {
			d.by = make(map[string]*detour)
		}
		d.by[addr] = route
	}
	c.detour = route
	route.mu.Lock()
	route.conns[c] = struct{}{}
	route.mu.Unlock()
	d.mu.Unlock()
	if fresh && e.spawn() {
		e.logs.Warn(e.cfg.Logger, "transport: direct route broken, using a relay", "addr", addr, "through", c.via)
		go e.runDetour(addr, route)
	}
}

// runDetour probes the direct route to addr until it works or the detour has long been unused, and
// then ends the detour.
func (e *Endpoint) runDetour(addr string, route *detour) {
	defer e.wg.Done()
	t := time.NewTicker(directEvery)
	defer t.Stop()
	for idle := 0; idle < detourIdle; idle++ {
		select {
		case <-t.C:
		case <-e.ctx.Done():
			return
		}
		if len(route.all()) > 0 {
			idle = 0
		}
		ctx, cancel := context.WithTimeout(e.ctx, relayAfter)
		conn, err := e.dial(ctx, addr)
		cancel()
		if err == nil {
			_ = conn.Close()
			e.cfg.Logger.Info("transport: direct route restored", "addr", addr)
			break
		}
	}
	e.endDetour(addr, route)
}

// endDetour makes dials try the direct route first again, and closes the detour's connections.
// Lanes close theirs gracefully at the next tick.
func (e *Endpoint) endDetour(addr string, route *detour) {
	d := &e.detours
	d.mu.Lock()
	if d.by[addr] == route {
		delete(d.by, addr)
	}
	d.mu.Unlock()
	for _, c := range route.all() {
		if c.lane {
			c.over.Store(true) // see conn.tick
		} else {
			_ = c.Close()
		}
	}
}

// detoured reports whether c uses a detour that has ended.
func (c *conn) detoured() bool {
	r, ok := c.sock.(*relayedConn)
	return ok && r.over.Load()
}
