// SPDX-License-Identifier: MIT

package matchmaking

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	queueKind    = "troupe.matchmaking.queue"
	matchKind    = "troupe.matchmaking.match"
	watchdogKind = "troupe.matchmaking.watchdog"

	// These limits keep the document of a match below the default of orm.Config.MaxDocBytes.
	maxPlayers     = 256
	maxTicketBytes = 1024
	maxQueueBytes  = 128
	// maxMemberBytes bounds a reference in State.Party, which is in the player's document.
	maxMemberBytes = 512
)

// Config configures matchmaking. T is the game's ticket type, which encoding/json must be able to
// encode and decode. All nodes need the same values.
type Config[T any] struct {
	// Rule chooses the groups. Required.
	Rule Rule[T]
	// Begin creates the game of a match, usually by a call to a room whose key is Match.ID. It must
	// have saved the game when it returns nil. Required.
	//
	// Begin runs on its own goroutine, with a deadline of 10 s. It is repeated after a crash, a
	// panic and any error except ErrAbort, so it must be idempotent.
	Begin func(ctx context.Context, node *troupe.Node, match Match[T]) error
	// MaxParty is the size of the largest party that Rule can seat. Defaults to 1: no parties.
	MaxParty int
	// Expiry is how long a search survives the absence of its player, or of a member of its party.
	// The search can last up to 50% longer. Defaults to 1 minute, and must be at least 5 s.
	Expiry time.Duration
	// MaxSeat ends a seat for which the game has not called Seeker.Leave, for example because its room
	// was lost. Choose more than the longest game. The seat ends at the player's next Search, Cancel or
	// activation. Defaults to no limit; a seat that refuses a search after 30 minutes is then logged.
	MaxSeat time.Duration
	// Limits returns the limits of a queue. Players call it concurrently, once a second while they
	// wait, so it must not block. Defaults to the zero Limits for all queues.
	Limits func(queue string) Limits

	_ struct{} // a literal must name its fields
}

// Limits are the limits of one queue. A value that is not positive selects the default.
type Limits struct {
	// MaxParty is the size of the largest party that may search in the queue. It defaults to
	// Config.MaxParty, and cannot exceed that.
	MaxParty int
	// MaxWait ends a search with State.TimedOut, up to 1 s after that time. A player who holds an
	// offer first gets its result. Defaults to no limit.
	MaxWait time.Duration
}

// LimitsOf returns the limits of a queue, with their defaults.
func (c *Config[T]) LimitsOf(queue string) (limits Limits) {
	if c.Limits != nil {
		limits = c.Limits(queue)
	}
	if limits.MaxParty <= 0 || limits.MaxParty > c.MaxParty {
		limits.MaxParty = max(c.MaxParty, 1)
	}
	return limits
}

// Match is a group whose players have all accepted.
type Match[T any] struct {
	// ID is unique, and is a valid key of an actor.
	ID    string
	Queue string
	// Parties are in the order that the Rule has returned.
	Parties []Party[T]
}

// Players returns the players of all parties. A player's index is its State.Seat.
func (m Match[T]) Players() (all []Player[T]) {
	for _, party := range m.Parties {
		all = append(all, party.Players...)
	}
	return all
}

// Part returns the server part "matchmaking". A server has one such part, for all its queues.
func Part[T any](cfg Config[T]) server.Part {
	cfg.MaxParty, cfg.Expiry = cmp.Or(cfg.MaxParty, 1), cmp.Or(cfg.Expiry, time.Minute)
	return newPart(service{
		game: &typedConfig[T]{cfg}, hasFunctions: cfg.Rule != nil && cfg.Begin != nil,
		maxParty: cfg.MaxParty, expiry: cfg.Expiry, maxSeat: cfg.MaxSeat,
	})
}

// service is what the players, queues and matches of one node share.
type service struct {
	game         gameConfig
	hasFunctions bool // Config.Rule and Config.Begin are set
	// These are the values of Config, with their defaults.
	maxParty        int
	expiry, maxSeat time.Duration

	log       *slog.Logger
	stats     *stats
	documents private.Documents
}

func newPart(configured service) server.Part {
	return server.Part{
		Name:   "matchmaking",
		Before: []string{"metrics"},
		Kinds: []troupe.Kind{
			troupe.Virtual[queue](queueKind), troupe.Virtual[match](matchKind), troupe.Singleton[watchdog](watchdogKind),
		},
		Documents: []*orm.Type{orm.Document[matchData]("troupe_match", orm.ShortLived())},
		Setup: func(_ context.Context, s *server.Server) error {
			own := configured // several servers may share the part
			own.log, own.stats = s.Node().Logger(), newStats()
			own.documents = private.Of(s.DB()).(private.Documents)
			s.Share(own.stats)
			troupe.Provide(s.Node(), &own)
			own.game.provide(s.Node())
			return own.check()
		},
	}
}

func (s *service) check() error {
	switch {
	case !s.hasFunctions:
		return fmt.Errorf("%w: matchmaking.Config needs Rule and Begin", troupe.ErrBadConfig)
	case s.maxParty < 1 || s.maxParty > maxPlayers:
		return fmt.Errorf("%w: matchmaking.Config.MaxParty is %d, want 1 to %d", troupe.ErrBadConfig, s.maxParty, maxPlayers)
	case s.expiry < minExpiry:
		return fmt.Errorf("%w: matchmaking.Config.Expiry is %v, want at least %v", troupe.ErrBadConfig, s.expiry, minExpiry)
	case s.maxSeat < 0:
		return fmt.Errorf("%w: matchmaking.Config.MaxSeat is %v, want a positive duration, or 0 for no limit", troupe.ErrBadConfig, s.maxSeat)
	}
	return nil
}

func serviceOf(from troupe.Caller) (*service, error) {
	svc, ok := troupe.Service[*service](from)
	if !ok {
		return nil, fmt.Errorf("%w: add matchmaking.Part to server.Config.Parts", troupe.ErrBadConfig)
	}
	return svc, nil
}
