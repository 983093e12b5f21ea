// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/orm/internal/background"
)

// countPage is the number of rows per query where rows must be read to be
// counted.
const countPage = 1000

// Count returns the number of documents that match all conditions. For example, a player's rank is
// one more than the number of players with a higher score:
//
//	better, err := orm.Count[PlayerData](ctx, db, orm.Where("Score", orm.Gt, mine))
//
// Count uses only the Where options, and ignores order, Limit and After. Like Find, it sees only
// saved state, may be called from any goroutine, and blocks. Its duration grows with the number of
// matches. In the SQL stores, a count with conditions on one field reads only the field's index, and
// the rows whose field is zero if the conditions hold for zero. It omits deleted documents: if the type has an Outbox and the conditions hold for zero
// values, it also reads the documents that have pending messages and zero in all indexed fields.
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
	n, err := db.countDocuments(ctx, typ, r.q.Where)
	if err != nil {
		return 0, fmt.Errorf("count %s: %w", typ.name, err)
	}
	return n, nil
}

// maxRecounts limits how often countDocuments restarts because the tombstones
// have changed.
const maxRecounts = 2

// countDocuments counts the rows that match, without tombstones.
func (db *DB) countDocuments(ctx context.Context, typ *Type, where []Condition) (int64, error) {
	before, err := db.tombstones(ctx, typ, where)
	if err != nil {
		return 0, err
	}
	for recounts := 0; ; recounts++ {
		rows, err := db.countRows(ctx, typ.table, where)
		if err != nil || len(before) == 0 {
			return rows, err
		}
		after, err := db.tombstones(ctx, typ, where)
		if err != nil {
			return 0, err
		}
		if slices.Equal(before, after) || recounts == maxRecounts {
			return max(rows-int64(len(after)), 0), nil
		}
		before = after
	}
}

// holds reports whether a value of the condition's column satisfies it.
func (c Condition) holds(value any) bool {
	var order int
	switch v := value.(type) {
	case int64:
		order = cmp.Compare(v, c.Value.(int64))
	case float64:
		order = cmp.Compare(v, c.Value.(float64))
	case string:
		order = cmp.Compare(v, c.Value.(string))
	}
	return [...]bool{Eq: order == 0, Ne: order != 0, Lt: order < 0, Le: order <= 0, Gt: order > 0, Ge: order >= 0}[c.Op]
}

// countRows counts the rows with data. The store may start its one-time check of the table.
func (db *DB) countRows(ctx context.Context, table *Table, where []Condition) (int64, error) {
	return db.store.Count(background.With(ctx, db.checkForCounts), table, where)
}

// checkForCounts is a background.Runner.
func (db *DB) checkForCounts(check func(context.Context) error) {
	db.runForStore(check, "orm: failed to prepare a table for faster counts")
}

// cleanIndexes is a background.Runner.
func (db *DB) cleanIndexes(pass func(context.Context) error) {
	db.runForStore(pass, "orm: failed to remove deleted documents from an index, queries stay slower")
}

// runForStore runs work of the store in the background, and logs its error with that message.
func (db *DB) runForStore(work func(context.Context) error, failure string) {
	db.goUnlessClosed(func() {
		err := work(db.ctx)
		if err != nil && db.ctx.Err() == nil {
			db.repeats.Warn(db.log, failure, "err", err)
		}
	})
}

// findRows is Store.Find. The store may start to remove the deleted documents that it meets from its indexes.
func (db *DB) findRows(ctx context.Context, table *Table, q Query) ([]Row, error) {
	return db.store.Find(background.With(ctx, db.cleanIndexes), table, q)
}
