// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Count returns the SELECT statement that counts the matching rows, and its parameters. The statement
// checks the data of each of them.
func (s *Statements) Count(where []orm.Condition) (string, []any, error) {
	return s.queries().Count(where)
}

// Count implements orm.Store.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (int64, error) {
	st := s.statements(t)
	query, args, err := st.Count(where)
	if err != nil {
		return 0, err
	}
	st.empty.Counted(ctx, where)
	n, err := s.counter.Count(ctx, st.counted(), where, query, args)
	return n, s.fail(st, err)
}

func (s *Statements) counted() counts.Table { return counts.Table{Table: s.Table, Name: s.Name} }

// countsDatabase returns the store's connections for package counts.
func (s *Store) countsDatabase() counts.Database {
	return counts.Database{
		Quote: s.d.Quote, Param: s.d.Param, Comment: s.d.Comment, SetComment: s.d.SetComment,
		Scan: s.query, Exec: s.exec, Alter: s.alter,
	}
}

// countsDatabase returns the migrator's connection for counts.Database.Mark.
func (m *Migrator) countsDatabase(d *Dialect) *counts.Database {
	return &counts.Database{
		Quote: d.Quote, Param: d.Param, Comment: d.Comment, SetComment: d.SetComment,
		Scan: func(ctx context.Context, _ share.Class, each func(func(...any) error) error, sql string, args ...any) error {
			return m.Scan(ctx, each, sql, args...)
		},
		Alter: m.alter,
	}
}

func (s *Store) exec(ctx context.Context, sql string, args ...any) error {
	if err := s.writers.enter(ctx); err != nil {
		return err
	}
	defer s.writers.leave(ctx)
	_, err := s.db.ExecContext(ctx, sql, args...)
	return err
}

func (s *Store) alter(ctx context.Context, sql string) error {
	if s.d.Alter == nil {
		return s.exec(ctx, sql)
	}
	return s.changeSchema(ctx, func(conn Querier) error { return s.d.Alter(ctx, conn, sql) })
}
