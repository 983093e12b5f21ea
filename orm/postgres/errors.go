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

// passing are the SQLSTATEs, or the classes of them, that say nothing about the write: the
// same one may go through a moment later, or on another server.
var passing = map[string]bool{
	"08":    true, // connection
	"25":    true, // read-only after a failover, idle in a transaction
	"28":    true, // no way in
	"40":    true, // deadlock, serialization
	"53":    true, // disk full, out of memory, too many connections
	"55006": true, // object in use
	"57":    true, // shutdown, cancelled
	"26000": true, // a pooler has changed the connection below a prepared statement
	"42P05": true, // the same
}

func deadlocked(err error) bool { return code(err) == "40P01" || code(err) == "40001" }

func code(err error) string {
	var e *pgconn.PgError
	if errors.As(err, &e) {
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

// fail maps SQLSTATE codes. 42P01 and 42703 are a missing table and column. Every other
// answer that is not known to pass counts as one that comes again each time: a document
// that waits for its next turn in vain costs less than one that all others wait for.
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
	case passing[c] || passing[c[:2]] || answer.Severity == "FATAL" || answer.SeverityUnlocalized == "FATAL":
		return err // fatal to the session, that is
	case c == "42501": // insufficient_privilege
		return fmt.Errorf("%w: %w; %w", orm.ErrRefused, err, identity.ErrForbidden)
	}
	return fmt.Errorf("%w: %w", orm.ErrRefused, err)
}

// blame returns the statements of the table that an error is about.
func (s *Store) blame(parts []sqldoc.TableWrites, err error) *statements {
	blamed := s.statements(parts[0].Table)
	for _, part := range parts[1:] {
		if st := s.statements(part.Table); strings.Contains(err.Error(), `"`+st.Name+`"`) {
			blamed = st
		}
	}
	return blamed
}
