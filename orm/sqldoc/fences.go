// SPDX-License-Identifier: MIT

package sqldoc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/orm"
)

// LaterStore is a Store that implements orm.FenceLater.
type LaterStore struct{ *Store }

var _ orm.FenceLater = LaterStore{}

// Capabilities implements orm.Store.
func (s LaterStore) Capabilities() orm.Capabilities {
	can := s.Store.Capabilities()
	can.InstallCreates, can.Self = s.d.InstallCreates, s
	return can
}

// Install implements orm.FenceLater: one transaction per table.
func (s LaterStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if err := s.writers.enter(ctx); err != nil {
		return nil, err
	}
	defer s.writers.leave(ctx)
	out := make([]orm.Outcome, len(fences))
	for t, part := range ByTable(fences) {
		st := s.statements(t)
		lost, err := s.installTable(ctx, st, part)
		if err != nil {
			return nil, s.fail(st, err)
		}
		MarkInstalled(out, fences, t, lost)
	}
	return out, nil
}

// SwapToken implements orm.Store with Dialect.Install, which must be as durable as a save.
func (s *Store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	if was == (orm.Token{}) {
		was = next // a swap must not create a row; see Dialect.InstallCreates
	}
	later := LaterStore{s}
	for {
		outcomes, err := later.Install(ctx, []orm.Install{{Table: t, Key: key, Was: was, Token: next}})
		if err != nil {
			return orm.Token{}, err
		}
		if outcomes[0] == orm.Saved {
			return next, nil
		}
		row, err := later.Read(ctx, t, key)
		missing := row.Token == orm.Token{}
		hasOtherToken := row.Token != was && row.Token != next
		if err != nil || missing || hasOtherToken {
			return row.Token, err
		}
		if err := ctx.Err(); err != nil { // the row has changed between the two requests
			return orm.Token{}, err
		}
	}
}

func (s LaterStore) installTable(ctx context.Context, st *Statements, part []*orm.Install) (lost map[string]bool, err error) {
	var affected int64
	for attempt := 0; ; attempt++ {
		affected, err = s.d.Install(ctx, st, part)
		if err == nil || attempt == maxRetries || !s.d.Retry(err) {
			break
		}
	}
	if err != nil || affected == int64(len(part)) {
		return nil, err
	}
	keys := make([]string, len(part))
	for i, f := range part {
		keys[i] = f.Key
	}
	tokens, err := s.tokens(ctx, s.db, st, keys)
	if err != nil {
		return nil, err
	}
	lost = NotInstalled(part, tokens)
	there := slices.DeleteFunc(keys, func(key string) bool { return lost[key] })
	if affected == 0 && len(there) > 0 {
		err = s.touch(ctx, st, there[0])
	}
	return lost, err
}

// touch runs Dialect.Touch in a transaction of its own, so that the replicas
// confirm earlier writes.
func (s LaterStore) touch(ctx context.Context, st *Statements, key string) error {
	if s.d.Touch == nil {
		return nil
	}
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() // after Commit it does nothing
	if err := s.d.Touch(ctx, tx, st, key); err != nil {
		return err
	}
	return tx.Commit()
}

// InstallRowByRow is a Dialect.Install with one prepared statement in a
// transaction, for databases in the same process.
func InstallRowByRow(ctx context.Context, s *Statements, fences []*orm.Install) (affected int64, err error) {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return 0, err
	}
	defer tx.Rollback() // after Commit it does nothing
	p := s.Dialect.Param
	stmt, err := tx.PrepareContext(ctx, fmt.Sprintf(
		"UPDATE %s SET generation = %s, epoch = %s, seq = %s WHERE doc_key = %s AND generation = %s AND epoch = %s AND seq = %s",
		s.Quoted(), p(1), p(2), p(3), p(4), p(5), p(6), p(7)))
	if err != nil {
		return 0, err
	}
	defer stmt.Close() // it ends with the transaction
	for _, f := range fences {
		var res sql.Result
		generation, epoch, seq := int64(f.Token.Generation), int64(f.Token.Epoch), int64(f.Token.Seq)
		if s.Dialect.InstallCreates && f.Was == (orm.Token{}) {
			res, err = tx.ExecContext(ctx, s.createFence(), f.Key, generation, epoch, seq)
		} else {
			res, err = stmt.ExecContext(ctx, generation, epoch, seq, f.Key, int64(f.Was.Generation), int64(f.Was.Epoch), int64(f.Was.Seq))
		}
		if err != nil {
			return 0, err
		}
		n, err := res.RowsAffected()
		if err != nil {
			return 0, err
		}
		affected += n
	}
	return affected, tx.Commit()
}

// createFence returns the statement for a fence with a zero Was. Its parameters are the key and the token.
func (s *Statements) createFence() string {
	return "INSERT INTO " + s.Quoted() + " AS d (doc_key, generation, epoch, seq, schema_version) VALUES (" + s.Dialect.Params(1, 4) + `, 0)
ON CONFLICT (doc_key) DO UPDATE SET generation = excluded.generation, epoch = excluded.epoch, seq = excluded.seq
WHERE (d.generation, d.epoch, d.seq) = (0, 0, 0) AND d.data IS NULL`
}

// ByTable groups fences by table and sorts them by key, so that concurrent transactions lock rows
// in the same order and do not deadlock.
func ByTable(fences []orm.Install) map[*orm.Table][]*orm.Install {
	parts := make(map[*orm.Table][]*orm.Install)
	for i := range fences {
		parts[fences[i].Table] = append(parts[fences[i].Table], &fences[i])
	}
	for _, part := range parts {
		slices.SortFunc(part, func(a, b *orm.Install) int { return cmp.Compare(a.Key, b.Key) })
	}
	return parts
}

// NotInstalled returns the keys of the fences that the rows do not carry.
func NotInstalled(part []*orm.Install, tokens map[string]orm.Token) map[string]bool {
	lost := make(map[string]bool)
	for _, f := range part {
		if token, ok := tokens[f.Key]; !ok || token != f.Token {
			lost[f.Key] = true
		}
	}
	return lost
}

// MarkInstalled sets the outcomes of the fences of one table.
func MarkInstalled(out []orm.Outcome, fences []orm.Install, t *orm.Table, lost map[string]bool) {
	for i := range fences {
		if fences[i].Table != t {
			continue
		}
		out[i] = orm.Saved
		if lost[fences[i].Key] {
			out[i] = orm.Fenced
		}
	}
}
