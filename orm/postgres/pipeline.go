// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// noWaitTimeout applies orm.NoLockWait. An UPDATE has no NOWAIT. The time is enough for most of the
// server's internal locks, such as that for extending a table.
const noWaitTimeout = "5ms"

// Settings that end with their transaction, so they also work behind a pooler.
const (
	noLockWait    = "SELECT set_config('lock_timeout', '" + noWaitTimeout + "', true)"
	limitLockWait = "SELECT set_config('lock_timeout', $1, true)"
	limitIdle     = "SELECT set_config('idle_in_transaction_session_timeout', $1, true)"
)

// binaryFormat says that all parameters are in binary format.
var binaryFormat = []int16{pgx.BinaryFormatCode}

// fencedPolicy is what an update does about a fenced row.
type fencedPolicy uint8

const (
	skipFenced fencedPolicy = iota
	failIfFenced
)

// pipeline sends the statements of a save in one round trip. Without begin, they form an implicit
// transaction, which the server commits unless one of them fails.
type pipeline struct {
	store  *Store
	conn   *pgx.Conn
	batch  pgconn.Batch
	length int
	err    error // of the first statement that could not be prepared
}

// add appends a statement, and copies its arguments. The first use of a statement on a connection
// takes a round trip to prepare it.
func (p *pipeline) add(ctx context.Context, sql string, args ...[]byte) {
	if p.err != nil {
		return
	}
	p.length++
	if p.store.opts.PgBouncer {
		p.batch.ExecParams(sql, args, nil, binaryFormat, nil)
		return
	}
	prepared, err := p.conn.Prepare(ctx, sql, sql)
	if err != nil {
		p.err = err
		return
	}
	p.batch.ExecPrepared(prepared.Name, args, binaryFormat, nil)
}

// begin opens a transaction that outlasts the pipeline. The server rolls it back if the node falls silent.
func (p *pipeline) begin(ctx context.Context) {
	p.add(ctx, "BEGIN")
	if limit := orm.LockLimit(ctx); limit > 0 {
		p.add(ctx, limitIdle, milliseconds(limit))
	} else if p.store.opts.PgBouncer { // a pooler's sessions lack the setting
		p.add(ctx, limitIdle, []byte(idleTimeout))
	}
}

// write adds the limit that ctx has on lock waits and the writes, and sends the pipeline. With skipFenced,
// it returns the number of rows that each part has written.
func (p *pipeline) write(ctx context.Context, parts []sqldoc.TableWrites, policy fencedPolicy) (written []int, err error) {
	noWait, limit := orm.NoLockWait(ctx), orm.LockLimit(ctx)
	switch {
	case noWait && sessionWaitOf(p.conn) != waitsBriefly:
		p.add(ctx, noLockWait)
	case !noWait && limit > 0:
		p.add(ctx, limitLockWait, milliseconds(limit))
	}
	firstWrite := p.length
	for _, part := range parts {
		p.addPart(ctx, part, policy)
	}
	if p.err != nil {
		return nil, p.err
	}
	results, err := p.conn.PgConn().ExecBatch(ctx, &p.batch).ReadAll()
	results = results[min(firstWrite, len(results)):]
	written = make([]int, len(parts))
	for i, part := range parts {
		for range p.statementsOf(part) {
			if len(results) == 0 || results[0].Err != nil {
				return nil, p.nameTable(part, err)
			}
			written[i] += int(results[0].CommandTag.RowsAffected())
			results = results[1:]
		}
	}
	return written, err
}

// statementsOf returns the number of statements that addPart adds.
func (p *pipeline) statementsOf(part sqldoc.TableWrites) int {
	if len(part.Writes) > p.store.maxRowStatements {
		return 1
	}
	return len(part.Writes)
}

func (p *pipeline) addPart(ctx context.Context, part sqldoc.TableWrites, policy fencedPolicy) {
	st, args := p.store.statements(part.Table), newParams()
	defer args.release()
	if len(part.Writes) > p.store.maxRowStatements {
		p.add(ctx, st.saveArrays.of(part.Mode, policy), args.encodeArrays(part.Writes)...)
		return
	}
	for _, w := range part.Writes {
		p.add(ctx, st.saveRow.of(part.Mode, policy), args.encodeRow(w)...)
	}
}

// nameTable adds the table to the error of a part: the server's text for a full disk names only a file.
func (p *pipeline) nameTable(part sqldoc.TableWrites, err error) error {
	switch {
	case err == nil:
		return errMissingResult
	case part.Mode == orm.Update || code(err) == "":
		return err
	}
	return fmt.Errorf("table %s: %w", p.store.statements(part.Table).Name, err)
}

var errMissingResult = errors.New("the database server has not answered all statements of a save")

func milliseconds(d time.Duration) []byte { return strconv.AppendInt(nil, d.Milliseconds(), 10) }
