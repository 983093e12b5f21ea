// SPDX-License-Identifier: MIT

package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/listing"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// selectTables returns the tables that loads and saves can name.
const selectTables = "SELECT relname::text FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition AND pg_table_is_visible(oid)"

// ListTables implements orm.Store.
func (s *Store) ListTables(ctx context.Context) (tables []*orm.Table, err error) {
	err = s.repeat(ctx, s.loads, func(conn *pgx.Conn) (err error) {
		tables, err = s.listTables(ctx, conn)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("postgres: %w%s", err, s.remedy(err))
	}
	return tables, nil
}

func (s *Store) listTables(ctx context.Context, conn *pgx.Conn) (tables []*orm.Table, err error) {
	rows, err := conn.Query(ctx, selectTables)
	if err != nil {
		return nil, err
	}
	all, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, err
	}
	for _, name := range listing.Tables(all, s.opts.Prefix) {
		catalog, _, err := s.readCatalog(ctx, conn, []string{s.opts.Prefix + name})
		if err != nil {
			return nil, err
		}
		t, err := s.describe(ctx, catalog, name)
		if err != nil {
			return nil, err
		}
		if t != nil {
			tables = append(tables, t)
		}
	}
	return tables, nil
}

// describe returns nil if the table is not one of documents.
func (s *Store) describe(ctx context.Context, catalog bulk.Catalog, name string) (*orm.Table, error) {
	full := s.opts.Prefix + name
	types, _ := catalog.Columns(ctx, full) // a Catalog never fails
	t, err := sqlquery.Describe(name, types)
	if t == nil {
		return nil, err
	}
	if len(full) >= maxName {
		return nil, fmt.Errorf("%w: the server may have truncated the name of the table %s; rename the tables to a shorter Options.Prefix", orm.ErrConfig, full)
	}
	indexed, _ := catalog.Indexed(ctx, full)
	sqlquery.KeepIndexed(t, indexed)
	return t, nil
}

// ScanRows implements orm.Store.
func (s *Store) ScanRows(ctx context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	st := s.statements(t)
	err = s.query(ctx, share.Scan(t, nil), func(conn *pgx.Conn) (err error) {
		page, err = st.empty.Table.ScanRows(func(each func(func(...any) error) error, query string, args ...any) error {
			return scan(ctx, conn, each, query, args...)
		}, after, limit)
		return err
	})
	return page, fail(st, err)
}
