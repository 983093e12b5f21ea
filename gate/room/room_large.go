// SPDX-License-Identifier: MIT

// A large room, such as the zone of an open world. Each save writes all its seats and its whole state,
// so it saves less often. It also finds a seat without a search.

package room

import (
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// A room is large if it can have more than largeAbove seats.
	largeAbove = 256
	// saveGapPerSeat keeps the bytes per second of a room's saves independent of its size.
	saveGapPerSeat = time.Millisecond
	// A save starts before the end of that gap if one player in saveForOneIn waits for it.
	saveForOneIn = 8
)

// largeRoom has the state that only a large room needs.
type largeRoom struct {
	// byPass and byPlayer are only hints, because seats are reused and rolled back.
	byPass   map[int64]Seat
	byPlayer map[troupe.Ref]Seat

	saved    time.Time // the end of the last save for a waiting player
	nextSave troupe.Timer
}

// noteSize makes the room large if its rules or its record ask for that.
func (r *roomCore) noteSize() {
	d := &r.record.Data
	if max(r.rules.MaxPlayers, d.MaxPlayers, len(d.Members)) <= largeAbove {
		return
	}
	r.large = &largeRoom{byPass: map[int64]Seat{}, byPlayer: map[troupe.Ref]Seat{}}
	r.service.documents().MarkAuxiliary(r, d)
	r.service.documents().MarkAuxiliary(r, &r.listing.Data)
	if d.exists() {
		r.record.MarkDirty() // record.Node must not wait for the state's flush interval
	}
}

// seatOf is record.seatOf.
func (r *roomCore) seatOf(pass int64) (seat Seat, ok bool) {
	d := &r.record.Data
	if r.large == nil {
		return d.seatOf(pass)
	}
	seat = r.large.byPass[pass]
	if m := d.memberAt(seat); m != nil && m.Pass == pass {
		return seat, true
	}
	seat, ok = d.seatOf(pass)
	if ok {
		addHint(r.large.byPass, pass, seat)
	}
	return seat, ok
}

// indexOf is record.indexOf.
func (r *roomCore) indexOf(player troupe.Ref) int {
	d := &r.record.Data
	if r.large == nil {
		return d.indexOf(player)
	}
	seat := r.large.byPlayer[player]
	if m := d.memberAt(seat); m != nil && m.Player == player {
		return int(seat)
	}
	i := d.indexOf(player)
	if i >= 0 {
		addHint(r.large.byPlayer, player, Seat(i))
	}
	return i
}

func addHint[K comparable](hints map[K]Seat, key K, seat Seat) {
	if len(hints) >= 2*maxPlayers { // most are those of former players
		clear(hints)
	}
	hints[key] = seat
}

// postponeSave reports whether the next save should wait for more players, and then sets its timer.
func (r *roomCore) postponeSave() bool {
	if r.large == nil {
		return false
	}
	wait := time.Until(r.large.saved.Add(time.Duration(r.Seats()) * saveGapPerSeat))
	r.large.nextSave.Stop()
	if wait <= 0 || r.playersAwaitingSave()*saveForOneIn >= r.Seats() {
		return false
	}
	r.large.nextSave = r.After(wait, r.continueSave)
	return true
}

// playersAwaitingSave is an estimate.
func (r *roomCore) playersAwaitingSave() int {
	unsaved := 0
	for _, player := range r.delivering {
		if player.IsZero() {
			unsaved++
		}
	}
	return max(unsaved, len(r.saves.waiting))
}

// noteSaved follows a save for waiting players. l may be nil.
func (l *largeRoom) noteSaved() {
	if l != nil {
		l.saved = time.Now()
	}
}
