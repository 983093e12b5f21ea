// SPDX-License-Identifier: MIT

// Transactions that meet a row which another database session has locked.
//
// An actor that waited for the lock would delay all of its other partners. So the transaction is rolled
// back at once, and its caller repeats it. The database does not name the row, so each participant checks
// its own rows in its next transactions, until they are free. A locked player thus fails one batch of a
// market, and no further one.

package troupe

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/txn"
)

// lockRetry paces the attempts of one transaction.
type lockRetry struct {
	until time.Time
	waits int
}

// wait pauses before the next attempt, or reports false if there is none. ctx has a deadline.
func (r *lockRetry) wait(ctx context.Context) bool {
	pause := backoff.Backoff{Min: txn.MinLockPause, Max: txn.MaxLockPause}.Pause(r.waits)
	r.waits++
	// An attempt just before the deadline would report a timeout instead of the lock.
	deadline, _ := ctx.Deadline()
	if !time.Now().Before(r.until) || time.Until(deadline) < 2*pause+batchMargin {
		return false
	}
	return sleep.For(ctx, pause)
}

// hasPartners reports whether the transaction has other participants than the receiver of r.
func (r *txRequest) hasPartners() bool {
	_, rest := splitSteps(r.Steps)
	return len(rest)+len(r.Prepared) > 0
}

// refuseWrite is refuse for an error of the database.
func (s Step) refuseWrite(err error) txResult {
	result := s.refuse(err)
	result.Locked = errors.Is(err, txn.ErrLocked)
	return result
}

// checkLocks checks the rows of the prepared writes if the actor's last transaction has met a lock.
func (p *participation) checkLocks(ctx context.Context, writes []byte) error {
	x := p.cell.extra()
	if !x.metLock {
		return nil
	}
	err := p.docs.CheckLocks(ctx, writes)
	x.metLock = err != nil
	return err
}
