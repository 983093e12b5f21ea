// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// A tick orders the records of a ledger, also within one instant of virtual time.
type tick int

type push struct {
	at      tick
	session uint64 // 0 for a push of the player's actor
}

type event struct {
	gate.SessionEvent
	ended bool
	known gate.SessionRef // Presence.Session after the event
	at    tick
	time  time.Time
}

// A span is one session as its client sees it.
type span struct {
	device           string
	session          gate.SessionRef
	began, connected tick // the login
	connectedTime    time.Time
	over             bool // after Reload or Ended
	lossy            tick // the last report
	received         map[int32][]tick
}

// A departure is a logout, or the loss of the network for good.
type departure struct {
	at   tick
	time time.Time
}

// A history is what has happened to one player.
type history struct {
	pushes     []push
	events     []event
	spans      []*span
	departures []departure
	executed   []execution
	// The numbers of further Opened and Closed events that the actor fails.
	failedLogins, failedCloses int
}

// A ledger records what the game and the clients do, and checks the guarantees. Any goroutine may use it.
type ledger struct {
	attached atomic.Bool // the clients use Gate.Attach

	mu      sync.Mutex
	begun   time.Time
	now     tick
	players map[troupe.Ref]*history
	crashed time.Time
	log     []entry
}

type entry struct {
	player troupe.Ref // zero: all
	text   string
}

func newLedger() *ledger { return &ledger{begun: time.Now(), players: make(map[troupe.Ref]*history)} }

// record calls change with a player's history and a new tick, and logs the text.
func (l *ledger) record(player troupe.Ref, text string, change func(h *history, at tick)) tick {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now++
	l.log = append(l.log, entry{player, fmt.Sprintf("%5d %12v %s", l.now, time.Since(l.begun), text)})
	if change != nil {
		change(l.of(player), l.now)
	}
	return l.now
}

func (l *ledger) of(player troupe.Ref) *history {
	if l.players[player] == nil {
		l.players[player] = new(history)
	}
	return l.players[player]
}

// read calls see with a player's history.
func (l *ledger) read(player troupe.Ref, see func(h *history)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	see(l.of(player))
}

func (l *ledger) notePush(player troupe.Ref, session uint64) tick {
	return l.record(player, fmt.Sprintf("push to %x", session), func(h *history, at tick) { h.pushes = append(h.pushes, push{at, session}) })
}

func (l *ledger) noteEvent(player troupe.Ref, e event) {
	text := fmt.Sprintf("event %d of %s/%x %q, ended %v", e.Change, e.Session.Gate, e.Session.ID, e.Reason, e.ended)
	l.record(player, text, func(h *history, at tick) {
		e.at, e.time = at, time.Now()
		h.events = append(h.events, e)
	})
}

func (l *ledger) noteDeparture(player troupe.Ref, how string) {
	l.record(player, how, func(h *history, at tick) { h.departures = append(h.departures, departure{at, time.Now()}) })
}

func (l *ledger) noteCrash(node int) {
	l.record(troupe.Ref{}, "crash of "+nameOf(node), func(*history, tick) { l.crashed = time.Now() })
}

// plannedError returns the error with which the player's actor has to fail an event, or nil.
func (l *ledger) plannedError(e gate.SessionEvent) (err error) {
	l.read(e.Identity.Player, func(h *history) {
		left := map[gate.Change]*int{gate.Opened: &h.failedLogins, gate.Closed: &h.failedCloses}[e.Change]
		if left != nil && *left > 0 {
			*left--
			err = errors.New("the database is down")
		}
	})
	return err
}

// lastOpened returns the session of a device's last login.
func (h *history) lastOpened(device string) gate.SessionRef {
	for _, e := range slices.Backward(h.events) {
		if e.Change == gate.Opened && e.Identity.Device == device {
			return e.Session
		}
	}
	return gate.SessionRef{}
}

func (h *history) count(match func(event) bool) (n int) {
	for _, e := range h.events {
		if match(e) {
			n++
		}
	}
	return n
}

// check returns the first violation, with the end of its player's log. Call it when the faults are over.
func (l *ledger) check() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for player, h := range l.players {
		err := errors.Join(h.checkPushes(), h.checkReplaced(), h.checkEnded(), h.checkDeparture(l.crashed))
		if err != nil {
			return fmt.Errorf("%v: %w\n%s", player, err, l.logOf(player))
		}
	}
	return nil
}

func (l *ledger) logOf(player troupe.Ref) string {
	var lines []string
	for _, e := range l.log {
		if e.player == player || e.player.IsZero() {
			lines = append(lines, e.text)
		}
	}
	return strings.Join(lines[max(0, len(lines)-100):], "\n")
}

func (h *history) checkPushes() error {
	for _, s := range h.spans {
		if own := s.received[fromPlayer]; !slices.IsSorted(own) {
			return fmt.Errorf("GP1: the %s has the pushes %v out of order", s.device, own)
		}
		all := slices.Sorted(slices.Values(slices.Concat(s.received[fromPlayer], s.received[fromHerald])))
		if len(slices.Compact(slices.Clone(all))) != len(all) {
			return fmt.Errorf("GP1: the %s has a push twice: %v", s.device, all)
		}
		for _, p := range h.pushes {
			due := !s.over && p.at > s.connected && (p.session == 0 || p.session == s.session.ID)
			if due && p.at > s.lossy && !slices.Contains(all, p.at) {
				return fmt.Errorf("GP1: the %s lacks push %d, and has reported no loss since", s.device, p.at)
			}
		}
	}
	return nil
}

func (h *history) checkReplaced() error {
	for _, older := range h.spans {
		last := slices.Max(slices.Concat(older.received[fromPlayer], older.received[fromHerald], []tick{0}))
		for _, newer := range h.spans {
			if newer.began > older.connected && last > newer.connected {
				return fmt.Errorf("GP2: the %s has push %d, although the %s had logged in at %d", older.device, last, newer.device, newer.connected)
			}
		}
	}
	return nil
}

func (h *history) checkEnded() error {
	for _, e := range h.events {
		if !e.ended {
			continue
		}
		truthful := slices.ContainsFunc(h.departures, func(d departure) bool {
			returned := slices.ContainsFunc(h.spans, func(s *span) bool {
				return s.began > d.at && s.connected < e.at
			})
			return d.at < e.at && !returned
		})
		if !truthful {
			return fmt.Errorf("GP3: Ended is true at %d, although the player has not left", e.at)
		}
	}
	return nil
}

// endsWithin is the time after a departure in which Ended must become true: the resume window, the time for
// the return from an interruption, and the deploys that begin that time again.
const endsWithin = 3 * time.Minute

func (h *history) checkDeparture(crashed time.Time) error {
	if len(h.departures) == 0 || len(h.spans) == 0 {
		return nil
	}
	left, last := h.departures[len(h.departures)-1], h.spans[len(h.spans)-1]
	awaited := last.connected < left.at && time.Since(left.time) > endsWithin && crashed.Before(last.connectedTime)
	if awaited && h.count(func(e event) bool { return e.ended && e.at > left.at }) == 0 {
		return fmt.Errorf("GP4: the player has left at %d, but Ended has not become true", left.at)
	}
	return nil
}
