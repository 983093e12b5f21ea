// SPDX-License-Identifier: MIT

package postgres

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// transient lists the SQLSTATEs and SQLSTATE classes of transient errors. The
// same write may succeed later, or on another server.
var transient = map[string]bool{
	"08":    true, // connection
	"25":    true, // read-only after a failover, idle in a transaction
	"28":    true, // authorization
	"40":    true, // deadlock, serialization
	"53":    true, // disk full, out of memory, too many connections
	"55006": true, // object in use
	"57":    true, // shutdown, cancelled
}

// isPoolerError reports whether a prepared statement has met another session than the one that has prepared it.
func isPoolerError(err error) bool { return code(err) == "26000" || code(err) == "42P05" }

const poolerRemedy = "; the server seems to be a connection pooler: add pgbouncer=true to the DSN"

func deadlocked(err error) bool { return code(err) == "40P01" || code(err) == "40001" }

func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// broken reports whether err is the loss of an open connection.
func broken(err error) bool {
	var connect *pgconn.ConnectError
	var network *net.OpError
	return (errors.Is(err, pgconn.ErrConnClosed) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &network)) &&
		!errors.As(err, &connect) && !pgconn.Timeout(err)
}

// fail maps SQLSTATE codes to the errors of package orm. 55P03 is a lock
// timeout, and 42P01 and 42703 are a missing table and column. Any other server
// error that is not known to be transient counts as permanent. That is the
// cheaper mistake: it delays one document until its next flush, while retrying
// a permanent error would block the whole batch.
func fail(st *statements, err error) error {
	var answer *pgconn.PgError
	var connect *pgconn.ConnectError
	if broken(err) {
		return fmt.Errorf("the connection to the database broke: %w", err)
	}
	if !errors.As(err, &answer) || len(answer.Code) != 5 || errors.As(err, &connect) {
		return err
	}
	switch c := answer.Code; {
	case c == "55P03":
		return fmt.Errorf("%w: %w", orm.ErrLocked, err)
	case c == "42P01" || c == "42703":
		return st.Missing(fmt.Errorf("%w: %w", orm.ErrSchema, err))
	case isPoolerError(err):
		return fmt.Errorf("%w%s", err, poolerRemedy)
	case transient[c] || transient[c[:2]] || answer.Severity == "FATAL" || answer.SeverityUnlocalized == "FATAL":
		return err // FATAL ends the session, and is not caused by the write
	case c == "42501": // insufficient_privilege
		return fmt.Errorf("%w: %w; %w", orm.ErrRefused, err, identity.ErrForbidden)
	}
	return fmt.Errorf("%w: %w", orm.ErrRefused, err)
}

// blame returns the statements of the table that an error is about.
func (s *Store) blame(parts []sqldoc.TableWrites, err error) *statements {
	blamed := s.statements(parts[0].Table)
	for _, part := range parts[1:] {
		if st := s.statements(part.Table); st.isNamedIn(err) {
			blamed = st
		}
	}
	return blamed
}

func (st *statements) isNamedIn(err error) bool {
	return strings.Contains(err.Error(), `"`+st.Name+`"`)
}
