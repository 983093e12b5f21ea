// SPDX-License-Identifier: MIT

// The checks of each commit of the database.

package roommodel

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

func (l *ledger) committed(group orm.Group) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range group {
		if w.Table.Name == "troupe_room" {
			l.records[w.Key] = string(w.Data)
		}
	}
	for _, w := range group {
		kind, key, _ := strings.Cut(w.Key, "/")
		switch w.Table.Name {
		case "state":
			if kind == "race" || kind == "table" { // the database also has the row of its health check
				l.savedRoom(troupe.Name(kind, strings.TrimPrefix(key, "@")), decode[State](l, w.Data))
			}
		case "player":
			id, err := strconv.ParseInt(key, 10, 64)
			if err == nil {
				l.savedPlayer(id, decode[PlayerData](l, w.Data))
			}
		}
	}
}

// decode returns nil for a deleted document.
func decode[T any](l *ledger, data []byte) (document *T) {
	if data == nil {
		return nil
	}
	err := json.Unmarshal(data, &document)
	if err != nil {
		l.violate("the document %s cannot be read: %v", data, err)
	}
	return document
}

func (l *ledger) savedRoom(ref troupe.Ref, next *State) {
	h := l.room(ref)
	last := h.saved
	switch {
	case next == nil && last != nil && !h.deleted:
		h.deleted = true
		l.log("%v is deleted", ref)
		// After an outage, one commit can have both the end of a room and the deletion of its state.
		finishesNow := strings.Contains(l.records[ref.Kind+"/@"+ref.Name], `"Finished":true`)
		if !last.Finished && !finishesNow {
			l.violate("RM3: %v is deleted before its end", ref)
		}
	case next == nil:
	case last == nil:
		l.opened(ref, next)
		h.saved = next
		l.checkState(ref, h, new(State))
	case h.deleted || next.Opening != last.Opening:
		l.violate("RM1: %v has opened again: %+v", ref, next)
	default:
		h.saved = next
		l.checkState(ref, h, last)
	}
}

func (l *ledger) opened(ref troupe.Ref, state *State) {
	l.log("%v opens as %d for %+v", ref, state.Opening, state.Seats)
	l.counts["rooms of kind "+ref.Kind]++
	if state.Mode == ref.Kind {
		l.counts["matches"]++
	}
	if state.Mode == Refused {
		l.violate("RM1: %v has opened although its rules have refused", ref)
	}
	for _, seat := range state.Seats {
		others := l.seatsOf(seat.Player)
		if len(others) > 0 {
			l.violate("RM2: player %d gets a seat in %v, and has one in %v", seat.Player, ref, others)
		}
		if l.player(seat.Player).erased && !seat.Gone {
			l.violate("RM5: the erased player %d gets a seat in %v", seat.Player, ref)
		}
	}
}

// checkState compares the saved state of a room with the one before.
func (l *ledger) checkState(ref troupe.Ref, h *roomHistory, last *State) {
	next := h.saved
	if next.Steps < last.Steps || !hasPrefix(next.Moves, last.Moves) {
		l.violate("RM3: the saved state of %v goes back from %+v to %+v", ref, last, next)
	}
	if slices.ContainsFunc(next.Moves, func(move int64) bool { return move < 0 }) {
		l.violate("RM3: %v has saved a refused move: %v", ref, next.Moves)
	}
	for i, seat := range last.Seats {
		if seat.Prize != 0 && next.Seats[i].Prize != seat.Prize {
			l.violate("RM4: a seat of %v changes after its result, from %+v to %+v", ref, seat, next.Seats[i])
		}
	}
	if !next.Finished || last.Finished {
		return
	}
	l.log("%v ends: %+v", ref, next)
	someStay := slices.ContainsFunc(next.Seats, func(s SeatState) bool { return !s.Gone })
	played := next.Steps >= raceSteps || len(next.Moves) >= tableMoves
	byOperator := h.mayAbort || slices.ContainsFunc(next.Seats, func(s SeatState) bool {
		return l.player(s.Player).aborts.overlap(next.Opened.Add(-callsEndWithin), forever)
	})
	switch {
	case next.Abort && !byOperator && !h.mayBePaused():
		l.violate("RM7: %v is aborted without a cause", ref)
	case next.Abort:
		l.counts["aborts"]++
	case someStay && !played:
		l.violate("RM3: %v has ended before its rules have ended it", ref)
	}
}

func (l *ledger) savedPlayer(id int64, next *PlayerData) {
	h := l.player(id)
	var last []Receipt
	if h.saved != nil {
		last = h.saved.Receipts
	}
	h.saved = next
	switch {
	case next == nil && !h.erasing:
		l.violate("RM4: player %d is deleted", id)
	case next == nil:
	case h.erased:
		l.violate("RM5: the erased player %d is created again: %+v", id, next)
	case !hasPrefix(next.Receipts, last):
		l.violate("RM4: the results of player %d change from %v to %v", id, last, next.Receipts)
	default:
		for i := len(last); i < len(next.Receipts); i++ {
			l.checkReceipt(id, next.Receipts[i], next.Receipts[:i])
		}
	}
}

func (l *ledger) checkReceipt(player int64, r Receipt, earlier []Receipt) {
	l.log("player %d saves the result %+v", player, r)
	l.counts["results"]++
	if slices.ContainsFunc(earlier, func(e Receipt) bool { return e.Room == r.Room }) {
		l.violate("RM4: player %d has a second result of %v", player, r.Room)
	}
	state := l.room(r.Room).saved
	if state == nil || int(r.Seat) >= len(state.Seats) {
		l.violate("RM4: player %d has the result %+v of a seat that is not saved", player, r)
		return
	}
	if r.Gone && r.Aborted { // Rules.Status and Rules.Result of this game always work
		l.violate("RM4: player %d has left %v before its abort, but has an aborted result", player, r.Room)
	}
	seat := state.Seats[r.Seat]
	decided := seat.Prize != 0 || state.Abort
	matches := r == Receipt{Room: r.Room, Seat: r.Seat, Gone: seat.Gone, Aborted: seat.Prize == 0, Prize: seat.Prize}
	if seat.Player != player || !decided || !matches {
		l.violate("RM4: player %d has the result %+v, but the room has saved %+v", player, r, state)
	}
}

// checkAllPaid runs after all rooms are deleted.
func (l *ledger) checkAllPaid() {
	for ref, h := range l.rooms {
		if h.saved == nil {
			continue
		}
		for _, seat := range h.saved.Seats {
			p := l.player(seat.Player)
			paid := p.saved != nil && slices.ContainsFunc(p.saved.Receipts, func(r Receipt) bool { return r.Room == ref })
			if !paid && !p.erasing {
				l.violate("RM4: player %d has no result of %v", seat.Player, ref)
			}
		}
	}
}

func hasPrefix[E comparable](list, prefix []E) bool {
	return len(list) >= len(prefix) && slices.Equal(list[:len(prefix)], prefix)
}
