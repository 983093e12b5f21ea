// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// lookupTimeout limits one DNS lookup. A resolver waits 5 s for a dead nameserver before it
	// tries the next one, and often does so twice.
	lookupTimeout = 30 * time.Second

	// lookupWait is how long a dial waits for a lookup if an earlier result is cached. After
	// one such timeout, dials use cached results without waiting until a lookup is fast again.
	lookupWait = 250 * time.Millisecond

	// dialNext is how long a dial waits for one address before it tries the next one, too.
	dialNext = 250 * time.Millisecond
)

// names resolves and caches host names for all dials of an endpoint. While the first of several
// nameservers is dead, a lookup takes longer than the timeout of most dials. So a lookup continues
// after its dial has given up, and dials use the previous result until it completes.
type names struct {
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	spawn  func() bool // reserves a goroutine, which calls done
	done   func()
	ctx    context.Context // ends the lookups

	mu    sync.Mutex
	known map[string]*lookup // the newest one of each name
	slow  bool               // the last lookup, of any name, has taken longer than lookupWait
}

// lookup is one DNS query for the addresses of a name.
type lookup struct {
	since time.Time
	old   []netip.Addr // the result of the previous lookup, or nil
	ended chan struct{}

	// Set before ended is closed.
	addrs []netip.Addr
	err   error
}

func newNames(e *Endpoint) *names {
	return &names{
		lookup: net.DefaultResolver.LookupNetIP, spawn: e.spawn, done: e.wg.Done, ctx: e.ctx,
		known: make(map[string]*lookup),
	}
}

// find returns the addresses of host.
func (n *names) find(ctx context.Context, host string) ([]netip.Addr, error) {
	l, slow := n.ask(host)
	if l == nil {
		return nil, ErrClosed
	}
	var wait <-chan time.Time
	if l.old != nil {
		if slow {
			return l.old, nil
		}
		t := time.NewTimer(max(time.Until(l.since.Add(lookupWait)), time.Nanosecond))
		defer t.Stop()
		wait = t.C
	}
	select {
	case <-l.ended:
		return l.addrs, l.err
	case <-wait:
		n.took(lookupWait + 1)
		return l.old, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("look up %s: no nameserver has answered yet: %w", host, ctx.Err())
	}
}

// took records the duration of a lookup.
func (n *names) took(d time.Duration) {
	n.mu.Lock()
	n.slow = d > lookupWait
	n.mu.Unlock()
}

// ask returns the running lookup of host, and starts one if there is none. slow is the value of
// n.slow. It returns nil if the endpoint is closed.
func (n *names) ask(host string) (l *lookup, slow bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l = &lookup{since: time.Now(), ended: make(chan struct{})}
	if last := n.known[host]; last != nil {
		select {
		case <-last.ended:
			l.old = last.addrs
		default:
			return last, n.slow
		}
	}
	if !n.spawn() {
		return nil, false
	}
	n.known[host] = l
	go n.run(host, l)
	return l, n.slow
}

func (n *names) run(host string, l *lookup) {
	defer n.done()
	defer close(l.ended)
	ctx, cancel := context.WithTimeout(n.ctx, lookupTimeout)
	defer cancel()
	l.addrs, l.err = n.lookup(ctx, "ip", host)
	n.took(time.Since(l.since))
	var dns *net.DNSError
	switch {
	case l.err == nil && len(l.addrs) == 0:
		l.err = fmt.Errorf("look up %s: no address", host)
	case l.err != nil && l.old != nil && !(errors.As(l.err, &dns) && dns.IsNotFound):
		l.addrs, l.err = l.old, nil // the resolver failed: keep the previous result
	}
}

// dial connects directly to addr. It resolves a host name through e.names.
func (e *Endpoint) dial(ctx context.Context, addr string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if _, isIP := netip.ParseAddr(host); e.names == nil || err != nil || host == "" || isIP == nil {
		return e.net.Dial(ctx, addr)
	}
	found, err := e.names.find(ctx, host)
	if err != nil {
		return nil, err
	}
	addrs := make([]string, len(found))
	for i, ip := range found {
		addrs[i] = net.JoinHostPort(ip.Unmap().String(), port)
	}
	return dialFirst(ctx, dialNext, e.net.Dial, addrs)
}

// dialFirst connects to the first of addrs that answers. It tries the next one when one
// has failed or takes longer than wait, and returns when all attempts have ended.
func dialFirst(ctx context.Context, wait time.Duration, dial DialFunc, addrs []string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		conn net.Conn
		err  error
	}
	results := make(chan result, len(addrs))
	begun, ended := 0, 0
	begin := func() {
		go func(addr string) {
			conn, err := dial(ctx, addr)
			results <- result{conn, err}
		}(addrs[begun])
		begun++
	}
	var first result
	begin()
	next := time.NewTimer(wait)
	defer next.Stop()
	for ended < begun {
		select {
		case <-next.C:
		case r := <-results:
			ended++
			switch {
			case r.err == nil && first.conn == nil:
				first = r
				cancel()
			case r.err == nil:
				_ = r.conn.Close()
			case first.err == nil && first.conn == nil:
				first.err = r.err
			}
		}
		if first.conn == nil && begun < len(addrs) {
			begin()
			next.Reset(wait)
		}
	}
	if first.conn != nil {
		return first.conn, nil
	}
	return nil, first.err
}
