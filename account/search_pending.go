// SPDX-License-Identifier: MIT

// A record and its search terms are separate writes. A row "3change <account> <random>" in the index's table
// precedes both, and is removed after both. After a crash, only the accounts with such a row need a repair.

package account

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// pendingAccount is the index value of the rows. No scan of any release includes it.
	pendingAccount int64 = 0
	pendingFormat        = "3change %d %s"
)

// update runs commit, which changes the name or an address of an account, and then indexes the account.
// It returns the error of commit. If the index cannot be written afterward, repairPending does that later.
func (x *searchIndex) update(ctx context.Context, id int64, commit func() error) error {
	pending := []string{fmt.Sprintf(pendingFormat, id, rand.Text())}
	if err := x.writeKeys(ctx, pendingAccount, pending, nil); err != nil {
		x.hasPending.Store(true) // the row may be stored
		return err
	}
	outcome := commit()
	isRefused := errors.Is(outcome, errClaimed) || errors.Is(outcome, errChanged)
	mayCommitLater := outcome != nil && !isRefused

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), providerTimeout)
	defer cancel()
	var err error
	if !isRefused {
		err = x.repairAccount(ctx, id)
	}
	if err == nil && !mayCommitLater {
		err = x.writeKeys(ctx, pendingAccount, nil, pending)
	}
	if err != nil || mayCommitLater {
		x.hasPending.Store(true) // checkUntilStop logs the cause if it lasts
	}
	return outcome
}

// repairPending indexes the accounts with a pending change. Such a change may still be committed, so it removes
// only the rows that the previous call has kept. It returns the keys of the other rows.
func (x *searchIndex) repairPending(ctx context.Context, previous map[string]bool) (kept map[string]bool, err error) {
	rows, err := x.readKeys(ctx, pendingAccount)
	if err != nil {
		return nil, err
	}
	kept = make(map[string]bool)
	var finished []string
	for _, row := range rows {
		if err := x.repairChange(ctx, row); err != nil {
			return nil, err
		}
		if previous[row.Key] {
			finished = append(finished, row.Key)
		} else {
			kept[row.Key] = true
		}
	}
	if len(kept) > 0 || len(rows) == maxStateRows {
		x.hasPending.Store(true)
	}
	return kept, x.writeKeys(ctx, pendingAccount, nil, finished)
}

func (x *searchIndex) repairChange(ctx context.Context, row orm.Row) error {
	var id int64
	if _, err := fmt.Sscanf(row.Key, pendingFormat, &id, new(string)); err != nil {
		return fmt.Errorf("table %s: key %q: %w", searchTable.Name, row.Key, err)
	}
	ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	return x.repairAccount(ctx, id)
}

// repairAccount needs only the account's shard of a sharded database.
func (x *searchIndex) repairAccount(ctx context.Context, id int64) error {
	_, _, err := x.repair(private.ScopeTo(ctx, troupe.ID(kindAccount, id)), id-1, 1)
	return err
}
