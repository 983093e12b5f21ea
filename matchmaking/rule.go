// SPDX-License-Identifier: MIT

package matchmaking

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// Player is a player with its ticket.
type Player[T any] struct {
	Ref    troupe.Ref
	Ticket T
}

// Party is a single player, or several who stay together.
type Party[T any] struct {
	Players []Player[T]
	// Waited is the time since the last member began to search.
	Waited time.Duration
	// Team is the party's team in its match, from 0 to 255. The Rule sets it.
	Team int
}

// A Rule chooses groups among the parties that wait in a queue, and each group becomes a match.
// waiting is sorted by Waited, longest first. The rule may reorder it, and set Party.Team, but must
// change nothing else. A party can be in one group, and a group has at most 256 players.
//
// A rule runs twice a second on the turn of each queue that has players, and must not block.
// After ErrAbort, it runs several times in a round, without some of the waiting parties.
// Different queues call it concurrently. Under load, the first groups of the result go first.
type Rule[T any] func(queue string, waiting []Party[T]) (groups [][]Party[T])

// RatingRule configures ByRating.
type RatingRule struct {
	// Size is the number of players of a full match, from 1 to 256. Required.
	Size int
	// MinSize is the number of players that suffices for a party that has waited for FewerAfter.
	// Defaults to Size.
	MinSize    int
	FewerAfter time.Duration
	// Spread is the difference in rating that a party accepts at first. It grows by WidenPerSecond,
	// up to MaxSpread. MaxSpread defaults to no limit.
	Spread, WidenPerSecond, MaxSpread float64
	// Teams divides each match into that many teams of equal size, without splitting a party. Size must
	// be a multiple of it. Match.Parties is then in the order of Party.Team. Defaults to no teams.
	Teams int
	// NeedOpponent keeps a party, or a single player, from being a whole match. Set it for ranked
	// matches. Two or more Teams imply it.
	NeedOpponent bool
}

// candidatesPerSeat bounds the parties that ByRating considers for one group.
const candidatesPerSeat = 16

// ByRating returns a rule that serves the longest wait first, and gives that party the nearest
// ratings within its spread. The rating of a party is the mean of its members. With a nil rating,
// players are grouped in the order of their arrival. ByRating panics if r is invalid.
func ByRating[T any](rating func(ticket T) int, r RatingRule) Rule[T] {
	r = r.mustComplete()
	return func(_ string, waiting []Party[T]) (groups [][]Party[T]) {
		for _, chosen := range r.chooseAll(rateAll(waiting, rating)) {
			group := make([]Party[T], len(chosen))
			for i, p := range chosen {
				group[i] = waiting[p.index]
				group[i].Team = p.team
			}
			groups = append(groups, group)
		}
		return groups
	}
}

// mustComplete returns r with its defaults, and panics if r is invalid.
func (r RatingRule) mustComplete() RatingRule {
	r.MinSize, r.MaxSpread = cmp.Or(r.MinSize, r.Size), cmp.Or(r.MaxSpread, math.Inf(1))
	validSizes := 1 <= r.MinSize && r.MinSize <= r.Size && r.Size <= maxPlayers
	validSpread := 0 <= r.Spread && r.Spread <= r.MaxSpread && r.WidenPerSecond >= 0
	if !validSizes || !validSpread {
		panic(fmt.Sprintf("matchmaking: invalid RatingRule %+v: want 1 <= MinSize <= Size <= %d, 0 <= Spread <= MaxSpread and WidenPerSecond >= 0", r, maxPlayers))
	}
	if r.Teams < 0 || r.Size%max(r.Teams, 1) != 0 {
		panic(fmt.Sprintf("matchmaking: invalid RatingRule %+v: want a Size that is a multiple of Teams", r))
	}
	if r.NeedOpponent && r.Size == 1 {
		panic(fmt.Sprintf("matchmaking: invalid RatingRule %+v: NeedOpponent needs a Size of at least 2", r))
	}
	return r
}

