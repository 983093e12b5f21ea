// SPDX-License-Identifier: MIT

// A room has two documents, which are saved together: the game's state, and the package's record of
// the members. A party has only a record. A public room also has a listing, and a place a storedPlace.

package room

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/wallclock"
)

// record is the package's own document of a room or a party.
type record struct {
	// Due is when the watchdog activates the actor.
	Due time.Time `orm:"index"`
	// Members are in the order of the seats, or of joining the party. A record without members is
	// that of a place, or of a deleted room with Remember or HasState.
	Members []member
	Opened  time.Time

	// Removed has the players that the leader of a party has removed.
	Removed []troupe.Ref `orm:"omitzero"`
	// LastNumber is the highest member.Number of a party. The other fields are those of a room.
	LastNumber int32

	Mode     string
	Remember bool
	Ended    time.Time
	Deleted  time.Time // of a deleted room with Remember or HasState
	// HasState reports that an orphan has deleted the room, and could not delete the game's state.
	HasState bool `orm:"omitzero"`
	Aborted  bool
	Finished bool // Rules.Finish has run
	// Rules.Timeout is due Timeout after TimeoutSet, unless Timeout is 0.
	TimeoutSet time.Time
	Timeout    time.Duration
	// Node is the node of an active room, and Pauses are the failures that have concerned only some rooms.
	Node   string
	Pauses outages
	// Sessions has the IDs of the last sessions of each seat. The current session is last.
	Sessions [][]int64

	// MaxPlayers is 0 unless the rules have ever let players join.
	MaxPlayers int          `orm:"omitzero"`
	Access     Access       `orm:"omitzero"`
	Label      string       `orm:"omitzero"`
	Code       string       `orm:"omitzero" troupe:",secret"`
	Banned     []troupe.Ref `orm:"omitzero"`
	// Owed has the former players of reused seats, until they confirm their results.
	Owed []member `orm:"omitzero"`

	// Size and KeepEmpty are the arguments of Room.SetMaxPlayers and Room.SetKeepEmpty.
	Size      int           `orm:"omitzero"`
	KeepEmpty time.Duration `orm:"omitzero"`

	// Place and Endless mark a room that lasts; see room_lasting.go.
	Place   bool `orm:"omitzero"`
	Endless bool `orm:"omitzero"`
	// Discarded reports that the game's state was deleted, because the database has refused it.
	Discarded bool `orm:"omitzero"`

	Pot int64 `orm:"omitzero"`
	// House has the sums since the opening, and Booked the part that the books have. Booking has no ID unless it is in transit.
	House   houseSums `orm:"omitzero"`
	Booked  houseSums `orm:"omitzero"`
	Booking booking   `orm:"omitzero"`

	Matched bool `orm:"omitzero"`
	// AbortHasResults reports that the abort calls Rules.Result.
	AbortHasResults bool `orm:"omitzero"`

	// Paused is the start of the present pause, or zero. PausedFor is the length of the earlier ones, which have ended at Resumed.
	Paused     time.Time     `orm:"omitzero"`
	PauseCause string        `orm:"omitzero"`
	PausedFor  time.Duration `orm:"omitzero"`
	Resumed    time.Time     `orm:"omitzero"`
	// MaxPause is Rules.MaxPause, for an orphan.
	MaxPause time.Duration `orm:"omitzero"`
	// BrokenCommand is the number of the command that has paused the room, until it succeeds.
	BrokenCommand int32 `orm:"omitzero"`
	// Failures is a copy of the node's failures in this room, which have happened in FailedBuild.
	Failures    []storedFailure `orm:"omitzero"`
	FailedBuild identity.Build  `orm:"omitzero"`
	// Stopped is when the room has left its node although it had work to do, or zero.
	Stopped time.Time `orm:"omitzero"`

	// emitted counts the events that a rollback can still drop; see eventQueue.
	emitted int `orm:"-"`
	// emittedNear is the same for nearEvents.
	emittedNear int `orm:"-"`
}

// member is a player of a room or a party.
type member struct {
	Player troupe.Ref
	Name   string `orm:"omitzero"`
	Status Status
	Since  time.Time // when Status has changed
	Number int32     `orm:"omitzero"` // PartyMember.ID

	Pass    int64
	Outcome *outcome `orm:"omitzero"` // nil until the player has left, or the room has ended
	// Done is set when the player has confirmed its result, or gets none.
	Done     bool      `orm:"omitzero"`
	Failures int       `orm:"omitzero"` // of deliveries
	Retry    time.Time `orm:"omitzero"` // the earliest time of the next delivery

	// Stake is the seat's balance, until it becomes Outcome.Payout. Bet is its part of the pot.
	Stake int64    `orm:"omitzero"`
	Bet   int64    `orm:"omitzero"`
	Paid  int64    `orm:"omitzero"`
	_     struct{} `orm:"removed=Purchases"`
	// Left reports that the player has left at Since, and becomes Gone at the end of the pause.
	Left bool `orm:"omitzero"`

	// Settled counts the calls of Room.Settle. Settlements has the JSON of the last ones, until the player confirms them.
	Settled     int64    `orm:"omitzero"`
	Settlements []string `orm:"omitzero"`
	// HeldSince and HeldFor are those of Room.HoldResult. Freed reports that the player knows of the hold, and is free.
	HeldSince time.Time     `orm:"omitzero"`
	HeldFor   time.Duration `orm:"omitzero"`
	Freed     bool          `orm:"omitzero"`

	// silence counts the checks since the last heartbeat.
	silence int `orm:"-"`
}

func (r *record) exists() bool { return len(r.Members) > 0 || r.Place }

