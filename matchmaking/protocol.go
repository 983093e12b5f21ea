// SPDX-License-Identifier: MIT

// The messages between players, queues and matches, and their timing.

package matchmaking

import (
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// heartbeat is how often a waiting player repeats its ticket, or asks for the result of an offer.
	heartbeat = time.Second
	// silenceLimit is how long a queue keeps a ticket that is not repeated.
	silenceLimit = 3 * heartbeat
	// warmUp lets all tickets reach a new queue, so that its first round sees the oldest ones.
	warmUp = 2 * heartbeat
	// roundEvery is how often a queue runs the rule.
	roundEvery = 500 * time.Millisecond
	// callTimeout bounds a match's calls to its players, and its saves.
	callTimeout = 3 * time.Second
	// proposalLimit is how long a queue withholds a ticket that it has proposed.
	proposalLimit = callTimeout + 2*heartbeat
	beginTimeout  = 10 * time.Second
	minExpiry     = 5 * time.Second
	// abortsWithoutPause is how often a player returns to its queue at once, between two seats.
	abortsWithoutPause = 3
)

// playerHandler is the method of the game's player that receives an Event.
const playerHandler = "Matchmaking"

// Event is a message of this package to a player. The player's handler Matchmaking passes it to
// Seeker.Handle. Its fields are exported only to be serialized.
type Event struct {
	Kind   int32
	Ticket string
	Match  string
	Seat   int32
}

// The values of Event.Kind. Nodes of different versions exchange them.
const (
	eventOffer       = 1
	eventSeated      = 2
	eventAborted     = 3
	eventPartyBroken = 4
)

// The special values of Event.Seat in an eventAborted.
const (
	seatRefused   = -2 // the search ends
	seatRegrouped = -3 // the queue spaces out further attempts, so the player does not pause
)

// errDeclined is the response to an offer that the player does not accept.
var errDeclined = &troupe.UserError{Code: 1_000_000, Text: "matchmaking: offer declined"}

// ticket is what a waiting player sends to its queue.
type ticket struct {
	Player troupe.Ref
	ID     string // State.TicketID
	Data   string // State.Ticket
	Party  []string
	Since  time.Time
}

// proposedParty is a party in a match. It is stored with the match.
type proposedParty struct {
	Members []member
	Waited  time.Duration
	Team    int32 `orm:"omitzero"`
}

type member struct {
	Player troupe.Ref
	Ticket string // the ID
	Data   string
}
