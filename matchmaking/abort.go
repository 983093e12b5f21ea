// SPDX-License-Identifier: MIT

// Aborted matches: the players at fault, and the return of the others to their queue.

package matchmaking

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// ErrAbort is returned by Config.Begin if the match has not begun and never will. The players
// return to the queue, and the error is logged as a warning. The queue then leaves out their parties in
// turn, so that the rule forms other groups.
var ErrAbort = errors.New("matchmaking: match aborted")

// AbortError is an ErrAbort that names the players at fault, such as those who cannot pay an entry
// fee. Their searches, and those of their parties, end with State.Refused. The others return to the queue.
//
// The error loses its players in a call to another node, so create it in Config.Begin.
type AbortError struct{ Players []troupe.Ref }

// Error implements error.
func (e *AbortError) Error() string { return fmt.Sprintf("%v because of %v", ErrAbort, e.Players) }

// Unwrap returns ErrAbort.
func (*AbortError) Unwrap() error { return ErrAbort }

// refusedSeats returns the seats of the parties with a player whom err names.
func refusedSeats(parties []proposedParty, err error) (seats []int32) {
	var named *AbortError
	if !errors.As(err, &named) {
		return nil
	}
	var seat int32
	for _, p := range parties {
		atFault := slices.ContainsFunc(p.Members, func(m member) bool { return slices.Contains(named.Players, m.Player) })
		for range p.Members {
			if atFault {
				seats = append(seats, seat)
			}
			seat++
		}
	}
	return seats
}

// requeue continues or ends the search after an aborted offer. seat is the Event.Seat.
func (s *seekerCore) requeue(seat int32) {
	if seat != seatRegrouped || s.state.Canceled {
		s.aborts++
		s.pausedUntil = time.Now().Add(s.pause())
	}
	switch {
	case s.state.Canceled:
		s.set(State{})
	case seat == seatRefused:
		s.set(State{Expired: true, Refused: true})
	default:
		s.state.Offer, s.state.TicketID = "", rand.Text()
		s.beat()
	}
}

// pauseLimit grows with the number of aborts, because each attempt writes to the database.
func pauseLimit(aborts int, expiry time.Duration) time.Duration {
	return min(time.Duration(max(0, aborts))*2*heartbeat, expiry/4) // a longer pause could expire a party
}

// pause returns how long the player stays out of its queue after an abort. It differs between parties, or else
// the rule would form the same group for ever. The members of a party draw the same share of their limits.
func (s *seekerCore) pause() time.Duration {
	limit := pauseLimit(s.aborts-abortsWithoutPause, s.service.expiry)
	party := cmp.Or(strings.Join(s.state.Party, "\x00"), s.actor.Ref().String())
	draw := sha256.Sum256([]byte(s.state.Offer + party))[0]
	return limit - limit/512*time.Duration(draw)
}
