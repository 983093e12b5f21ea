// SPDX-License-Identifier: MIT

package bolt

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// table is the buckets of one orm.Table:
//
//	doc:<table>           key -> record
//	cols:<table>          column name -> column id, one byte: its orm.ColumnKind, and
//	                      incompleteMark while the column is unused or being filled
//	ix:<table>:<column>   sortable value + key -> nothing
type table struct {
	name    string
	rows    []byte
	ids     map[string]uint64
	columns []column // in the order of the orm.Table it is bound to
}

type column struct {
	id     uint64
	name   string
	kind   orm.ColumnKind
	bucket []byte
}

func rowsBucket(name string) []byte       { return []byte("doc:" + name) }
func columnsBucket(name string) []byte    { return []byte("cols:" + name) }
func indexBucket(name, col string) []byte { return []byte("ix:" + name + ":" + col) }

// Migrate implements orm.Store.
func (s *Store) Migrate(ctx context.Context, tables []*orm.Table) error {
	for _, t := range tables {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.migrate(ctx, t); err != nil {
			return fmt.Errorf("orm/bolt: table %s: %w", t.Name, err)
		}
	}
	return nil
}

func (s *Store) migrate(ctx context.Context, t *orm.Table) error {
	tab := &table{name: t.Name, rows: rowsBucket(t.Name), ids: make(map[string]uint64)}
	incomplete := false
	err := s.updateIfChanged(func(tx *bbolt.Tx) (err error) {
		incomplete, err = tab.create(tx, t)
		return err
	})
	if err != nil {
		return err
	}
	if incomplete || t.Refill {
		if err := s.refill(ctx, tab, t); err != nil {
			return err
		}
	}
	if incomplete {
		if err := s.updateIfChanged(func(tx *bbolt.Tx) error { return tab.markComplete(tx, t) }); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.names[t.Name] = tab
	return nil
}

// create makes the missing buckets. It reports whether an index is incomplete.
func (tab *table) create(tx *bbolt.Tx, t *orm.Table) (incomplete bool, err error) {
	isNew := tx.Bucket(tab.rows) == nil
	if _, err := tx.CreateBucketIfNotExists(tab.rows); err != nil {
		return false, err
	}
	cols, err := tx.CreateBucketIfNotExists(columnsBucket(t.Name))
	if err != nil {
		return false, err
	}
	for _, c := range t.Columns {
		is := cols.Get([]byte(c.Name))
		id, n := binary.Uvarint(is)
		isMarked := n+1 < len(is)
		if isMarked && orm.ColumnKind(is[n]) != c.Kind { // for example, the field's type was corrected after a failed fill
			if err := tx.DeleteBucket(indexBucket(t.Name, c.Name)); err != nil {
				return false, err
			}
			is = nil
		}
		if is == nil {
			if id, err = cols.NextSequence(); err != nil {
				return false, err
			}
			if _, err := tx.CreateBucketIfNotExists(indexBucket(t.Name, c.Name)); err != nil {
				return false, err
			}
		}
		tab.ids[c.Name] = id
		if n < len(is) {
			if there := orm.ColumnKind(is[n]); there != c.Kind {
				return false, c.OtherKind(t.Name, there)
			}
			if n+1 == len(is) {
				continue
			}
		}
		// The column is new, is used again, or was stored before the file recorded kinds.
		entry := tab.columnEntry(c)
		if !isNew {
			entry, incomplete = append(entry, incompleteMark), true
		}
		if err := cols.Put([]byte(c.Name), entry); err != nil {
			return false, err
		}
	}
	return incomplete, markUnused(cols, t)
}

// incompleteMark follows the columnEntry of an index that must be filled before its next use.
const incompleteMark = 1

func (tab *table) columnEntry(c orm.Column) []byte {
	return append(binary.AppendUvarint(nil, tab.ids[c.Name]), byte(c.Kind))
}

func (tab *table) markComplete(tx *bbolt.Tx, t *orm.Table) error {
	for _, c := range t.Columns {
		if err := tx.Bucket(columnsBucket(t.Name)).Put([]byte(c.Name), tab.columnEntry(c)); err != nil {
			return err
		}
	}
	return nil
}

// markUnused marks the stored columns that t lacks. Saves do not maintain their
// indexes, which must be rebuilt if a later release uses the columns again.
func markUnused(cols *bbolt.Bucket, t *orm.Table) error {
	unused := make(map[string][]byte)
	err := cols.ForEach(func(name, is []byte) error {
		_, _, used := t.Column(string(name))
		if _, n := binary.Uvarint(is); !used && n+1 == len(is) {
			unused[string(name)] = append(bytes.Clone(is), incompleteMark)
		}
		return nil
	})
	for name, is := range unused {
		err = errors.Join(err, cols.Put([]byte(name), is))
	}
	return err
}

// bind returns tab with the columns of t.
func (tab *table) bind(t *orm.Table) (*table, error) {
	bound := &table{name: tab.name, rows: tab.rows, ids: tab.ids}
	for _, c := range t.Columns {
		id, ok := tab.ids[c.Name]
		if !ok {
			return nil, fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, t.Name, c.Name)
		}
		bound.columns = append(bound.columns, column{id, c.Name, c.Kind, indexBucket(t.Name, c.Name)})
	}
	return bound, nil
}

