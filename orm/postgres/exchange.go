// SPDX-License-Identifier: MIT

// The requests of loads and fences. pgx prepares each statement in a round trip of its own. In a deploy, nearly
// every statement is new to its connection, so here a statement is prepared in the round trip of its first use.

package postgres

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// command is one statement of an exchange. Its connection keeps it prepared, so sql must not contain values.
type command struct {
	sql  string
	args []any
	// each, unless it is nil, is called for each result row.
	each func(scan func(...any) error) error
	// affected is set to the number of rows that the statement has written or returned.
	affected int
}

// preparedStatements has the statements that exchange has prepared on a connection, by their SQL.
type preparedStatements map[string]*pgconn.StatementDescription

func preparedOn(conn *pgx.Conn) preparedStatements {
	const key = "troupe.prepared"
	prepared, ok := conn.PgConn().CustomData()[key].(preparedStatements)
	if !ok {
		prepared = make(preparedStatements)
		conn.PgConn().CustomData()[key] = prepared
	}
	return prepared
}

// exchange runs commands in one round trip and one implicit transaction.
func (s *Store) exchange(ctx context.Context, conn *pgx.Conn, commands ...*command) error {
	x := exchange{conn: conn, pipe: conn.PgConn().StartPipeline(ctx), prepared: preparedOn(conn)}
	err := x.send(commands, s.prepares)
	if err == nil {
		err = x.receive(commands)
	}
	closeErr := x.pipe.Close()
	if isPoolerError(err) { // the session has lost its statements
		clear(x.prepared)
	}
	return cmp.Or(err, closeErr)
}

// queryRow is exchange for a statement with at most one result row. Without a row, it returns pgx.ErrNoRows.
func (s *Store) queryRow(ctx context.Context, conn *pgx.Conn, read func(scan func(...any) error) error, sql string, args ...any) error {
	c := command{sql: sql, args: args, each: read}
	err := s.exchange(ctx, conn, &c)
	if err == nil && c.affected == 0 {
		return pgx.ErrNoRows
	}
	return err
}

type exchange struct {
	conn      *pgx.Conn
	pipe      *pgconn.Pipeline
	prepared  preparedStatements
	preparing []namedSQL // these follow the commands
}

type namedSQL struct{ name, sql string }

func (x *exchange) send(commands []*command, prepares bool) error {
	var args pgx.ExtendedQueryBuilder
	for _, c := range commands {
		statement := x.prepared[c.sql]
		if err := args.Build(x.conn.TypeMap(), statement, c.args); err != nil {
			return err
		}
		if statement != nil {
			x.pipe.SendQueryStatement(statement, args.ParamValues, args.ParamFormats, slices.Clone(args.ResultFormats))
			continue
		}
		x.pipe.SendQueryParams(c.sql, args.ParamValues, nil, args.ParamFormats, nil)
		isListed := slices.ContainsFunc(x.preparing, func(p namedSQL) bool { return p.sql == c.sql })
		if prepares && !isListed {
			x.preparing = append(x.preparing, namedSQL{name: rand.Text(), sql: c.sql}) // unique, also in a pooler's session
		}
	}
	for _, p := range x.preparing {
		x.pipe.SendPrepare(p.name, p.sql, nil)
	}
	return x.pipe.Sync()
}

// receive reads all results, including that of the commit.
func (x *exchange) receive(commands []*command) error {
	for _, c := range commands {
		result, err := nextResult[*pgconn.ResultReader](x.pipe)
		if err != nil {
			return err
		}
		if err := c.read(pgx.RowsFromResultReader(x.conn.TypeMap(), result)); err != nil {
			return err
		}
	}
	for _, p := range x.preparing {
		statement, err := nextResult[*pgconn.StatementDescription](x.pipe)
		if err != nil {
			return err
		}
		statement.Name, statement.SQL = p.name, p.sql
		x.prepared[p.sql] = statement
	}
	_, err := nextResult[*pgconn.PipelineSync](x.pipe)
	return err
}

func nextResult[T any](pipe *pgconn.Pipeline) (T, error) {
	next, err := pipe.GetResults()
	result, ok := next.(T)
	if err == nil && !ok {
		err = errors.New("the database server has not answered all statements of a request")
	}
	return result, err
}

func (c *command) read(rows pgx.Rows) error {
	defer rows.Close()
	for c.each != nil && rows.Next() {
		if err := c.each(rows.Scan); err != nil {
			return err
		}
	}
	rows.Close()
	c.affected = int(rows.CommandTag().RowsAffected())
	return rows.Err()
}
