// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe"
)

// Read decodes the stored document of an actor into the zero value that into points to, and reports
// whether the document exists. It reads only the database: it does not activate or fence the actor,
// and does not see unsaved changes. It finds the documents of Doc.Load, not those of LoadKey. Any
// goroutine may call it. It blocks.
//
// Read fails with ErrUnknownType if into is not a pointer to a registered type, and with ErrNewer,
// ErrUpgrade or ErrData if the stored document does not match the type.
func (db *DB) Read(ctx context.Context, ref troupe.Ref, into any) (found bool, err error) {
	v := reflect.ValueOf(into)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return false, fmt.Errorf("%w: Read needs a pointer to a document, not %T", ErrUnknownType, into)
	}
	typ, err := db.typeOf(v.Type().Elem())
	if err != nil {
		return false, err
	}
	key, err := db.keyOf(ref)
	if err != nil {
		return false, err
	}
	if db.isClosed() {
		return false, ErrClosed
	}
	// Keys have no NUL, so none lies between key and this position.
	rows, err := db.store.Find(ctx, typ.table, Query{Desc: true, Limit: 1, After: &Position{Key: key + "\x01"}})
	if err == nil && len(rows) > 0 && rows[0].Key == key {
		var deleted bool
		if deleted, err = typ.decodeRow(&rows[0], v.UnsafePointer()); deleted {
			v.Elem().SetZero()
			return false, nil
		}
		found = err == nil
	}
	if err != nil {
		return false, fmt.Errorf("read %s %s: %w", typ.name, key, err)
	}
	return found, nil
}
