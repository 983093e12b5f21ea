// SPDX-License-Identifier: MIT

package postgres

import (
	"cmp"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

var _ orm.FenceLater = (*Store)(nil)

// Install implements orm.FenceLater with one round trip. It waits for the disk only for
// fences of generation 0. A fence that an earlier attempt has installed is written again, so that
// the commit waits for synchronous replicas.
func (s *Store) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	s.requirePrimary()
	ctx = conns.WithPriority(ctx) // saves wait for these fences
	var parts []*tableFences
	durable := slices.ContainsFunc(fences, func(f orm.Install) bool { return f.Token.Generation == 0 })
	for t, part := range sqldoc.ByTable(fences) {
		parts = append(parts, s.newTableFences(s.statements(t), part, durable))
	}
	// Saves lock their tables in the same order.
	slices.SortFunc(parts, func(a, b *tableFences) int { return cmp.Compare(a.st.Table.Name, b.st.Table.Name) })
	if err := s.setTokens(ctx, parts...); err != nil {
		return nil, err
	}
	out := make([]orm.Outcome, len(fences))
	for _, part := range parts {
		lost, err := s.lostFences(ctx, part)
		if err != nil {
			return nil, fail(part.st, err)
		}
		sqldoc.MarkInstalled(out, fences, part.st.Table, lost)
	}
	return out, nil
}

// SwapToken implements orm.Store. Unlike Install, it always waits for the disk.
func (s *Store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	st := s.statements(t)
	swap := &tableFences{store: s, st: st, fences: []*orm.Install{{Table: t, Key: key, Was: was, Token: next}}, durable: true}
	swap.addUpdates(swap.fences)
	for {
		if err := s.setTokens(ctx, swap); err != nil {
			return orm.Token{}, err
		}
		if swap.matchedAll() {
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

// setTokens runs the conditional writes in one transaction.
func (s *Store) setTokens(ctx context.Context, parts ...*tableFences) error {
	if len(parts) == 0 {
		return nil
	}
	var commands []*command
	if orm.NoLockWait(ctx) {
		commands = append(commands, &command{sql: noLockWait})
	}
	for _, part := range parts {
		commands = append(commands, part.writes...)
	}
	err := s.repeat(ctx, s.loads, func(conn *pgx.Conn) error { return s.exchange(ctx, conn, commands...) })
	if err == nil {
		return nil
	}
	blamed := slices.IndexFunc(parts, func(part *tableFences) bool { return part.st.isNamedIn(err) })
	return fail(parts[max(blamed, 0)].st, err)
}

// lostFences returns the keys of the fences that the rows do not carry after setTokens.
func (s *Store) lostFences(ctx context.Context, part *tableFences) (map[string]bool, error) {
	if part.matchedAll() {
		return nil, nil
	}
	keys, _ := arrayParams(part.fences)
	now, err := s.currentTokens(ctx, part.st, keys)
	if err != nil {
		return nil, err
	}
	return sqldoc.NotInstalled(part.fences, now), nil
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

// tableFences has the fences of one table, and the statements that write them.
type tableFences struct {
	store   *Store
	st      *statements
	fences  []*orm.Install
	durable bool
	writes  []*command
}

func (s *Store) newTableFences(st *statements, fences []*orm.Install, durable bool) *tableFences {
	var existing, missing []*orm.Install
	for _, f := range fences {
		if f.Was == (orm.Token{}) {
			missing = append(missing, f)
		} else {
			existing = append(existing, f)
		}
	}
	p := &tableFences{store: s, st: st, fences: fences, durable: durable}
	p.addUpdates(existing)
	if len(missing) > 0 {
		keys, t := arrayParams(missing)
		p.add(st.fences.create, keys, t[0], t[1], t[2])
	}
	return p
}

func (p *tableFences) addUpdates(fences []*orm.Install) {
	if len(fences) > maxSingleFences {
		keys, t := arrayParams(fences)
		p.add(p.st.fences.many, keys, t[0], t[1], t[2], t[3], t[4], t[5])
		return
	}
	for _, f := range fences {
		t := tokenParams(f)
		p.add(p.st.fences.one, f.Key, t[0], t[1], t[2], t[3], t[4], t[5])
	}
}

func (p *tableFences) add(sql string, args ...any) {
	if p.durable {
		sql = p.store.durably(sql + " RETURNING 1")
	}
	p.writes = append(p.writes, &command{sql: sql, args: args})
}

// matchedAll reports whether setTokens has written the rows of all fences.
func (p *tableFences) matchedAll() bool {
	affected := 0
	for _, w := range p.writes {
		affected += w.affected
	}
	return affected == len(p.fences)
}
