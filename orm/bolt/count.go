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

// Count implements orm.Store. It scans the index range of the first condition other than Ne,
// or the whole table if there is no such condition.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	tab, err := s.table(t)
	if err != nil {
		return 0, err
	}
	conds, err := tab.conditions(where)
	if err != nil {
		return 0, err
	}
	w, from, to := walk{bucket: tab.rows}, []byte(nil), []byte(nil)
	for i := range conds {
		if c := &conds[i]; c.op != orm.Ne {
			w.bucket, w.column = c.column.bucket, &c.column
			if from, to = c.span(); from == nil {
				return 0, nil
			}
			break
		}
	}
	class := share.Scan(t, where)
	if err := s.share.Enter(ctx, class); err != nil {
		return 0, err
	}
	defer s.share.Leave(class)
	err = s.db.View(func(tx *bbolt.Tx) error {
		bucket := tx.Bucket(w.bucket)
		if bucket == nil {
			return fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, tab.name)
		}
		cur := bucket.Cursor()
		for at, _ := cur.Seek(from); at != nil && (to == nil || bytes.Compare(at, to) < 0); at, _ = cur.Next() {
			if err := ctx.Err(); err != nil {
				return err
			}
			key, _ := w.split(at)
			rec, err := tab.get(tx, key)
			if err != nil {
				return fmt.Errorf("%q: %w", key, err)
			}
			if rec.data != nil && rec.matches(conds) {
				n++
			}
		}
		return nil
	})
	return n, err
}

// span returns the range [from, to) of index positions that satisfy c. A nil to
// means the end of the index, and a nil from means that no position satisfies
// c.
func (c *condition) span() (from, to []byte) {
	switch behind := prefixEnd(c.value); c.op {
	case orm.Lt:
		return []byte{}, c.value
	case orm.Le:
		return []byte{}, behind
	case orm.Gt:
		return behind, nil
	case orm.Ge:
		return c.value, nil
	default:
		return c.value, behind
	}
}
