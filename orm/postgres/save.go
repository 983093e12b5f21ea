// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// statements is the SQL of one table.
type statements struct {
	*sqldoc.Statements
	read, install, loadOld, load string
	save                         [orm.Remove + 1]string // by mode
}

func (s *Store) statements(t *orm.Table) *statements {
	if st, ok := s.tables.Load(t); ok {
		return st.(*statements)
	}
	st := &statements{Statements: dialect().Statements(t, s.opts.Prefix)}
	if len(st.Name) > maxName { // as the server sees it
		st.Name = strings.ToValidUTF8(st.Name[:maxName], "")
	}
	st.loadOld = fmt.Sprintf(`UPDATE %s SET generation = $2, epoch = $3,
	seq = CASE WHEN generation = $2 AND epoch = $3 AND seq >= $4 THEN ((seq >> 32) + 1) << 32 ELSE $4 END
WHERE doc_key = $1 AND (generation, epoch) <= ($2, $3)
RETURNING seq, schema_version, data`, st.Quoted())
	st.read = st.Read()
	st.install = fmt.Sprintf(`UPDATE %s AS d SET generation = f.g, epoch = f.e, seq = f.s
FROM unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[])
	AS f (k, g, e, s, was_g, was_e, was_s)
WHERE d.doc_key = f.k AND (d.generation, d.epoch, d.seq) IN ((f.was_g, f.was_e, f.was_s), (f.g, f.e, f.s))`, st.Quoted())
	st.load, st.save = st.UpsertLoad(), st.saveSQL()
	got, _ := s.tables.LoadOrStore(t, st)
	return got.(*statements)
}

// saveSQL returns the statement of each mode for all rows of a batch: the n-th elements of the
// arrays are the n-th row.
//
// The update also writes what a row has already, from an earlier try whose outcome is
// unknown (O3): where a standby must confirm commits, that one may be waiting for it
// still, and a transaction that writes nothing waits for nobody.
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
	plan := sqldoc.PlanSave(groups)
	for len(plan.Tables) > 0 {
		var fenced []*orm.Write
		err := s.repeat(s.saves, func() (err error) {
			if len(plan.Tables) == 1 && plan.Single() && orm.LockLimit(ctx) == 0 {
				fenced, err = s.saveAlone(ctx, plan.Tables[0])
			} else {
				fenced, err = s.saveTogether(ctx, plan.Tables)
			}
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

// saveAlone writes documents that do not depend on each other: the statement is
// its own transaction, and what is not fenced is saved.
func (s *Store) saveAlone(ctx context.Context, part sqldoc.TableWrites) ([]*orm.Write, error) {
	conn, err := s.saves.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Release()
	batch := &pgconn.Batch{}
	if orm.NoLockWait(ctx) {
		batch.ExecParams(noLockWait, nil, nil, nil, nil)
	}
	if err := s.queue(ctx, conn.Conn(), batch, part); err != nil {
		return nil, err
	}
	results, err := conn.Conn().PgConn().ExecBatch(ctx, batch).ReadAll()
	if err != nil || noneFenced(part, results[len(results)-1]) {
		return nil, err
	}
	return unapplied(ctx, conn, s.statements(part.Table), part.Writes)
}

func noneFenced(part sqldoc.TableWrites, result *pgconn.Result) bool {
	return part.Mode != orm.Update || result.CommandTag.RowsAffected() == int64(len(part.Writes))
}

// nameTable adds the table to the error of a write in a batch: the server's text for a full disk
// names only a file. results are those that the batch has returned.
func (s *Store) nameTable(parts []sqldoc.TableWrites, results []*pgconn.Result, err error) error {
	done := 0
	for _, r := range results {
		if r.Err == nil && (r.CommandTag.Update() || r.CommandTag.Insert() || r.CommandTag.Delete()) {
			done++
		}
	}
	if done >= len(parts) || parts[done].Mode == orm.Update || code(err) == "" {
		return err
	}
	return fmt.Errorf("table %s: %w", s.statements(parts[done].Table).Name, err)
}

// noLockWait applies orm.NoLockWait until the transaction ends. An UPDATE has no NOWAIT. The time
// is enough for most of the server's internal locks, such as that for extending a table.
const noLockWait = "SELECT set_config('lock_timeout', '5ms', true)"

// binaryFormat says that all parameters are in binary format.
var binaryFormat = []int16{pgx.BinaryFormatCode}

// limitLocks applies orm.LockLimit, in milliseconds, until the transaction ends.
const limitLocks = "SELECT set_config('idle_in_transaction_session_timeout', $1, true), set_config('lock_timeout', $1, true)"

// limitIdle applies idleTimeout until the transaction ends, because a pooler's sessions lack it.
const limitIdle = "SET LOCAL idle_in_transaction_session_timeout = '" + idleTimeout + "'"

// saveTogether writes in one transaction, which it rolls back when anything is
// fenced. BEGIN and the updates travel in one round trip.
func (s *Store) saveTogether(ctx context.Context, parts []sqldoc.TableWrites) (fenced []*orm.Write, err error) {
	conn, err := s.saves.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Release() // closes the connection if the transaction is still open
	batch := &pgconn.Batch{}
	batch.ExecParams("BEGIN", nil, nil, nil, nil)
	if limit := orm.LockLimit(ctx); limit > 0 {
		batch.ExecParams(limitLocks, [][]byte{strconv.AppendInt(nil, limit.Milliseconds(), 10)}, nil, nil, nil)
	} else if s.opts.PgBouncer {
		batch.ExecParams(limitIdle, nil, nil, nil, nil)
	}
	if orm.NoLockWait(ctx) {
		batch.ExecParams(noLockWait, nil, nil, nil, nil)
	}
	for _, part := range parts {
		if err := s.queue(ctx, conn.Conn(), batch, part); err != nil {
			return nil, err
		}
	}
	results, err := conn.Conn().PgConn().ExecBatch(ctx, batch).ReadAll()
	if err != nil {
		if code(err) == "55P03" { // the save will be repeated, so keep the connection
			_, _ = conn.Exec(ctx, "ROLLBACK") // Release closes a connection inside a failed transaction
		}
		return nil, s.nameTable(parts, results, err)
	}
	results = results[len(results)-len(parts):]
	for i, part := range parts {
		if noneFenced(part, results[i]) {
			continue
		}
		behind, err := unapplied(ctx, conn, s.statements(part.Table), part.Writes)
		if err != nil {
			return nil, err
		}
		fenced = append(fenced, behind...)
	}
	end := "COMMIT"
	if len(fenced) > 0 {
		end = "ROLLBACK"
	}
	_, err = conn.Exec(ctx, end)
	return fenced, err
}

// queue appends the writes of one table to batch, which copies the parameters.
func (s *Store) queue(ctx context.Context, conn *pgx.Conn, batch *pgconn.Batch, part sqldoc.TableWrites) error {
	st := s.statements(part.Table)
	args := st.encodeArrays(part.Writes)
	defer args.release()
	if s.opts.PgBouncer {
		batch.ExecParams(st.save[part.Mode], args.values, nil, binaryFormat, nil)
		return nil
	}
	prepared, err := conn.Prepare(ctx, st.save[part.Mode], st.save[part.Mode])
	if err == nil {
		batch.ExecPrepared(prepared.Name, args.values, binaryFormat, nil)
	}
	return err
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
