// SPDX-License-Identifier: MIT

// Seats for which the game never calls Leave, for example because a deploy has ended a room that was only in memory.

package matchmaking

import (
	"fmt"
	"time"
)

// oldSeat is the age from which a seat that refuses a search is logged, unless Config.MaxSeat is set.
const oldSeat = 30 * time.Minute

// seatAge returns for how long the player has had its seat. Since stands in for Seated if an older
// version has stored the seat: Seated is then zero, or belongs to an earlier seat.
func (s State) seatAge() time.Duration { return min(time.Since(s.Since), time.Since(s.Seated)) }

// expireSeat frees a seat that is older than Config.MaxSeat. It has no timer, which would prevent passivation.
func (s *seekerCore) expireSeat() {
	limited := s.state.Match != "" && s.service.maxSeat > 0
	if !limited || s.state.seatAge() < s.service.maxSeat {
		return
	}
	s.service.log.Warn("matchmaking: seat freed after Config.MaxSeat, the game did not call Leave",
		"actor", s.actor.Ref(), "match", s.state.Match, "age", s.state.seatAge().Round(time.Second))
	s.set(State{})
}

// refuseSeated returns ErrMatched. It logs an old seat once per activation.
func (s *seekerCore) refuseSeated() error {
	age := s.state.seatAge()
	if s.service.maxSeat > 0 || age < oldSeat || s.reportedSeat == s.state.Match {
		return ErrMatched
	}
	s.reportedSeat = s.state.Match
	s.service.log.Warn("matchmaking: an old seat keeps a player from searching", "actor", s.actor.Ref(), "match", s.state.Match,
		"age", age.Round(time.Second), "remedy", fmt.Sprintf("set matchmaking.Config.MaxSeat above the longest game, "+
			"or free this seat: troupe edit %v FIELD.Match= (FIELD is the matchmaking.State of the document)", s.actor.Ref()))
	return ErrMatched
}