// chooseAll returns the groups among all parties, which are sorted by their wait.
func (r RatingRule) chooseAll(all []rated) (groups [][]*rated) {
	linkByRating(all)
	fitting := make([]*rated, r.Size+1)
	for i := range all {
		if all[i].taken || all[i].skipped {
			continue
		}
		group := r.choose(&all[i], fitting)
		for _, chosen := range group {
			chosen.take()
		}
		if len(group) > 0 {
			groups = append(groups, group)
		}
	}
	return groups
}

// rated is a party in a list that is sorted by rating.
type rated struct {
	index, size, team int
	rating            float64
	waited            time.Duration
	lower, higher     *rated
	taken             bool
	skipped           bool // the party starts no group in this round, but can join one
}

// rateAll returns the parties in their given order. rating may be nil.
func rateAll[T any](waiting []Party[T], rating func(T) int) []rated {
	all := make([]rated, len(waiting))
	for i, party := range waiting {
		var sum float64
		if rating != nil {
			for _, player := range party.Players {
				sum += float64(rating(player.Ticket))
			}
		}
		all[i] = rated{index: i, size: len(party.Players), rating: sum / float64(len(party.Players)), waited: party.Waited}
	}
	return all
}

// linkByRating links each party to its neighbors by rating.
func linkByRating(all []rated) {
	sorted := make([]*rated, len(all))
	for i := range all {
		sorted[i] = &all[i]
	}
	slices.SortFunc(sorted, func(a, b *rated) int { return cmp.Or(cmp.Compare(a.rating, b.rating), a.index-b.index) })
	for i := 1; i < len(sorted); i++ {
		sorted[i-1].higher, sorted[i].lower = sorted[i], sorted[i-1]
	}
}

// take removes the party from the list.
func (p *rated) take() {
	p.taken = true
	if p.lower != nil {
		p.lower.higher = p.higher
	}
	if p.higher != nil {
		p.higher.lower = p.lower
	}
}

// neighbors yields the other parties by their distance from p.
func (p *rated) neighbors(yield func(*rated) bool) {
	lower, higher := p.lower, p.higher
	for lower != nil || higher != nil {
		next := lower
		if p.distance(higher) < p.distance(lower) {
			next, higher = higher, higher.higher
		} else {
			lower = lower.lower
		}
		if !yield(next) {
			return
		}
	}
}

func (p *rated) distance(other *rated) float64 {
	if other == nil {
		return math.Inf(1)
	}
	return math.Abs(p.rating - other.rating)
}

func (r RatingRule) spreadOf(p *rated) float64 {
	return min(r.Spread+r.WidenPerSecond*p.waited.Seconds(), r.MaxSpread)
}

// candidates yields the nearest parties within the spread of first.
func (r RatingRule) candidates(first *rated) iter.Seq[*rated] {
	return func(yield func(*rated) bool) {
		spread, left := r.spreadOf(first), candidatesPerSeat*r.Size
		for other := range first.neighbors {
			if left == 0 || first.distance(other) > spread || !yield(other) {
				return
			}
			left--
		}
	}
}

// choose returns the group of first, or nil. Parties differ in size, so this is a subset sum:
// last[n] is the party that completes the nearest group of n players.
func (r RatingRule) choose(first *rated, last []*rated) (group []*rated) {
	if r.Teams > 1 {
		return r.chooseTeams(first)
	}
	if first.size > r.Size {
		return nil
	}
	clear(last)
	last[first.size] = first
	for other := range r.candidates(first) {
		if last[r.Size] != nil {
			break
		}
		for n := r.Size; n > other.size; n-- {
			if last[n] == nil && last[n-other.size] != nil {
				last[n] = other
			}
		}
	}
	size := r.Size
	for last[size] == nil {
		size--
	}
	fewerSuffice := size >= r.MinSize && first.waited >= r.FewerAfter
	if size < r.Size && !fewerSuffice {
		return nil
	}
	if r.NeedOpponent && size == first.size {
		return nil
	}
	for ; size > 0; size -= last[size].size {
		group = append(group, last[size])
	}
	slices.Reverse(group)
	return group
}
