// SPDX-License-Identifier: MIT

package room

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/internal/wire"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	partyKind     = "troupe.room.party"
	directoryKind = "troupe.room.directory"
	watchdogKind  = "troupe.room.watchdog"
	orphanKind    = "troupe.room.orphan"
	booksKind     = "troupe.room.books"
)

// Config configures the package. All nodes need the same values.
type Config struct {
	// MaxParty is the number of friends that can gather by one invitation code, at most 256.
	// Defaults to 0: clients cannot create parties.
	MaxParty int
	// PartyGrace is how long an absent player stays in a party. Defaults to 30 minutes, and must be at least 10 s.
	PartyGrace time.Duration
	// PublicRooms allows List, Player.JoinOrOpen, Player.JoinAny and the Access Public. It adds the
	// document type troupe_room_listing, and so a table.
	PublicRooms bool
	// Places names the rooms that are places, such as the maps of a world. A place opens at its first message, needs no
	// player, and stays until Room.DeleteRoom. Places returns the largest number of lines, which are copies of the place, or 0
	// if the kind has no place with that name. The key of the first line is the name, and those of the others are "name~2"
	// and so on. The mode of each line is the name, and Player.JoinOrOpen opens another line while all are full.
	//
	// Clients can choose name, so return 0 for each name that the game does not know. Any goroutine may call Places,
	// and it must not block. It adds the document type troupe_room_place, and so a table.
	Places func(node *troupe.Node, kind, name string) (lines int)
}

// Part returns the server part "room". A server has one such part, for all its kinds of room. The
// part checks the types of the game's rooms and players when the server starts.
func Part(cfg Config) server.Part {
	cfg.PartyGrace = cmp.Or(cfg.PartyGrace, 30*time.Minute)
	part := server.Part{
		Name:   "room",
		Before: []string{"metrics"},
		Kinds: []troupe.Kind{
			troupe.Virtual[party](partyKind), troupe.Singleton[watchdog](watchdogKind), troupe.Virtual[orphan](orphanKind), troupe.Virtual[books](booksKind),
		},
		Documents: []*orm.Type{orm.Document[record]("troupe_room", orm.ShortLived()), orm.Document[summary]("troupe_room_outages")},
		Setup: func(_ context.Context, s *server.Server) error {
			err := cfg.check()
			if err != nil {
				return err
			}
			svc := newService(cfg, s.DB())
			svc.node, svc.monitor = s.Node(), newMonitor(s)
			s.Go(svc.monitor.run)
			s.Go(svc.judgeCommands)
			troupe.Provide(s.Node(), svc)
			troupe.Provide[wakeup.IsForStoredPlayer](s.Node(), svc.isForStoredPlayer)
			troupe.Provide(s.Node(), identity.ReadBuild())
			troupe.Provide[roomlink.Rooms](s.Node(), newRouter(s.Node()))
			s.Share(svc)
			mountPage(s.Admin(), svc)
			err = svc.addKinds(s.Node().Kinds())
			if err != nil {
				return err
			}
			return svc.checkDocuments()
		},
		Start: func(_ context.Context, s *server.Server) error {
			svc, err := serviceOf(s.Node())
			if err == nil {
				svc.monitor.started()
			}
			return err
		},
	}
	if cfg.PublicRooms {
		part.Kinds = append(part.Kinds, troupe.Virtual[directory](directoryKind))
		part.Documents = append(part.Documents, orm.Document[storedListing]("troupe_room_listing", orm.ShortLived()))
	}
	if cfg.Places != nil {
		part.Documents = append(part.Documents, orm.Document[storedPlace]("troupe_room_place", orm.ShortLived()))
	}
	return part
}

func (c Config) check() error {
	switch {
	case c.MaxParty < 0 || c.MaxParty > maxParty:
		return fmt.Errorf("%w: room.Config.MaxParty is %d, want 0 to %d", troupe.ErrBadConfig, c.MaxParty, maxParty)
	case c.PartyGrace < minGrace:
		return fmt.Errorf("%w: room.Config.PartyGrace is %v, want at least %v", troupe.ErrBadConfig, c.PartyGrace, minGrace)
	}
	return nil
}

// service is what the rooms and players of one node share. Its maps do not change after the start.
type service struct {
	cfg     Config
	node    *troupe.Node
	db      *orm.DB
	fields  map[reflect.Type][]int     // the index of the State or Info in each type of document
	rooms   map[string]bool            // the kinds that embed Room
	stats   map[string]*stats          // by those kinds
	players map[string]reflect.Type    // the document of each kind that embeds Player
	floats  map[commandID]*wire.Floats // of the handlers of rooms whose arguments have floats
	booked  bookedSums
	panics  panicCounts
	monitor *monitor
	// failedStarts counts the activations of rooms that have failed after Start.
	failedStarts panicCounts
	// overflows counts the restarts of rooms whose state could not be saved.
	overflows panicCounts
	faulty    faultyCommands
	started   time.Time
	// misconfigured is when reportConfig has last logged, in Unix seconds.
	misconfigured atomic.Int64
}

func newService(cfg Config, db *orm.DB) *service {
	return &service{
		cfg: cfg, db: db, started: wallClock(), faulty: faultyCommands{firstPanic: make(chan struct{})},
		fields: map[reflect.Type][]int{}, rooms: map[string]bool{}, stats: map[string]*stats{}, players: map[string]reflect.Type{},
		floats: map[commandID]*wire.Floats{},
	}
}

// reportConfig returns err. It logs a mistake in the game's setup once a minute, because a client
// receives no details.
func (s *service) reportConfig(log *slog.Logger, err error) error {
	last, now := s.misconfigured.Load(), time.Now().Unix()
	due := errors.Is(err, troupe.ErrBadConfig) && now-last >= 60
	if due && s.misconfigured.CompareAndSwap(last, now) {
		log.Error("room: bad configuration", "error", err)
	}
	return err
}

func (s *service) documents() private.Documents { return private.Of(s.db).(private.Documents) }

// canSave is false while the writes of this node have been failing for some seconds.
func (s *service) canSave() bool { return s.db.CannotSaveSince().IsZero() }

func serviceOf(from troupe.Caller) (*service, error) {
	svc, ok := troupe.Service[*service](from)
	if !ok {
		return nil, errNoPart
	}
	return svc, nil
}
