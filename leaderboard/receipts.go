// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/orm"
)

const (
	receiptBytes  = 8
	batchReceipts = 32 // the head has fewer
	maxReceipts   = 1 << 20
	keepReceipts  = 24 * time.Hour
	// shortMemory is the age below which a forgotten receipt is logged, because a retry may still arrive.
	shortMemory = time.Hour
	// forgetBatches bounds the batches that one commit removes.
	forgetBatches = 256
	// loadBatches is the number of batches in one query. PostgreSQL may sort all remaining batches for each query.
	loadBatches = 2000
)

// receiptOf returns the hash by which a board recognizes a submission.
func receiptOf(player playerKey, id string) uint64 {
	text := binary.AppendUvarint(make([]byte, 0, 128), uint64(len(player)))
	sum := sha256.Sum256(append(append(text, player...), id...))
	return binary.BigEndian.Uint64(sum[:])
}

// receipts are the recent submissions of a board. They span seasons, because a retry can.
type receipts struct {
	// current has those of the current season, and earlier all others.
	current, earlier sortedList[uint64]
	tail             []byte      // those that are in no batch
	batches          []batchInfo // oldest first
	// forgotten has the keys of batches that are still stored.
	forgotten []string
	// lastForgotten is the time of the batch that was forgotten last, until warnOfShortMemory has seen it.
	lastForgotten time.Time
}

type batchInfo struct {
	key      string
	time     time.Time
	receipts []byte
}

func loadReceipts(ctx context.Context, db *orm.DB, h *head, hasBatches bool) (r receipts, err error) {
	var stored []orm.Found[receiptBatch]
	if hasBatches {
		query := append(inGroup(string(h.Season.Board)), orm.Limit(loadBatches))
		stored, err = findAll[receiptBatch](h.Season.Board.scope(ctx), db, query...)
		if err != nil {
			return r, err
		}
	}
	slices.SortFunc(stored, func(a, b orm.Found[receiptBatch]) int { return cmp.Compare(a.Data.Written, b.Data.Written) })
	current, earlier := appendReceipts(nil, h.Receipts), []uint64(nil)
	for _, found := range stored {
		switch b := &found.Data; {
		case b.Written <= h.Cleared:
			r.forgotten = append(r.forgotten, found.Key)
			continue
		case b.Written <= h.Began:
			earlier = appendReceipts(earlier, b.Receipts)
		default:
			current = appendReceipts(current, b.Receipts)
		}
		r.batches = append(r.batches, batchInfo{found.Key, found.Data.Time, found.Data.Receipts})
	}
	r.current, r.earlier, r.tail = sortReceipts(current), sortReceipts(earlier), slices.Clone(h.Receipts)
	return r, nil
}

func appendReceipts(to []uint64, stored []byte) []uint64 {
	for ; len(stored) >= receiptBytes; stored = stored[receiptBytes:] {
		to = append(to, binary.BigEndian.Uint64(stored))
	}
	return to
}

func sortReceipts(all []uint64) sortedList[uint64] {
	slices.Sort(all)
	return newSortedList(cmp.Compare[uint64], all)
}

func (r *receipts) add(receipt uint64) {
	r.current.insert(receipt)
	r.tail = binary.BigEndian.AppendUint64(r.tail, receipt)
}

// collect adds the next rows to a commit. It returns the receipts for the head.
func (r *receipts) collect(w *writes, board Board, clock *clustertime.Clock) []byte {
	if len(r.tail) >= batchReceipts*receiptBytes {
		r.writeBatch(w, board, clock)
	}
	count := min(len(r.forgotten), forgetBatches)
	for _, key := range r.forgotten[:count] {
		w.rows = append(w.rows, removal[receiptBatch](key))
	}
	r.forgotten = r.forgotten[count:]
	return slices.Clone(r.tail)
}

// writeBatch moves the tail into a batch, and forgets old batches.
func (r *receipts) writeBatch(w *writes, board Board, clock *clustertime.Clock) {
	if len(r.tail) == 0 {
		return
	}
	for len(r.forgotten) < forgetBatches && r.mayForgetOldest(clock) {
		oldest := r.forgetOldest()
		r.forgotten = append(r.forgotten, oldest.key)
	}
	key, written := w.newKey(string(board))
	r.insertBatch(w, key, &receiptBatch{Group: string(board), Written: written, Time: clock.Now()})
}

func (r *receipts) mayForgetOldest(clock *clustertime.Clock) bool {
	if len(r.batches) == 0 {
		return false
	}
	oldest := r.batches[0]
	following := r.current.size + r.earlier.size - len(oldest.receipts)/receiptBytes
	return following >= maxReceipts || oldest.time.Before(clock.Confirmed().Add(-keepReceipts))
}

func (r *receipts) forgetOldest() batchInfo {
	oldest := r.batches[0]
	for _, receipt := range appendReceipts(nil, oldest.receipts) {
		r.current.remove(receipt)
		r.earlier.remove(receipt)
	}
	r.batches[0] = batchInfo{}
	r.batches, r.lastForgotten = r.batches[1:], oldest.time
	return oldest
}

// warnOfShortMemory logs that maxReceipts has ended recent receipts. With Best, a repeated score changes nothing.
func (k *keeper) warnOfShortMemory() {
	forgotten := k.receipts.lastForgotten
	if forgotten.IsZero() || k.rules == nil || k.rules.Scoring == Best {
		return
	}
	k.receipts.lastForgotten = time.Time{}
	if age := k.clock.Now().Sub(forgotten); age < shortMemory {
		k.repeats.Warn(k.Logger(), "leaderboard: a busy board forgets submission IDs early, a later retry counts twice", "board", k.board,
			"after", age.Round(time.Second), "remedy", "submit fewer scores, or split the board into a family")
	}
}

// insertBatch moves the tail into batch, and adds that to a commit.
func (r *receipts) insertBatch(w *writes, key string, batch *receiptBatch) {
	batch.Receipts = slices.Clone(r.tail)
	w.insert(key, batch)
	r.batches, r.tail = append(r.batches, batchInfo{key, batch.Time, batch.Receipts}), r.tail[:0]
}

// endSeason turns the receipts of the current season into earlier ones.
func (r *receipts) endSeason() {
	all := slices.AppendSeq(slices.Collect(r.earlier.from(0, 0)), r.current.from(0, 0))
	r.current, r.earlier = sortReceipts(nil), sortReceipts(all)
}

// clear forgets all receipts.
func (r *receipts) clear() {
	for _, b := range r.batches {
		r.forgotten = append(r.forgotten, b.key)
	}
	*r = receipts{current: sortReceipts(nil), earlier: sortReceipts(nil), forgotten: r.forgotten}
}
