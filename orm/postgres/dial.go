// SPDX-License-Identifier: MIT

// Opening connections: the order of hosts, and the watch for a server that falls silent.

package postgres

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/troupe-go/troupe/orm/internal/silence"
)

// cancelTimeout bounds the request that cancels a statement. Until it ends, the statement's
// connection keeps its place in the pool.
const cancelTimeout = 2 * time.Second

// endpoint is a host of the DSN as "host:port", and one of its addresses.
type endpoint struct{ host, ip string }

// route orders the hosts, so that not every new connection waits for a dead host first.
type route struct {
	mu         sync.Mutex
	good, dead endpoint
}

func (r *route) connected(e endpoint) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.good = e
}

// leave moves the last good endpoint to the end of the order.
func (r *route) leave() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.good != (endpoint{}) {
		r.good, r.dead = endpoint{}, r.good
	}
}

// goodFirst moves the elements named good to the front of list, and those named dead to the end.
func goodFirst[T any](list []T, name func(T) string, good, dead string) {
	rank := func(v T) int {
		switch name(v) {
		case good:
			return -1
		case dead:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(rank(a), rank(b)) })
}

// apply orders the hosts and addresses in the configuration of one connection.
// It returns a function that maps a dialed address to its endpoint.
func (r *route) apply(cfg *pgx.ConnConfig) (endpointOf func(addr string) endpoint) {
	r.mu.Lock()
	good, dead := r.good, r.dead
	r.mu.Unlock()
	hosts := append([]*pgconn.FallbackConfig{{Host: cfg.Host, Port: cfg.Port, TLSConfig: cfg.TLSConfig}}, cfg.Fallbacks...)
	goodFirst(hosts, func(h *pgconn.FallbackConfig) string {
		return net.JoinHostPort(h.Host, strconv.Itoa(int(h.Port)))
	}, good.host, dead.host)
	cfg.Host, cfg.Port, cfg.TLSConfig, cfg.Fallbacks = hosts[0].Host, hosts[0].Port, hosts[0].TLSConfig, hosts[1:]

	lookup, names := cfg.LookupFunc, make(map[string]string)
	cfg.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		ips, err := lookup(ctx, host)
		ips = slices.Clone(ips)
		goodFirst(ips, func(ip string) string { return ip }, good.ip, dead.ip)
		for _, ip := range ips {
			names[ip] = host
		}
		return ips, err
	}
	return func(addr string) endpoint {
		ip, port, err := net.SplitHostPort(addr)
		if err != nil {
			return endpoint{} // a Unix socket
		}
		return endpoint{net.JoinHostPort(names[ip], port), ip}
	}
}

// beforeConnect completes the configuration of one connection.
func (s *Store) beforeConnect(_ context.Context, cfg *pgx.ConnConfig) error {
	<-s.opened
	var (
		conn      *silence.Conn
		dialed    string
		connected bool
	)
	endpointOf, dial := s.route.apply(cfg), cfg.DialFunc
	cfg.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if connected { // pgx dials again only to cancel a statement
			return dialCancel(ctx, conn, dial, network, addr)
		}
		raw, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		conn, dialed = s.watch.Wrap(raw), addr
		return conn, nil
	}
	cfg.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
		return pgproto3.NewFrontend(conn.Responses(r), w)
	}
	cfg.AfterConnect = func(context.Context, *pgconn.PgConn) error {
		connected = true
		s.route.connected(endpointOf(dialed))
		conn.Start()
		return nil
	}
	return nil
}

// dialCancel opens the connection that cancels the statement of conn.
func dialCancel(ctx context.Context, conn *silence.Conn, dial pgconn.DialFunc, network, addr string) (net.Conn, error) {
	if conn.Dropped() {
		return nil, silence.ErrSilent
	}
	deadline := time.Now().Add(cancelTimeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	c, err := dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	if err := c.SetDeadline(deadline); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// countSlow counts the slow statements of the store's role. A session whose state is hidden counts.
// It measures the transaction, because the statements of a batch get one response.
const countSlow = `SELECT count(*) FROM pg_stat_activity
WHERE datname = current_database() AND usename = session_user AND pid <> pg_backend_pid()
	AND coalesce(state, '') NOT LIKE 'idle%' AND coalesce(least(xact_start, query_start) < now() - interval '0.5 s', true)`

// slowStatements is the silence.Config.Slow of the store.
func (s *Store) slowStatements(ctx context.Context) (n int, err error) {
	cfg := s.saves.Config().ConnConfig
	s.route.apply(cfg)
	var raw net.Conn
	dial, connected := cfg.DialFunc, false
	cfg.DialFunc = func(ctx context.Context, network, addr string) (_ net.Conn, err error) {
		if connected {
			return nil, silence.ErrSilent // the query is not worth a cancellation
		}
		raw, err = dial(ctx, network, addr)
		return raw, err
	}
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err == nil {
		connected = true
		err = conn.QueryRow(ctx, countSlow, pgx.QueryExecModeExec).Scan(&n)
		_ = conn.Close(ctx) // nothing was written
		_ = raw.Close()     // after a failed query, pgx would wait for the server to close it
		<-conn.PgConn().CleanupDone()
	}
	// A pooler makes all requests wait, including this one, while its connections are in use.
	if code(err) != "" || err != nil && connected && s.opts.PgBouncer {
		return math.MaxInt, nil
	}
	return n, err
}

// dropped is the silence.Config.Dropped of the store.
func (s *Store) dropped(reachable bool) {
	s.limit.NoteStall()
	s.reconnect(reachable)
}

// reconnect makes the store replace its connections. Unless sameHost is true, it prefers another host.
func (s *Store) reconnect(sameHost bool) {
	if !sameHost {
		s.route.leave()
	}
	s.saves.Reset()
	s.loads.Reset()
	s.reserved.Reset()
}
