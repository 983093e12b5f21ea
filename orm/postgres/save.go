// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// statements is the SQL of one table.
type statements struct {
	*sqldoc.Statements
	read, readMany      string
	load                string
	fences              fenceStatements
	saveRow, saveArrays saveSQL
	empty               *emptyrows.SQL
}

func (s *Store) statements(t *orm.Table) *statements {
	if st, ok := s.tables.Load(t); ok {
		return st.(*statements)
	}
	st := &statements{Statements: dialect().Statements(t, s.opts.Prefix)}
	if len(st.Name) > maxName { // as the server sees it
		st.Name = strings.ToValidUTF8(st.Name[:maxName], "")
	}
	st.read, st.readMany = st.Read(), readManySQL(st.Quoted())
	st.fences = newFenceStatements(st.Quoted())
	st.load = st.UpsertLoad()
	st.saveRow, st.saveArrays = st.rowSQL(), st.arraysSQL()
	st.empty = s.newEmptyRows(st)
	got, _ := s.tables.LoadOrStore(t, st)
	return got.(*statements)
}

// Save implements orm.Store. It writes all groups that are not fenced in one transaction.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if err := s.engine.Refusal(); err != nil && !conns.IsReserved(ctx) {
		return nil, err
	}
	s.requirePrimary()
	plan := sqldoc.PlanSave(emptyrows.WithNulls(groups, s.emptyRows))
	if conns.IsProbe(ctx) {
		return s.probe(ctx, plan)
	}
	if conns.IsReserved(ctx) && len(groups) == 1 && len(groups[0]) == 1 {
		ctx = orm.WithLockLimit(ctx, 0) // a single statement commits without a further request
	}
	for len(plan.Tables) > 0 {
		var fenced []*orm.Write
		err := s.repeat(ctx, s.saves, func(conn *pgx.Conn) (err error) {
			fenced, err = s.trySave(ctx, conn, plan)
			return err
		})
		if err != nil {
			return nil, fail(s.blame(plan.Tables, err), err)
		}
		if len(fenced) == 0 {
			break
		}
		plan.Drop(fenced)
	}
	return plan.Outcomes, nil
}

// trySave returns the fenced writes of a plan. If there are none, it has saved the plan, normally in
// one round trip. It never applies a part of a group.
func (s *Store) trySave(ctx context.Context, conn *pgx.Conn, plan *sqldoc.SavePlan) (fenced []*orm.Write, err error) {
	if len(plan.Tables) == 1 && plan.Single() && orm.LockLimit(ctx) == 0 {
		return s.saveIndependent(ctx, conn, plan.Tables)
	}
	if err := s.saveAllOrFail(ctx, conn, plan.Tables); code(err) != codeFenced {
		return nil, err
	}
	return s.saveOrFindFenced(ctx, conn, plan.Tables)
}

// saveIndependent writes documents that do not depend on each other. It saves those that are not fenced.
func (s *Store) saveIndependent(ctx context.Context, conn *pgx.Conn, parts []sqldoc.TableWrites) ([]*orm.Write, error) {
	p := pipeline{store: s, conn: conn}
	written, err := p.write(ctx, parts, skipFenced)
	if err != nil {
		return nil, err
	}
	return s.fencedWrites(ctx, conn, parts, written)
}

// saveAllOrFail writes in an implicit transaction, which a fenced row aborts with codeFenced. The
// server commits without waiting for another request, so the transaction needs no idle timeout.
func (s *Store) saveAllOrFail(ctx context.Context, conn *pgx.Conn, parts []sqldoc.TableWrites) error {
	p := pipeline{store: s, conn: conn}
	_, err := p.write(ctx, parts, failIfFenced)
	return err
}

// saveOrFindFenced writes in an explicit transaction, which it rolls back if a write is fenced.
func (s *Store) saveOrFindFenced(ctx context.Context, conn *pgx.Conn, parts []sqldoc.TableWrites) ([]*orm.Write, error) {
	p := pipeline{store: s, conn: conn}
	p.begin(ctx)
	written, err := p.write(ctx, parts, skipFenced)
	if err != nil {
		if code(err) == "55P03" { // the save will be repeated, so keep the connection
			_, _ = conn.Exec(ctx, "ROLLBACK") // Release closes a connection inside a failed transaction
		}
		return nil, err
	}
	fenced, err := s.fencedWrites(ctx, conn, parts, written)
	if err != nil {
		return nil, err
	}
	end := "COMMIT"
	if len(fenced) > 0 {
		end = "ROLLBACK"
	}
	_, err = conn.Exec(ctx, end)
	return fenced, err
}

// fencedWrites returns the writes that the updates have skipped. written has the number of rows of each part.
func (s *Store) fencedWrites(ctx context.Context, conn *pgx.Conn, parts []sqldoc.TableWrites, written []int) ([]*orm.Write, error) {
	var fenced []*orm.Write
	for i, part := range parts {
		if part.Mode != orm.Update || written[i] == len(part.Writes) {
			continue
		}
		behind, err := unapplied(ctx, conn, s.statements(part.Table), part.Writes)
		if err != nil {
			return nil, err
		}
		fenced = append(fenced, behind...)
	}
	return fenced, nil
}

type querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// unapplied returns the writes whose rows do not carry their token.
func unapplied(ctx context.Context, q querier, st *statements, writes []*orm.Write) ([]*orm.Write, error) {
	keys := make([]string, len(writes))
	for i, w := range writes {
		keys[i] = w.Key
	}
	tokens, err := tokensOf(ctx, q, st, keys)
	var behind []*orm.Write
	for _, w := range writes {
		if token, ok := tokens[w.Key]; !ok || token != w.Token {
			behind = append(behind, w)
		}
	}
	return behind, err
}

// tokensOf returns the tokens of the rows that exist, by key.
func tokensOf(ctx context.Context, q querier, st *statements, keys []string) (map[string]orm.Token, error) {
	rows, err := q.Query(ctx, "SELECT doc_key, generation, epoch, seq FROM "+st.Quoted()+
		" WHERE doc_key = ANY($1)", keys)
	if err != nil {
		return nil, err
	}
	tokens := make(map[string]orm.Token, len(keys))
	var key string
	var generation, epoch, seq int64
	_, err = pgx.ForEachRow(rows, []any{&key, &generation, &epoch, &seq}, func() error {
		tokens[key] = orm.Token{Generation: uint64(generation), Epoch: uint64(epoch), Seq: uint64(seq)}
		return nil
	})
	return tokens, err
}
