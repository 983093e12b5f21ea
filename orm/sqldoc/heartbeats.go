// SPDX-License-Identifier: MIT

// The requests of a node's heartbeats and probes, which must not wait for loads and saves; see Options.Heartbeats.

package sqldoc

import (
	"context"
	"database/sql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// isHeartbeat reports whether a request uses Options.Heartbeats.
func (s *Store) isHeartbeat(ctx context.Context) bool {
	return s.opts.Heartbeats != nil && conns.IsReserved(ctx)
}

// poolFor returns the pool of a request that would otherwise use usual.
func (s *Store) poolFor(ctx context.Context, usual *sql.DB) *sql.DB {
	if s.isHeartbeat(ctx) {
		return s.opts.Heartbeats
	}
	return usual
}

// saveHeartbeat tries to apply a single update with one statement, which is its own transaction. That is also the
// shortest entry in a binary log. If it reports false without an error, it has changed nothing.
func (s *Store) saveHeartbeat(ctx context.Context, groups []orm.Group) (saved bool, err error) {
	if len(groups) != 1 || len(groups[0]) != 1 {
		return false, nil
	}
	w := &groups[0][0]
	if w.Mode != orm.Update || w.Data == nil || orm.NoLockWait(ctx) {
		return false, nil
	}
	st := s.statements(w.Table)
	result, err := s.opts.Heartbeats.ExecContext(ctx, st.UpdateOne(), UpdateOneArgs(w)...)
	if err != nil {
		return false, s.fail(st, err)
	}
	changed, err := result.RowsAffected()
	return changed == 1, err
}
