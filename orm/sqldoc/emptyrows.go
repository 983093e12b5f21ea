// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// newEmptyRows connects a table to package emptyrows.
func (s *Store) newEmptyRows(st *Statements) *emptyrows.SQL {
	return &emptyrows.SQL{
		Table: *st.queries(), DB: &s.counter.DB, NotNull: s.d.NotNull, KeyHint: s.d.KeyHint,
		AllowNull: func(ctx context.Context) error {
			return s.changeSchema(ctx, func(conn Querier) error { return s.d.AllowNull(ctx, conn, st) })
		},
		Query: func(ctx context.Context, q orm.Query, sql string, args []any) (found []orm.Row, err error) {
			err = s.query(ctx, share.Find(st.Table, q), func(read func(...any) error) error {
				row, err := st.ReadFound(q, read)
				found = append(found, row)
				return err
			}, sql, args...)
			return found, s.fail(st, err)
		},
	}
}

func (s *Store) emptyRows(t *orm.Table) *emptyrows.SQL { return s.statements(t).empty }

// inspect reads which tables allow NULL in their index columns.
func inspect(ctx context.Context, m *Migrator, list []*Statements) error {
	for _, st := range list {
		if err := st.empty.Inspect(ctx, m.Scan); err != nil {
			return err
		}
	}
	return nil
}

// EmptyRows implements orm.Store.
func (s *Store) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) (empty []orm.Row, next string, err error) {
	return s.emptyRows(t).EmptyRows(ctx, after, limit)
}

// Purge implements orm.Store.
func (s *Store) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	st := s.statements(t)
	return s.fail(st, st.empty.Purge(ctx, rows))
}
