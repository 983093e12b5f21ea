// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql/driver"
)

// maxStatements is the number of prepared statements that a connection caches.
// The server limits the total across all clients (max_prepared_stmt_count,
// 16,382 by default), and a node has Options.Writers connections that save.
const maxStatements = 192

// connector opens connections that prepare every statement with parameters, and
// keep them in an LRU cache. sql.Stmt has no such limit: it stays prepared on
// every connection that has run it.
type connector struct{ driver.Connector }

// Connect implements driver.Connector.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	inner, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &conn{driverConn: inner.(driverConn), kept: make(map[string]*statement)}, nil
}

// driverConn lists the interfaces that the driver's connections implement.
type driverConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.NamedValueChecker
	driver.Pinger
	driver.SessionResetter
	driver.Validator
}

// conn is used by one goroutine at a time.
type conn struct {
	driverConn
	kept  map[string]*statement // by text
	clock int
}

type statement struct {
	driver.Stmt
	used int // clock of the last use
}

// statement returns the prepared statement for query, or nil if the server has
// reached its limit of prepared statements.
func (c *conn) statement(ctx context.Context, query string) (*statement, error) {
	c.clock++
	if s := c.kept[query]; s != nil {
		s.used = c.clock
		return s, nil
	}
	if len(c.kept) >= maxStatements {
		c.drop(c.oldest())
	}
	prepared, err := c.driverConn.PrepareContext(ctx, query)
	if number(err) == errTooManyStatements {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s := &statement{Stmt: prepared, used: c.clock}
	c.kept[query] = s
	return s, nil
}

func (c *conn) oldest() (query string) {
	least := c.clock
	for text, s := range c.kept {
		if s.used < least {
			query, least = text, s.used
		}
	}
	return query
}

func (c *conn) drop(query string) {
	_ = c.kept[query].Close() // the server does not answer; a broken connection shows at the next use
	delete(c.kept, query)
}

// gone reports whether the server no longer knows a prepared statement, for
// example after a proxy has switched servers. The statement was not executed.
func gone(err error) bool {
	return number(err) == errUnknownStatement || number(err) == errNeedReprepare
}

type unpreparedKey struct{}

// unprepared returns a context whose statements are sent as text.
func unprepared(ctx context.Context) context.Context {
	return context.WithValue(ctx, unpreparedKey{}, true)
}

// run executes a query as a prepared statement. It falls back to text, into
// which the driver interpolates the parameters, if there are no parameters or
// no prepared statement is available.
func run[T any](
	ctx context.Context, c *conn, query string, args []driver.NamedValue,
	prepared func(driver.Stmt) (T, error), text func(context.Context, string, []driver.NamedValue) (T, error),
) (result T, err error) {
	if len(args) == 0 || ctx.Value(unpreparedKey{}) != nil {
		return text(ctx, query, args)
	}
	s, err := c.statement(ctx, query)
	if err != nil {
		return result, err
	}
	if s != nil {
		result, err := prepared(s.Stmt)
		if number(err) != 0 {
			c.drop(query) // the server would keep the refused parameters for the next execution
		}
		if !gone(err) {
			return result, err
		}
	}
	return text(ctx, query, args)
}

// ExecContext implements driver.ExecerContext.
func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	return run(ctx, c, query, args, func(s driver.Stmt) (driver.Result, error) {
		return s.(driver.StmtExecContext).ExecContext(ctx, args)
	}, c.driverConn.ExecContext)
}

// QueryContext implements driver.QueryerContext.
func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	return run(ctx, c, query, args, func(s driver.Stmt) (driver.Rows, error) {
		return s.(driver.StmtQueryContext).QueryContext(ctx, args)
	}, c.driverConn.QueryContext)
}

// PrepareContext implements driver.ConnPrepareContext for sql.Stmt. It does not
// contact the server: the statement is prepared when it runs.
func (c *conn) PrepareContext(_ context.Context, query string) (driver.Stmt, error) {
	return &text{c, query}, nil
}

// text is a driver.Stmt that holds only its SQL. Its conn prepares it on
// demand.
type text struct {
	conn  *conn
	query string
}

// ExecContext implements driver.StmtExecContext.
func (t *text) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return t.conn.ExecContext(ctx, t.query, args)
}

// QueryContext implements driver.StmtQueryContext.
func (t *text) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return t.conn.QueryContext(ctx, t.query, args)
}

// Close implements driver.Stmt.
func (t *text) Close() error { return nil }

// NumInput implements driver.Stmt. It leaves the check of the parameter count
// to the server.
func (t *text) NumInput() int { return -1 }

// Exec implements driver.Stmt. Package sql calls ExecContext.
func (t *text) Exec([]driver.Value) (driver.Result, error) { return nil, driver.ErrSkip }

// Query implements driver.Stmt. Package sql calls QueryContext.
func (t *text) Query([]driver.Value) (driver.Rows, error) { return nil, driver.ErrSkip }
