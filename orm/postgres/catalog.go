// SPDX-License-Identifier: MIT

package postgres

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// selectCatalog returns the rows of the bulk.Catalog of the tables $1, each followed by hasCitus.
const selectCatalog = `SELECT name, c.attname::text, format_type(c.atttypid, NULL), c.attnotnull, EXISTS (
	SELECT FROM pg_index x JOIN pg_attribute k ON k.attrelid = x.indrelid AND k.attnum = x.indkey[1]
	WHERE x.indrelid = c.attrelid AND x.indkey[0] = c.attnum AND k.attname = 'doc_key'
		AND x.indnatts = 2 AND x.indpred IS NULL AND x.indisvalid AND x.indisready), ` + hasCitus + `
FROM unnest($1::text[]) AS name JOIN pg_attribute c ON c.attrelid = to_regclass(quote_ident(name))
WHERE c.attnum > 0 AND NOT c.attisdropped`

// readCatalog also reports whether the database has Citus, if one of the tables exists.
func (s *Store) readCatalog(ctx context.Context, conn *pgx.Conn, names []string) (catalog bulk.Catalog, citus bool, err error) {
	catalog = make(bulk.Catalog)
	err = scan(ctx, conn, func(read func(...any) error) error {
		return catalog.Read(func(to ...any) error { return read(append(to, &citus)...) })
	}, selectCatalog, names)
	if err != nil {
		return nil, false, fmt.Errorf("list columns: %w", err)
	}
	if citus {
		s.engine.CanDistribute.Store(true)
	}
	return catalog, citus, nil
}

// inspect reads the catalog of tables, refuses distributed ones, and records which allow NULL in their index columns.
func (s *Store) inspect(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) (bulk.Catalog, error) {
	catalog, citus, err := s.readCatalog(ctx, conn, namesOf(list))
	if err != nil {
		return nil, err
	}
	if citus {
		refusal, err := s.askCitus(ctx, conn, list)
		if err := cmp.Or(err, refusal); err != nil {
			return nil, err
		}
	}
	for _, st := range list {
		s.emptyRows(st.Table).InspectCatalog(catalog)
	}
	return catalog, nil
}

// outdated checks that conn leads to the right server, database and schema, and returns the tables that need a migration.
func (s *Store) outdated(ctx context.Context, conn *pgx.Conn, list []*sqldoc.Statements) ([]*sqldoc.Statements, error) {
	if err := s.checkTimeline(ctx, conn); err != nil {
		return nil, err
	}
	if err := s.schema.check(ctx, conn, list); err != nil {
		return nil, err
	}
	if err := s.checkDatabase(ctx, conn, list); err != nil {
		return nil, err
	}
	catalog, err := s.inspect(ctx, conn, list)
	if err != nil {
		return nil, err
	}
	m := sqldoc.Migrator{Columns: catalog.Columns, Indexed: catalog.Indexed}
	return m.Outdated(ctx, list)
}

// areCurrent reports whether the open connection of the heartbeats shows that no table needs a migration. After
// an error it reports false: the migration repeats the checks, and reports the error.
func (s *Store) areCurrent(ctx context.Context, list []*sqldoc.Statements) bool {
	if s.reserved.Stat().IdleConns() == 0 {
		return false
	}
	err := s.use(ctx, s.reserved, func(conn *pgx.Conn) (err error) {
		list, err = s.outdated(ctx, conn, list)
		return err
	})
	return err == nil && len(list) == 0
}
