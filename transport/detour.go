// SPDX-License-Identifier: MIT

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
	// relayAfter is how long a dial waits for the direct way before it tries others, too.
	relayAfter = 500 * time.Millisecond

	// relayTries is how many other nodes a dial asks.
	relayTries = 3

	// relayRest is how long nobody is asked for an address that no other node reached either.
	relayRest = 2 * time.Second

	// relayUnknown is how long a node is not asked that does not know the service.
	relayUnknown = 10 * time.Minute

	// directEvery is how often the direct way is tried while connections are relayed.
	directEvery = 5 * time.Second

	// detourIdle is for how many times of directEvery a detour without connections is kept.
	detourIdle = 12
)

// direct is the way to an address that leads through no other node.
const direct = ""

// detours are the ways through other nodes to those that this one does not reach.
type detours struct {
	mu      sync.Mutex
	by      map[string]*detour   // by the address they lead to
	rest    map[string]time.Time // addresses that nobody reaches: until then nobody is asked
	unknown map[string]time.Time // nodes that know no relays: until then they are not asked
}

// errDirect ends a relayed connection of a lane.
var errDirect = fmt.Errorf("%w: the direct route works again", ErrClosed)

// detour is a way to an address through another node, and the connections that use it.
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
	ways := e.waysTo(addr)
	if len(ways) == 1 {
		return e.dial(ctx, addr)
	}
	patience := relayAfter
	if end, ok := ctx.Deadline(); ok {
		patience = max(min(patience, time.Until(end)/3), time.Millisecond)
	}
	var why error // of the direct way: it says more than that of others
	refused := false
	conn, err := dialFirst(ctx, patience, func(ctx context.Context, via string) (net.Conn, error) {
		if via == direct {
			conn, err := e.dial(ctx, addr)
			why, refused = err, err != nil && ctx.Err() == nil
			return conn, err
		}
		c, err := e.dialRelay(ctx, via, "", addr)
		if err != nil {
			// Only text: what a node in between refuses says nothing about the other end.
			return nil, fmt.Errorf("through %s: %s", via, err.Error())
		}
		return c, nil
	}, ways)
	c, relayed := conn.(*relayedConn)
	if relayed && refused && ways[0] == direct {
		// The node may have begun to listen between the two dials, as in a rolling restart. The
		// relaying node could be the next to stop, and the frames in transit would be lost.
		again, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		if conn, err := e.dial(again, addr); err == nil {
			_ = c.Close()
			return conn, nil
		}
	}
	switch {
	case relayed:
		c.lane = h.service == serviceRPC
		e.follow(addr, c)
	case err != nil:
		e.detours.failed(addr, ctx.Err() == nil)
		if why != nil {
			err = why
		}
	}
	return conn, err
}

// waysTo returns the ways to addr, in the order in which to try them.
func (e *Endpoint) waysTo(addr string) []string {
	d, now := &e.detours, time.Now()
	d.mu.Lock()
	known, resting := d.by[addr], now.Before(d.rest[addr])
	d.mu.Unlock()
	ways, tries := []string{direct}, 1+relayTries
	if known != nil {
		ways, tries = []string{known.via, direct}, 2+relayTries
	} else if resting {
		return ways
	}
	through := e.cfg.Relay.Through(addr)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, via := range through {
		if len(ways) < tries && via != ways[0] && !now.Before(d.unknown[via]) {
			ways = append(ways, via)
		}
	}
	return ways
}

// dialRelays opens a stream of the service to addr, unless that node knows no relays:
// each attempt is a warning in its log.
func (e *Endpoint) dialRelays(ctx context.Context, addr string) (*streamConn, error) {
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

// failed notes that a dial found no way to addr. asked says whether all had the time to
// answer; a dial that had less does not speak against a way that others use.
func (d *detours) failed(addr string, asked bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if way := d.by[addr]; way != nil && (asked || len(way.all()) == 0) {
		delete(d.by, addr)
	}
	if asked {
		d.rest = putUntil(d.rest, addr, relayRest)
	}
}

// putUntil adds key for some time, and forgets those whose time is over.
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

// follow makes later dials to addr begin with the way of c, until the direct one works.
func (e *Endpoint) follow(addr string, c *relayedConn) {
	d := &e.detours
	d.mu.Lock()
	way := d.by[addr]
	fresh := way == nil || way.via != c.via
	if fresh {
		way = &detour{via: c.via, conns: make(map[*relayedConn]struct{})}
		if d.by == nil {
			d.by = make(map[string]*detour)
		}
		d.by[addr] = way
	}
	c.detour = way
	way.mu.Lock()
	way.conns[c] = struct{}{}
	way.mu.Unlock()
	d.mu.Unlock()
	if fresh && e.spawn() {
		e.logs.Warn(e.cfg.Logger, "transport: direct route broken, using a relay", "addr", addr, "through", c.via)
		go e.runDetour(addr, way)
	}
}

// runDetour tries the direct way to addr until it works or nobody uses the detour.
func (e *Endpoint) runDetour(addr string, way *detour) {
	defer e.wg.Done()
	t := time.NewTicker(directEvery)
	defer t.Stop()
	for idle := 0; idle < detourIdle; idle++ {
		select {
		case <-t.C:
		case <-e.ctx.Done():
			return
		}
		if len(way.all()) > 0 {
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
	e.endDetour(addr, way)
}

// endDetour makes dials begin with the direct way again, and replaces the connections.
func (e *Endpoint) endDetour(addr string, way *detour) {
	d := &e.detours
	d.mu.Lock()
	if d.by[addr] == way {
		delete(d.by, addr)
	}
	d.mu.Unlock()
	for _, c := range way.all() {
		if c.lane {
			c.over.Store(true) // see conn.tick
		} else {
			_ = c.Close()
		}
	}
}

// detoured reports whether another node relays c, although the direct way works again.
func (c *conn) detoured() bool {
	r, ok := c.sock.(*relayedConn)
	return ok && r.over.Load()
}
