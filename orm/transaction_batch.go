// SPDX-License-Identifier: MIT

// The documents of an actor that commits many transactions together. Package troupe forms the batches.

package orm

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/txn"
)

// txBatch implements txn.Batch. It belongs to the owner's turn.
type txBatch struct {
	*participant
	// joined counts the transactions. rows and bytes are the size of their earlier participants' writes.
	joined, rows, bytes int
}

// Batch implements txn.Batcher.
func (p *participant) Batch() txn.Batch { return &txBatch{participant: p} }

// Join implements txn.Batch.
func (b *txBatch) Join(prepared [][]byte, left time.Duration) (rollBack func(), err error) {
	db := b.unit.db
	if err := db.checkTimeLeft(left); err != nil {
		return nil, err
	}
	group, err := db.parseGroup(prepared)
	if err != nil {
		return nil, err
	}
	b.joined++
	b.rows += len(group)
	for i := range group {
		b.bytes += len(group[i].Data) + writeOverheadBytes
	}
	switch {
	case b.joined == 1:
		return nil, nil
	case b.rows+len(b.unit.docs) > db.cfg.MaxBatchDocs || b.bytes > db.cfg.MaxBatchBytes || b.outboxHalfFull():
		return nil, txn.ErrBatchFull
	}
	if b.unit.history != nil {
		b.unit.history.turnNotes = turnNotes{} // of the previous transaction
	}
	rollBack, err = b.savepoint()
	if err != nil {
		return nil, txn.ErrBatchFull // an earlier step is at fault, and Prepare will fail
	}
	return rollBack, nil
}

// outboxHalfFull reports whether further steps might find the outbox full only because of the batch:
// its durable messages leave after the commit.
func (b *txBatch) outboxHalfFull() bool {
	m := b.unit.mail
	if m == nil {
		return false
	}
	immediate, _ := usageOf(m.box.Out)
	return immediate.count >= MaxLetters/2 || immediate.bytes >= MaxLetterBytes/2
}

// Commit implements txn.Batch.
func (b *txBatch) Commit(ctx context.Context, prepared [][]byte) (sent bool, err error) {
	return b.unit.db.commitTransaction(ctx, &b.unit.db.txQueue, prepared, false)
}
