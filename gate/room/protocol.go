// SPDX-License-Identifier: MIT

// The timing and the limits that players, rooms and parties share, and the parts of their messages.

package room

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// heartbeat is how often a connected player reports to its room and its party.
	heartbeat = 3 * time.Second
	// maintainEvery is how often an active room or party checks its members and deadlines.
	maintainEvery = time.Second
	// absentAfter is the number of those checks without a heartbeat after which a player is absent.
	// Checks are counted, because a node pauses its actors during an outage.
	absentAfter = 10
	// reportWithin is the number of checks in which a new instance hears from all connected players.
	reportWithin = 4
	// recallTime is how long a new instance waits for the heartbeats that it has requested.
	recallTime = 300 * time.Millisecond
	// hideAfter is the number of checks without a heartbeat after which a client is no longer a viewer.
	// It exceeds the default time in which a client can resume its session.
	hideAfter = 70
	// restAfter is the number of checks without a message after which a room or party may leave memory.
	restAfter = 5
	// minRest is the shortest time for which leaving memory saves work.
	minRest = 30 * time.Second
	// lease is how far ahead an active room keeps its due time.
	lease = 2 * time.Minute
	// callTimeout bounds the calls and saves for which a room or a party holds its turn.
	callTimeout = 3 * time.Second
	minGrace    = 10 * time.Second
	// logEvery bounds the log lines of one room about one kind of fault.
	logEvery = time.Minute

	maxPlayers   = 1024
	maxParty     = 256
	maxNameBytes = 128 // of a player's name, a mode and a room's key
)

// entry is a player of a room that opens. The player fills in the fields from Pass on, when it reserves its seat.
type entry struct {
	Player troupe.Ref
	Party  int
	Team   int `json:",omitzero"`
	Pass   int64
	Name   string
	Ticket json.RawMessage `json:",omitzero"`
	Stake  int64           `json:",omitzero"`
}

func newPass() int64 { return 1 + rand.Int64N(math.MaxInt64) }

// cut returns text as valid UTF-8 of at most limit bytes.
func cut(text string, limit int) string { return strings.ToValidUTF8(text[:min(len(text), limit)], "") }

// outcome is the result of one seat.
type outcome struct {
	Seat    Seat
	Mode    string
	Gone    bool
	Aborted bool
	Value   string // the game's result as JSON; empty if Aborted is set

	Payout int64 `json:",omitzero" orm:"omitzero"`
	Paid   int64 `json:",omitzero" orm:"omitzero"`
	// Vacated reports that another player can get Seat.
	Vacated bool `json:",omitzero" orm:"omitzero"`
	Banned  bool `json:",omitzero" orm:"omitzero"`

	// interim marks a settlement while the player applies it.
	interim bool `orm:"-"`
}

// settlements are the values of consecutive calls of Room.Settle for one stay, as JSON.
type settlements struct {
	Seat Seat
	Mode string
	// First is the number of Values[0].
	First  int64
	Values []string
}

func (s *settlements) last() int64 { return s.First + int64(len(s.Values)) - 1 }
