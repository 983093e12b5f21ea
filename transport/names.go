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
	// lookupTimeout bounds one look-up. A resolver asks a dead nameserver for 5 s before
	// it asks the next one, often twice.
	lookupTimeout = 30 * time.Second

	// lookupPatience is how long a dial waits for the look-up of a name whose addresses
	// are known from an earlier one. Only one waits in vain: after that, none does until a
	// look-up was quick again.
	lookupPatience = 250 * time.Millisecond

	// dialNext is how long a dial waits for one address before it tries the next one, too.
	dialNext = 250 * time.Millisecond
)

// names looks up the names of peers for all dials of an endpoint. While the first of
// several nameservers is dead, a look-up takes longer than most dials may. So it goes on
// when its dial has given up, for the next one, and what was found last is used until it
// answers.
type names struct {
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	spawn  func() bool // reserves a goroutine, which calls done
	done   func()
	ctx    context.Context // ends the look-ups

	mu    sync.Mutex
	known map[string]*lookup // the newest one of each name
	slow  bool               // the last look-up, of any name, has taken longer than lookupPatience
}

// lookup is a question for the addresses of one name.
type lookup struct {
	since time.Time
	old   []netip.Addr // what the one before has found, if anything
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
	var patience <-chan time.Time
	if l.old != nil {
		if slow {
			return l.old, nil
		}
		t := time.NewTimer(max(time.Until(l.since.Add(lookupPatience)), time.Nanosecond))
		defer t.Stop()
		patience = t.C
	}
	select {
	case <-l.ended:
		return l.addrs, l.err
	case <-patience:
		n.took(lookupPatience + 1)
		return l.old, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("look up %s: no nameserver has answered yet: %w", host, ctx.Err())
	}
}

// took notes how long a look-up has taken.
func (n *names) took(d time.Duration) {
	n.mu.Lock()
	n.slow = d > lookupPatience
	n.mu.Unlock()
}

// ask joins the look-up of host that is under way, or begins one, and says whether the
// last ones were slow. It returns nil when the endpoint is closed.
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
		l.addrs, l.err = l.old, nil // nobody knows better
	}
}

// dial connects to addr, with the addresses of its name if it has one.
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
// has failed or takes longer than patience, and returns when all attempts have ended.
func dialFirst(ctx context.Context, patience time.Duration, dial DialFunc, addrs []string) (net.Conn, error) {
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
	next := time.NewTimer(patience)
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
			next.Reset(patience)
		}
	}
	if first.conn != nil {
		return first.conn, nil
	}
	return nil, first.err
}
