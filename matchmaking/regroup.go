// SPDX-License-Identifier: MIT

// How a queue finds other groups after Config.Begin has aborted a match without naming a player.

package matchmaking

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// abortedGroup is a set of players whose match Config.Begin has aborted.
type abortedGroup struct {
	players []troupe.Ref
	aborts  int
	retry   time.Time // the queue does not propose the group before this time
	// untried has one player of each party that regroup has yet to leave out.
	untried []troupe.Ref
}

// suspect is a player of an aborted group.
type suspect struct {
	group  *abortedGroup // the latest one
	groups int           // how often group has changed
	resume time.Time     // the rule does not get the player before this time
}

// abortHistory has the recent aborts of a queue.
type abortHistory struct {
	expiry   time.Duration // Config.Expiry
	groups   map[string]*abortedGroup
	suspects map[troupe.Ref]suspect
}

func newAbortHistory(expiry time.Duration) abortHistory {
	return abortHistory{expiry: expiry, groups: map[string]*abortedGroup{}, suspects: map[troupe.Ref]suspect{}}
}

func groupKey(players []troupe.Ref) string {
	names := make([]string, len(players))
	for i, player := range players {
		names[i] = player.String()
	}
	slices.Sort(names)
	return strings.Join(names, "\x00")
}

// record blocks a group for a while. A player who has been in more aborted groups than regroup needs to
// find one party at fault also pauses. That bounds the writes, and its random length separates several such parties.
func (h *abortHistory) record(players []troupe.Ref, now time.Time) {
	key := groupKey(players)
	group := h.groups[key]
	if group == nil {
		group = &abortedGroup{players: players}
		h.groups[key] = group
	}
	group.aborts++
	group.retry = now.Add(pauseLimit(group.aborts, h.expiry) + rand.N(heartbeat))
	for _, player := range players {
		s := h.suspects[player]
		if s.group == group {
			continue
		}
		limit := pauseLimit(s.groups-2*len(players), h.expiry)
		h.suspects[player] = suspect{group: group, groups: s.groups + 1, resume: now.Add(limit - rand.N(limit/2+1))}
	}
}

func (h *abortHistory) forgetOld(now time.Time) {
	isOld := func(g *abortedGroup) bool { return now.Sub(g.retry) > h.expiry }
	maps.DeleteFunc(h.groups, func(_ string, g *abortedGroup) bool { return isOld(g) })
	maps.DeleteFunc(h.suspects, func(_ troupe.Ref, s suspect) bool { return isOld(s.group) })
}

func (h *abortHistory) pauses(player troupe.Ref, now time.Time) bool {
	return now.Before(h.suspects[player].resume)
}

// Aborted records a match that Config.Begin has aborted without naming a player.
func (q *queue) Aborted(_ context.Context, players []troupe.Ref) error {
	q.aborts.record(players, time.Now())
	return nil
}

// blocked returns the record of a group that must not be proposed now, or nil. The record has untried parties.
func (q *queue) blocked(group []chosenParty, now time.Time) *abortedGroup {
	if len(q.aborts.groups) == 0 {
		return nil
	}
	var firsts, players []troupe.Ref
	for _, p := range group {
		if len(p.players) > 0 {
			firsts, players = append(firsts, p.players[0]), append(players, p.players...)
		}
	}
	g := q.aborts.groups[groupKey(players)]
	if g == nil || !now.Before(g.retry) {
		return nil
	}
	if len(g.untried) == 0 {
		rand.Shuffle(len(firsts), func(i, j int) { firsts[i], firsts[j] = firsts[j], firsts[i] })
		g.untried = firsts
	}
	return g
}

// regroup runs the rule again without some parties of each blocked group, and leaves out other parties in the
// next round. It begins with as many as there are substitutes, and halves that number until the rule finds a group.
func (q *queue) regroup(blocked []*abortedGroup, available []party, now time.Time) {
	substitutes, largest := len(q.entries)-q.proposed, 0
	for _, g := range blocked {
		substitutes -= len(g.players)
		largest = max(largest, len(g.players))
	}
	for count := max(1, min(substitutes, largest/2)); len(blocked) > 0; count /= 2 {
		omitted := map[troupe.Ref]bool{}
		for _, g := range blocked {
			for _, first := range g.nextUntried(count) {
				omitted[first] = true
			}
		}
		q.proposeAll(q.runRule(available, omitted, now), now)

		var remaining []*abortedGroup
		for _, g := range blocked {
			if count == 1 || slices.ContainsFunc(g.players, q.isProposed) {
				g.untried = g.untried[len(g.nextUntried(count)):]
			} else {
				remaining = append(remaining, g)
			}
		}
		blocked = remaining
	}
}

func (g *abortedGroup) nextUntried(count int) []troupe.Ref {
	return g.untried[:min(count, len(g.untried))]
}