// values pairs index values with column ids.
func (tab *table) values(index []any) []columnValue {
	if len(tab.columns) == 0 {
		return nil
	}
	out := make([]columnValue, len(tab.columns))
	for i, c := range tab.columns {
		out[i] = columnValue{c.id, sortable(index[i])}
	}
	return out
}

// keep returns the index values of rec, with zero values for new columns.
func (tab *table) keep(rec *record, zero []any) []columnValue {
	out := tab.values(zero)
	for i := range out {
		if was := rec.value(out[i].column); was != nil {
			out[i].value = bytes.Clone(was)
		}
	}
	return out
}

// storedKey returns the bbolt key of a document. bbolt does not allow an empty
// key, so that is stored as NUL. The order is preserved, because document keys
// contain no NUL.
func storedKey(key string) []byte {
	if key == "" {
		return []byte{0}
	}
	return []byte(key)
}

// userKey is the inverse of storedKey.
func userKey(stored []byte) string {
	if len(stored) == 1 && stored[0] == 0 {
		return ""
	}
	return string(stored)
}

// get returns the record of key; the zero record if there is none.
func (tab *table) get(tx *bbolt.Tx, key string) (record, error) {
	rows := tx.Bucket(tab.rows)
	if rows == nil {
		return record{}, fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, tab.name)
	}
	raw := rows.Get(storedKey(key))
	if raw == nil {
		return record{}, nil
	}
	return parseRecord(raw)
}

// put replaces old by fresh, in the table and in the indexes.
func (tab *table) put(tx *bbolt.Tx, key string, old, fresh *record) error {
	for _, c := range tab.columns {
		var was, is []byte
		if old.data != nil {
			was = old.value(c.id)
		}
		if fresh.data != nil {
			is = fresh.value(c.id)
		}
		if bytes.Equal(was, is) {
			continue
		}
		if err := tab.reindexRow(tx.Bucket(c.bucket), key, was, is); err != nil {
			return err
		}
	}
	return tx.Bucket(tab.rows).Put(storedKey(key), fresh.append(make([]byte, 0, len(fresh.data)+64)))
}

func (tab *table) reindexRow(ix *bbolt.Bucket, key string, was, is []byte) error {
	if was != nil {
		if err := ix.Delete(append(bytes.Clone(was), key...)); err != nil {
			return err
		}
	}
	if is == nil {
		return nil
	}
	return ix.Put(append(bytes.Clone(is), key...), nil)
}
