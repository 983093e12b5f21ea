// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// probe is Save for conns.AsProbe. It prepares no statement, and so takes one round trip for all tables.
func (s *Store) probe(ctx context.Context, plan *sqldoc.SavePlan) ([]orm.Outcome, error) {
	args := newParams()
	defer args.release()
	err := s.repeat(ctx, s.saves, func(conn *pgx.Conn) error {
		var batch pgconn.Batch
		if orm.NoLockWait(ctx) {
			batch.ExecParams(noLockWait, nil, nil, nil, nil)
		}
		for _, part := range plan.Tables {
			update := s.statements(part.Table).saveRow.of(orm.Update, skipFenced)
			batch.ExecParams(update, args.encodeRow(part.Writes[0]), nil, binaryFormat, nil)
		}
		_, err := conn.PgConn().ExecBatch(ctx, &batch).ReadAll()
		return err
	})
	if err != nil {
		return nil, fail(s.blame(plan.Tables, err), err)
	}
	return slices.Repeat([]orm.Outcome{orm.Fenced}, len(plan.Outcomes)), nil
}
