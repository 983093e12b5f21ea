// SPDX-License-Identifier: MIT

package txn

import (
	"errors"
	"time"
)

// Batcher is a Participant that can commit many transactions together, as their last participant.
type Batcher interface {
	Participant
	// Batch returns an empty batch. Call it after Begin. Prepare, Resolve and End apply to the whole batch.
	Batch() Batch
}

// ErrBatchFull means that a transaction has to wait for the next batch.
var ErrBatchFull = errors.New("troupe: the batch of transactions is full")

// Batch is the transactions that share one commit. Its Commit never waits for a locked row.
type Batch interface {
	Committer
	// Join admits a transaction before its steps run. prepared has the writes of its earlier
	// participants, and left is the time that it has for the commit. rollBack undoes all changes since
	// Join; it is nil for the first transaction, which End rolls back. The first always has room.
	Join(prepared [][]byte, left time.Duration) (rollBack func(), err error)
}
