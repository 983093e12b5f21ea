// SPDX-License-Identifier: MIT

// The directory of the Public rooms of one kind and mode.

package room

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// A directory that is in use reads its listings again after reloadAfter, which repairs lost reports.
	// A large one waits reloadPerRoom for each room, so that it reads at most 20 rows a second on average.
	reloadAfter   = 30 * time.Second
	reloadPerRoom = 50 * time.Millisecond
	reloadTimeout = 30 * time.Second
	reloadPage    = 1000
	// strayAfter is how long a listing can be overdue before the directory doubts that its room exists.
	strayAfter = 5 * time.Minute
	maxListed  = 100
)

// A Listing describes a Public room.
type Listing struct {
	// Key is the room's key, for Player.JoinRoom and Player.Spectate.
	Key string `troupe:"1"`
	// Label is the text of Room.SetLabel.
	Label      string `troupe:"2"`
	Players    int32  `troupe:"3"`
	MaxPlayers int32  `troupe:"4"`
}

// List returns up to 100 Public rooms of a kind and mode. Rooms with a free seat are first, and among them the fullest.
// from is a node or an actor. List activates no room.
func List(ctx context.Context, from troupe.Caller, kind, mode string) ([]Listing, error) {
	svc, err := serviceOf(from)
	if err != nil {
		return nil, err
	}
	directory, err := svc.directoryOf(kind, mode)
	if err != nil {
		return nil, svc.reportConfig(svc.monitor.node.Logger(), err)
	}
	reply, err := call[listReply](ctx, from, directory, listRequest{})
	return reply.Rooms, err
}

func directoryKey(kind, mode string) string { return kind + ":" + mode }

func (s *service) directoryOf(kind, mode string) (troupe.Ref, error) {
	switch {
	case !s.cfg.PublicRooms:
		return troupe.Ref{}, errNoPublicRooms
	case mode != "" && !isKey(mode):
		return troupe.Ref{}, fmt.Errorf("%w: the mode of a public room has at most %d bytes of UTF-8, without control characters",
			troupe.ErrBadArguments, maxNameBytes)
	}
	return troupe.Name(directoryKind, directoryKey(kind, mode)), s.checkMode(kind, mode)
}

// storedListing is the third document of a room. It is zero unless the room is Public and running. It
// has its own table, so that games without public rooms need no change of their database.
type storedListing struct {
	Directory                 string `orm:"index"`
	Label                     string
	Players, Free, MaxPlayers int
	Due                       time.Time // of the record
	// Avoided makes the directory prefer other rooms.
	Avoided bool `json:",omitzero" orm:"omitzero"`
}

// roomRequest asks a directory for a room.
type roomRequest struct {
	Kind    string
	Seats   int
	Tried   []string `json:",omitzero"` // keys
	MayOpen bool     `json:",omitzero"`
	OnlyNew bool     `json:",omitzero"`
	// PrefersNewest asks for the room that the directory has opened last, in which players gather whom fuller rooms refuse.
	PrefersNewest bool `json:",omitzero"`
	// Skipped is the key in Tried that the player avoids by Player.SkipLastRoom. That room has not refused.
	Skipped string `json:",omitzero"`
	// Lines is the result of Config.Places on the player's node. The directory's node may not know the place yet.
	Lines int `json:",omitzero"`
}

// directory sends players to rooms. It stores nothing, has no timer, and only advises: a room decides about its seats.
type directory struct {
	troupe.Actor
	index      roomIndex
	newest     string    // the key of the room that pick has opened last
	maxPlayers int       // of a new room, or 0 if that is not known yet
	loaded     time.Time // when the last load has begun
}

// RoomMessage receives the messages of players and rooms.
func (d *directory) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	op := operationOf(data)
	if op == opReport {
		return note(data, d.update)
	}
	err = d.refresh(ctx)
	if err != nil {
		return nil, err
	}
	d.index.expireArrivals()
	switch op {
	case opList:
		return json.Marshal(listReply{Rooms: d.index.list()})
	case opPick:
		return serve(ctx, data, d.pick)
	default:
		return nil, unknownOperation(data)
	}
}

func (d *directory) update(m listingReport) {
	if m.Listing != nil {
		d.index.update(m.From.Name, *m.Listing, m.Code, m.Players)
	}
}

