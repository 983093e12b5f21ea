// SPDX-License-Identifier: MIT

// The access to rows without their document types, for the command copy-database.

package bolt

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/listing"
)

// ListTables implements orm.Store.
func (s *Store) ListTables(context.Context) (tables []*orm.Table, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(bucket []byte, _ *bbolt.Bucket) error {
			if name, hasRows := bytes.CutPrefix(bucket, rowsBucket("")); hasRows {
				t, _ := describe(tx, string(name))
				tables = append(tables, t)
			}
			return nil
		})
	})
	return tables, err
}

// describe returns a table with its complete columns, as the file has it.
func describe(tx *bbolt.Tx, name string) (*orm.Table, *table) {
	t, tab := &orm.Table{Name: name}, &table{name: name, rows: rowsBucket(name), ids: make(map[string]uint64)}
	cols := storedColumns(tx, name)
	if cols == nil {
		return t, tab
	}
	cur := cols.Cursor()
	for column, entry := cur.First(); column != nil; column, entry = cur.Next() {
		id, n := binary.Uvarint(entry)
		if isComplete := n+1 == len(entry); isComplete {
			t.Columns = append(t.Columns, listing.Column(string(column), orm.ColumnKind(entry[n])))
			tab.ids[string(column)] = id
		}
	}
	return t, tab
}

// ScanRows implements orm.Store. It reads only the file, and so omits the fences in memory.
func (s *Store) ScanRows(ctx context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	var last []byte
	if after != nil {
		last = storedKey(after.Key)
	}
	err = s.db.View(func(tx *bbolt.Tx) (err error) {
		page, err = scanRows(tx, t, last, limit)
		return err
	})
	return page, err
}

func scanRows(tx *bbolt.Tx, t *orm.Table, after []byte, limit int) (page []orm.Write, err error) {
	_, stored := describe(tx, t.Name)
	tab, err := stored.bind(t)
	if err != nil {
		return nil, err
	}
	rows := tx.Bucket(tab.rows)
	if rows == nil {
		return nil, fmt.Errorf("%w: no table %s", orm.ErrSchema, t.Name)
	}
	cur, size := rows.Cursor(), 0
	for key, raw := behind(cur, after); key != nil && len(page) < limit && size < orm.MaxScanBytes; key, raw = cur.Next() {
		rec, err := parseRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", key, err)
		}
		w := orm.Write{Table: t, Key: userKey(key), Token: rec.token, Schema: rec.schema, Data: cloneData(rec.data), Index: t.ZeroIndex(), Mode: orm.Insert}
		for i, c := range tab.columns {
			if value := rec.value(c.id); value != nil && rec.data != nil {
				w.Index[i], _ = unsortable(c.kind, value)
			}
		}
		page, size = append(page, w), size+len(w.Data)
	}
	return page, nil
}
