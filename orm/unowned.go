// SPDX-License-Identifier: MIT

// Rows that no actor owns, such as the cluster ID, the reference time and audit entries. Any node may
// write them, with the zero fence.

package orm

import (
	"context"
	"errors"

	"github.com/troupe-go/troupe/internal/private"
)

// loadUnowned loads a row with generation 0. That is durable, and makes the saves of all earlier loads
// fail. It creates a missing table.
func (db *DB) loadUnowned(ctx context.Context, table *Table, key string) (Row, error) {
	row, err := db.store.LoadFence(ctx, table, key, FirstToken(Fence{}, 1))
	if !errors.Is(err, ErrSchema) {
		return row, err
	}
	if err := db.store.Migrate(ctx, []*Table{table}); err != nil { // a store may need Migrate in each process before it writes
		return Row{}, err
	}
	return db.store.LoadFence(ctx, table, key, FirstToken(Fence{}, 1))
}

// SwapRow implements private.DB.
func (p privateDB) SwapRow(ctx context.Context, table *Table, next private.UnownedRow) (bool, error) {
	_, saved, err := p.db.swapRow(ctx, table, next)
	return saved, err
}

// swapRow also returns the token that the row has after the write.
func (db *DB) swapRow(ctx context.Context, table *Table, next private.UnownedRow) (token Token, saved bool, err error) {
	row, err := db.loadUnowned(ctx, table, next.Key)
	if err != nil {
		return Token{}, false, err
	}
	if next.MayReplace != nil {
		if ok, err := next.MayReplace(row.Data); err != nil || !ok {
			return Token{}, false, err
		}
	}
	return db.saveUnowned(ctx, Write{Table: table, Key: next.Key, Token: row.Token, Data: next.Data, Index: next.Index})
}

// saveUnowned applies w with the token that follows w.Token, and returns that token.
func (db *DB) saveUnowned(ctx context.Context, w Write) (token Token, saved bool, err error) {
	w.Token.Seq++
	w.Schema = 1
	outcomes, err := db.store.Save(WithLockLimit(ctx, transactionLockLimit), []Group{{w}})
	return w.Token, len(outcomes) == 1 && outcomes[0] == Saved, err
}
