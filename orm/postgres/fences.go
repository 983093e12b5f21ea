// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

var (
	_ orm.FenceLater   = (*Store)(nil)
	_ orm.TokenSwapper = (*Store)(nil)
)

// Read implements orm.FenceLater.
func (s *Store) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	st := s.statements(t)
	var row orm.Row
	err := s.repeat(s.loads, func() (err error) {
		row, err = sqldoc.ReadRow(s.loads.QueryRow(ctx, st.read, key).Scan)
		return err
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return orm.Row{Key: key}, nil
	}
	return row, fail(st, err)
}

// Install implements orm.FenceLater with one round trip per table. It waits for the disk only for
// fences of generation 0. A fence that an earlier attempt has installed is written again, so that
// the commit waits for synchronous replicas.
func (s *Store) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	s.requirePrimary()
	out := make([]orm.Outcome, len(fences))
	for t, part := range sqldoc.ByTable(fences) {
		st := s.statements(t)
		lost, err := s.installTable(ctx, st, part)
		if err != nil {
			return nil, fail(st, err)
		}
		sqldoc.MarkInstalled(out, fences, t, lost)
	}
	return out, nil
}

// SwapToken implements orm.TokenSwapper. Unlike Install, it always waits for the disk.
func (s *Store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	st := s.statements(t)
	var swap fenceArrays
	swap.add(&orm.Install{Key: key, Was: was, Token: next})
	for {
		swapped, err := s.setTokens(ctx, st, swap, fenceArrays{}, true)
		if err != nil {
			return orm.Token{}, fail(st, err)
		}
		if swapped {
			return next, nil
		}
		now, err := tokensOf(ctx, s.loads, st, []string{key})
		token, exists := now[key]
		hasOtherToken := token != was && token != next
		if err != nil || !exists || hasOtherToken {
			return token, fail(st, err)
		}
	}
}

// installTable returns the keys of the fences that the rows do not carry afterward.
func (s *Store) installTable(ctx context.Context, st *statements, part []*orm.Install) (lost map[string]bool, err error) {
	var existing, missing fenceArrays
	for _, f := range part {
		if f.Was == (orm.Token{}) {
			missing.add(f)
		} else {
			existing.add(f)
		}
	}
	durable := slices.ContainsFunc(part, func(f *orm.Install) bool { return f.Token.Generation == 0 })
	all, err := s.setTokens(ctx, st, existing, missing, durable)
	if all || err != nil {
		return nil, err
	}
	now, err := tokensOf(ctx, s.loads, st, slices.Concat(existing.keys, missing.keys))
	if err != nil {
		return nil, err
	}
	return sqldoc.NotInstalled(part, now), nil
}

// createFences is the statement for the fences with a zero Was.
const createFences = `INSERT INTO %s AS d (doc_key, generation, epoch, seq, schema_version)
SELECT *, 0 FROM unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[])
ON CONFLICT (doc_key) DO UPDATE SET generation = excluded.generation, epoch = excluded.epoch, seq = excluded.seq
WHERE ((d.generation, d.epoch, d.seq) = (0, 0, 0) AND d.data IS NULL)
	OR (d.generation, d.epoch, d.seq) = (excluded.generation, excluded.epoch, excluded.seq)`

// fenceArrays has the parameters of a statement: the n-th elements of the arrays are the n-th fence.
type fenceArrays struct {
	keys   []string
	tokens [6][]int64 // generation, epoch and seq of Token, then of Was
}

func (a *fenceArrays) add(f *orm.Install) {
	a.keys = append(a.keys, f.Key)
	for i, n := range [6]uint64{f.Token.Generation, f.Token.Epoch, f.Token.Seq, f.Was.Generation, f.Was.Epoch, f.Was.Seq} {
		a.tokens[i] = append(a.tokens[i], int64(n))
	}
}

// setTokens runs the conditional writes in one transaction, and reports whether they have matched all rows.
func (s *Store) setTokens(ctx context.Context, st *statements, existing, missing fenceArrays, durable bool) (all bool, err error) {
	var returning string
	if durable {
		returning = " RETURNING 1" + durably
	}
	var affected int
	count := func(tag pgconn.CommandTag) error {
		affected += int(tag.RowsAffected())
		return nil
	}
	err = s.repeat(s.loads, func() error {
		affected = 0
		batch := &pgx.Batch{}
		if orm.NoLockWait(ctx) {
			batch.Queue(noLockWait)
		}
		if t := existing.tokens; len(existing.keys) > 0 {
			batch.Queue(st.install+returning, existing.keys, t[0], t[1], t[2], t[3], t[4], t[5]).Exec(count)
		}
		if t := missing.tokens; len(missing.keys) > 0 {
			batch.Queue(st.create+returning, missing.keys, t[0], t[1], t[2]).Exec(count)
		}
		return s.loads.SendBatch(ctx, batch).Close()
	})
	return affected == len(existing.keys)+len(missing.keys), err
}
