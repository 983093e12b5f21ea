// SPDX-License-Identifier: MIT

// A standby can lag, so it must not answer the loads and logins of a node. A node writes before it
// serves, so the store refuses read-only servers from its first write on. A tool that only reads can use one.

package postgres

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
)

var errReadOnly = errors.New("the database server is read-only, connect to the primary")

// primaryRule decides whether a connection may go to a read-only server.
type primaryRule struct {
	required atomic.Bool
	// sawReadOnly is set when a connection may have gone to such a server.
	sawReadOnly atomic.Bool
	// isLatest is set when checkTimeline has passed.
	isLatest atomic.Bool
}

// validator returns the ValidateConnect of all connections. configured is that of target_session_attrs, or nil.
// It applies until the first write.
func (p *primaryRule) validator(configured pgconn.ValidateConnectFunc) pgconn.ValidateConnectFunc {
	return func(ctx context.Context, conn *pgconn.PgConn) error {
		err := pgconn.ValidateConnectTargetSessionAttrsReadWrite(ctx, conn)
		readOnly := errors.Is(err, pgconn.ErrReadOnlyConnection)
		if pgconn.Timeout(err) {
			return errNoSession // pgx would replace an error that wraps a timeout
		}
		if err != nil && !readOnly {
			return err
		}
		if readOnly {
			p.sawReadOnly.Store(true) // before required is read, so that requirePrimary cannot miss this connection
		}
		required := p.required.Load()
		switch {
		case required && readOnly:
			return errReadOnly
		case !required && configured != nil:
			return configured(ctx, conn)
		}
		return nil
	}
}

// requirePrimary is called before a write.
func (s *Store) requirePrimary() {
	if s.primary.required.Load() {
		return
	}
	s.primary.required.Store(true)
	if s.primary.sawReadOnly.Load() {
		s.reconnect(true)
	}
}
