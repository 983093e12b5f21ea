// SPDX-License-Identifier: MIT

package room

import (
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
)

const (
	// keptStays is the number of past rooms, in addition to those that owe a result, that a player's erasure visits.
	keptStays = 3
	// maxOwed bounds the past rooms whose results a player has not applied, and the record.Owed of a room with fewer seats.
	maxOwed = 256
)

// State is where a player is. The player's document needs one field of this type. Tag it
// live:"owner", so that the client can choose its screen by it. Only the package changes it.
type State struct {
	// Searching reports that the player waits for a match.
	Searching bool
	// Expired reports that the last search has ended without a match: a member of the party was
	// absent or refused, or the search has reached its time limit.
	Expired bool
	// Kind and Room are the kind and the key of the room that the client receives, or empty. They stay
	// set after the result, until the player leaves or searches, or the room is deleted.
	Kind string
	Room string
	// Seat is the player's seat in that room, or Spectator.
	Seat Seat
	// Playing reports that the player holds that seat, and has not received its result.
	Playing bool
	Party   Party

	// Stored is exported only to be stored.
	Stored stored `live:"-" troupe:"-"`

	// Code lets others join the room with Player.JoinByCode. It is set while the player holds a seat in a
	// room of Player.OpenRoom or Player.JoinOrOpen.
	Code string `orm:"omitzero" live:"reveal" troupe:",secret"`
	// Paused reports that the room has stopped: it waits for the database, or for a correction of the server; see Rules.MaxPause.
	Paused bool `orm:"-" live:"owner"`
	// Owed is the sum of the payouts that the player has not got yet, because Options.Result has failed.
	Owed int64 `orm:"-" live:"owner"`
}

// A Party is a group of friends who have gathered by an invitation code. The zero value is no party.
type Party struct {
	// Code is the invitation code.
	Code string
	// Members begin with the leader, who loses that place after an absence of 15 s. The list is not stored, so it is
	// empty for a moment after the player's actor has restarted.
	Members []PartyMember `orm:"-" live:"owner,whole"`
}

// A PartyMember is a player of a party.
type PartyMember struct {
	// ID identifies the member for Player.RemoveFromParty.
	ID   int32
	Name string
	// Self marks the player whose State this is.
	Self bool
	// Present reports that the member's client is connected, and Busy that the member is searching or playing.
	Present bool
	Busy    bool
}

// stored is the part of State that clients do not see.
type stored struct {
	Search matchmaking.State
	// Room is the room that the player has reserved a seat in, plays in or watches.
	Room troupe.Ref
	// Pass proves the player's seat in Room. It is 0 without a seat.
	Pass int64
	// Entered reports that Options.Enter has run for Pass, with Mode.
	Entered bool
	Mode    string
	Past    []stay
	// Stake is what Options.Enter has paid in for Pass.
	Stake int64 `orm:"omitzero"`
	// Settled has the stays with settlements, until their results are applied.
	Settled []settledStay `orm:"omitzero"`
	// Journey is nil unless the player is traveling.
	Journey *journey `orm:"omitzero"`
	// Spectates reports that a player with Options.Location has asked to watch Room.
	Spectates bool `orm:"omitzero"`
}

// A stay is a seat that the player has held.
type stay struct {
	Room troupe.Ref
	// Pass is 0 once the result is applied.
	Pass int64
	// Leaving reports that the player has left before the room has fixed the result; see player_leave.go.
	Leaving bool `orm:"omitzero"`
	// Refund is the result if the room denies the seat. It is nil if the seat is known to be saved.
	Refund *outcome `orm:"omitzero"`
	// Payout is that of a result that has failed.
	Payout int64 `orm:"omitzero"`
}

func (s stay) isOwed() bool { return s.Pass != 0 }

func (s stay) isLeaving() bool { return s.Leaving && s.Pass != 0 }

// refund returns the result for a seat that its room does not know, or nil if Options.Enter has not run.
func (s *State) refund() *outcome {
	if !s.Stored.Entered {
		return nil
	}
	return &outcome{Seat: s.Seat, Mode: s.Stored.Mode, Aborted: true, Payout: s.Stored.Stake, Paid: s.Stored.Stake}
}

// isFree reports whether the player has no seat, search or journey.
func (s *State) isFree() bool {
	return s.Stored.Pass == 0 && !s.Stored.Search.Waiting() && s.Stored.Journey == nil
}

// isReserved reports whether the player has reserved a seat, and does not know yet whether the room has opened.
func (s *State) isReserved() bool { return s.Stored.Pass != 0 && !s.Playing }

func (s *State) clearSeat() { s.Stored.Pass, s.Stored.Stake, s.Playing, s.Code = 0, 0, false, "" }

// isAt reports whether a message is about the present room and pass.
func (s *stored) isAt(room troupe.Ref, pass int64) bool { return s.Room == room && s.Pass == pass }

// owing returns the index in Past of the stay whose result has not been applied, or -1.
func (s *stored) owing(pass int64) int {
	return slices.IndexFunc(s.Past, func(past stay) bool { return past.Pass == pass && pass != 0 })
}

// remember adds a stay to Past, and removes the oldest that exceed the limits. It returns those that still owed a result.
func (s *stored) remember(next stay) (dropped []stay) {
	all := append(s.Past, next)
	s.Past = nil
	owed, settled := 0, 0
	for _, past := range slices.Backward(all) {
		switch {
		case past.Pass == 0 && settled < keptStays:
			settled++
			s.Past = append(s.Past, past)
		case past.Pass != 0 && owed < maxOwed:
			owed++
			s.Past = append(s.Past, past)
		case past.Pass != 0:
			dropped = append(dropped, past)
		}
	}
	slices.Reverse(s.Past)
	return dropped
}
