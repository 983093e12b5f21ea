// SPDX-License-Identifier: MIT

// A season is stored as a log. A commit puts the changed entries into the head. A full head becomes a page, and
// small or outdated pages are merged. Each entry has a slot, and the newest record of a slot counts.

package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/orm"
)

const (
	// maxChangeBytes bounds head.Changes, which is about five records.
	maxChangeBytes = 320
	// pageRecords is the size of a full page, and about what one commit merges.
	pageRecords = 1024
	// A page is merged if it has fewer than smallPage records, or if half of them are outdated.
	smallPage = 256
	// mergeAfter is the number of new pages between two merges.
	mergeAfter = 64
)

// storedTable is a table that knows where its entries are stored.
type storedTable struct {
	*table
	pages []*pageInfo // oldest first
	// tail has the slots whose newest record is in the head, or is not written yet.
	tail pageInfo
	// homes has, for each slot, the page with the entry's newest record, or tail, or nil.
	homes []*pageInfo
	// tainted is the number of pages that have a record of a removed entry.
	tainted int
	// unmerged is the number of new pages since the last complete merge.
	unmerged int
	// reindex has the players whose index row must be inserted or removed.
	reindex map[playerKey]struct{}
	// written is the last commit with rows of the season, and scrubbed the last one that has removed a tainted page.
	written, scrubbed uint64
}

type pageInfo struct {
	key     string
	slots   []uint32 // of all its records
	live    int      // the number of slots whose home it is
	tainted bool
}

func (p *pageInfo) isWasteful() bool { return len(p.slots) < smallPage || 2*p.live <= len(p.slots) }

func newStoredTable(season Season, lowerWins bool) *storedTable {
	return &storedTable{table: newTable(season, lowerWins), reindex: make(map[playerKey]struct{})}
}

// isUnused reports whether the season has never had an entry.
func (t *storedTable) isUnused() bool { return t.slots == 0 && len(t.pages) == 0 }

func (t *storedTable) add(r row) (slot uint32) {
	slot = t.insert(r)
	t.touch(slot)
	t.reindex[r.player] = struct{}{}
	return slot
}

func (t *storedTable) update(slot uint32, r row) {
	if r != *t.row(slot) {
		t.replace(slot, r)
		t.touch(slot)
	}
}

// erase removes an entry. The next commit writes a tombstone, and it and later commits replace the tainted pages.
func (t *storedTable) erase(slot uint32) {
	t.reindex[t.row(slot).player] = struct{}{}
	t.remove(slot)
	t.touch(slot)
	for _, p := range t.pages {
		if slices.Contains(p.slots, slot) {
			t.taint(p)
		}
	}
}

func (t *storedTable) taint(p *pageInfo) {
	if !p.tainted {
		p.tainted = true
		t.tainted++
	}
}

// touch makes the next commit write a slot.
func (t *storedTable) touch(slot uint32) {
	if int(slot) >= len(t.homes) || t.homes[slot] != &t.tail {
		t.tail.slots = append(t.tail.slots, slot)
		t.setHome(slot, &t.tail)
	}
}

func (t *storedTable) setHome(slot uint32, home *pageInfo) {
	for int(slot) >= len(t.homes) {
		t.homes = append(t.homes, nil)
	}
	if old := t.homes[slot]; old != nil {
		old.live--
	}
	if home != nil {
		home.live++
	}
	t.homes[slot] = home
}

// hasWork reports whether the table needs a commit, apart from its tail.
func (t *storedTable) hasWork() bool {
	return t.tainted > 0 || t.unmerged >= mergeAfter || len(t.reindex) > 0
}

// collect adds the next rows of the season to a commit. It returns the records for the head, at most limit bytes.
func (t *storedTable) collect(w *writes, db *orm.DB, limit int) (changes []byte) {
	switch {
	case t.tainted > 0: // LB3
		t.merge(w, func(p *pageInfo) bool { return p.tainted })
	case t.unmerged >= mergeAfter:
		if complete := t.merge(w, (*pageInfo).isWasteful); complete {
			t.unmerged = 0
		}
	}
	changes = t.records(t.tail.slots)
	if len(changes) > limit {
		t.writePages(w, t.tail.slots)
		t.tail.slots, changes = nil, nil
	}
	t.collectIndex(w, db)
	return changes
}

func (t *storedTable) records(slots []uint32) []byte {
	records := make([]byte, 0, 64*len(slots))
	for _, slot := range slots {
		records = appendRecord(records, slot, t.row(slot))
	}
	return records
}