func (r *record) ended() bool { return !r.Ended.IsZero() }

// indexOf returns the index of a player in Members, or -1.
func (r *record) indexOf(player troupe.Ref) int {
	for i := range r.Members {
		if r.Members[i].Player == player {
			return i
		}
	}
	return -1
}

// seatOf returns the seat that has a pass.
func (r *record) seatOf(pass int64) (seat Seat, ok bool) {
	for i := range r.Members {
		if r.Members[i].Pass == pass {
			return Seat(i), true
		}
	}
	return 0, false
}

// seatOfStay returns the seat of an element of Members or Owed.
func (r *record) seatOfStay(m *member) Seat {
	seat, ok := r.seatOf(m.Pass)
	if !ok {
		return m.Outcome.Seat
	}
	return seat
}

// stays yields the elements of Members and Owed.
func (r *record) stays(yield func(*member) bool) {
	for _, members := range [...][]member{r.Members, r.Owed} {
		for i := range members {
			if !yield(&members[i]) {
				return
			}
		}
	}
}

// holder returns the player of a pass until it has confirmed its result, and otherwise nil.
func (r *record) holder(pass int64) *member {
	for m := range r.stays {
		if m.Pass == pass && !m.Done {
			return m
		}
	}
	return nil
}

// reusesSeats reports whether another player can get the seat of one who is Gone.
func (r *record) reusesSeats() bool { return r.MaxPlayers > 0 && !r.ended() }

// isDecided reports whether the player's result is fixed, or the player gets none.
func (m *member) isDecided() bool { return m.Outcome != nil || m.Done }

// isVacant reports whether another player can get the seat. The seat of an erased player can still be held.
func (m *member) isVacant() bool { return m.Outcome != nil || m.Done && m.HeldFor == 0 }

// memberAt returns nil if the room has no such seat.
func (r *record) memberAt(seat Seat) *member {
	if seat < 0 || int(seat) >= len(r.Members) {
		return nil
	}
	return &r.Members[seat]
}

// plays reports whether a seat exists, and its player is still in the game.
func (r *record) plays(seat Seat) bool {
	m := r.memberAt(seat)
	return m != nil && !r.ended() && m.Status != Gone
}

// maxSessions bounds the sessions that a room stores for one seat.
const maxSessions = 8

// noteSession records the current session of a seat.
func (r *record) noteSession(seat Seat, session uint64) {
	for len(r.Sessions) <= int(seat) {
		r.Sessions = append(r.Sessions, nil)
	}
	others := slices.DeleteFunc(r.Sessions[seat], func(id int64) bool { return id == int64(session) })
	r.Sessions[seat] = append(others[max(0, len(others)+1-maxSessions):], int64(session))
}

// isReplaced reports whether a seat has had a session, and has another now. An unknown session is not
// replaced: its heartbeat may be in transit, or a crash may have undone it.
func (r *record) isReplaced(seat Seat, session uint64) bool {
	if int(seat) >= len(r.Sessions) {
		return false
	}
	i := slices.Index(r.Sessions[seat], int64(session))
	return i >= 0 && i < len(r.Sessions[seat])-1
}

// renewLease keeps Due between half a lease and a whole lease ahead, so that it is rarely written.
func (r *record) renewLease(now time.Time) {
	ahead := r.Due.Sub(now)
	if ahead < lease/2 || ahead > lease {
		r.Due = now.Add(lease)
	}
}

// correctTimes moves the times that a clock has recorded while it was ahead to the present. Their
// periods would otherwise last until the clock has caught up.
func (r *record) correctTimes(now time.Time) {
	correct := func(t *time.Time) {
		if wallclock.Wrong(*t, now) {
			*t = now
		}
	}
	r.Pauses = r.Pauses.until(now)
	correct(&r.Opened)
	correct(&r.Ended)
	correct(&r.Paused)
	correct(&r.Resumed)
	correct(&r.TimeoutSet)
	for i := range r.Members {
		correct(&r.Members[i].Since)
		correct(&r.Members[i].HeldSince)
	}
}

// hasPresent reports whether a player is present.
func (r *record) hasPresent() bool {
	return slices.ContainsFunc(r.Members, func(m member) bool { return m.Status == Present })
}

// isDeserted reports whether all players have been absent for longer than a reload takes.
func (r *record) isDeserted() bool {
	isRecentlyAbsent := func(m member) bool { return m.Status == Absent && time.Since(m.Since) < heartbeat }
	return !r.hasPresent() && !slices.ContainsFunc(r.Members, isRecentlyAbsent)
}

// setStatus reports whether the status has changed.
func (m *member) setStatus(status Status) bool {
	m.silence = 0
	if m.Status == status {
		return false
	}
	m.Status, m.Since = status, time.Now()
	if status == Gone { // a failing settlement must not delay the message that frees the player
		m.Retry = time.Time{}
	}
	return true
}

// fallsSilent counts a check, and reports whether the heartbeats of a present player have stopped.
func (m *member) fallsSilent() bool {
	m.silence++
	return m.Status == Present && m.silence > absentAfter
}

// returned returns until when the clock waits after an outage for a player whose client has not reported.
func (m *member) returned(o outage) time.Time {
	leftBefore := m.Status == Absent && m.Since.Before(o.Start.Add(-maintainEvery))
	isUnaffected := leftBefore && o.Length < briefOutage
	if m.Status == Gone || isUnaffected {
		return m.Since
	}
	return time.Now()
}

func presence(connected bool) Status {
	if connected {
		return Present
	}
	return Absent
}

// earlier returns the earlier of two times. The zero time stands for none.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
