// SPDX-License-Identifier: MIT

// The messages between players, rooms and parties, and their timing.

package room

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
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
}

// entry is a player of a room that opens. The player fills in the fields from Pass on, when it reserves its seat.
type entry struct {
	Player troupe.Ref
	Party  int
	Team   int `json:",omitzero"`
	Pass   int64
	Name   string
	Ticket json.RawMessage `json:",omitzero"`
}

// outcome is the result of one seat.
type outcome struct {
	Seat    Seat
	Mode    string
	Gone    bool
	Aborted bool
	Value   string // the game's result as JSON; empty if Aborted is set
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
