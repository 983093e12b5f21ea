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
	row, err := p.db.loadUnowned(ctx, table, next.Key)
	if err != nil {
		return false, err
	}
	if next.MayReplace != nil {
		if ok, err := next.MayReplace(row.Data); err != nil || !ok {
			return false, err
		}
	}
	row.Token.Seq++
	write := Write{Table: table, Key: next.Key, Token: row.Token, Schema: 1, Data: next.Data, Index: next.Index}
	outcomes, err := p.db.store.Save(WithLockLimit(ctx, transactionLockLimit), []Group{{write}})
	return len(outcomes) == 1 && outcomes[0] == Saved, err
}
