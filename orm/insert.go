// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe"
)

// Insert implements private.DB. It shares a commit with transactions, and is as durable.
//
// It needs no fence, because it replaces no row. If an owner's fence has created the row, Insert does nothing.
// Otherwise a pending fence finds the row changed and fails (O1), and no owner can write over the new token (O2):
// that token belongs to load 0 of generation 0, and loads are numbered from 1. Any later load may replace it.
func (p privateDB) Insert(ctx context.Context, ref troupe.Ref, doc any) error {
	db, value := p.db, reflect.ValueOf(doc)
	typ, err := db.typeOf(value.Type().Elem())
	if err != nil {
		return err
	}
	key, err := db.keyOf(ref)
	if err != nil {
		return err
	}
	w, err := db.prepare(&binding{typ: typ, key: key, live: value.UnsafePointer(), exists: true})
	if err != nil {
		return err
	}
	w.Token, w.Mode = Token{Seq: 1}, Insert
	err = db.admitTransaction(ctx)
	if err == nil {
		_, err = db.commitTransaction(ctx, &db.txQueue, [][]byte{appendWrite(nil, &w)}, true)
	}
	if err != nil {
		return fmt.Errorf("insert %s %s: %w", typ.name, key, err)
	}
	return nil
}
