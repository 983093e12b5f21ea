// SPDX-License-Identifier: MIT

// Connections whose waits are bounded, and whose errors name their cause.

package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"math"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/silence"
)

// backend is the server of a store.
type backend struct {
	cfg   *mysql.Config
	watch *silence.Watch
	// registered reports whether a dialer of the program takes the place of cfg.DialFunc.
	registered func() bool
	// era increases when the open connections must no longer be used.
	era atomic.Int64
	// needsPrimary is set by the first connection that writes.
	needsPrimary atomic.Bool
	// hasPrimary is set when checkOnlyPrimary has passed.
	hasPrimary atomic.Bool
	// allowReplica is the value of allowReplicaParam.
	allowReplica bool
	// mutual has the serverPair of the servers that replicate from each other.
	mutual sync.Map
	// hosts orders the hosts of the URL.
	hosts failures
	// dialers has a *dialer for each host.
	dialers sync.Map
	// noNowait is set when the server has refused FOR UPDATE NOWAIT.
	noNowait atomic.Bool
	engine   engine
}

// newBackend calls stalled when requests have got no response.
func newBackend(cfg *mysql.Config, stalled func()) *backend {
	first, _, _ := strings.Cut(cfg.Addr, ",")
	b := &backend{cfg: cfg, registered: sync.OnceValue(func() bool { return hasRegisteredDialer(configFor(cfg, first)) })}
	b.allowReplica = cfg.Params[allowReplicaParam] == "true"
	b.watch = silence.New(silence.Config{Limit: cfg.Timeout, Slow: b.slowStatements, Dropped: func(bool) {
		b.era.Add(1)
		stalled()
	}})
	return b
}

// dialer returns the dialer of one host.
func (b *backend) dialer(addr string) *dialer {
	d, _ := b.dialers.LoadOrStore(addr, &dialer{find: net.DefaultResolver.LookupHost})
	return d.(*dialer)
}

// countSlow counts the slow statements in the store's database that its user can see.
const countSlow = "SELECT COUNT(*) FROM information_schema.processlist" +
	" WHERE db = DATABASE() AND command <> 'Sleep' AND time >= 1 AND id <> CONNECTION_ID()"

// slowStatements is the silence.Config.Slow of the store.
func (b *backend) slowStatements(ctx context.Context) (n int, err error) {
	db := sql.OpenDB(sessions{backend: b, cfg: b.cfg})
	defer db.Close() // nothing was written
	if err = db.QueryRowContext(ctx, countSlow).Scan(&n); number(err) != 0 {
		return math.MaxInt, nil
	}
	return n, err
}

// sessions is the driver.Connector of session.
type sessions struct {
	backend *backend
	cfg     *mysql.Config
}

// Driver implements driver.Connector.
func (sessions) Driver() driver.Driver { return &mysql.MySQLDriver{} }

// open connects to the one host of cfg. The driver's own timeout covers only the dial.
func (c sessions) open(ctx context.Context, cfg *mysql.Config) (*session, error) {
	s := &session{backend: c.backend, era: c.backend.era.Load()}
	cfg = cfg.Clone()
	delete(cfg.Params, allowReplicaParam) // the driver would send it to the server
	limit := max(cfg.Timeout, connectTimeout)
	handshake, cancel := context.WithCancel(ctx)
	defer cancel()
	timer := newDeadline(cancel)
	defer timer.Stop()
	dial := cfg.DialFunc
	if dial == nil && isTCP(cfg) {
		dial = c.backend.dialer(cfg.Addr).dial
	}
	if dial != nil && !c.backend.registered() {
		cfg.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
			raw, err := dial(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			timer.Reset(limit)
			s.socket = c.backend.watch.Wrap(raw)
			return s.socket, nil
		}
	} else { // a registered dialer hides its connections
		cfg.DialFunc = nil
		timer.Reset(2 * limit)
	}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return nil, err
	}
	inner, err := connector.Connect(handshake)
	switch {
	case err != nil && handshake.Err() != nil && ctx.Err() == nil:
		return nil, fmt.Errorf("%s does not complete the MySQL handshake: %w", cfg.Addr, context.DeadlineExceeded)
	case err != nil:
		return nil, connectError(err)
	case s.socket != nil:
		s.socket.Start()
	}
	s.driverConn = inner.(driverConn)
	return s, nil
}

// newDeadline returns a timer that calls expire, once Reset has started it.
func newDeadline(expire func()) *time.Timer {
	t := time.AfterFunc(time.Hour, expire)
	t.Stop()
	return t
}

