// SPDX-License-Identifier: MIT

package matchmaking

import (
	"time"
)

// State is a player's search or seat. Keep it in a field of the player's document. The game reads
// it, and only the Seeker changes it. The zero value is a player without a search or a seat.
type State struct {
	// Queue is the queue of the search or the seat.
	Queue string
	// Since is when the search began.
	Since time.Time
	// Match is the ID of the match in which the player has a seat, until Seeker.Leave or Config.MaxSeat.
	Match string
	// Seat is the player's index in Match.Players.
	Seat int32
	// Expired reports that the last search has ended without a match or a Cancel. Unless TimedOut or
	// Refused is set too, the player or a member of its party was absent.
	Expired bool

	// The fields from TicketID to Seated are exported only to be stored.

	// TicketID changes when the player returns to the queue, which invalidates earlier proposals.
	TicketID string
	// Ticket is the game's ticket as JSON.
	Ticket string
	// Party has the sorted references of all members, or is empty for a single player.
	Party []string
	// Expires is when the search ends unless the player is present before.
	Expires time.Time
	// Offer is the match that the player has accepted, until its result is known.
	Offer string
	// Canceled is set if the player does not return to the queue when Offer is aborted.
	Canceled bool
	// Seated is when the player got its seat.
	Seated time.Time `orm:"omitzero"`

	// TimedOut reports that the last search has reached Limits.MaxWait.
	TimedOut bool `orm:"omitzero"`
	// Refused reports that the last search has ended because an AbortError named the player or a member of its party.
	Refused bool `orm:"omitzero"`
}

// Waiting reports whether the player has a search whose result is still open.
func (s State) Waiting() bool { return s.TicketID != "" }