// writePages inserts pages with the present state of slots.
func (t *storedTable) writePages(w *writes, slots []uint32) {
	for part := range slices.Chunk(slots, 2*pageRecords) { // a merge ends with less than that
		group := t.season.group()
		key, written := w.newKey(group)
		w.insert(key, &page{Group: group, Written: written, Records: t.records(part)})
		p := &pageInfo{key: key, slots: slices.Clone(part)}
		for _, slot := range part {
			t.settle(slot, p)
		}
		t.pages = append(t.pages, p)
		t.unmerged++
	}
}

// settle records that a page has the newest record of a slot. A tombstone has no home, so a merge drops it.
func (t *storedTable) settle(slot uint32, p *pageInfo) {
	if t.row(slot).isFree() {
		p = nil
	}
	t.setHome(slot, p)
}

// merge replaces the oldest selected pages by one page with their live records. It reports whether it took all.
func (t *storedTable) merge(w *writes, selected func(*pageInfo) bool) (complete bool) {
	const maxPages = 4 * mergeAfter
	var moved []uint32
	complete, removed := true, 0
	t.pages = slices.DeleteFunc(t.pages, func(p *pageInfo) bool {
		if !selected(p) {
			return false
		}
		if len(moved) >= pageRecords || removed >= maxPages {
			complete = false
			return false
		}
		for _, slot := range p.slots {
			if t.homes[slot] == p {
				moved = append(moved, slot)
				t.setHome(slot, nil)
			}
		}
		if p.tainted {
			t.tainted--
		}
		removed++
		w.rows = append(w.rows, removal[page](p.key))
		return true
	})
	t.writePages(w, moved)
	return complete
}

// loadTable reads a season, and applies the records of the head.
func loadTable(ctx context.Context, db *orm.DB, season Season, lowerWins, hasPages bool, changes []byte) (*storedTable, error) {
	var pages []orm.Found[page]
	if hasPages {
		var err error
		pages, err = findAll[page](season.Board.scope(ctx), db, inGroup(season.group())...)
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(pages, func(a, b orm.Found[page]) int { return cmp.Compare(a.Data.Written, b.Data.Written) }) // LB2
	l := loader{storedTable: newStoredTable(season, lowerWins), db: db, vacated: make(map[uint32]int)}
	for _, found := range pages {
		p := &pageInfo{key: found.Key}
		if err := l.apply(found.Data.Records, p); err != nil {
			return nil, fmt.Errorf("leaderboard: page %s: %w", found.Key, err)
		}
		l.pages = append(l.pages, p)
		if p.isWasteful() {
			l.unmerged++
		}
	}
	if err := l.apply(changes, &l.tail); err != nil {
		return nil, fmt.Errorf("leaderboard: head of %s: %w", season.Board, err)
	}
	l.taintPages()
	l.index()
	return l.storedTable, nil
}

// loader builds a storedTable from records.
type loader struct {
	*storedTable
	renamer
	// vacated has the slots of removed entries that still have a record, with the number of pages before the removal.
	vacated map[uint32]int
}

// apply sets rows from the records of the next page, or of the tail.
func (l *loader) apply(records []byte, p *pageInfo) error {
	for len(records) > 0 {
		slot, r, rest, err := cutRecord(records)
		if err != nil {
			return err
		}
		records, r.player = rest, l.current(r.player)
		l.grow(slot)
		if old := l.row(slot); !old.isFree() && old.player != r.player {
			l.vacated[slot] = len(l.pages)
			l.reindex[old.player] = struct{}{}
		}
		*l.row(slot) = r
		if p == &l.tail {
			l.touch(slot)
			continue
		}
		p.slots = append(p.slots, slot)
		l.settle(slot, p)
	}
	return nil
}

// taintPages resumes the removals that a crash has interrupted.
func (l *loader) taintPages() {
	if len(l.vacated) == 0 {
		return
	}
	for i, p := range l.pages {
		if slices.ContainsFunc(p.slots, func(slot uint32) bool { return i < l.vacated[slot] }) {
			l.taint(p)
		}
	}
}

// renamer applies orm.Config.FormerKinds to stored players.
type renamer struct {
	db             *orm.DB
	stored, active string // the kind of the last player
}

func (r *renamer) current(player playerKey) playerKey {
	if kind := player.kind(); kind != r.stored {
		r.stored = kind
		r.active, _ = r.db.KindNames(kind)
	}
	if r.active == r.stored {
		return player
	}
	return playerKey(r.active) + player[len(r.stored):]
}
