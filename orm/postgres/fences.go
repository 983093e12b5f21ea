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

// Install implements orm.FenceLater with one statement per table. It waits for the disk only for
// fences of generation 0. A fence that an earlier attempt has installed is written again, so that
// the commit waits for synchronous replicas.
func (s *Store) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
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
	for {
		swapped, err := s.setTokens(ctx, st, []*orm.Install{{Table: t, Key: key, Was: was, Token: next}}, true)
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
	if all, err := s.setTokens(ctx, st, part, false); all || err != nil {
		return nil, err
	}
	keys := make([]string, len(part))
	for i, f := range part {
		keys[i] = f.Key
	}
	now, err := tokensOf(ctx, s.loads, st, keys)
	if err != nil {
		return nil, err
	}
	return sqldoc.NotInstalled(part, now), nil
}

// setTokens runs the conditional update, and reports whether it has matched all rows.
func (s *Store) setTokens(ctx context.Context, st *statements, part []*orm.Install, durable bool) (all bool, err error) {
	keys := make([]string, len(part))
	var tokens [6][]int64 // generation, epoch and seq of Token, then of Was
	for i, f := range part {
		keys[i] = f.Key
		for j, n := range [6]uint64{
			f.Token.Generation, f.Token.Epoch, f.Token.Seq, f.Was.Generation, f.Was.Epoch, f.Was.Seq,
		} {
			tokens[j] = append(tokens[j], int64(n))
		}
	}
	install := st.install
	if durable || slices.Contains(tokens[0], 0) {
		install += " RETURNING 1" + durably
	}
	var affected int64
	err = s.repeat(s.loads, func() error {
		batch := &pgx.Batch{}
		if orm.NoLockWait(ctx) {
			batch.Queue(noLockWait)
		}
		update := batch.Queue(install, keys, tokens[0], tokens[1], tokens[2], tokens[3], tokens[4], tokens[5])
		update.Exec(func(tag pgconn.CommandTag) error {
			affected = tag.RowsAffected()
			return nil
		})
		return s.loads.SendBatch(ctx, batch).Close()
	})
	return affected == int64(len(part)), err
}
