// SPDX-License-Identifier: MIT

package room

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/userjson"
)

// A Seat identifies a player in a room. Seats count from 0 in the order of Opening.Players, and
// never change, so a seat can index the game's slices. With Rules.MaxPlayers, a new player gets the
// seat of one who is Gone, or else the next number.
type Seat int32

// Spectator is the State.Seat of a client that watches a room.
const Spectator Seat = -1

// Status is the presence of a player in a room.
type Status int32

// A player is Absent from the opening until its client receives the room.
const (
	Absent  Status = 0 // the client is not connected; the seat is kept for Rules.Grace
	Present Status = 1 // the client is connected
	Gone    Status = 2 // the player has left, was removed or erased, or has exceeded Rules.Grace
)

// Rules are the game. The functions run on the room's turn, and may change Doc.Data. If they
// panic, the room restarts from its saved state. After five such restarts, each within five
// minutes of the last, the room pauses; see MaxPause.
type Rules[T, R any] struct {
	// Open sets up the state of a new room, once. If it returns an error, the room does not open,
	// and the players are free again. A UserError reaches the caller that has asked for the room.
	// A place opens within Start, which returns that error.
	// In a match, a *matchmaking.AbortError ends the searches of the players that it names.
	Open func(ctx context.Context, o Opening[T]) error
	// Join sets up a seat: after Open for each of its players, and for each player who joins later. It must overwrite all
	// that an earlier player has left in that seat. An error or a panic refuses the player and its party, and is rolled back.
	Join func(seat Seat, e Entrant[T]) error
	// Result returns what a player gets. It is called when the player is Gone, after Status, or else after the
	// room has ended. The value is stored as JSON until the player has applied it. See also Room.Settle and Room.HoldResult.
	Result func(seat Seat) R

	// Tick is called once per Every until the room ends. Missed ticks are not made up, so count
	// ticks to measure the time of a match. A room without a tick leaves memory while no client watches it.
	Tick func()
	// Every is the interval of Tick and of the updates that clients receive. Defaults to 50 ms.
	Every time.Duration
	// Spaces synchronize values that clients interpolate; see SpaceOf and Area. They need a Tick.
	Spaces []Space
	// Timeout is called when the time of Room.SetTimeout has passed.
	Timeout func()
	// Status is called when the presence of a player has changed, until the room ends.
	Status func(seat Seat, status Status)
	// Finish is called once after the room has ended for any reason, before the remaining calls of Result.
	Finish func(aborted bool)
	// Show pushes the whole state to an attached client; see Audience. It is called whenever a player or a spectator
	// needs a snapshot: when it enters, after a login or a loss, and in a new instance of the room. seat can be Spectator.
	// Show is called for both kinds of client, also in a paused or ended room. It must not change the state, and its panic is only logged.
	Show func(seat Seat, client Audience)

	// Grace is how long an absent player keeps the seat. Defaults to 1 minute, and must be at least 10 s.
	Grace time.Duration
	// Keep is how long clients see the final state, before the room is deleted. Defaults to 1 minute.
	Keep time.Duration
	// MaxDuration is the time after which a room that has not ended is aborted. Defaults to
	// 24 hours with a Tick, and to 90 days without. A place ignores it.
	MaxDuration time.Duration
	// Endless removes the default of MaxDuration. The room is then never aborted for its size or for a long pause. It still
	// ends when all its players are Gone; see Room.SetKeepEmpty. A place needs neither; see Config.Places.
	Endless bool
	// MaxPause is how long a room whose rules or commands keep panicking, or whose state or kind is missing, waits for a
	// correction before it is aborted. Defaults to MaxDuration, but to at least 30 minutes and at most 24 hours.
	// A place and an endless room stay paused instead, and from then on pay the players who leave.
	MaxPause time.Duration
	// NoCommandPause keeps the room running when a command panics for several players, as a zone of an open world should.
	// The command fails only for those players, and their clock runs. It has no effect while a player or the Pot has a stake.
	NoCommandPause bool
	// MaxPlayers lets players join the running room, up to this number and at most 1,024; see Room.SetAccess and Room.SetMaxPlayers.
	// Defaults to 0: the room keeps the players of its opening. Above 256, the room saves less often; see "Large rooms" in docs/reference/rooms.md.
	MaxPlayers int
	// MaxSpectators defaults to 100. -1 means none.
	MaxSpectators int
	// MaxSnapshotBytes limits the state that one client receives, and each event or message; see live.MaxBytes.
	// Defaults to 128 KiB, or to 512 KiB with MaxPlayers above 256, and can be up to 3 MiB.
	MaxSnapshotBytes int
}

// Opening describes a new room.
type Opening[T any] struct {
	// Mode is the queue of a match, the name of a place, or the argument of the function that has opened the room.
	Mode string
	// Matched reports that matchmaking has chosen the players.
	Matched bool
	// Players has 1 to 1,024 elements, in the order of the seats. It is empty for a place.
	Players []Entrant[T]

	settings []byte
}

// Settings decodes the settings of Player.OpenRoom into the value that into points to. Without settings, it leaves
// that value unchanged. Check the settings if a client has chosen them.
func (o Opening[T]) Settings(into any) error { return decodeSettings(o.settings, into) }

func decodeSettings(settings []byte, into any) error {
	if settings == nil {
		return nil
	}
	err := userjson.Unmarshal(settings, into)
	if err != nil {
		return fmt.Errorf("room: the settings do not fit %T: %w", into, err)
	}
	return nil
}

