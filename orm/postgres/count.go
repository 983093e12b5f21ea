// SPDX-License-Identifier: MIT

package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// Count implements orm.Store.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (int64, error) {
	st := s.statements(t)
	query, args, err := st.Count(where)
	if err != nil {
		return 0, err
	}
	st.empty.Counted(ctx, where)
	n, err := s.counter.Count(ctx, counts.Table{Table: t, Name: st.Name}, where, query, args)
	return n, fail(st, err)
}

// countsDatabase returns the store's connections for package counts.
func (s *Store) countsDatabase() counts.Database {
	d := dialect()
	return counts.Database{
		Quote: d.Quote, Param: d.Param, Comment: d.Comment, SetComment: d.SetComment,
		Scan: func(ctx context.Context, class share.Class, each func(func(...any) error) error, sql string, args ...any) error {
			return s.query(ctx, class, func(conn *pgx.Conn) error { return scan(ctx, conn, each, sql, args...) })
		},
		Exec: func(ctx context.Context, sql string, args ...any) error {
			return s.repeat(ctx, s.saves, func(conn *pgx.Conn) error {
				_, err := conn.Exec(ctx, sql, args...)
				return err
			})
		},
		Alter: s.alterPatiently,
	}
}

// alterPatiently runs a schema change on a connection of its own, and repeats it while the table is in use.
func (s *Store) alterPatiently(ctx context.Context, sql string) error {
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx)) // end of the change
	return sqldoc.Patiently(ctx, busy, func() error { return alter(ctx, conn, sql) })
}
