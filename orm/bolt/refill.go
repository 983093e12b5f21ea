// SPDX-License-Identifier: MIT

package bolt

import (
	"bytes"
	"context"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// refillPage and refillBytes limit the documents that one transaction of refill
// reads.
const (
	refillPage  = 1000
	refillBytes = 1 << 20
)

// refill recomputes the index values of all documents while loads and saves
// continue. It then removes stale index entries, which remain after saves by a
// release that lacks the index.
func (s *Store) refill(ctx context.Context, tab *table, t *orm.Table) error {
	bound, err := tab.bind(t)
	if err != nil || t.Extract == nil || len(t.Columns) == 0 {
		return err
	}
	err = s.byPage(ctx, func(tx *bbolt.Tx, after []byte) ([]byte, error) { return bound.refillPage(tx, t, after) })
	for _, c := range bound.columns {
		if err == nil {
			err = s.byPage(ctx, func(tx *bbolt.Tx, after []byte) ([]byte, error) { return bound.sweepPage(tx, c, after) })
		}
	}
	return err
}

// byPage calls step in one transaction per page, and passes it the last key of
// the previous page. It stops when step returns nil. Saves can run between the
// pages.
func (s *Store) byPage(ctx context.Context, step func(tx *bbolt.Tx, after []byte) (last []byte, err error)) error {
	var after []byte
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		err := s.updateIfChanged(func(tx *bbolt.Tx) (err error) {
			after, err = step(tx, after)
			return err
		})
		if err != nil || after == nil {
			return err
		}
	}
}

// updateIfChanged runs a write transaction. It commits only a change, because each commit waits for the disk.
func (s *Store) updateIfChanged(change func(*bbolt.Tx) error) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	tx, err := s.db.Begin(true)
	if err != nil {
		return err
	}
	defer tx.Rollback() // after Commit it does nothing
	if err := change(tx); err != nil {
		return err
	}
	if stats := tx.Stats(); stats.GetNodeCount() == 0 { // bbolt makes a node of each page that it changes
		return nil
	}
	return tx.Commit()
}

// behind returns the entry that follows after, or the first entry if after is
// nil.
func behind(cur *bbolt.Cursor, after []byte) (k, v []byte) {
	k, v = cur.Seek(after)
	if after != nil && bytes.Equal(k, after) {
		k, v = cur.Next()
	}
	return k, v
}

// sweepPage removes the stale entries from one page of an index.
func (tab *table) sweepPage(tx *bbolt.Tx, c column, after []byte) (last []byte, err error) {
	ix := tx.Bucket(c.bucket)
	cur := ix.Cursor()
	at, _ := behind(cur, after)
	var strays [][]byte
	for n := 0; at != nil && n < refillPage; n++ {
		_, size := unsortable(c.kind, at)
		rec, err := tab.get(tx, string(at[size:]))
		if err != nil {
			return nil, fmt.Errorf("%q: %w", at[size:], err)
		}
		if rec.data == nil || !bytes.Equal(rec.value(c.id), at[:size]) {
			strays = append(strays, bytes.Clone(at))
		}
		last = at
		at, _ = cur.Next()
	}
	if last = bytes.Clone(last); at == nil {
		last = nil
	}
	for _, stray := range strays {
		if err := ix.Delete(stray); err != nil {
			return nil, err
		}
	}
	return last, nil
}

// refillPage updates the index values of one page of documents that follow
// after. It returns the last key, or nil at the end of the table.
func (tab *table) refillPage(tx *bbolt.Tx, t *orm.Table, after []byte) (last []byte, err error) {
	type change struct {
		key        []byte
		old, fresh record
	}
	var changes []change
	cur := tx.Bucket(tab.rows).Cursor()
	k, raw := behind(cur, after)
	for n, size := 0, 0; k != nil && n < refillPage && size < refillBytes; k, raw = cur.Next() {
		last, n, size = k, n+1, size+len(raw)
		old, err := parseRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", k, err)
		}
		if old.data == nil {
			continue
		}
		values, err := t.Extract(old.schema, old.data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", k, err)
		}
		fresh := record{token: old.token, schema: old.schema, values: tab.keep(&old, t.ZeroIndex()), data: old.data}
		if values != nil {
			fresh.values = tab.values(values)
		}
		if !tab.sameValues(&old, &fresh) {
			changes = append(changes, change{k, old, fresh})
		}
	}
	if last = bytes.Clone(last); k == nil {
		last = nil
	}
	for i := range changes { // copy first: the slices point into the file, and a write invalidates them
		c := &changes[i]
		c.key, c.fresh.data = bytes.Clone(c.key), bytes.Clone(c.fresh.data)
		for j := range c.old.values {
			c.old.values[j].value = bytes.Clone(c.old.values[j].value)
		}
	}
	for i := range changes {
		c := &changes[i]
		if err := tab.put(tx, userKey(c.key), &c.old, &c.fresh); err != nil {
			return nil, err
		}
	}
	return last, nil
}

// sameValues reports whether two records have the same values in all columns of the table.
func (tab *table) sameValues(a, b *record) bool {
	for _, c := range tab.columns {
		if !bytes.Equal(a.value(c.id), b.value(c.id)) {
			return false
		}
	}
	return true
}
