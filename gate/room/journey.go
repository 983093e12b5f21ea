// SPDX-License-Identifier: MIT

// What a player stores of a journey from one room to another.

package room

import (
	"fmt"

	"github.com/troupe-go/troupe"
)

// A Destination names the room to which Player.Travel leads. It can be part of the game's result type.
type Destination struct {
	// Kind is the kind of the room. It can differ from that of the player's present room.
	Kind string `json:",omitzero" orm:"omitzero"`
	// Key names one room, whose Access must be ByKey or Public. Without a Key, the player joins or
	// opens a Public room of the Mode, as with Player.JoinOrOpen. The empty mode is a mode like any other.
	Key string `json:",omitzero" orm:"omitzero"`
	// Mode is optional with a Key. A room of another mode then refuses with ErrNoRoom, so a key that a
	// client has chosen cannot lead to another map.
	Mode string `json:",omitzero" orm:"omitzero"`
	// Open opens the room of the Key with the Mode and the Access ByKey, if that room does not exist. Players who name
	// the same key share the room, as a party does its dungeon. From the room's end until its deletion
	// after Rules.Keep, the journey fails with ErrNoRoom. Choose such a key on the server.
	Open bool `json:",omitzero" orm:"omitzero"`
	// Entrance is the game's name for the spot at which the player arrives, of at most 128 bytes.
	// Options.Ticket reads it from Player.Destination.
	Entrance string `json:",omitzero" orm:"omitzero"`
}

func (d Destination) room() troupe.Ref { return troupe.Name(d.Kind, d.Key) }

// checkDestination returns ErrNoRoom for a malformed key, which a client may have chosen.
func (s *service) checkDestination(to Destination) error {
	err := s.checkMode(to.Kind, to.Mode)
	switch {
	case err != nil:
		return err
	case len(to.Entrance) > maxNameBytes || cut(to.Entrance, maxNameBytes) != to.Entrance:
		return fmt.Errorf("%w: room.Destination.Entrance has at most %d bytes of UTF-8", troupe.ErrBadArguments, maxNameBytes)
	case to.Open && (to.Key == "" || to.Mode == ""):
		return fmt.Errorf("%w: room.Destination.Open needs a Key and a Mode", troupe.ErrBadArguments)
	case to.Key == "":
		_, err = s.directoryOf(to.Kind, to.Mode)
		return err
	case !isKey(to.Key):
		return ErrNoRoom
	}
	return nil
}

// A journey is stored from the moment at which the player begins to leave its room, until it has its next seat.
type journey struct {
	To Destination
	// Skipped is the key of a room that a journey by mode avoids.
	Skipped string `orm:"omitzero"`
	// Origin is the room to which the player returns after a refusal, or zero.
	Origin troupe.Ref `orm:"omitzero"`
	// Returning reports that To is the origin of a refused journey.
	Returning bool `orm:"omitzero"`
	// Leaving is the pass of the old seat, once its room may have ended that seat.
	Leaving int64 `orm:"omitzero"`
	// Arriving is the last pass that the journey has reserved.
	Arriving int64 `orm:"omitzero"`
}

// back returns the journey that follows a refusal, or nil.
func (j *journey) back() *journey {
	if j.Origin.IsZero() || j.Returning {
		return nil
	}
	return &journey{To: Destination{Kind: j.Origin.Kind, Key: j.Origin.Name}, Origin: j.Origin, Returning: true, Leaving: j.Leaving}
}

// setup returns what a journey by key asks of its room.
func (j *journey) setup() roomSetup {
	switch {
	case j.Returning: // the player may have entered by a code
		return roomSetup{Access: ByCode}
	case j.To.Open:
		return roomSetup{Access: ByKey, Mode: j.To.Mode}
	}
	return roomSetup{Access: ByKey}
}

// isLeaving reports whether the player still has the pass of a seat that its room may have ended.
func (s *stored) isLeaving() bool {
	return s.Journey != nil && s.Pass != 0 && s.Journey.Leaving == s.Pass
}

// isArriving reports whether the player's pass is for the destination of its journey.
func (s *stored) isArriving() bool {
	return s.Journey != nil && s.Pass != 0 && s.Journey.Arriving == s.Pass
}

// isBoundFor reports whether the player is on a journey to a destination.
func (s *stored) isBoundFor(to Destination) bool { return s.Journey != nil && s.Journey.To == to }

// awaitsResult reports whether the next ticket would lack the result of the last stay. A room that
// cannot run may not send that result for days, so no journey waits for it.
func (s *stored) awaitsResult() bool {
	if s.Pass != 0 || len(s.Past) == 0 {
		return false
	}
	last := s.Past[len(s.Past)-1]
	return last.isOwed() && !last.Leaving
}

// hasMovedOn reports whether the player has reserved another seat since the stay of an expected pass.
func (s *stored) hasMovedOn(pass int64) bool {
	if s.Pass != 0 {
		return s.Pass != pass
	}
	return s.owing(pass) < len(s.Past)-1
}

// dropOutdatedJourney follows the load. A release without journeys keeps the stored one, although it can complete
// the arrival, or give the player another seat.
func (s *State) dropOutdatedJourney() {
	stored := &s.Stored
	if stored.Journey == nil || stored.Pass == 0 {
		return
	}
	isElsewhere := stored.Room != stored.Journey.Origin && !stored.isLeaving() && !stored.isArriving()
	if isElsewhere || s.Playing && stored.isArriving() {
		stored.Journey = nil
	}
}

// hasReached reports whether the player has a seat that suits a journey.
func (s *State) hasReached(j *journey) bool {
	to, at := j.To, s.Stored.Room
	isRoom := to.Key == at.Name || to.Key == "" && j.Skipped != at.Name
	isMode := to.Mode == s.Stored.Mode || to.Key != "" && to.Mode == ""
	return s.Playing && to.Kind == at.Kind && isRoom && isMode
}
