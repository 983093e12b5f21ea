// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

var (
	_ orm.FenceLater   = (*Store)(nil)
	_ orm.TokenSwapper = (*Store)(nil)
)

// Install implements orm.FenceLater with one round trip per table. It waits for the disk only for
// fences of generation 0. A fence that an earlier attempt has installed is written again, so that
// the commit waits for synchronous replicas.
func (s *Store) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	s.requirePrimary()
	ctx = conns.WithPriority(ctx) // saves wait for these fences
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
		swapped, err := s.setTokens(ctx, st, []*orm.Install{{Table: t, Key: key, Was: was, Token: next}}, nil, true)
		if err != nil {
			return orm.Token{}, fail(st, err)
		}
		if swapped {
			return next, nil
		}
		now, err := s.currentTokens(ctx, st, []string{key})
		token, exists := now[key]
		hasOtherToken := token != was && token != next
		if err != nil || !exists || hasOtherToken {
			return token, fail(st, err)
		}
	}
}

// installTable returns the keys of the fences that the rows do not carry afterward.
func (s *Store) installTable(ctx context.Context, st *statements, part []*orm.Install) (lost map[string]bool, err error) {
	var existing, missing []*orm.Install
	for _, f := range part {
		if f.Was == (orm.Token{}) {
			missing = append(missing, f)
		} else {
			existing = append(existing, f)
		}
	}
	durable := slices.ContainsFunc(part, func(f *orm.Install) bool { return f.Token.Generation == 0 })
	all, err := s.setTokens(ctx, st, existing, missing, durable)
	if all || err != nil {
		return nil, err
	}
	keys, _ := arrayParams(part)
	now, err := s.currentTokens(ctx, st, keys)
	if err != nil {
		return nil, err
	}
	return sqldoc.NotInstalled(part, now), nil
}

// currentTokens is tokensOf on a connection for loads.
func (s *Store) currentTokens(ctx context.Context, st *statements, keys []string) (tokens map[string]orm.Token, err error) {
	err = s.repeat(ctx, s.loads, func(conn *pgx.Conn) (err error) {
		tokens, err = tokensOf(ctx, conn, st, keys)
		return err
	})
	return tokens, err
}

// fenceStatements is the SQL of Install for one table. The parameters are the key, the Token and Was.
type fenceStatements struct {
	// one and many are for existing rows, and create is for fences with a zero Was. many and create take
	// an array for each parameter.
	one, many, create string
}

func newFenceStatements(quotedTable string) fenceStatements {
	return fenceStatements{
		one: `UPDATE ` + quotedTable + ` SET generation = $2, epoch = $3, seq = $4
WHERE doc_key = $1 AND (generation, epoch, seq) IN (($5, $6, $7), ($2, $3, $4))`,
		many: `UPDATE ` + quotedTable + ` AS d SET generation = f.g, epoch = f.e, seq = f.s
FROM unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[])
	AS f (k, g, e, s, was_g, was_e, was_s)
WHERE d.doc_key = f.k AND (d.generation, d.epoch, d.seq) IN ((f.was_g, f.was_e, f.was_s), (f.g, f.e, f.s))`,
		create: `INSERT INTO ` + quotedTable + ` AS d (doc_key, generation, epoch, seq, schema_version)
SELECT *, 0 FROM unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[])
ON CONFLICT (doc_key) DO UPDATE SET generation = excluded.generation, epoch = excluded.epoch, seq = excluded.seq
WHERE ((d.generation, d.epoch, d.seq) = (0, 0, 0) AND d.data IS NULL)
	OR (d.generation, d.epoch, d.seq) = (excluded.generation, excluded.epoch, excluded.seq)`,
	}
}

// maxSingleFences is the number of fences up to which each gets its own statement. The server plans the
// join with short arrays again for each call, which costs more than these statements.
const maxSingleFences = 16

func tokenParams(f *orm.Install) [6]int64 {
	return [...]int64{
		int64(f.Token.Generation), int64(f.Token.Epoch), int64(f.Token.Seq),
		int64(f.Was.Generation), int64(f.Was.Epoch), int64(f.Was.Seq),
	}
}

// arrayParams returns the keys, and an array for each element of tokenParams.
func arrayParams(fences []*orm.Install) (keys []string, tokens [6][]int64) {
	for _, f := range fences {
		keys = append(keys, f.Key)
		for i, n := range tokenParams(f) {
			tokens[i] = append(tokens[i], n)
		}
	}
	return keys, tokens
}

// setTokens runs the conditional writes in one transaction, and reports whether they have matched all rows.
func (s *Store) setTokens(ctx context.Context, st *statements, existing, missing []*orm.Install, durable bool) (all bool, err error) {
	var returning string
	if durable {
		returning = " RETURNING 1" + durably
	}
	var affected int
	count := func(tag pgconn.CommandTag) error { //nolint:unparam // the signature is that of pgx
		affected += int(tag.RowsAffected())
		return nil
	}
	err = s.repeat(ctx, s.loads, func(conn *pgx.Conn) error {
		affected = 0
		batch := &pgx.Batch{}
		if orm.NoLockWait(ctx) {
			batch.Queue(noLockWait)
		}
		if len(existing) > maxSingleFences {
			keys, t := arrayParams(existing)
			batch.Queue(st.fences.many+returning, keys, t[0], t[1], t[2], t[3], t[4], t[5]).Exec(count)
		} else {
			for _, f := range existing {
				t := tokenParams(f)
				batch.Queue(st.fences.one+returning, f.Key, t[0], t[1], t[2], t[3], t[4], t[5]).Exec(count)
			}
		}
		if len(missing) > 0 {
			keys, t := arrayParams(missing)
			batch.Queue(st.fences.create+returning, keys, t[0], t[1], t[2]).Exec(count)
		}
		return conn.SendBatch(ctx, batch).Close()
	})
	return affected == len(existing)+len(missing), err
}
