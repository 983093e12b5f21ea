// SPDX-License-Identifier: MIT

// The rows of the search index that belong to no account.

package account

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/orm"
)

const (
	// stateAccount is less than all IDs.
	stateAccount int64 = 1
	// completeKey is the row of stateAccount which says that a scan of all accounts has ended.
	completeKey  = "2complete"
	maxStateRows = 10_000
	stateTimeout = 2 * time.Second
)

// readKeys returns the rows of stateAccount or pendingAccount.
func (x *searchIndex) readKeys(ctx context.Context, account int64) ([]orm.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	where := []orm.Condition{{Column: accountColumn, Op: orm.Eq, Value: account}}
	return x.store.Find(ctx, searchTable, orm.Query{Where: where, OrderBy: accountColumn, Limit: maxStateRows})
}

func (x *searchIndex) writeKeys(ctx context.Context, account int64, insert, remove []string) error {
	var writes orm.Group
	for _, key := range insert {
		writes = append(writes, orm.Write{Table: searchTable, Key: key, Data: []byte("{}"), Index: []any{account}, Mode: orm.Insert})
	}
	for _, key := range remove {
		writes = append(writes, orm.Write{Table: searchTable, Key: key, Mode: orm.Remove})
	}
	if len(writes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	_, err := x.store.Save(ctx, []orm.Group{writes})
	return err
}
