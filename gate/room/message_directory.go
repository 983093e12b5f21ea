// SPDX-License-Identifier: MIT

// The messages that a directory receives.

package room

import (
	"github.com/troupe-go/troupe"
)

const (
	opPick   operation = "pick"
	opList   operation = "list"
	opReport operation = "report"
)

type pickRequest struct {
	From   troupe.Ref  `json:",omitzero"`
	Wanted roomRequest `json:",omitzero"`
}

func (pickRequest) operation() operation { return opPick }

// pickReply has the room in From. Code is set if that room has not opened yet.
type pickReply struct {
	Refusal *troupe.UserError `json:",omitzero"`
	From    troupe.Ref        `json:",omitzero"`
	Code    string            `json:",omitzero"`
}

type listRequest struct{}

func (listRequest) operation() operation { return opList }

type listReply struct {
	Rooms []Listing `json:",omitzero"`
}

// A listingReport tells of a change of the room From.
type listingReport struct {
	From    troupe.Ref     `json:",omitzero"`
	Listing *storedListing `json:",omitzero"`
	// Players have arrived from the directory.
	Players []troupe.Ref `json:",omitzero"`
	// Code is set until the room has opened.
	Code string `json:",omitzero"`
}

func (listingReport) operation() operation { return opReport }