// An Entrant is a player who enters a room.
type Entrant[T any] struct {
	Player troupe.Ref
	Name   string
	// Ticket is the result of Options.Ticket. In a match, it is the ticket with which the player has searched.
	Ticket T
	// Party is the index of the player's party in a match, counted from 0. It is 0 in other rooms.
	Party int
	// Team is the team that the rule of a match has chosen, counted from 0. It is 0 in other rooms.
	Team int
}

// Info is what clients know about a room, in addition to the game's own state. If that state has
// a field of this type, the package keeps the field up to date. Tag it live:"all", and do not change it.
type Info struct {
	// Members are in the order of the seats.
	Members []Member `orm:"-" live:"all,whole"`
	Mode    string   `orm:"-" live:"all"`
	// Over reports that the room has ended. Aborted reports that it has ended without results.
	Over    bool `orm:"-" live:"all"`
	Aborted bool `orm:"-" live:"all"`
	// Deadline is when Rules.Timeout is due, or zero.
	Deadline time.Time `orm:"-" live:"all"`
	// Key is the room's key. A client has the state of its current room when this equals State.Room.
	Key    string `orm:"-" live:"all"`
	Access Access `orm:"-" live:"all"`
	// Pot is Room.StakeAt of the Pot.
	Pot int64 `orm:"-" live:"all"`
}

// A Member is a player of a room, as clients see it.
type Member struct {
	// Name is the latest result of Options.Name. It is removed when the player is erased, and when
	// the room leaves memory after the player has gone. A room that is not Locked removes it as soon as the player is Gone.
	Name   string
	Status Status
	// Stake is Room.StakeAt of the seat.
	Stake int64
}

// plainRules has the fields of Rules that do not depend on the game's types.
type plainRules struct {
	Tick    func()
	Spaces  []Space
	Timeout func()
	Status  func(seat Seat, status Status)
	Finish  func(aborted bool)
	Show    func(seat Seat, client Audience)

	Every, Grace, Keep, MaxDuration, MaxPause   time.Duration
	Endless, NoCommandPause                     bool
	hasResult, hasMaxDuration                   bool
	MaxPlayers, MaxSpectators, MaxSnapshotBytes int
}

func (r *Rules[T, R]) plain() plainRules {
	return plainRules{
		Tick: r.Tick, Spaces: r.Spaces, Timeout: r.Timeout, Status: r.Status, Finish: r.Finish, Show: r.Show,
		Every: r.Every, Grace: r.Grace, Keep: r.Keep, MaxDuration: r.MaxDuration, MaxPause: r.MaxPause,
		Endless: r.Endless, NoCommandPause: r.NoCommandPause, hasResult: r.Result != nil, hasMaxDuration: r.MaxDuration != 0,
		MaxPlayers: r.MaxPlayers, MaxSpectators: r.MaxSpectators, MaxSnapshotBytes: r.MaxSnapshotBytes,
	}
}

// withDefaults checks the rules, and fills in their defaults.
func (r plainRules) withDefaults() (plainRules, error) {
	longest := 90 * 24 * time.Hour
	if r.Tick != nil {
		longest = 24 * time.Hour
	}
	if r.Endless {
		longest = forever
	}
	r.Every, r.Grace, r.Keep = cmp.Or(r.Every, 50*time.Millisecond), cmp.Or(r.Grace, time.Minute), cmp.Or(r.Keep, time.Minute)
	r.MaxDuration, r.MaxSpectators = cmp.Or(r.MaxDuration, longest), cmp.Or(r.MaxSpectators, 100)
	snapshotBytes := 128 << 10
	if r.MaxPlayers > largeAbove {
		snapshotBytes = 512 << 10
	}
	r.MaxSnapshotBytes = cmp.Or(r.MaxSnapshotBytes, snapshotBytes)
	r.MaxPause = cmp.Or(r.MaxPause, min(max(r.MaxDuration, 30*time.Minute), 24*time.Hour))
	switch {
	case r.MaxPause < time.Second:
		return r, fmt.Errorf("%w: room.Rules.MaxPause is %v, want at least 1s", troupe.ErrBadConfig, r.MaxPause)
	case r.MaxPlayers < 0 || r.MaxPlayers > maxPlayers:
		return r, fmt.Errorf("%w: room.Rules.MaxPlayers is %d, want 0 to %d", troupe.ErrBadConfig, r.MaxPlayers, maxPlayers)
	case r.MaxSnapshotBytes < 0 || r.MaxSnapshotBytes > 3<<20:
		return r, fmt.Errorf("%w: room.Rules.MaxSnapshotBytes is %d, want 1 byte to 3 MiB", troupe.ErrBadConfig, r.MaxSnapshotBytes)
	case r.Every < time.Millisecond:
		return r, fmt.Errorf("%w: room.Rules.Every is %v, want at least 1ms", troupe.ErrBadConfig, r.Every)
	case r.Grace < minGrace:
		return r, fmt.Errorf("%w: room.Rules.Grace is %v, want at least %v", troupe.ErrBadConfig, r.Grace, minGrace)
	case r.Keep < time.Second || r.MaxDuration < time.Second:
		return r, fmt.Errorf("%w: room.Rules.Keep is %v and MaxDuration is %v, want at least 1s each", troupe.ErrBadConfig, r.Keep, r.MaxDuration)
	case len(r.Spaces) > 0 && r.Tick == nil:
		return r, fmt.Errorf("%w: room.Rules.Spaces needs a Tick", troupe.ErrBadConfig)
	}
	for i, s := range r.Spaces {
		if slices.Contains(r.Spaces[:i], s) {
			return r, fmt.Errorf("%w: room.Rules.Spaces lists a space twice", troupe.ErrBadConfig)
		}
	}
	return r, nil
}
