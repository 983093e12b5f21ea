// SPDX-License-Identifier: MIT

// The functions that ask a room to open.

package room

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/matchmaking"
)

// Begin returns a function for matchmaking.Config.Begin that opens a room of the given kind for
// each match. The room's key is the ID of the match. If the room refuses, the players return to the queue.
func Begin[T any](kind string) func(ctx context.Context, node *troupe.Node, match matchmaking.Match[T]) error {
	return func(ctx context.Context, node *troupe.Node, match matchmaking.Match[T]) error {
		var entries []entry
		for i, party := range match.Parties {
			for _, player := range party.Players {
				entries = append(entries, entry{Player: player.Ref, Party: i, Team: party.Team})
			}
		}
		return openForMatch(ctx, node, troupe.Name(kind, match.ID), match.Queue, entries)
	}
}

func openForMatch(ctx context.Context, node *troupe.Node, room troupe.Ref, queue string, entries []entry) error {
	m := openRequest{Mode: queue, Matched: true, Entries: entries}
	err := checkOpening(node, room, m)
	if err != nil { // a repetition would fail too, and its players could not cancel
		node.Logger().Error("room: not opened", "queue", queue, "error", err)
		return fmt.Errorf("%w: %w", matchmaking.ErrAbort, err)
	}
	reply, err := call[openReply](ctx, node, room, m)
	if err == nil && reply.Refusal != nil {
		var abort error = &matchmaking.AbortError{Players: reply.Players}
		if len(reply.Players) == 0 {
			abort = matchmaking.ErrAbort
		}
		return fmt.Errorf("%w: %w", abort, reply.Refusal)
	}
	return err
}

// Open opens a room for 1 to 1,024 players, who need not be online. room has a string key of the
// game's choice, and mode is passed to Rules.Open. from is a node or an actor, which may be one of the players.
//
// If Open returns nil, the room is saved with all its players. ErrNotFree, ErrNotOpened and a UserError
// of Rules.Open mean that the room has not opened, and that the call may be repeated. After any other
// error, the outcome is unknown: repeat the call.
//
// A key opens once, until 24 hours after the room's deletion. A later call returns nil if the room has these players, or if they
// can join it with JoinRoom. Otherwise it fails with ErrLocked, or with ErrNoRoom if the room is over. A place needs no Open.
func Open(ctx context.Context, from troupe.Caller, room troupe.Ref, mode string, players ...troupe.Ref) error {
	return open(ctx, from, room, openRequest{Mode: mode, Remember: true, Entries: entriesOf(players)})
}

func entriesOf(players []troupe.Ref) []entry {
	entries := make([]entry, len(players))
	for i, player := range players {
		entries[i].Player = player
	}
	return entries
}

// host is implemented by the types that embed Player. A player that opens a room holds its own
// turn, so the room cannot call it.
type host interface {
	Ref() troupe.Ref
	core() *playerCore
}

func open(ctx context.Context, from troupe.Caller, room troupe.Ref, m openRequest) error {
	err := checkOpening(from, room, m)
	if err != nil {
		return err
	}
	self, isPlayer := private.ActorAs[host](from)
	own := slices.IndexFunc(m.Entries, func(e entry) bool { return isPlayer && e.Player == self.Ref() })
	if own >= 0 {
		// A repetition must not call Options.Enter again, nor fail because the player has gone on to another room.
		opened, err := hasOpened(ctx, from, room, m)
		if err != nil || opened {
			return err
		}
		m.Entries[own], err = self.core().reserve(ctx, Entry{Room: room, Mode: m.Mode}, newPass())
		if err != nil {
			return err
		}
	}
	m.Polls = own >= 0 && m.Remember // see briefReservation
	reply, err := call[openReply](ctx, from, room, m)
	if reply.Pending {
		m.Polls = false
		reply, err = call[openReply](ctx, from, room, m)
	}
	if err != nil {
		return err
	}
	if own >= 0 {
		_ = self.core().checkSeat(ctx) // or else the player's next heartbeat learns the outcome
	}
	if reply.Refusal != nil {
		return reply.Refusal
	}
	return nil
}

// hasOpened reports whether the database has the opening of a room, and then returns the result of Open. A random key is always new.
func hasOpened(ctx context.Context, from troupe.Caller, room troupe.Ref, m openRequest) (bool, error) {
	svc, err := serviceOf(from)
	if err != nil || !m.Remember {
		return false, err
	}
	var d record
	_, err = svc.db.Read(ctx, room, &d)
	if err != nil || d.Opened.IsZero() {
		return false, err
	}
	if refusal := d.refusalOfRepetition(m); refusal != nil {
		return true, refusal
	}
	return true, nil
}

func checkOpening(from troupe.Caller, room troupe.Ref, m openRequest) error {
	svc, err := serviceOf(from)
	if err == nil && !room.IsZero() { // an empty key makes the zero Ref
		err = svc.checkMode(room.Kind, m.Mode)
	}
	switch {
	case err != nil:
		return err
	case !isKey(room.Name):
		return fmt.Errorf("%w: a room needs a string key of 1 to %d bytes without control characters, as in troupe.Name(kind, key)",
			troupe.ErrBadArguments, maxNameBytes)
	case svc.placeOf(room) != "":
		return fmt.Errorf("%w: %v is a place, which opens at its first message; players enter it with JoinRoom", troupe.ErrBadArguments, room)
	case len(m.Entries) == 0 || len(m.Entries) > maxPlayers:
		return fmt.Errorf("%w: a room has 1 to %d players, not %d", troupe.ErrBadArguments, maxPlayers, len(m.Entries))
	}
	seen := make(map[troupe.Ref]bool, len(m.Entries))
	for _, e := range m.Entries {
		if e.Player.IsZero() || seen[e.Player] {
			return fmt.Errorf("%w: the player %q of a room is zero or repeated", troupe.ErrBadArguments, e.Player)
		}
		seen[e.Player] = true
	}
	return nil
}

func (s *service) checkMode(kind, mode string) error {
	switch {
	case !s.rooms[kind]:
		return fmt.Errorf("%w: no kind %q embeds room.Room", troupe.ErrBadConfig, kind)
	case len(mode) > maxNameBytes || !utf8.ValidString(mode):
		return fmt.Errorf("%w: the mode of a room has at most %d bytes of UTF-8", troupe.ErrBadArguments, maxNameBytes)
	}
	return nil
}

func isKey(key string) bool {
	fits := key != "" && len(key) <= maxNameBytes
	return fits && utf8.ValidString(key) && !strings.ContainsFunc(key, unicode.IsControl)
}
