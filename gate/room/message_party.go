// SPDX-License-Identifier: MIT

// The messages that a party receives. It also has opWake, opBeat, opCheck and opLeave.

package room

import (
	"github.com/troupe-go/troupe"
)

const (
	opCreate operation = "create"
	opJoin   operation = "join"
	opRemove operation = "remove"
	opPlay   operation = "play"
	opSearch operation = "search"
	opCancel operation = "cancel"
)

// memberStatus is what a player reports to its party.
type memberStatus struct {
	From    troupe.Ref `json:",omitzero"`
	Name    string     `json:",omitzero"`
	Present bool       `json:",omitzero"`
	Playing bool       `json:",omitzero"`
	Queue   string     `json:",omitzero"`
	Version int64      `json:",omitzero"` // of the player's memberList
}

// createPartyRequest and joinPartyRequest get a memberList.
type createPartyRequest struct {
	memberStatus
}

func (createPartyRequest) operation() operation { return opCreate }

type joinPartyRequest struct {
	memberStatus
}

func (joinPartyRequest) operation() operation { return opJoin }

type partyBeat struct {
	memberStatus
}

func (partyBeat) operation() operation { return opBeat }

type checkPartyRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (checkPartyRequest) operation() operation { return opCheck }

type leavePartyRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (leavePartyRequest) operation() operation { return opLeave }

type removeMemberRequest struct {
	From   troupe.Ref `json:",omitzero"`
	Member int32      `json:",omitzero"`
}

func (removeMemberRequest) operation() operation { return opRemove }

// playRequest and searchRequest get a playersReply.
type playRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (playRequest) operation() operation { return opPlay }

type searchRequest struct {
	From     troupe.Ref `json:",omitzero"`
	Queue    string     `json:",omitzero"`
	MaxParty int        `json:",omitzero"`
}

func (searchRequest) operation() operation { return opSearch }

type playersReply struct {
	Players []troupe.Ref `json:",omitzero"`
}

// cancelRequest ends the search of a party. The party forwards it to its members.
type cancelRequest struct {
	From troupe.Ref `json:",omitzero"`
}

func (cancelRequest) operation() operation { return opCancel }
