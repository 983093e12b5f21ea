// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/orm"
)

const (
	receiptBytes  = 8
	batchReceipts = 256
	maxBatches    = 4096
	keepReceipts  = 24 * time.Hour
)

// receiptOf returns the hash by which a board recognizes a submission.
func receiptOf(player playerKey, id string) uint64 {
	text := binary.AppendUvarint(make([]byte, 0, 128), uint64(len(player)))
	sum := sha256.Sum256(append(append(text, player...), id...))
	return binary.BigEndian.Uint64(sum[:])
}

// receiptBatch is a document with receipts. A new batch overwrites the oldest one when that may be forgotten.
type receiptBatch struct {
	Group    string `orm:"index"` // the board
	Number   int
	Written  uint64 // head.Sequence
	Time     time.Time
	Receipts []byte
}

// receipts are the recent submissions of a board. They span seasons, because a retry can.
type receipts struct {
	all     sortedList[uint64]
	unsaved map[uint64]bool
	batches []receiptBatch // oldest first, without Receipts
	batch   scratch[receiptBatch]
}

func (r *receipts) load(ctx context.Context, db *orm.DB, h *head) (err error) {
	r.batches, err = findGroup[receiptBatch](ctx, db, string(h.Season.Board))
	if err != nil {
		return err
	}
	slices.SortFunc(r.batches, func(a, b receiptBatch) int { return cmp.Compare(a.Written, b.Written) })
	all := appendReceipts(nil, h.Receipts)
	for i := range r.batches {
		all = appendReceipts(all, r.batches[i].Receipts)
		r.batches[i].Receipts = nil
	}
	slices.Sort(all)
	r.all, r.unsaved = newSortedList(cmp.Compare[uint64], all), make(map[uint64]bool)
	return nil
}

func appendReceipts(to []uint64, stored []byte) []uint64 {
	for ; len(stored) >= receiptBytes; stored = stored[receiptBytes:] {
		to = append(to, binary.BigEndian.Uint64(stored))
	}
	return to
}

func (r *receipts) has(receipt uint64) bool {
	_, _, found := r.all.locate(receipt)
	return found
}

func (r *receipts) add(h *head, receipt uint64) {
	r.all.insert(receipt)
	r.unsaved[receipt] = true
	h.Receipts = binary.BigEndian.AppendUint64(h.Receipts, receipt)
}

// flushIfFull moves the receipts of the head into a batch.
func (r *receipts) flushIfFull(ctx context.Context, owner orm.Owner, h *head) error {
	if len(h.Receipts) < batchReceipts*receiptBytes {
		return nil
	}
	number := len(r.batches)
	reuse := number > 0 && time.Since(r.batches[0].Time) > keepReceipts
	reuse = reuse || number >= maxBatches
	if reuse {
		number = r.batches[0].Number
	}
	if err := r.batch.open(ctx, owner, fmt.Sprintf("%s/%d", h.Season.Board, number)); err != nil {
		return err
	}
	if reuse {
		r.batches = r.batches[1:]
	}
	stored := &r.batch.doc.Data
	for _, old := range appendReceipts(nil, stored.Receipts) {
		r.all.remove(old)
	}
	h.Sequence++ // LB1
	*stored = receiptBatch{Group: string(h.Season.Board), Number: number, Written: h.Sequence, Time: time.Now().UTC()}
	r.batches = append(r.batches, *stored)
	stored.Receipts, h.Receipts = h.Receipts, nil
	return r.batch.close(ctx)
}
