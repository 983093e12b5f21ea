// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"reflect"
)

// CountStore is a Store that counts rows without reading their data. With any other store, Count
// reads the rows page by page.
type CountStore interface {
	Store
	// Count returns the number of rows with data that match all conditions. It uses an index if
	// possible.
	Count(ctx context.Context, table *Table, where []Condition) (int64, error)
}

// countPage is how many documents Count reads at once where it has to.
const countPage = 1000

// Count returns the number of documents that match all conditions. For example, a player's rank is
// one more than the number of players with a higher score:
//
//	better, err := orm.Count[PlayerData](ctx, db, orm.Where("Score", orm.Gt, mine))
//
// Count uses only the Where options, and ignores order, Limit and After. Like Find, it sees only
// saved state, may be called from any goroutine, and blocks. Its duration grows with the number of
// matches.
func Count[T any](ctx context.Context, db *DB, options ...FindOption) (int64, error) {
	typ, err := db.typeOf(reflect.TypeFor[T]())
	if err != nil {
		return 0, err
	}
	r := findRequest{typ: typ}
	for _, option := range options {
		if err := option(&r); err != nil {
			return 0, err
		}
	}
	if db.isClosed() {
		return 0, ErrClosed
	}
	n, err := count(ctx, db.store, typ.table, r.q.Where)
	if err != nil {
		return 0, fmt.Errorf("count %s: %w", typ.name, err)
	}
	return n, nil
}

func count(ctx context.Context, store Store, table *Table, where []Condition) (n int64, err error) {
	if c, ok := store.(CountStore); ok {
		return c.Count(ctx, table, where)
	}
	q := Query{Where: where, Limit: countPage}
	for {
		rows, err := store.Find(ctx, table, q)
		if err != nil {
			return 0, err
		}
		n += int64(len(rows))
		if len(rows) < countPage {
			return n, nil
		}
		q.After = &Position{Key: rows[len(rows)-1].Key}
	}
}
