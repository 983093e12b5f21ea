// SPDX-License-Identifier: MIT

package room

import (
	"fmt"

	"github.com/troupe-go/troupe"
)

// These errors have codes, so they match on other nodes, and a client method can return them.
var (
	// ErrNoRoom means that the room does not exist.
	ErrNoRoom = &troupe.UserError{Code: 1_001_001, Text: "no such room"}
	// ErrNotFree means that a player has a seat, or is searching for a match.
	ErrNotFree = &troupe.UserError{Code: 1_001_002, Text: "a player is already in a room or a queue"}
	// ErrNoSeat means that the caller of a command has no seat in a running room of that kind.
	ErrNoSeat = &troupe.UserError{Code: 1_001_003, Text: "you have no seat in this room"}
	// ErrNotOpened means that a room has not opened, because of a failure that the server has logged.
	ErrNotOpened = &troupe.UserError{Code: 1_001_004, Text: "the room could not be opened"}
	// ErrNoParty means that no party has the invitation code, or that the caller is in no party.
	ErrNoParty = &troupe.UserError{Code: 1_001_005, Text: "no such party"}
	// ErrFull means that a party has Config.MaxParty members, or a room Rules.MaxSpectators spectators.
	ErrFull = &troupe.UserError{Code: 1_001_006, Text: "no place is free"}
	// ErrPartyNotReady means that a member of the party is absent, searching or playing.
	ErrPartyNotReady = &troupe.UserError{Code: 1_001_007, Text: "a member of the party is not ready"}
	// ErrPartyTooLarge means that the party exceeds the MaxParty of matchmaking.Config, or of its queue.
	ErrPartyTooLarge = &troupe.UserError{Code: 1_001_008, Text: "the party is too large to search together"}
	// ErrNotLeader means that only the leader of the party may do that.
	ErrNotLeader = &troupe.UserError{Code: 1_001_009, Text: "you are not the leader of the party"}
	// ErrTooManyAttempts means that the player has tried too many wrong codes or rooms, or created too many parties.
	ErrTooManyAttempts = &troupe.UserError{Code: 1_001_010, Text: "too many attempts, try again in a minute"}
)

var (
	errNoPart        = fmt.Errorf("%w: add room.Part(room.Config{}) to server.Config.Parts", troupe.ErrBadConfig)
	errNoParties     = fmt.Errorf("%w: parties are off; set MaxParty in room.Config", troupe.ErrBadConfig)
	errNoPartySearch = fmt.Errorf("%w: parties cannot search; set MaxParty in matchmaking.Config too", troupe.ErrBadConfig)
	errInHook        = fmt.Errorf("%w: a player cannot take a seat in Options.Enter or Options.Result, which can be rolled back; "+
		"open the next room in a client method", troupe.ErrBadConfig)
	errRoomNotStarted = fmt.Errorf("%w: a room must call Start in its OnActivate: return r.Start(ctx, room.Rules[Ticket, Prize]{...})",
		troupe.ErrBadConfig)
	errPlayerNotStarted = fmt.Errorf("%w: a player must call Start in its OnActivate: return p.Start(ctx, room.Options[Ticket, Prize]{...})",
		troupe.ErrBadConfig)
)
