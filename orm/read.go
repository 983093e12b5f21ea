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
	row, err := db.rowOf(ctx, typ, key)
	if err != nil || row.Data == nil {
		return false, err
	}
	deleted, err := typ.decodeRow(&row, v.UnsafePointer())
	if deleted {
		v.Elem().SetZero()
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %s %s: %w", typ.name, key, err)
	}
	return true, nil
}
