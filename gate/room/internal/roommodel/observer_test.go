// SPDX-License-Identifier: MIT

// The checks of the events that the game reports.

package roommodel

import (
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

const (
	// flushWithin is orm.Config.FlushEvery, and a margin.
	flushWithin = 1100 * time.Millisecond
	// knownWithin is the time in which a room learns of a connected client, and saves that: a heartbeat and a flush.
	knownWithin = 5 * time.Second
	// outageMissed is the part of an outage that a timeout can miss: the time between two checks of the database.
	outageMissed = 5 * time.Second
	// callsEndWithin is the time after the failure of a call in which its handler can still run.
	callsEndWithin = 15 * time.Second
)

func (l *ledger) Draw() (number int64) {
	l.with(func() {
		l.drawn++
		number = l.drawn
	})
	return number
}

func (l *ledger) Loaded(ref troupe.Ref, node string, state *State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.room(ref)
	firstLost, lost := h.steps[state.Steps+1]
	l.log("%v is activated on %s at step %d", ref, node, state.Steps)
	if lost && !h.deleted {
		l.counts["losses of steps"]++
		explained := slices.ContainsFunc(slices.Concat(h.failures, l.nodeFailures[h.node]), func(failure period) bool {
			recent := failure.from.Sub(firstLost) <= flushWithin || l.unsaved.overlap(firstLost, failure.from)
			return !failure.to.Before(firstLost) && recent
		})
		if !explained {
			l.violate("RM3: %v has lost its steps from %d on, the first of which is %v old", ref, state.Steps+1, time.Since(firstLost))
		}
	}
	h.node, h.steps = node, map[int]time.Time{}
}

func (l *ledger) Stepped(ref troupe.Ref, state *State) {
	l.with(func() { l.room(ref).steps[state.Steps] = time.Now() })
}

func (l *ledger) Counted(id int64, index int32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.series[id]
	l.counts["counted"]++
	mayHaveNewSession := l.troubles.overlap(s.began, time.Now()) && !l.player(s.player).online.cover(s.began, time.Now())
	if index == s.last || index < s.last && !mayHaveNewSession {
		l.violate("RM10: in series %d of player %d, command %d runs after %d", id, s.player, index, s.last)
	}
	s.last = index
}

func (l *ledger) Gone(ref troupe.Ref, state *State, seat room.Seat) {
	l.mu.Lock()
	defer l.mu.Unlock()
	id := state.Seats[seat].Player
	p := l.player(id)
	l.log("player %d is gone from %v", id, ref)
	left := time.Since(p.leaving) < callsEndWithin || p.erasing || l.room(ref).mayBePaused()
	if left || state.Seats[seat].Removed || p.mayBeReleasedFrom(state) {
		return
	}
	l.counts["ends of grace"]++
	grace := map[string]time.Duration{"race": RaceGrace, "table": TableGrace}[ref.Kind]
	absent := l.outages.timeWithout(l.lastKnownPresent(p, state.Opened))
	if absent < grace {
		l.violate("RM7: player %d is gone from %v after %v of absence", id, ref, absent)
	}
}

// lastKnownPresent returns the last time at which a room must have known that a player was present, or else its opening.
func (l *ledger) lastKnownPresent(p *playerHistory, opened time.Time) time.Time {
	for at := time.Now(); at.After(opened); at = at.Add(-50 * time.Millisecond) {
		from := at.Add(-knownWithin)
		if from.After(opened) && p.online.cover(from, at) && !l.troubles.overlap(from, at) {
			return at
		}
	}
	return opened
}

func (l *ledger) TimedOut(ref troupe.Ref, state *State) {
	l.with(func() {
		l.counts["timeouts"]++
		passed := l.outages.timeWithout(state.Moved)
		if time.Since(state.Moved) < MoveTime || passed < MoveTime-outageMissed {
			l.violate("RM7: the timeout of %v has ended after %v", ref, passed)
		}
	})
}

func (l *ledger) Panics(ref troupe.Ref) {
	l.with(func() {
		h := l.room(ref)
		h.panics++
		h.failures = append(h.failures, period{from: time.Now(), to: time.Now()})
	})
}

func (l *ledger) ResultFault(player int64) error {
	var fault string
	l.with(func() {
		fault = l.player(player).resultFault
		if fault != "" {
			l.counts["failed results"]++
		}
	})
	switch fault {
	case "panic":
		panic("a fault in the result")
	case "error":
		return errors.New("a fault in the result")
	}
	return nil
}

// actorPanics records that an actor can panic until done is called.
func (l *ledger) actorPanics(ref troupe.Ref) (done func()) {
	began := time.Now()
	l.with(func() {
		l.room(ref).failures = append(l.room(ref).failures, period{from: began, to: began.Add(callTimeout)})
	})
	return func() {
		l.with(func() {
			failures := l.room(ref).failures
			failures[slices.Index(failures, period{from: began, to: began.Add(callTimeout)})].to = time.Now()
		})
	}
}

// nodeFails records that a node can drop its actors until done is called.
func (l *ledger) nodeFails(node string) (done func()) {
	l.with(func() { l.nodeFailures[node] = append(l.nodeFailures[node], period{from: time.Now(), to: forever}) })
	return func() {
		l.with(func() {
			failures := l.nodeFailures[node]
			failures.end()
		})
	}
}
