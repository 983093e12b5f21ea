// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/listing"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// ListTables implements orm.Store.
func (s *Store) ListTables(ctx context.Context) (tables []*orm.Table, err error) {
	conn, err := s.reads.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close() // it goes back to the pool
	names, err := Strings(ctx, conn, s.d.Tables)
	if err != nil {
		return nil, err
	}
	for _, name := range listing.Tables(names, s.opts.Prefix) {
		t, err := s.describe(ctx, s.migrator(conn), name)
		if err != nil {
			return nil, fmt.Errorf("list columns of %s: %w", s.opts.Prefix+name, err)
		}
		if t != nil {
			tables = append(tables, t)
		}
	}
	return tables, nil
}

// describe returns nil if the table is not one of documents.
func (s *Store) describe(ctx context.Context, m *Migrator, name string) (*orm.Table, error) {
	types, err := m.Columns(ctx, s.opts.Prefix+name)
	if err != nil {
		return nil, err
	}
	t, err := sqlquery.Describe(name, types)
	if t == nil {
		return nil, err
	}
	indexed, err := m.indexed(ctx, s.d.Statements(t, s.opts.Prefix))
	sqlquery.KeepIndexed(t, indexed)
	return t, err
}

// ScanRows implements orm.Store.
func (s *Store) ScanRows(ctx context.Context, t *orm.Table, after *orm.Position, limit int) ([]orm.Write, error) {
	st := s.statements(t)
	page, err := st.queries().ScanRows(func(each func(func(...any) error) error, query string, args ...any) error {
		return s.query(ctx, share.Scan(t, nil), each, query, args...)
	}, after, limit)
	return page, s.fail(st, err)
}
