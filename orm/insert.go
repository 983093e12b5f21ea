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
// It needs no fence, because it replaces no row. Each owner's fence creates the row before the owner writes.
// So either Insert does nothing, or the row is no longer missing and has no token that an owner may write
// over (O1, O2): loads are numbered from 1, and its token belongs to load 0 of generation 0. An owner of any
// version can load it.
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