// session is a connection of the driver. One goroutine at a time uses it.
type session struct {
	driverConn
	backend *backend
	era     int64
	socket  *silence.Conn // nil with a registered dialer
	locks   lockLimit
	server  serverInfo
	refusal error // why the server is not a primary, or nil
}

// replaceError is the error of a connection that must be replaced. Outside of a transaction, package
// sql then repeats the statement on another connection. All such statements of the store are
// idempotent.
type replaceError struct{ error }

func (e replaceError) Unwrap() []error { return []error{e.error, driver.ErrBadConn} }

// doubtAfter is the wait after which a missed deadline makes the store replace its idle connections.
// The driver closes the connection at the deadline, so the watch cannot judge it. Each of the next
// callers could get another dead connection.
const doubtAfter = 500 * time.Millisecond

// explain adds the cause that the driver's errors lack, and retires the connections that the error
// casts doubt on.
func (s *session) explain(err error) error {
	broken := errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, driver.ErrBadConn)
	switch {
	case readOnly(err): // after a failover, leave the server that was the primary
		s.backend.era.CompareAndSwap(s.era, s.era+1)
		return replaceError{fmt.Errorf("%w: %w", cmp.Or(s.refusal, errReadOnly), err)}
	case broken && s.socket != nil && s.socket.Dropped():
		return replaceError{silence.ErrSilent}
	case broken:
		return fmt.Errorf("the connection to the database broke: %w", err)
	case errors.Is(err, context.DeadlineExceeded) && s.socket != nil && s.socket.Waited() >= doubtAfter:
		s.backend.era.CompareAndSwap(s.era, s.era+1)
	}
	return err
}

// IsValid implements driver.Validator.
func (s *session) IsValid() bool { return s.era == s.backend.era.Load() && s.driverConn.IsValid() }

// ResetSession implements driver.SessionResetter.
func (s *session) ResetSession(ctx context.Context) error {
	if !s.IsValid() {
		return driver.ErrBadConn
	}
	return s.driverConn.ResetSession(ctx)
}

// ExecContext implements driver.ExecerContext.
func (s *session) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.driverConn.ExecContext(ctx, query, args)
	return result, s.explain(err)
}

// QueryContext implements driver.QueryerContext.
func (s *session) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.driverConn.QueryContext(ctx, query, args)
	return rows, s.explain(err)
}

// PrepareContext implements driver.ConnPrepareContext.
func (s *session) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	stmt, err := s.driverConn.PrepareContext(ctx, query)
	if err != nil {
		return nil, s.explain(err)
	}
	return sessionStmt{stmt, s}, nil
}

type sessionStmt struct {
	driver.Stmt
	session *session
}

// ExecContext implements driver.StmtExecContext.
func (s sessionStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.Stmt.(driver.StmtExecContext).ExecContext(ctx, args)
	return result, s.session.explain(err)
}

// QueryContext implements driver.StmtQueryContext.
func (s sessionStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.Stmt.(driver.StmtQueryContext).QueryContext(ctx, args)
	return rows, s.session.explain(err)
}

// BeginTx implements driver.ConnBeginTx, and applies orm.LockLimit.
// The driver's own COMMIT and ROLLBACK ignore the context.
func (s *session) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	if err := s.locks.set(ctx, s, orm.LockLimit(ctx)); err != nil {
		_ = s.Close() // its settings are unknown
		return nil, err
	}
	if _, err := s.driverConn.BeginTx(ctx, opts); err != nil {
		s.releaseLockLimit(ctx)
		return nil, s.explain(err)
	}
	return sessionTx(func(statement string) error {
		_, err := s.ExecContext(ctx, statement, nil)
		if err != nil {
			_ = s.Close() // the transaction may still be open
			return err
		}
		s.releaseLockLimit(ctx)
		return nil
	}), nil
}

// releaseLockLimit prepares the session for the pool. A failure costs only the connection.
func (s *session) releaseLockLimit(ctx context.Context) {
	if err := s.locks.release(ctx, s); err != nil {
		_ = s.Close() // the pool discards it
	}
}

// sessionTx ends a transaction with a statement.
type sessionTx func(statement string) error

// Commit implements driver.Tx.
func (end sessionTx) Commit() error { return end("COMMIT") }

// Rollback implements driver.Tx.
func (end sessionTx) Rollback() error { return end("ROLLBACK") }
