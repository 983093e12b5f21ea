// SPDX-License-Identifier: MIT

// The access to rows without their document types, for the commands copy-database and dev-copy.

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

var _ orm.CopyStore = (*Store)(nil)

// ListTables implements orm.CopyStore.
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

// ScanRows implements orm.CopyStore. It reads only the file, and so omits the fences in memory.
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

// ClearTokens is orm.TokenStore.ClearTokens, for a file with a copy of a cluster's database.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	tab, err := s.table(t)
	if err != nil {
		return err
	}
	return s.byPage(ctx, func(tx *bbolt.Tx, after []byte) ([]byte, error) {
		return clearPage(tx.Bucket(tab.rows), after, storedKey(first), storedKey(last))
	})
}

// clearPage clears the tokens of one page of rows that follow after. It returns the last key, or nil at the end of the range.
func clearPage(rows *bbolt.Bucket, after, first, last []byte) (end []byte, err error) {
	cleared := make(map[string][]byte)
	cur, size := rows.Cursor(), 0
	key, raw := cur.Seek(first)
	if after != nil {
		key, raw = behind(cur, after)
	}
	for ; key != nil && bytes.Compare(key, last) <= 0 && size < refillBytes; key, raw = cur.Next() {
		rec, err := parseRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", key, err)
		}
		if rec.token.Generation != 0 {
			rec.token = orm.Token{}
			cleared[string(key)] = rec.append(nil)
		}
		end, size = bytes.Clone(key), size+len(raw)
	}
	for key, raw := range cleared { // afterward, because a write invalidates the cursor
		if err := rows.Put([]byte(key), raw); err != nil {
			return nil, err
		}
	}
	return end, nil
}
