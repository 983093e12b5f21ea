// SPDX-License-Identifier: MIT

// The messages that a room receives.

package room

import (
	"encoding/json"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

const (
	opWake    operation = "wake"
	opOpen    operation = "open"
	opBeat    operation = "beat"
	opWatch   operation = "watch"
	opHide    operation = "hide"
	opCheck   operation = "check"
	opLeave   operation = "leave"
	opErase   operation = "erase"
	opHold    operation = "hold"
	opRelease operation = "release"
	opSit     operation = "sit"
	opSize    operation = "size"
)

// wakeRequest activates a room or a party.
type wakeRequest struct{}

func (wakeRequest) operation() operation { return opWake }

// roomSetup is what a join needs of a room, and what a new room begins with.
type roomSetup struct {
	Mode   string `json:",omitzero"`
	Access Access `json:",omitzero"`
	// Code is the room's code. A join that has it opens the room if necessary.
	Code     string          `json:",omitzero"`
	Settings json.RawMessage `json:",omitzero"`
}

type openRequest struct {
	roomSetup
	Matched bool    `json:",omitzero"`
	Entries []entry `json:",omitzero"`
	// Party is the code of the party for which a private room opens.
	Party string `json:",omitzero"`
	// Remember makes a room refuse a second opening after its deletion; see rememberFor.
	Remember bool `json:",omitzero"`
	// Polls reports that the caller is one of the players; see briefReservation.
	Polls bool `json:",omitzero"`

	place bool // the room opens itself
}

func (openRequest) operation() operation { return opOpen }

// openReply has a Refusal only if the room is certain not to have opened.
type openReply struct {
	polled
	Refusal   *troupe.UserError `json:",omitzero"`
	NotOpened bool              `json:",omitzero"`
	// Players are those at fault.
	Players []troupe.Ref `json:",omitzero"`
}

// A roomBeat is the heartbeat of a player or a spectator.
type roomBeat struct {
	From troupe.Ref `json:",omitzero"`
	Pass int64      `json:",omitzero"`
	// Seated reports that the player knows its seat.
	Seated bool   `json:",omitzero"`
	Name   string `json:",omitzero"`
	// Viewer is zero while the player's client is not connected.
	Viewer gate.Viewer `json:",omitzero"`
	// Node runs the player's actor.
	Node string `json:",omitzero"`
	// Interrupted reports that the server has ended the player's session.
	Interrupted bool `json:",omitzero"`
	// Paused is State.Paused.
	Paused bool `json:",omitzero"`
}

func (roomBeat) operation() operation { return opBeat }

type watchRequest struct {
	From   troupe.Ref  `json:",omitzero"`
	Viewer gate.Viewer `json:",omitzero"`
	Name   string      `json:",omitzero"`
}

func (watchRequest) operation() operation { return opWatch }

type watchReply struct {
	Paused bool `json:",omitzero"`
}

type hideRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (hideRequest) operation() operation { return opHide }

// A passRequest is a part of each request whose reply waits for a save.
type passRequest struct {
	From troupe.Ref `json:",omitzero"`
	Pass int64      `json:",omitzero"`
}

type checkRequest struct {
	passRequest
}

func (checkRequest) operation() operation { return opCheck }

// seatReply responds to checkRequest and sitRequest. Without Pending, a reply without Seated is final.
type seatReply struct {
	polled
	// Seat and Code are valid if Seated is set.
	Seated  bool              `json:",omitzero"`
	Seat    Seat              `json:",omitzero"`
	Code    string            `json:",omitzero"`
	Refusal *troupe.UserError `json:",omitzero"`
	// NotOpened marks the Refusal of an opening.
	NotOpened bool `json:",omitzero"`
}

type leaveRequest struct {
	passRequest
}

func (leaveRequest) operation() operation { return opLeave }

// leaveReply has Paused if the result follows later. Any other reply without an Outcome is final.
type leaveReply struct {
	polled
	Outcome *outcome `json:",omitzero"`
	Paused  bool     `json:",omitzero"`
	// Held adds to Paused that the room runs, and that the player need not ask again.
	Held bool `json:",omitzero"`
	// Settlements precede the Outcome.
	Settlements *settlements `json:",omitzero"`
}

type eraseRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (eraseRequest) operation() operation { return opErase }

// holdRequest asks for a place for each of the Players.
type holdRequest struct {
	roomSetup
	From    troupe.Ref   `json:",omitzero"`
	Players []troupe.Ref `json:",omitzero"`
}

func (holdRequest) operation() operation { return opHold }

type holdReply struct {
	Refusal *troupe.UserError `json:",omitzero"`
	Mode    string            `json:",omitzero"`
	Entries []entry           `json:",omitzero"`
}

type releaseRequest struct {
	Entries []entry `json:",omitzero"`
}

func (releaseRequest) operation() operation { return opRelease }

// sitRequest turns holds into seats.
type sitRequest struct {
	passRequest
	roomSetup
	Entries []entry `json:",omitzero"`
}

func (sitRequest) operation() operation { return opSit }

type sizeRequest struct{}

func (sizeRequest) operation() operation { return opSize }

type sizeReply struct {
	MaxPlayers int `json:",omitzero"`
}
