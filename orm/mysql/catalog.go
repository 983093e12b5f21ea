// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm/internal/bulk"
)

// tableCatalog selects the rows of a bulk.Catalog for one table. All parameters are its name; see indexedColumns.
const tableCatalog = "SELECT ?, column_name, data_type, is_nullable = 'NO', COALESCE(column_name IN (" + indexedColumns + "), 0)" +
	" FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ?"

// catalogTables is the number of tables in one query. MariaDB needs three temporary tables for each.
const catalogTables = 32

var errCheckEngine = errors.New("the engine needs a check")

// readCatalog is bulk.Statements.Catalog.
func (e *engine) readCatalog(ctx context.Context, db *sql.DB, tables []string) (bulk.Catalog, error) {
	if e.CanDistribute.Load() {
		return nil, errCheckEngine
	}
	e.remember(tables)
	catalog := make(bulk.Catalog)
	for part := range slices.Chunk(tables, catalogTables) {
		if err := addToCatalog(ctx, db, part, catalog); err != nil {
			return nil, err
		}
	}
	if len(catalog[""]) > 0 {
		return nil, errCheckEngine
	}
	return catalog, nil
}

// addToCatalog also adds a column to the table "" for each table without transactions. That saves a round trip.
func addToCatalog(ctx context.Context, db *sql.DB, tables []string, catalog bulk.Catalog) error {
	var args []any
	for _, name := range tables {
		args = append(args, name, name, name, name)
	}
	from, names := withoutTransactions(tables)
	query := strings.Repeat(tableCatalog+" UNION ALL ", len(tables)) + "SELECT '', '', '', 0, 0" + from
	rows, err := db.QueryContext(unprepared(ctx), query, append(args, names...)...)
	if err != nil {
		return err
	}
	defer rows.Close() // reading reports errors
	for rows.Next() {
		if err := catalog.Read(rows.Scan); err != nil {
			return err
		}
	}
	return rows.Err()
}
