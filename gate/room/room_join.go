// SPDX-License-Identifier: MIT

// The seats that players take in a running room: a hold, the player's payment, and then the seat.
//
// A player joins a running room in three steps. The room holds a place in memory, and draws the pass.
// The player saves the pass with its stake. The room then turns the hold into a seat, and saves off its
// turn while the player polls. A directory for each kind and mode chooses the room, but decides nothing.

package room

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

const (
	// holdFor is how long a place waits for a player who is saving its pass.
	holdFor = 10 * time.Second
	// maxOwedToOne is the number of unconfirmed results in record.Owed with which a player cannot join again.
	maxOwedToOne = 3
)

// A hold keeps a place for a pass. A pass gets a seat only through its hold, and holds are not
// stored. Dropping the hold therefore makes a denial final, and the room need not remember the pass.
type hold struct {
	player troupe.Ref
	by     troupe.Ref // the member of the party that has asked
	until  time.Time
}

// occupied returns the number of seats that are not vacant.
func (r *record) occupied() (count int) {
	for i := range r.Members {
		if !r.Members[i].isVacant() {
			count++
		}
	}
	return count
}

func (r *roomCore) freeSeats() int {
	if len(r.record.Data.Owed) >= max(maxOwed, r.Seats()) {
		return 0
	}
	return max(0, r.size()-r.record.Data.occupied())
}

func (r *roomCore) unheldSeats() int { return max(0, r.freeSeats()-len(r.holds)) }

func (r *roomCore) dropHolds(match func(hold) bool) {
	maps.DeleteFunc(r.holds, func(_ int64, h hold) bool { return match(h) })
}

func (r *roomCore) expireHolds() {
	r.dropHolds(func(h hold) bool { return time.Now().After(h.until) })
}

// hasPlace reports whether a player has a seat or a hold.
func (r *roomCore) hasPlace(player troupe.Ref) bool {
	for _, h := range r.holds {
		if h.player == player {
			return true
		}
	}
	i := r.indexOf(player)
	return i >= 0 && !r.record.Data.Members[i].isVacant()
}

// owesTooMuch reports whether the results of a player keep failing.
func (r *record) owesTooMuch(player troupe.Ref) bool {
	count := 0
	for i := range r.Owed {
		if r.Owed[i].Player == player {
			count++
		}
	}
	return count >= maxOwedToOne
}

// mayOpen reports whether a join opens its room if necessary. A join by key names a mode only for Destination.Open.
func (m roomSetup) mayOpen() bool { return m.Code != "" || m.Access == ByKey && m.Mode != "" }

// joinRefusal returns why players without holds cannot join now, or nil.
func (r *roomCore) joinRefusal(m roomSetup, players []troupe.Ref) *troupe.UserError {
	d := &r.record.Data
	opens := m.mayOpen() && d.Opened.IsZero()
	running := d.exists() && !d.ended()
	switch {
	case !opens && !running:
		return ErrNoRoom
	case slices.ContainsFunc(players, d.bans):
		return ErrBanned
	case d.isPaused():
		return ErrPaused
	case running && d.Access < m.Access, r.rules.MaxPlayers == 0:
		return ErrLocked
	case slices.ContainsFunc(players, r.hasPlace), slices.ContainsFunc(players, d.owesTooMuch):
		return ErrNotFree
	case len(players) > r.size():
		return ErrPartyTooLarge
	case len(players) > r.unheldSeats():
		return ErrFull
	}
	return nil
}

// hold keeps a place for each member of a party that has none here, and draws their passes.
func (r *roomCore) hold(_ context.Context, m holdRequest) (holdReply, error) {
	d := &r.record.Data
	if m.mayOpen() && r.rules.MaxPlayers == 0 {
		return holdReply{}, errNoMaxPlayers(r.self.Kind)
	}
	if m.Access == Public {
		r.directory, r.plannedCode = directoryKey(r.self.Kind, m.Mode), m.Code
	}
	defer r.report(m.From)
	r.expireHolds()
	r.dropHolds(func(h hold) bool { return h.by == m.From })
	players := slices.DeleteFunc(m.Players, func(player troupe.Ref) bool { return player != m.From && r.hasPlace(player) })
	refusal := r.joinRefusal(m.roomSetup, players)
	if refusal != nil {
		return holdReply{Refusal: r.refuseJoin(refusal)}, nil
	}
	reply := holdReply{Mode: m.Mode}
	if d.exists() {
		reply.Mode = d.Mode
	}
	for _, player := range players {
		pass := newPass()
		r.holds[pass] = hold{player: player, by: m.From, until: time.Now().Add(holdFor)}
		reply.Entries = append(reply.Entries, entry{Player: player, Pass: pass})
	}
	return reply, nil
}