// pick counts the players at once, also for a room that has not opened yet. Simultaneous players
// therefore fill one room after the other.
func (d *directory) pick(ctx context.Context, m pickRequest) (pickReply, error) {
	svc, err := serviceOf(d)
	if err != nil {
		return pickReply{}, err
	}
	wanted := m.Wanted
	mode := strings.TrimPrefix(d.Key(), directoryKey(wanted.Kind, ""))
	lines := max(wanted.Lines, svc.linesOf(wanted.Kind, mode))
	wanted.OnlyNew = wanted.OnlyNew && lines == 0
	suits := func(room *indexedRoom) bool {
		if lines > 0 && room.code != "" { // the join would open an ordinary room
			return false
		}
		return room.suits(wanted) && !svc.documents().OnFailedShard(troupe.Name(wanted.Kind, room.key))
	}
	room := d.index.rooms[d.newest]
	takesNewest := wanted.PrefersNewest && room != nil && suits(room)
	if !takesNewest {
		room = d.index.fullest(wanted.Seats, suits)
	}
	if room == nil {
		if !wanted.MayOpen {
			return pickReply{Refusal: ErrNoRoom}, nil
		}
		if lines > 0 {
			return d.pickLine(ctx, m, mode, lines)
		}
		code, planned := svc.drawRoom(wanted.Kind)
		err := d.learnSize(ctx, planned)
		if err != nil {
			return pickReply{}, err
		}
		if wanted.Seats > d.maxPlayers {
			return pickReply{Refusal: ErrPartyTooLarge}, nil
		}
		room = d.index.update(planned.Name, storedListing{Directory: d.Key(), Free: d.maxPlayers}, code, nil)
		d.newest = planned.Name
	}
	d.index.expect(room, m.From, wanted.Seats)
	return pickReply{From: troupe.Name(wanted.Kind, room.key), Code: room.code}, nil
}

// learnSize asks a new room for Rules.MaxPlayers, which only a room knows. A deploy replaces the directory's instance too.
func (d *directory) learnSize(ctx context.Context, room troupe.Ref) error {
	if d.maxPlayers > 0 {
		return nil
	}
	return d.askSize(ctx, room)
}

func (d *directory) askSize(ctx context.Context, room troupe.Ref) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	reply, err := call[sizeReply](ctx, d, room, sizeRequest{})
	if err == nil && reply.MaxPlayers == 0 {
		return errNoMaxPlayers(room.Kind)
	}
	d.maxPlayers = reply.MaxPlayers
	return err
}

// refresh reads the listings when they are due. Only the first load holds the turn.
func (d *directory) refresh(ctx context.Context) error {
	if time.Since(d.loaded) < max(reloadAfter, reloadPerRoom*time.Duration(len(d.index.rooms))) {
		return nil
	}
	node, key, begun := d.Node(), d.Key(), time.Now()
	load := func(ctx context.Context) (map[string]storedListing, error) { return loadListings(ctx, node, key) }
	if d.loaded.IsZero() {
		stored, err := load(context.WithoutCancel(ctx)) // the next callers wait for it too
		if err == nil {
			d.loaded = begun
			d.index.replace(stored, begun)
		}
		return err
	}
	d.loaded = begun
	return troupe.Go(d, load, func(stored map[string]storedListing, err error) {
		if err != nil {
			d.Logger().Warn("room: list of rooms not reloaded", "error", err)
			return
		}
		d.index.replace(stored, begun)
	})
}

// loadListings returns the listings of a directory by the keys of their rooms.
func loadListings(ctx context.Context, node *troupe.Node, directory string) (map[string]storedListing, error) {
	svc, err := serviceOf(node)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(private.AllowPartial(ctx), reloadTimeout) // the rooms of a failed shard accept no players
	defer cancel()
	stored := map[string]storedListing{}
	var page orm.Page[storedListing]
	for more := true; more; more = page.Next != nil {
		page, err = orm.Find[storedListing](ctx, svc.db, orm.Where("Directory", orm.Eq, directory), orm.Limit(reloadPage), orm.After(page.Next))
		if err != nil {
			return nil, err
		}
		for _, found := range page.Items {
			if time.Since(found.Data.Due) < strayAfter {
				stored[found.Ref.Name] = found.Data
				continue
			}
			// After a rollback of the game, the room may no longer be public. It deletes or renews its listing.
			send(node, found.Ref, wakeRequest{})
		}
	}
	return stored, nil
}
