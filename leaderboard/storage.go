// SPDX-License-Identifier: MIT

// A season is stored as pages. Each entry has a slot, and page n has the records of the slots from
// n*pageSlots on. A submission only appends a record to the head. When the head is full, its slots become
// the guests of the next page in turn, which is rewritten from memory.
//
//	LB1  Every write of a page or of receipts also changes the head, and an activation saves the head
//	     before it reads them. The head's fence therefore covers documents that the activation has not loaded.
//	LB2  A document has the state that its slots had when it was written. A load applies the pages in the
//	     order of their writing, and the head last.
//	LB3  A page loses its guests only when its turn comes again. All other pages have been written since.
//	LB4  A slot is free only when no document has a record of it.

package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const (
	pageSlots  = 1024
	maxChanges = 128 // records in the head
)

// head is the document that each submission writes.
type head struct {
	Season Season
	// Reset is the schedule from which Season.End was computed.
	Reset     string
	LowerWins bool
	// Sequence numbers the submissions and the writes of other documents.
	Sequence uint64
	// Cursor is the page whose turn is next.
	Cursor int
	// Changes has the records that are in no page yet.
	Changes []byte
	// Receipts has the receipts that are in no receiptBatch yet.
	Receipts []byte
}

type page struct {
	Group   string `orm:"index"` // see Season.group
	Number  int
	Written uint64 // head.Sequence
	Records []byte
}

// group identifies the pages of the season.
func (s *Season) group() string { return fmt.Sprintf("%s/%d", s.Board, s.Number) }

func (s *Season) pageKey(number int) string { return fmt.Sprintf("%s/%d", s.group(), number) }

// scratch holds one document at a time, for as long as a write takes. After a failed save the document stays
// loaded, so that the next save of the actor includes it.
type scratch[T any] struct {
	doc    orm.Doc[T]
	loaded bool
}

func (s *scratch[T]) open(ctx context.Context, owner orm.Owner, key string) error {
	if err := s.close(ctx); err != nil {
		return err
	}
	err := s.doc.LoadKey(ctx, owner, key)
	s.loaded = err == nil
	return err
}

// close saves all documents of the actor, if this one is loaded.
func (s *scratch[T]) close(ctx context.Context) error {
	if !s.loaded {
		return nil
	}
	err := s.doc.Release(ctx)
	s.loaded = err != nil
	return err
}

// makeRoom keeps the head small.
func (k *keeper) makeRoom(ctx context.Context) error {
	if len(k.changed) >= maxChanges {
		if err := k.flushChanges(ctx); err != nil {
			return err
		}
	}
	return k.receipts.flushIfFull(ctx, k, &k.head.Data)
}

// flushChanges moves the records of the head into the next page.
func (k *keeper) flushChanges(ctx context.Context) error {
	if len(k.changed) == 0 {
		return nil
	}
	h, t := &k.head.Data, k.current
	number := h.Cursor
	if number >= len(t.pages) {
		number = 0
	}
	return k.writePage(ctx, t, number, func() {
		t.pages[number].guests = guestsOf(number, k.changed)
		h.Cursor, h.Changes, k.changed = number+1, nil, nil
	})
}

// guestsOf returns the slots that belong to other pages, without repeats.
func guestsOf(number int, slots []uint32) []uint32 {
	guests := slices.DeleteFunc(slots, func(slot uint32) bool { return pageOf(slot) == number })
	slices.Sort(guests)
	return slices.Clone(slices.Compact(guests))
}

// writePage calls change, and saves a page as it then is in memory. If the page cannot be loaded, it does not call change.
func (k *keeper) writePage(ctx context.Context, t *table, number int, change func()) error {
	if err := k.page.open(ctx, k, t.season.pageKey(number)); err != nil {
		return err
	}
	change()
	var records []byte
	for i := range t.pages[number].rows {
		if r := &t.pages[number].rows[i]; !r.isFree() {
			records = appendRecord(records, slotAt(number, i), r)
		}
	}
	for _, slot := range t.pages[number].guests {
		records = appendRecord(records, slot, t.row(slot))
	}
	k.head.Data.Sequence++ // LB1
	k.page.doc.Data = page{Group: t.season.group(), Number: number, Written: k.head.Data.Sequence, Records: records}
	return k.page.close(ctx)
}

// scrub deletes an entry and all its records (LB4). The entry is intact until the last write.
func (k *keeper) scrub(ctx context.Context, t *table, slot uint32) error {
	if t == k.current {
		if err := k.flushChanges(ctx); err != nil {
			return err
		}
	}
	if err := k.writePage(ctx, t, pageOf(slot), func() {}); err != nil { // the newest record may be a guest
		return err
	}
	for number := range t.pages {
		p := &t.pages[number]
		i := slices.Index(p.guests, slot)
		if i < 0 {
			continue
		}
		if err := k.writePage(ctx, t, number, func() { p.guests = slices.Delete(p.guests, i, i+1) }); err != nil {
			return err
		}
	}
	return k.writePage(ctx, t, pageOf(slot), func() { t.remove(slot) })
}

// loadTable reads a season, and applies the changes of the head. It also returns the slots of those changes.
func loadTable(ctx context.Context, db *orm.DB, season Season, lowerWins bool, changes []byte) (*table, []uint32, error) {
	pages, err := findGroup[page](ctx, db, season.group())
	if err != nil {
		return nil, nil, err
	}
	slices.SortFunc(pages, func(a, b page) int { return cmp.Compare(a.Written, b.Written) }) // LB2
	t := newTable(season, lowerWins)
	for _, p := range pages {
		slots, err := t.restore(p.Records)
		if err != nil {
			return nil, nil, fmt.Errorf("leaderboard: page %s: %w", season.pageKey(p.Number), err)
		}
		t.grow(p.Number)
		t.pages[p.Number].guests = guestsOf(p.Number, slots)
	}
	changed, err := t.restore(changes)
	if err != nil {
		return nil, nil, fmt.Errorf("leaderboard: head of %s: %w", season.Board, err)
	}
	t.renameKinds(db)
	t.index()
	return t, changed, nil
}

// renameKinds applies orm.Config.FormerKinds to the players.
func (t *table) renameKinds(db *orm.DB) {
	var stored, current string
	for _, r := range t.rows() {
		if r.isFree() {
			continue
		}
		player := r.player.ref()
		if player.Kind != stored {
			stored = player.Kind
			current, _ = db.KindNames(stored)
		}
		if current != stored {
			r.player = keyOf(troupe.Ref{Kind: current, ID: player.ID, Name: player.Name})
		}
	}
}

func findGroup[T any](ctx context.Context, db *orm.DB, group string) ([]T, error) {
	return findAll[T](ctx, db, orm.Where("Group", orm.Eq, group), orm.OrderBy("Group"))
}

func findAll[T any](ctx context.Context, db *orm.DB, options ...orm.FindOption) (all []T, err error) {
	var after *orm.Position
	for {
		found, err := orm.Find[T](ctx, db, append(options, orm.After(after))...)
		if err != nil {
			return nil, err
		}
		for _, item := range found.Items {
			all = append(all, item.Data)
		}
		if found.Next == nil {
			return all, nil
		}
		after = found.Next
	}
}
