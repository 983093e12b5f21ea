// SPDX-License-Identifier: MIT

// The requests of a node's heartbeats and probes, which must not wait for loads and saves; see Options.Heartbeats.

package sqldoc

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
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
// shortest entry in a binary log. If it returns no outcome and no error, the caller must save the groups.
func (s *Store) saveHeartbeat(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if conns.IsProbe(ctx) && bulk.Of(s.d).Probe != nil {
		return s.probe(ctx, groups)
	}
	if len(groups) != 1 || len(groups[0]) != 1 {
		return nil, nil
	}
	w := &groups[0][0]
	if w.Mode != orm.Update || w.Data == nil || orm.NoLockWait(ctx) {
		return nil, nil
	}
	st := s.statements(w.Table)
	result, err := s.opts.Heartbeats.ExecContext(ctx, st.UpdateOne(), UpdateOneArgs(w)...)
	if err != nil {
		return nil, s.fail(st, err)
	}
	changed, err := result.RowsAffected()
	if err != nil {
		return nil, err
	}
	if changed == 1 {
		return []orm.Outcome{orm.Saved}, nil
	}
	fenced, err := s.unapplied(ctx, s.opts.Heartbeats, st, []*orm.Write{w})
	if err != nil || len(fenced) == 0 { // an earlier attempt has applied it, which the replicas must still confirm
		return nil, s.fail(st, err)
	}
	return []orm.Outcome{orm.Fenced}, nil
}

// probe is saveHeartbeat for conns.AsProbe.
func (s *Store) probe(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	err := bulk.Of(s.d).Probe(ctx, s.opts.Heartbeats, s.opts.Prefix, groups)
	if err != nil && s.d.Retry(err) { // a deadlock with the probe of another node
		return nil, fmt.Errorf("%w: %w", orm.ErrLocked, err)
	}
	if err != nil {
		return nil, s.d.Classify(err)
	}
	return slices.Repeat([]orm.Outcome{orm.Fenced}, len(groups)), nil
}
