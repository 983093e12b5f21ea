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
	// ErrNotOpened means that a room has not opened or has not seated a player, because of a failure that the server has logged.
	ErrNotOpened = &troupe.UserError{Code: 1_001_004, Text: "the room could not be opened"}
	// ErrNoParty means that no party has the invitation code, or that the caller is in no party.
	ErrNoParty = &troupe.UserError{Code: 1_001_005, Text: "no such party"}
	// ErrFull means that a party has Config.MaxParty members, or that a room has no free seat or Rules.MaxSpectators spectators.
	ErrFull = &troupe.UserError{Code: 1_001_006, Text: "no place is free"}
	// ErrPartyNotReady means that a member of the party is absent, searching or playing.
	ErrPartyNotReady = &troupe.UserError{Code: 1_001_007, Text: "a member of the party is not ready"}
	// ErrPartyTooLarge means that the party exceeds the MaxParty of matchmaking.Config, or of its queue, or Rules.MaxPlayers.
	ErrPartyTooLarge = &troupe.UserError{Code: 1_001_008, Text: "the party is too large to search together"}
	// ErrNotLeader means that only the leader of the party may do that.
	ErrNotLeader = &troupe.UserError{Code: 1_001_009, Text: "you are not the leader of the party"}
	// ErrTooManyAttempts means that the player has tried too many wrong codes or rooms, or created too many parties.
	ErrTooManyAttempts = &troupe.UserError{Code: 1_001_010, Text: "too many attempts, try again in a minute"}
	// ErrRemovedFromParty means that a leader of that party has removed the player.
	ErrRemovedFromParty = &troupe.UserError{Code: 1_001_011, Text: "you were removed from this party"}
	// ErrLocked means that the Access of the room does not allow this way of joining.
	ErrLocked = &troupe.UserError{Code: 1_001_021, Text: "the room is locked"}
	// ErrBanned means that the room has banned the player, or a member of its party.
	ErrBanned = &troupe.UserError{Code: 1_001_022, Text: "banned from this room"}
	// ErrPaused means that the room waits for a correction of the server; see State.Paused.
	ErrPaused = &troupe.UserError{Code: 1_001_023, Text: "the room is paused because of a server error"}
	// ErrAmount means that an amount is negative, exceeds the stake that it is taken from, or raises a stake to 2^53.
	ErrAmount = &troupe.UserError{Code: 1_001_024, Text: "the amount is negative or too large"}
)

func errNoMaxPlayers(kind string) error {
	return fmt.Errorf("%w: players cannot join rooms of the kind %q; set MaxPlayers in their room.Rules", troupe.ErrBadConfig, kind)
}

var (
	errNoPublicRooms     = fmt.Errorf("%w: public rooms are off; set PublicRooms in room.Config", troupe.ErrBadConfig)
	errNoCode            = fmt.Errorf("%w: only the rooms of OpenRoom and JoinOrOpen have a code; use the access room.ByKey", troupe.ErrBadConfig)
	errNoResult          = fmt.Errorf("%w: stakes and settlements need a room.Options.Result that adds Result.Payout and Result.Value", troupe.ErrBadConfig)
	errPayInOutsideEnter = fmt.Errorf("%w: a player can call PayIn only in room.Options.Enter", troupe.ErrBadConfig)
	errPayInOutsideStep  = fmt.Errorf("%w: a room can call PayIn only in a //troupe:step; for a prize, call MoveStake from room.House", troupe.ErrBadConfig)
	errStepWithoutPayIn  = fmt.Errorf("%w: a step with a room.Seat, in a transaction with a player, must call PayIn, so that an abort can return the price; "+
		"if there is nothing to return, call PayIn(seat, 0)", troupe.ErrBadConfig)

	errEndOfPlace    = fmt.Errorf("%w: neither End nor a timeout without Rules.Timeout ends a place; to delete its state, call DeleteRoom", troupe.ErrBadConfig)
	errNoPart        = fmt.Errorf("%w: add room.Part(room.Config{}) to server.Config.Parts", troupe.ErrBadConfig)
	errNoParties     = fmt.Errorf("%w: parties are off; set MaxParty in room.Config", troupe.ErrBadConfig)
	errNoPartySearch = fmt.Errorf("%w: parties cannot search; set MaxParty in matchmaking.Config too", troupe.ErrBadConfig)
	errSeatInStep    = fmt.Errorf("%w: a player cannot take a seat in an atomic handler, a step, Options.Enter or Options.Result, which can be rolled back; "+
		"open or join the room in an ordinary client method", troupe.ErrBadConfig)
	errRoomNotStarted = fmt.Errorf("%w: a room must call Start in its OnActivate: return r.Start(ctx, room.Rules[Ticket, Prize]{...})",
		troupe.ErrBadConfig)
	errPlayerNotStarted = fmt.Errorf("%w: a player must call Start in its OnActivate: return p.Start(ctx, room.Options[Ticket, Prize]{...})",
		troupe.ErrBadConfig)
)
