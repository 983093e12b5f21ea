// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// newEmptyRows connects a table to package emptyrows.
func (s *Store) newEmptyRows(st *statements) *emptyrows.SQL {
	d := st.Dialect
	return &emptyrows.SQL{
		Table: sqlquery.Table{Table: st.Table, Name: st.Name, Quote: d.Quote, Param: d.Param, CompareRows: d.CompareRows},
		DB:    &s.counter.DB, NotNull: d.NotNull,
		AllowNull: func(ctx context.Context) error { return s.alterPatiently(ctx, allowNull(st)) },
		Query: func(ctx context.Context, q orm.Query, sql string, args []any) (found []orm.Row, err error) {
			err = s.query(ctx, share.Find(st.Table, q), func(conn *pgx.Conn) error {
				found = nil
				rows, err := conn.Query(ctx, sql, args...)
				if err != nil {
					return err
				}
				found, err = pgx.CollectRows(rows, func(r pgx.CollectableRow) (orm.Row, error) {
					return st.ReadFound(q, r.Scan)
				})
				return err
			})
			return found, fail(st, err)
		},
	}
}

func (s *Store) emptyRows(t *orm.Table) *emptyrows.SQL { return s.statements(t).empty }

// allowNull returns the statement that allows NULL in the index columns. It changes only the catalog.
func allowNull(st *statements) string {
	var changes []string
	for _, c := range st.Table.Columns {
		changes = append(changes, "ALTER COLUMN "+st.Dialect.Quote(c.Name)+" DROP NOT NULL")
	}
	return "ALTER TABLE " + st.Quoted() + " " + strings.Join(changes, ", ")
}

// EmptyRows implements orm.Store.
func (s *Store) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) (empty []orm.Row, next string, err error) {
	return s.emptyRows(t).EmptyRows(ctx, after, limit)
}

// Purge implements orm.Store.
func (s *Store) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	st := s.statements(t)
	return fail(st, st.empty.Purge(ctx, rows))
}
