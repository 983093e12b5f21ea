// SPDX-License-Identifier: MIT

// How a request gets a connection, within the limit of the server; see package conns.

package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const (
	// reservedConns lets a heartbeat pass a probe that hangs. The second connection is open only meanwhile.
	reservedConns = 2
	// keptLoads is the number of connections for loads that stay open without use. Periodic queries would
	// otherwise connect again and again.
	keptLoads = 4
	// closeTimeout limits the last message on a connection.
	closeTimeout = 100 * time.Millisecond
)

// newLimit must be called after the pools exist.
func (s *Store) newLimit(fits bool) *conns.Limit {
	return conns.New(conns.Config{
		Loads: s.opts.LoadConns, Others: otherConns(s.opts), Fits: fits, IsRefusal: s.isRefusal, Engine: &s.engine,
		Open: func() int { return int(s.loads.Stat().TotalConns()) },
		Resize: func(loads int) {
			s.slots.Resize(loads)
			s.share.Resize(loads)
			s.singleLoad.Store(loads == 1)
			closeIdle(s.loads, loads)
		},
		CloseIdle: func() {
			closeIdle(s.loads, 0)
			closeIdle(s.saves, 0)
		},
		Tick: func() {
			closeIdle(s.loads, max(s.slots.Peak(), keptLoads))
			closeIdle(s.reserved, 1)
		},
		Preconnect: []func(context.Context) error{s.loads.Ping, s.loads.Ping, s.saves.Ping},
	})
}

// closeIdle closes idle connections until the pool has at most keep.
func closeIdle(p *pgxpool.Pool, keep int) {
	excess := int(p.Stat().TotalConns()) - keep
	if excess <= 0 {
		return
	}
	// With a lock limit, matchLockWait sends no statement.
	idle := p.AcquireAllIdle(orm.WithLockLimit(context.Background(), closeTimeout))
	for i, conn := range idle {
		if i >= len(idle)-excess { // the first ones were used last
			discard(conn)
		}
		conn.Release()
	}
}

// discard closes a connection, so that Release removes it from its pool.
func discard(conn *pgxpool.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	_ = conn.Conn().Close(ctx) // it has no request in progress
}

// use runs fn on a connection of the pool p.
func (s *Store) use(ctx context.Context, p *pgxpool.Pool, fn func(*pgx.Conn) error) error {
	need := conns.ForOther
	switch p {
	case s.loads:
		need = conns.ForLoad
	case s.reserved:
		need = conns.ForHeartbeat
		s.limit.Adopt(ctx)
	}
	var conn *pgxpool.Conn
	err := s.limit.Connect(ctx, need, func() (err error) {
		conn, err = s.acquire(ctx, p)
		return err
	})
	if err != nil {
		return err
	}
	defer s.release(p, conn)
	return fn(conn.Conn())
}

func (s *Store) acquire(ctx context.Context, p *pgxpool.Pool) (*pgxpool.Conn, error) {
	if p != s.loads {
		return p.Acquire(ctx)
	}
	if err := s.slots.Enter(ctx); err != nil {
		return nil, err
	}
	conn, err := p.Acquire(ctx)
	if err != nil {
		s.slots.Leave()
	}
	return conn, err
}

// release also closes a connection whose transaction is still open.
func (s *Store) release(p *pgxpool.Pool, conn *pgxpool.Conn) {
	if p != s.loads {
		conn.Release()
		return
	}
	if s.slots.Overdrawn() {
		discard(conn)
	}
	conn.Release()
	s.slots.Leave()
}

// poolerIsFull matches the refusals of poolers and proxies, which have no SQLSTATE of their own. PgBouncer names
// its setting, or repeats the last refusal of the database server.
var poolerIsFull = regexp.MustCompile(`(?i)too many (clients|connections)|no more connections|remaining connection slots|` +
	`max[ _]?clients|max[ _](db_|user_)?client[ _]conn`)

// errNoSession is the error of a connection whose login was accepted, but whose first statement got no response.
var errNoSession = errors.New("the server has accepted the login, but does not respond")

// isRefusal reports whether a connection has failed because the server has too many. PgBouncer in session
// mode does not refuse it: the first statement waits until another client disconnects, or until query_wait_timeout.
// A TCP proxy closes it, as it also does in an outage, but the open connections still work.
func (s *Store) isRefusal(ctx context.Context, err error) bool {
	if !errors.As(err, new(*pgconn.ConnectError)) {
		return false
	}
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok {
		gotNoSession := answer.Message == "query_wait_timeout" && s.hasSessions()
		return answer.Code == "53300" || poolerIsFull.MatchString(answer.Message) || gotNoSession
	}
	if closedAtOnce(err) {
		return s.watch.Responds(ctx)
	}
	return s.opts.PgBouncer && errors.Is(err, errNoSession) && s.hasSessions()
}

// closedAtOnce reports whether a connection was accepted, and then closed without a message.
func closedAtOnce(err error) bool {
	var network *net.OpError
	wasReset := errors.As(err, &network) && network.Op != "dial" && !network.Timeout()
	closed := wasReset || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, pgconn.ErrConnClosed)
	return closed && errors.As(err, new(*pgconn.ConnectError))
}

func (s *Store) hasSessions() bool {
	open := func(p *pgxpool.Pool) bool {
		stat := p.Stat()
		return stat.IdleConns()+stat.AcquiredConns() > 0
	}
	return open(s.loads) || open(s.saves) || open(s.reserved)
}

// selectLimit returns the lowest of the limits of the server, the role and the database. LEAST ignores NULL.
const selectLimit = `SELECT least(
	current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
		- coalesce(current_setting('reserved_connections', true)::int, 0),
	(SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = session_user AND NOT rolsuper),
	(SELECT nullif(datconnlimit, -1) FROM pg_database WHERE datname = current_database()))`

// fit reads the server's limit if that is due. A server that refuses the query has no known limit.
func (s *Store) fit(ctx context.Context, conn *pgx.Conn) error {
	if !s.limit.NeedsFit() {
		return nil
	}
	var allowed int
	err := conn.QueryRow(ctx, selectLimit, pgx.QueryExecModeExec).Scan(&allowed)
	refused := code(err) != "" && !conn.IsClosed()
	if err != nil && !refused {
		return fmt.Errorf("read the connection limit: %w", err)
	}
	s.limit.Fit(allowed)
	return nil
}
