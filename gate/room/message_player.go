// SPDX-License-Identifier: MIT

// The messages that a player receives. It also has opSearch and opCancel.

package room

import (
	"encoding/json"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

const (
	opReserve operation = "reserve"
	opSeated  operation = "seated"
	opUnknown operation = "unknown"
	opRoute   operation = "route"
	opReach   operation = "reach"
	opPause   operation = "pause"
	opResult  operation = "result"
	opParty   operation = "party"
	opSettle  operation = "settle"
	opDismiss operation = "dismiss"
)

// isForStoredPlayer implements wakeup.IsForStoredPlayer. A message can be in transit during an erasure, or follow it
// in the mailbox. Only a login and the game's own room.Open may create a player.
func (s *service) isForStoredPlayer(kind string, message any) bool {
	if s.players[kind] == nil {
		return false
	}
	switch m := message.(type) {
	case []byte:
		return !mayCreatePlayer(m)
	case gate.SessionEvent: // a room that ends its instance sends Skipped to all its viewers
		return m.Change == gate.Skipped
	default: // a matchmaking.Event follows a stored search
		return true
	}
}

func mayCreatePlayer(data []byte) bool {
	switch operationOf(data) {
	case opRoute:
		return true
	case opReserve:
		var m reserveRequest
		return json.Unmarshal(data, &m) == nil && !m.Matched && m.Party == ""
	default:
		return false
	}
}

// reserveRequest asks for a pass for the room From.
type reserveRequest struct {
	From troupe.Ref `json:",omitzero"`
	// Pass is that of a hold, or 0.
	Pass int64 `json:",omitzero"`
	// Attempt tells the openings of one room apart.
	Attempt int64  `json:",omitzero"`
	Mode    string `json:",omitzero"`
	Matched bool   `json:",omitzero"`
	// Party is the code of the party that takes the seats.
	Party string `json:",omitzero"`
}

func (reserveRequest) operation() operation { return opReserve }

// reserveReply has a Refusal, or one entry.
type reserveReply struct {
	Refusal *troupe.UserError `json:",omitzero"`
	Entries []entry           `json:",omitzero"`
}

// seatedNotice tells a player its seat. It also asks for a heartbeat.
type seatedNotice struct {
	From   troupe.Ref `json:",omitzero"`
	Pass   int64      `json:",omitzero"`
	Seated bool       `json:",omitzero"`
	Seat   Seat       `json:",omitzero"`
	Code   string     `json:",omitzero"`
}

func (seatedNotice) operation() operation { return opSeated }

// unknownNotice means that the room does not know the pass, or has no place for the viewer.
type unknownNotice struct {
	From troupe.Ref `json:",omitzero"`
	Pass int64      `json:",omitzero"`
	// Attempt is that of a refused reserveRequest, or 0.
	Attempt int64 `json:",omitzero"`
}

func (unknownNotice) operation() operation { return opUnknown }

// routeRequest is roomlink.Rooms.Route.
type routeRequest struct {
	Flush bool `json:",omitzero"`
}

func (routeRequest) operation() operation { return opRoute }

// routeReply has the room in From. It is zero without a seat.
type routeReply struct {
	From troupe.Ref `json:",omitzero"`
	Pass int64      `json:",omitzero"`
}

type reachRequest struct{}

func (reachRequest) operation() operation { return opReach }

// reachReply has Present if the player's gate responds.
type reachReply struct {
	Present bool `json:",omitzero"`
}

type pauseNotice struct {
	From   troupe.Ref `json:",omitzero"`
	Paused bool       `json:",omitzero"`
}

func (pauseNotice) operation() operation { return opPause }

type resultRequest struct {
	From    troupe.Ref `json:",omitzero"`
	Pass    int64      `json:",omitzero"`
	Outcome *outcome   `json:",omitzero"`
}

func (resultRequest) operation() operation { return opResult }

// A settleRequest has settlements, and can end the stay. With Held in place of the Outcome, the result follows later.
type settleRequest struct {
	resultRequest
	Settlements *settlements `json:",omitzero"`
	Held        *outcome     `json:",omitzero"`
}

func (settleRequest) operation() operation { return opSettle }

type settleReply struct {
	// Applied is the number of the last settlement that the player has saved.
	Applied int64 `json:",omitzero"`
	// Failure is the error of the next settlement, or of the result.
	Failure string `json:",omitzero"`
}

// dismissRequest is Player.Leave for a player who has a seat in the room From.
type dismissRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (dismissRequest) operation() operation { return opDismiss }

// A memberList has the party's members, or none if the player is not among them.
type memberList struct {
	From    troupe.Ref    `json:",omitzero"`
	Version int64         `json:",omitzero"`
	Members []PartyMember `json:",omitzero"`
}

func (memberList) operation() operation { return opParty }

// A searchNotice makes a member of a party enter a queue.
type searchNotice struct {
	From    troupe.Ref   `json:",omitzero"`
	Queue   string       `json:",omitzero"`
	Players []troupe.Ref `json:",omitzero"`
}

func (searchNotice) operation() operation { return opSearch }
