// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// statements is the SQL of one table.
type statements struct {
	*sqldoc.Statements
	read, load string
	fences     fenceStatements
	save       [orm.Remove + 1]string // by mode
	// saveAll is save, except that the update fails with codeFenced unless it writes all of its rows.
	saveAll [orm.Remove + 1]string
}

func (s *Store) statements(t *orm.Table) *statements {
	if st, ok := s.tables.Load(t); ok {
		return st.(*statements)
	}
	st := &statements{Statements: dialect().Statements(t, s.opts.Prefix)}
	if len(st.Name) > maxName { // as the server sees it
		st.Name = strings.ToValidUTF8(st.Name[:maxName], "")
	}
	st.read = st.Read()
	st.fences = newFenceStatements(st.Quoted())
	st.load, st.save = st.UpsertLoad(), st.saveSQL()
	st.saveAll = st.save
	st.saveAll[orm.Update] = fmt.Sprintf(updateAll, st.save[orm.Update])
	got, _ := s.tables.LoadOrStore(t, st)
	return got.(*statements)
}

// saveSQL returns the statement of each mode for all rows of a batch: the n-th elements of the
// arrays are the n-th row.
//
// The update also rewrites a row that already has the write's token from an
// attempt with an unknown outcome (O3). With synchronous replication, that
// attempt may still be waiting for the standby, and a transaction that writes
// nothing would commit without that wait.
func (st *statements) saveSQL() [orm.Remove + 1]string {
	set := []string{"seq = u.seq", "schema_version = u.schema_version", "data = u.data"}
	names := []string{"doc_key", "generation", "epoch", "seq", "schema_version", "data"}
	arrays := []string{"$1::text[]", "$2::bigint[]", "$3::bigint[]", "$4::bigint[]", "$5::bigint[]", "$6::text[]"}
	for i, c := range st.Table.Columns {
		set = append(set, fmt.Sprintf("%[1]s = u.%[1]s", c.Name))
		names = append(names, c.Name)
		arrays = append(arrays, fmt.Sprintf("$%d::%s[]", i+7, arrayType(c.Kind)))
	}
	columns, values := strings.Join(names, ", "), strings.Join(arrays, ", ")
	return [...]string{
		orm.Update: fmt.Sprintf(`UPDATE %s AS d SET %s FROM unnest(%s) AS u (%s)
WHERE d.doc_key = u.doc_key AND d.generation = u.generation AND d.epoch = u.epoch
	AND d.seq <= u.seq AND d.seq >> 32 = u.seq >> 32`, st.Quoted(), strings.Join(set, ", "), values, columns),
		orm.Insert: fmt.Sprintf("INSERT INTO %s (%s) SELECT * FROM unnest(%s) ON CONFLICT (doc_key) DO NOTHING", st.Quoted(), columns, values),
		orm.Remove: fmt.Sprintf("DELETE FROM %s WHERE doc_key = ANY($1::text[])", st.Quoted()),
	}
}

// updateAll makes an update fail if it has skipped a row. Plain SQL cannot raise an error, so the
// statement casts a message to a number. The server logs that message.
const updateAll = `WITH written AS (%s RETURNING 1)
SELECT ('troupe: the save will be repeated without fenced documents: ' || (cardinality($1::text[]) - count(*)))::int
FROM written HAVING count(*) <> cardinality($1::text[])`

// codeFenced is the SQLSTATE with which updateAll fails, invalid_text_representation.
const codeFenced = "22P02"

func arrayType(kind orm.ColumnKind) string {
	switch kind {
	case orm.ColumnFloat:
		return "double precision"
	case orm.ColumnText:
		return "text"
	}
	return "bigint"
}

// Save implements orm.Store. It writes all groups that are not fenced in one transaction.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	s.requirePrimary()
	plan := sqldoc.PlanSave(groups)
	for len(plan.Tables) > 0 {
		var fenced []*orm.Write
		err := s.repeat(s.saves, func() (err error) {
			fenced, err = s.trySave(ctx, plan)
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
func (s *Store) trySave(ctx context.Context, plan *sqldoc.SavePlan) (fenced []*orm.Write, err error) {
	pooled, err := s.saves.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer pooled.Release() // closes the connection if a transaction is still open
	conn := pooled.Conn()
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
	results, err := p.write(ctx, parts, skipFenced)
	if err != nil {
		return nil, err
	}
	return s.fencedWrites(ctx, conn, parts, results)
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
	results, err := p.write(ctx, parts, skipFenced)
	if err != nil {
		if code(err) == "55P03" { // the save will be repeated, so keep the connection
			_, _ = conn.Exec(ctx, "ROLLBACK") // Release closes a connection inside a failed transaction
		}
		return nil, err
	}
	fenced, err := s.fencedWrites(ctx, conn, parts, results)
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

// fencedWrites returns the writes that the updates have skipped. results has one element per part.
func (s *Store) fencedWrites(ctx context.Context, conn *pgx.Conn, parts []sqldoc.TableWrites, results []*pgconn.Result) ([]*orm.Write, error) {
	var fenced []*orm.Write
	for i, part := range parts {
		if part.Mode != orm.Update || results[i].CommandTag.RowsAffected() == int64(len(part.Writes)) {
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
