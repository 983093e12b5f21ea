// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"hash/maphash"
	"slices"
)

// table is a season in memory. An entry keeps its slot until it is removed.
type table struct {
	season    Season
	lowerWins bool
	blocks    [][]row
	slots     uint32   // the number of rows
	free      []uint32 // slots

	byRank sortedList[uint32] // slots
	// byPlayer has 32 bits of the player's hash, followed by the slot. It is 1/5 of the size of a map.
	byPlayer sortedList[uint64]
	seed     maphash.Seed
}

// blockSlots bounds the rows that are copied when a table grows.
const blockSlots = 1024

func newTable(season Season, lowerWins bool) *table {
	t := &table{season: season, lowerWins: lowerWins, seed: maphash.MakeSeed()}
	t.index()
	return t
}

func (t *table) row(slot uint32) *row { return &t.blocks[slot/blockSlots][slot%blockSlots] }

// grow adds free rows up to a slot. It does not list them in t.free.
func (t *table) grow(slot uint32) {
	for ; t.slots <= slot; t.slots++ {
		if t.slots%blockSlots == 0 {
			t.blocks = append(t.blocks, nil)
		}
		last := &t.blocks[len(t.blocks)-1]
		if len(*last) == cap(*last) {
			*last = append(make([]row, 0, max(4, 4*len(*last))), *last...) // ends at blockSlots
		}
		*last = append(*last, row{})
	}
}

// standing is what determines a rank.
type standing struct {
	score int64 // lower is better
	order uint64
	slot  uint32
}

func (t *table) standingOf(slot uint32) standing {
	r := t.row(slot)
	if t.lowerWins {
		return standing{r.score, r.order, slot}
	}
	return standing{^r.score, r.order, slot} // unlike negation, the complement cannot overflow
}

func compareStandings(a, b standing) int {
	if a.score != b.score {
		return cmp.Compare(a.score, b.score)
	}
	return cmp.Compare(a.order, b.order)
}

// index derives the lists from the rows.
func (t *table) index() {
	standings := make([]standing, 0, t.slots) // sorting copies avoids a cache miss for each comparison
	players := make([]uint64, 0, cap(standings))
	t.free = nil
	for slot := range t.slots {
		r := t.row(slot)
		if r.isFree() {
			t.free = append(t.free, slot)
			continue
		}
		standings, players = append(standings, t.standingOf(slot)), append(players, t.hash(r.player)|uint64(slot))
	}
	slices.Reverse(t.free)
	slices.SortFunc(standings, compareStandings)
	slices.Sort(players)
	ranks := make([]uint32, len(standings))
	for i, s := range standings {
		ranks[i] = s.slot
	}
	t.byRank = newSortedList(func(a, b uint32) int { return compareStandings(t.standingOf(a), t.standingOf(b)) }, ranks)
	t.byPlayer = newSortedList(cmp.Compare[uint64], players)
}

// hash returns a hash in the upper 32 bits.
func (t *table) hash(player playerKey) uint64 { return maphash.String(t.seed, string(player)) << 32 }

func (t *table) find(player playerKey) (slot uint32, found bool) {
	hash := t.hash(player)
	block, offset, _ := t.byPlayer.locate(hash)
	for item := range t.byPlayer.from(block, offset) {
		if item>>32 != hash>>32 {
			break
		}
		if t.row(uint32(item)).player == player {
			return uint32(item), true
		}
	}
	return 0, false
}

func (t *table) insert(r row) (slot uint32) {
	if len(t.free) == 0 {
		t.free = append(t.free, t.slots)
		t.grow(t.slots)
	}
	last := len(t.free) - 1
	slot, t.free = t.free[last], t.free[:last]
	*t.row(slot) = r
	t.byRank.insert(slot)
	t.byPlayer.insert(t.hash(r.player) | uint64(slot))
	return slot
}

// replace sets a row of the same player.
func (t *table) replace(slot uint32, r row) {
	t.byRank.remove(slot)
	*t.row(slot) = r
	t.byRank.insert(slot)
}

func (t *table) remove(slot uint32) {
	t.byRank.remove(slot)
	t.byPlayer.remove(t.hash(t.row(slot).player) | uint64(slot))
	*t.row(slot) = row{}
	t.free = append(t.free, slot)
}

func (t *table) entry(slot uint32, rank int64) Entry {
	r := t.row(slot)
	return Entry{Rank: rank, Player: r.player.ref(), Score: r.score, Label: r.label}
}

func (t *table) entryOf(player playerKey) Entry {
	slot, found := t.find(player)
	if !found {
		return Entry{Player: player.ref()}
	}
	return t.entry(slot, t.rankOf(slot))
}

func (t *table) rankOf(slot uint32) int64 { return int64(t.byRank.indexOf(slot)) + 1 }

// entries returns up to count entries, beginning at the rank first.
func (t *table) entries(first int64, count int) []Entry {
	if count == 0 || first > int64(t.byRank.size) {
		return nil
	}
	entries := make([]Entry, 0, min(count, t.byRank.size))
	for slot := range t.byRank.from(t.byRank.at(int(first - 1))) {
		entries = append(entries, t.entry(slot, first+int64(len(entries))))
		if len(entries) == count {
			break
		}
	}
	return entries
}

func (t *table) ranking(entries []Entry) Ranking {
	return Ranking{Season: t.season, Total: int64(t.byRank.size), Entries: entries}
}