// refuseJoin counts a refusal, and returns it.
func (r *roomCore) refuseJoin(refusal *troupe.UserError) *troupe.UserError {
	r.stats().joinsRefused.Add(1)
	return refusal
}

// release drops the holds of entries, and returns the players that had one.
func (r *roomCore) release(entries []entry) (players []troupe.Ref) {
	for _, e := range entries {
		if r.holds[e.Pass].player == e.Player {
			players = append(players, e.Player)
			delete(r.holds, e.Pass)
		}
	}
	return players
}

// sit turns the holds of a party into saved seats, all or none.
func (r *roomCore) sit(ctx context.Context, m sitRequest) (seatReply, error) {
	defer r.report()
	players := r.release(m.Entries)
	if len(players) == 0 || len(players) < len(m.Entries) { // the request is repeated, or too late
		return r.check(ctx, checkRequest{m.passRequest})
	}
	refusal := r.joinRefusal(m.roomSetup, players)
	if refusal != nil {
		return seatReply{Refusal: r.refuseJoin(refusal)}, nil
	}
	var opened openReply
	var err error
	if r.record.Data.exists() {
		refusal, err = r.admitAll(ctx, m.Entries)
	} else {
		opened, err = r.open(ctx, openRequest{roomSetup: m.roomSetup, Entries: m.Entries})
		refusal = opened.Refusal
	}
	if refusal != nil || err != nil {
		return seatReply{Refusal: refusal, NotOpened: opened.NotOpened}, err
	}
	r.stats().joined.Add(int64(len(players)))
	return r.check(ctx, checkRequest{m.passRequest})
}

// admitAll seats a party in a running room, or returns why the rules refuse it.
func (r *roomCore) admitAll(ctx context.Context, entries []entry) (refusal *troupe.UserError, err error) {
	r.withCheckpoint(func(rollBack func() bool) { refusal, err = r.admitOrRollBack(ctx, entries, rollBack) })
	return refusal, err
}

// withCheckpoint is for the copies of each arrival and departure, which must not allocate by the size of the room.
func (r *roomCore) withCheckpoint(run func(rollBack func() bool)) {
	private.Of(r.service.db).(private.Rollbacks).WithCheckpoint(r, run)
}

func (r *roomCore) admitOrRollBack(ctx context.Context, entries []entry, rollBack func() bool) (*troupe.UserError, error) {
	r.refusedAt = time.Time{}
	for _, e := range entries {
		err := r.admit(e)
		if err == nil {
			continue
		}
		undone := rollBack()
		if !undone { // the seats may be saved, so their players need results instead of a refusal
			for _, e := range entries {
				r.RemovePlayer(Seat(r.record.Data.indexOf(e.Player)))
			}
			return nil, err
		}
		r.refusedAt = time.Now()
		r.publish()
		refusal := codedError(err)
		if refusal == nil {
			r.Logger().Error("room: Join failed", "player", e.Player, "error", err)
			refusal = ErrNotOpened
		}
		return r.refuseJoin(refusal), nil
	}
	if others := entries[1:]; len(others) > 0 {
		r.afterSave(ctx, func() { r.tellSeated(others) })
	}
	return nil, nil
}

func (r *roomCore) admit(e entry) error {
	newcomer, err := r.entrantOf(e)
	if err != nil {
		return err
	}
	d := &r.record.Data
	seat := d.vacate(e.Player)
	d.Members[seat] = memberOf(e)
	r.changed()
	return r.callJoin(seat, newcomer)
}

// vacate returns the seat for a new player. That is its own former seat if possible, so that no player is in Members twice.
func (r *record) vacate(player troupe.Ref) Seat {
	i := r.indexOf(player)
	if i < 0 {
		i = slices.IndexFunc(r.Members, func(m member) bool { return m.isVacant() })
	}
	if i < 0 {
		r.Members = append(r.Members, member{})
		return Seat(len(r.Members) - 1)
	}
	r.House.add(houseSums{Won: r.Members[i].Stake}) // of a player who was erased in the last turn
	if !r.Members[i].Done {
		r.Owed = append(r.Owed, r.Members[i])
	}
	if i < len(r.Sessions) {
		r.Sessions[i] = nil
	}
	return Seat(i)
}

func (r *roomCore) callJoin(seat Seat, e entrant) error {
	return recovered(func() error { return r.game.join(seat, e) })
}
