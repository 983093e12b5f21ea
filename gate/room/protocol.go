// SPDX-License-Identifier: MIT

// The messages between players, rooms and parties, and their timing.

package room

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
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

	maxPlayers   = 256
	maxNameBytes = 128 // of a player's name, a mode and a room's key
)

const (
	// messageHandler is the handler of players, rooms and parties that receives a message.
	messageHandler = "RoomMessage"
	commandHandler = "RoomCommand"
)

// An operation says what a message asks for. Nodes of different versions exchange the values.
type operation string

// The operations of a room. A party has opWake, opBeat, opCheck and opLeave too.
const (
	opWake  operation = "wake"
	opOpen  operation = "open"
	opBeat  operation = "beat"
	opWatch operation = "watch"
	opHide  operation = "hide"
	opCheck operation = "check"
	opLeave operation = "leave"
	opErase operation = "erase"

	opHold    operation = "hold"
	opRelease operation = "release"
	opSit     operation = "sit"
	opSize    operation = "size"
)

// The operations of a directory.
const (
	opPick   operation = "pick"
	opList   operation = "list"
	opReport operation = "report"
)

// The operations of a party. It forwards opSearch and opCancel to its members.
const (
	opCreate operation = "create"
	opJoin   operation = "join"
	opRemove operation = "remove"
	opPlay   operation = "play"
	opSearch operation = "search"
	opCancel operation = "cancel"
)

// The operations of a player.
const (
	opReserve operation = "reserve"
	opSeated  operation = "seated"
	opUnknown operation = "unknown" // the room does not know the pass, or has no place for the viewer
	opRoute   operation = "route"   // from a gate
	opReach   operation = "reach"   // the reply has Present if the player's gate responds
	opPause   operation = "pause"
	opResult  operation = "result"
	opParty   operation = "party" // the party's members, or none if the player is not among them
)

// message is a request or its reply. It is sent as JSON, so that a new field changes neither the
// game's generated code nor its lock file.
type message struct {
	Op   operation  `json:",omitzero"`
	From troupe.Ref `json:",omitzero"`
	Pass int64      `json:",omitzero"`
	// Seat is valid if Seated is set.
	Seat   Seat `json:",omitzero"`
	Seated bool `json:",omitzero"`
	// Viewer is zero while the player's client is not connected.
	Viewer gate.Viewer `json:",omitzero"`
	// Flush is the argument of roomlink.Rooms.Route.
	Flush bool `json:",omitzero"`
	// Node runs the player's actor.
	Node string `json:",omitzero"`
	// Interrupted reports that the server has ended the player's session.
	Interrupted bool `json:",omitzero"`

	Mode    string  `json:",omitzero"`
	Matched bool    `json:",omitzero"`
	Entries []entry `json:",omitzero"`
	// Party is the code of the party for which a private room opens.
	Party string `json:",omitzero"`
	// Attempt tells the openings of one room apart.
	Attempt int64 `json:",omitzero"`
	// Remember makes a room refuse a second opening after its deletion; see rememberFor.
	Remember bool              `json:",omitzero"`
	Refusal  *troupe.UserError `json:",omitzero"`
	Outcome  *outcome          `json:",omitzero"`

	Name     string        `json:",omitzero"`
	Present  bool          `json:",omitzero"`
	Playing  bool          `json:",omitzero"`
	Queue    string        `json:",omitzero"`
	Member   int32         `json:",omitzero"`
	MaxParty int           `json:",omitzero"`
	Version  int64         `json:",omitzero"` // of Members
	Members  []PartyMember `json:",omitzero"`
	Players  []troupe.Ref  `json:",omitzero"`

	// Polls reports that the player knows Pending and Paused. Mixed clusters: those of af935beb do not.
	Polls bool `json:",omitzero"`
	// Pending asks the caller to repeat its request.
	Pending bool `json:",omitzero"`
	Paused  bool `json:",omitzero"`
	// NotOpened marks the Refusal of an opening.
	NotOpened bool `json:",omitzero"`

	// Access is what a room needs to accept a join, and what a new room begins with.
	Access Access `json:",omitzero"`
	// Code is the room's code. A join that has it opens the room if necessary.
	Code       string          `json:",omitzero"`
	Settings   json.RawMessage `json:",omitzero"`
	MaxPlayers int             `json:",omitzero"`
	Wanted     *roomRequest    `json:",omitzero"`
	Listing    *storedListing  `json:",omitzero"`
	Rooms      []Listing       `json:",omitzero"`
}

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
}

// send sends a one-way message. The next heartbeat, or an expiry, repairs its loss.
func send(from troupe.Caller, to troupe.Ref, m message) {
	data, err := json.Marshal(m)
	if err == nil {
		_ = troupe.SendFrom(from, to, messageHandler, data)
	}
}

// call sends a message, and waits for its reply.
func call(ctx context.Context, from troupe.Caller, to troupe.Ref, m message) (reply message, err error) {
	data, err := json.Marshal(m)
	if err != nil {
		return reply, err
	}
	var response []byte
	err = troupe.CallFrom(ctx, from, to, messageHandler, &response, data)
	if err != nil || len(response) == 0 {
		return reply, err
	}
	err = json.Unmarshal(response, &reply)
	return reply, err
}

// maxPollPause bounds the time between two requests of ask.
const maxPollPause = 100 * time.Millisecond

// ask is call for an idempotent request to a room. It repeats the request while the room saves. It also does so after
// a panic of the rules, until the room has paused and responds without them.
func ask(ctx context.Context, from troupe.Caller, room troupe.Ref, m message) (message, error) {
	m.Polls = true
	var waited time.Duration
	for panics := 0; ; {
		reply, err := call(ctx, from, room, m)
		if errors.Is(err, troupe.ErrPanic) && panics < maxPanics {
			panics++
			continue
		}
		if err != nil || !reply.Pending {
			return reply, err
		}
		if waited >= 2*callTimeout { // the room's write can follow one that was in flight
			return reply, fmt.Errorf("%v: %w", room, orm.ErrUnsaved)
		}
		pause := min(2*time.Millisecond+waited, maxPollPause)
		sleep.For(ctx, pause)
		waited += pause
	}
}

// serve decodes a message, and encodes the reply of handle. A nil reply stands for an empty one.
func serve(ctx context.Context, data []byte, handle func(context.Context, message) (*message, error)) ([]byte, error) {
	var m message
	err := json.Unmarshal(data, &m)
	if err != nil {
		return nil, fmt.Errorf("%w: only package room calls %s: %w", troupe.ErrBadArguments, messageHandler, err)
	}
	reply, err := handle(ctx, m)
	if err != nil || reply == nil {
		return nil, err
	}
	return json.Marshal(reply)
}

func unknownOperation(m message) error {
	return fmt.Errorf("%w: room: the receiver has no operation %q", troupe.ErrBadArguments, m.Op)
}
