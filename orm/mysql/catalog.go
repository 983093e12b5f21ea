// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm/internal/bulk"
)

// tableCatalog selects the rows of a bulk.Catalog for one table. All parameters are its name; see indexedColumns.
const tableCatalog = "SELECT ?, column_name, data_type, is_nullable = 'NO', COALESCE(column_name IN (" + indexedColumns + "), 0)" +
	" FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = ?"

// catalogTables is the number of tables in one query. MariaDB needs three temporary tables for each.
const catalogTables = 32

// readCatalog is bulk.Statements.Catalog.
func readCatalog(ctx context.Context, db *sql.DB, tables []string) (bulk.Catalog, error) {
	catalog := make(bulk.Catalog)
	for part := range slices.Chunk(tables, catalogTables) {
		if err := addToCatalog(ctx, db, part, catalog); err != nil {
			return nil, err
		}
	}
	return catalog, nil
}

func addToCatalog(ctx context.Context, db *sql.DB, tables []string, catalog bulk.Catalog) error {
	var args []any
	for _, name := range tables {
		args = append(args, name, name, name, name)
	}
	rows, err := db.QueryContext(unprepared(ctx), tableCatalog+strings.Repeat(" UNION ALL "+tableCatalog, len(tables)-1), args...)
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
