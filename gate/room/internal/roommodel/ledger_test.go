// SPDX-License-Identifier: MIT

package roommodel

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// A ledger records what has happened in a world, and collects the violations. Any goroutine may use it.
type ledger struct {
	mu         sync.Mutex
	began      time.Time
	lines      []string
	violations []string
	// counts shows that a run has exercised what it checks.
	counts map[string]int
	drawn  int64

	rooms   map[troupe.Ref]*roomHistory
	players map[int64]*playerHistory
	series  map[int64]*series
	// records has the saved documents of package room, by their keys.
	records map[string]string

	// troubles are the times of all faults of servers and of the database. outages are those in which no player could play.
	troubles, outages periods
	// unsaved are the times in which a node could not save.
	unsaved periods
	// nodeFailures are the crashes and partitions, by the name of the node.
	nodeFailures map[string]periods
}

// A series is a sequence of one-way commands of one client.
type series struct {
	player int64
	began  time.Time
	last   int32
}

type roomHistory struct {
	saved   *State // the last one; nil if the room has not opened
	deleted bool

	// node runs the room. steps has the time of each step of its instance, by State.Steps.
	node  string
	steps map[int]time.Time
	// failures are the panics of the room.
	failures periods
	mayAbort bool
	panics   int
}

type playerHistory struct {
	saved *PlayerData // nil without a document
	// online are the times in which a client was connected.
	online periods
	// leaving is the end of the last call that may give a seat up. It is far ahead during the call.
	leaving time.Time
	// aborts are the calls of the player's AbortRoom. releases are those that may have freed a seat on the player's side only.
	aborts, releases periods
	erasing, erased  bool
	resultFault      string

	// party is the code of the party that the player has joined. removed is the end of the last attempt to remove it.
	party           string
	joined, removed time.Time
}

func newLedger() *ledger {
	return &ledger{
		began: time.Now(), counts: map[string]int{}, nodeFailures: map[string]periods{}, series: map[int64]*series{},
		rooms: map[troupe.Ref]*roomHistory{}, players: map[int64]*playerHistory{}, records: map[string]string{},
	}
}

// with runs f under the ledger's lock, which the methods room, player, log, violate and countIf need.
func (l *ledger) with(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *ledger) room(ref troupe.Ref) *roomHistory {
	if l.rooms[ref] == nil {
		l.rooms[ref] = &roomHistory{steps: map[int]time.Time{}}
	}
	return l.rooms[ref]
}

func (l *ledger) player(id int64) *playerHistory {
	if l.players[id] == nil {
		l.players[id] = new(playerHistory)
	}
	return l.players[id]
}

func (l *ledger) log(format string, args ...any) {
	l.lines = append(l.lines, fmt.Sprintf("%8.3f ", time.Since(l.began).Seconds())+fmt.Sprintf(format, args...))
}

func (l *ledger) violate(format string, args ...any) {
	l.log(format, args...)
	l.violations = append(l.violations, l.lines[len(l.lines)-1])
}

func (l *ledger) countIf(happened bool, event string) {
	if happened {
		l.counts[event]++
	}
}

func (l *ledger) note(format string, args ...any) { l.with(func() { l.log(format, args...) }) }

func (l *ledger) fail(format string, args ...any) { l.with(func() { l.violate(format, args...) }) }

// Write adds a line of the servers' log.
func (l *ledger) Write(line []byte) (int, error) {
	_, text, _ := strings.Cut(strings.TrimSpace(string(line)), " ")
	l.note("%.300s", text)
	return len(line), nil
}

func (l *ledger) err() (err error) {
	l.with(func() {
		if len(l.violations) > 0 {
			err = errors.New(strings.Join(l.violations[:min(len(l.violations), 10)], "\n"))
		}
	})
	return err
}

func (l *ledger) text() (text string) {
	l.with(func() { text = strings.Join(l.lines, "\n") })
	return text
}

// seats reports whether a player is still in the game, in the room's saved state.
func (h *roomHistory) seats(player int64) bool {
	running := h.saved != nil && !h.saved.Finished && !h.deleted
	return running && slices.ContainsFunc(h.saved.Seats, func(s SeatState) bool { return s.Player == player && !s.Gone })
}

// mayBePaused reports whether players can leave the room without a change of its state.
func (h *roomHistory) mayBePaused() bool { return h.panics >= 5 }

// seatsOf returns the rooms in which a player must have its seat.
func (l *ledger) seatsOf(player int64) (rooms []troupe.Ref) {
	for ref, h := range l.rooms {
		if h.seats(player) && !h.mayBePaused() && !l.player(player).mayBeReleasedFrom(h.saved) {
			rooms = append(rooms, ref)
		}
	}
	return rooms
}

// mayBeReleasedFrom reports whether an operator's failed abort may have freed the player's seat in a room.
func (p *playerHistory) mayBeReleasedFrom(state *State) bool {
	return p.releases.overlap(state.Opened.Add(-callsEndWithin), forever)
}

// forever is the end of a period that has not ended.
var forever = time.Date(3000, 1, 1, 0, 0, 0, 0, time.UTC)

type period struct{ from, to time.Time }

// periods are in the order of their beginnings.
type periods []period

func (p *periods) begin() {
	p.end()
	*p = append(*p, period{from: time.Now(), to: forever})
}

func (p *periods) end() {
	if last := len(*p) - 1; last >= 0 && (*p)[last].to.Equal(forever) {
		(*p)[last].to = time.Now()
	}
}

func (p periods) overlap(from, to time.Time) bool {
	return slices.ContainsFunc(p, func(q period) bool { return !q.from.After(to) && !q.to.Before(from) })
}

func (p periods) cover(from, to time.Time) bool {
	return slices.ContainsFunc(p, func(q period) bool { return !q.from.After(from) && !q.to.Before(to) })
}

// longestGap returns the longest time since from that is in none of the periods.
func (p periods) longestGap(from time.Time) (longest time.Duration) {
	for _, q := range p {
		if q.to.After(from) {
			longest, from = max(longest, q.from.Sub(from)), q.to
		}
	}
	return max(longest, time.Since(from))
}

// timeWithout returns the time since from that is in none of the periods.
func (p periods) timeWithout(from time.Time) (total time.Duration) {
	const step = 50 * time.Millisecond
	for at := from; at.Before(time.Now()); at = at.Add(step) {
		if !p.cover(at, at) {
			total += step
		}
	}
	return total
}
