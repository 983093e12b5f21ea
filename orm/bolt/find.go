// SPDX-License-Identifier: MIT

package bolt

import (
	"bytes"
	"context"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Find implements orm.Store. It walks the index of OrderBy if there is one,
// else the index of the first Eq condition, else the whole table. Conditions on
// the walked index bound the walk; the others are checked row by row.
func (s *Store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	tab, err := s.table(t)
	if err != nil && len(t.Columns) == 0 { // without Migrate; the walk reports a missing bucket
		tab, err = &table{name: t.Name, rows: rowsBucket(t.Name)}, nil
	}
	if err != nil {
		return nil, err
	}
	conds, err := tab.conditions(q.Where)
	if err != nil {
		return nil, err
	}
	w, err := tab.plan(q, conds)
	if err != nil {
		return nil, err
	}
	class := share.Find(t, q)
	if err := s.share.Enter(ctx, class); err != nil {
		return nil, err
	}
	defer s.share.Leave(class)
	var found []orm.Row
	err = s.db.View(func(tx *bbolt.Tx) error {
		found, err = w.run(ctx, tx, tab, conds, q)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range found {
		if token, ok := s.fences[rowID{t.Name, found[i].Key}]; ok {
			found[i].Token = token
		}
	}
	return found, nil
}

// condition is an orm.Condition in sortable form.
type condition struct {
	column column
	op     orm.Op
	value  []byte
}

func (tab *table) conditions(where []orm.Condition) ([]condition, error) {
	conds := make([]condition, len(where))
	for i, c := range where {
		col, ok := tab.column(c.Column)
		if !ok {
			return nil, fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, tab.name, c.Column)
		}
		conds[i] = condition{col, c.Op, sortable(c.Value)}
	}
	return conds, nil
}

func (tab *table) column(name string) (column, bool) {
	for _, c := range tab.columns {
		if c.name == name {
			return c, true
		}
	}
	return column{}, false
}

func (c condition) holds(value []byte) bool {
	cmp := bytes.Compare(value, c.value)
	switch c.op {
	case orm.Eq:
		return cmp == 0
	case orm.Ne:
		return cmp != 0
	case orm.Lt:
		return cmp < 0
	case orm.Le:
		return cmp <= 0
	case orm.Gt:
		return cmp > 0
	case orm.Ge:
		return cmp >= 0
	}
	return false
}

// walk is a range scan of one bucket. Its positions are bucket keys: a document's key, or in an index the
// value followed by the key.
type walk struct {
	bucket []byte
	column *column // nil for a scan of the rows
	// The walk covers the positions in [low, high). nil is unbounded.
	low, high []byte
	desc      bool
}

// from raises the lower bound.
func (w *walk) from(low []byte) {
	if bytes.Compare(low, w.low) > 0 {
		w.low = low
	}
}

// until lowers the upper bound.
func (w *walk) until(high []byte) {
	if high != nil && (w.high == nil || bytes.Compare(high, w.high) < 0) {
		w.high = high
	}
}

// restrict narrows the walk to the positions that can satisfy a condition on its column.
func (w *walk) restrict(c *condition) {
	switch c.op {
	case orm.Eq:
		w.from(c.value)
		w.until(prefixEnd(c.value))
	case orm.Gt:
		w.from(prefixEnd(c.value))
	case orm.Ge:
		w.from(c.value)
	case orm.Lt:
		w.until(c.value)
	case orm.Le:
		w.until(prefixEnd(c.value))
	case orm.Ne:
	}
}

func (w *walk) covers(at []byte) bool {
	return at != nil && bytes.Compare(at, w.low) >= 0 && (w.high == nil || bytes.Compare(at, w.high) < 0)
}

func (tab *table) plan(q orm.Query, conds []condition) (walk, error) {
	w := walk{bucket: tab.rows, desc: q.Desc}
	if q.OrderBy != "" {
		col, ok := tab.column(q.OrderBy)
		if !ok {
			return w, fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, tab.name, q.OrderBy)
		}
		w.bucket, w.column = col.bucket, &col
	}
	var equal []byte // the value of the Eq condition whose index gives the order of keys
	for i := range conds {
		c := &conds[i]
		if w.column == nil && c.op == orm.Eq {
			w.bucket, w.column, equal = c.column.bucket, &c.column, c.value
		}
		if w.column != nil && w.column.id == c.column.id {
			w.restrict(c)
		}
	}
	if q.After == nil {
		return w, nil
	}
	var after []byte
	switch {
	case w.column == nil:
		after = storedKey(q.After.Key)
	case q.OrderBy == "":
		after = append(bytes.Clone(equal), q.After.Key...)
	default:
		after = append(sortable(q.After.Value), q.After.Key...)
	}
	if q.Desc {
		w.until(after)
	} else {
		w.from(append(after, 0))
	}
	return w, nil
}

// run walks until q.Limit rows are found.
func (w *walk) run(ctx context.Context, tx *bbolt.Tx, tab *table, conds []condition, q orm.Query) ([]orm.Row, error) {
	bucket := tx.Bucket(w.bucket)
	if bucket == nil {
		return nil, fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, tab.name)
	}
	var found []orm.Row
	cur := bucket.Cursor()
	for at := w.start(cur); w.covers(at) && len(found) < q.Limit; at = w.next(cur) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		key, value := w.split(at)
		rec, err := tab.get(tx, key)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", key, err)
		}
		if rec.data == nil || !rec.matches(conds) {
			continue
		}
		if q.OrderBy == "" {
			value = nil
		}
		found = append(found, orm.Row{
			Key: key, Token: rec.token, Schema: rec.schema, Data: cloneData(rec.data), Order: value,
		})
	}
	return found, nil
}

func (r *record) matches(conds []condition) bool {
	for _, c := range conds {
		if !c.holds(r.value(c.column.id)) {
			return false
		}
	}
	return true
}

// start returns the first position.
func (w *walk) start(cur *bbolt.Cursor) []byte {
	var at []byte
	switch {
	case !w.desc:
		at, _ = cur.Seek(w.low)
		return at
	case w.high != nil:
		at, _ = cur.Seek(w.high)
	}
	if at == nil {
		at, _ = cur.Last()
	} else {
		at, _ = cur.Prev()
	}
	return at
}

// prefixEnd returns the smallest key that sorts after all keys with the prefix,
// or nil if there is none.
func prefixEnd(prefix []byte) []byte {
	end := bytes.Clone(prefix)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

func (w *walk) next(cur *bbolt.Cursor) []byte {
	if w.desc {
		at, _ := cur.Prev()
		return at
	}
	at, _ := cur.Next()
	return at
}

// split returns the document's key at a position, and the indexed value if the walk scans an index.
func (w *walk) split(at []byte) (key string, value any) {
	if w.column == nil {
		return userKey(at), nil
	}
	value, n := unsortable(w.column.kind, at)
	return string(at[n:]), value
}
