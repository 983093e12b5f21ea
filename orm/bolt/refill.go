// SPDX-License-Identifier: MIT

package bolt

import (
	"bytes"
	"context"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
)

// refillPage and refillBytes bound how many documents a step of refill looks at.
const (
	refillPage  = 200
	refillBytes = 1 << 20
)

// refill computes the index values of all documents again while others load and save. Then
// it removes from the indexes what no document has: a release without one of them has saved.
func (s *Store) refill(ctx context.Context, tab *table, t *orm.Table) error {
	bound, err := tab.bind(t)
	if err != nil || t.Extract == nil {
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

// byPage runs step in transactions of its own, each behind what the one before has returned,
// until that is nil. Saves go on in between.
func (s *Store) byPage(ctx context.Context, step func(tx *bbolt.Tx, after []byte) (last []byte, err error)) error {
	var after []byte
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		s.saving.Lock()
		err := s.db.Update(func(tx *bbolt.Tx) (err error) {
			after, err = step(tx, after)
			return err
		})
		s.saving.Unlock()
		if err != nil || after == nil {
			return err
		}
	}
}

// behind returns the first entry of a bucket, or the one that follows after.
func behind(cur *bbolt.Cursor, after []byte) (k, v []byte) {
	k, v = cur.Seek(after)
	if after != nil && bytes.Equal(k, after) {
		k, v = cur.Next()
	}
	return k, v
}

// sweepPage removes entries of an index that are not those of a document.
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

// refillPage brings the index values of some documents behind after up to date. It returns
// the last one, nil at the end.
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
	for i := range changes { // what they have of the file moves when it changes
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
