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
// return to the queue, and the error is logged as a warning. After repeated aborts they return at
// different times, so that the rule forms other groups.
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

// requeue continues or ends the search after an aborted offer.
func (s *Seeker[T]) requeue(refused bool) {
	s.aborts++
	s.pausedUntil = time.Now().Add(s.pause())
	switch {
	case s.state.Canceled:
		s.set(State{})
	case refused:
		s.set(State{Expired: true, Refused: true})
	default:
		s.state.Offer, s.state.TicketID = "", rand.Text()
		s.beat()
	}
}

// pause returns how long the player stays out of its queue after an abort. The pause grows, because each
// attempt writes to the database. It differs between parties, or else the rule would form the same group
// for ever. The members of a party draw the same share of their limits.
func (s *Seeker[T]) pause() time.Duration {
	limit := time.Duration(max(0, s.aborts-abortsWithoutPause)) * 2 * heartbeat
	limit = min(limit, s.cfg.Expiry/4) // a longer pause could expire the party
	party := cmp.Or(strings.Join(s.state.Party, "\x00"), s.actor.Ref().String())
	draw := sha256.Sum256([]byte(s.state.Offer + party))[0]
	return limit - limit/512*time.Duration(draw)
}
