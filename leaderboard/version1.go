// SPDX-License-Identifier: MIT

// A stored board keeps format version 1 while the cluster's upgrade is held. It then writes as on a plain store.
// Mixed clusters: for nodes of 3cb83bd7, which read only that version. Release 1.1 may delete this file.
//
// Page n has the records of the slots from n*fixedSlots on. The slots of a full head become the guests of the next
// page in turn. Pages and batches of receipts are numbered from 0 and overwritten. There are no tombstones.
//
//	LB6  A page loses its guests only when its turn comes again. All other pages have been written since.
//	LB7  An older node preserves the newer fields of the head. Due, NoPages and NoBatches stay zero, which is always safe.

package leaderboard

import (
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
)

const (
	fixedSlots         = 1024
	fixedBatchReceipts = 256
)

var errHeld = fmt.Errorf("%w: the board has format version 1, and can be deleted after \"upgrade confirm\"", ErrInvalid)

func (h *head) isVersion1() bool { return h.IndexedFrom == 0 }

// StoredVersion implements private.Versioned.
func (h *head) StoredVersion() private.Version {
	if h.isVersion1() {
		return 1
	}
	return headVersion
}

// holdsUpgrade is also true while a node that is joining does not know the answer.
func (v *service) holdsUpgrade() bool {
	joining := v.clustered && v.node.ActiveVersion() == 0
	return joining || v.node.UpgradeHeld()
}

// stopAfterHold ends the activation when the hold is over. The scheduler then activates the board, which upgrades it.
func (k *keeper) stopAfterHold(ctx context.Context) error {
	if !k.held || k.holdsUpgrade() {
		return nil
	}
	err := k.flush(ctx)
	k.Passivate()
	return err
}

func fixedPageOf(slot uint32) int { return int(slot / fixedSlots) }

// fixedPageCount returns the number of pages that can have records.
func (t *storedTable) fixedPageCount() int {
	count := (int(t.slots) + fixedSlots - 1) / fixedSlots
	for _, p := range t.pages {
		count = max(count, p.number+1)
	}
	return count
}

// fixedPage returns the page with a number, and adds it if it is new.
func (t *storedTable) fixedPage(number int) *pageInfo {
	i := slices.IndexFunc(t.pages, func(p *pageInfo) bool { return p.number == number })
	if i >= 0 {
		return t.pages[i]
	}
	p := &pageInfo{number: number}
	t.pages = append(t.pages, p)
	return p
}

// collectFixed is collect for version 1. cursor is nil for a past season, whose pages take no turns.
// One commit rewrites all tainted pages, because no tombstone hides their records.
func (t *storedTable) collectFixed(w *writes, cursor *int, limit int) (changes []byte) {
	changes = t.records(t.withoutFree(t.tail.slots))
	var host *pageInfo
	if len(changes) > limit {
		host = t.moveTail(cursor)
		changes = nil
	}
	if len(changes) == 0 {
		for _, slot := range t.tail.slots {
			t.setHome(slot, nil)
		}
		t.tail.slots = nil
	}
	for _, p := range t.pages {
		if p.tainted || p == host {
			t.rewrite(w, p)
		}
	}
	t.tainted, t.unmerged = 0, 0
	return changes
}

// moveTail makes the slots of the tail the guests of a page, and returns that page.
func (t *storedTable) moveTail(cursor *int) (host *pageInfo) {
	if cursor == nil {
		host = t.fixedPage(fixedPageOf(t.tail.slots[0]))
		host.slots = append(host.slots, t.tail.slots...)
		return host
	}
	if *cursor >= t.fixedPageCount() {
		*cursor = 0
	}
	host = t.fixedPage(*cursor)
	host.slots = slices.Clone(t.tail.slots) // LB6
	*cursor++
	return host
}

// rewrite writes the present state of a page's own slots and of its guests.
func (t *storedTable) rewrite(w *writes, p *pageInfo) {
	first := uint32(p.number * fixedSlots)
	for slot := first; slot < min(first+fixedSlots, t.slots); slot++ {
		p.slots = append(p.slots, slot)
	}
	slices.Sort(p.slots)
	p.slots, p.tainted = t.withoutFree(slices.Compact(p.slots)), false
	group := t.season.group()
	key, written := w.fixedKey(group, p.number)
	w.insert(key, &page{Group: group, Written: written, Records: t.records(p.slots), Number: p.number})
}

func (t *storedTable) withoutFree(slots []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(slots), func(slot uint32) bool { return t.row(slot).isFree() })
}

// writeFixedBatch is writeBatch for version 1. The new batch replaces the oldest one, if that may be forgotten.
func (r *receipts) writeFixedBatch(w *writes, board Board, clock *clustertime.Clock) {
	number := len(r.batches)
	if r.mayForgetOldest(clock) {
		number = r.forgetOldest().number
	}
	key, written := w.fixedKey(string(board), number)
	r.insertBatch(w, key, &receiptBatch{Group: string(board), Written: written, Time: clock.Now(), Number: number})
}
