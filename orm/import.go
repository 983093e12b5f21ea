// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
	"strings"
)

// importInto fills a row that has never held a document from Config.Import, and reports whether it did. The row
// of a deleted document has a Schema, so that document is not imported again. The purge would erase that difference
// for a short-lived type.
func (db *DB) importInto(ctx context.Context, row *Row, typ *Type, key string) (imported bool, err error) {
	if db.cfg.Import == nil || !isUnused(row, false) || db.shortLived[typ] || strings.HasPrefix(typ.name, "troupe_") {
		return false, nil
	}
	doc := reflect.New(typ.goType)
	found, err := db.cfg.Import(ctx, key, doc.Interface())
	if err == nil && found {
		row.Schema = typ.version
		row.Data, err = typ.encode(doc.UnsafePointer())
	}
	if err != nil {
		return false, fmt.Errorf("import: %w", err)
	}
	return found, nil
}
