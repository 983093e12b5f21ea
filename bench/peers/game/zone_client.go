// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"sync"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/bench/peers/game/zone"
	"github.com/troupe-go/troupe/bench/peers/game/zone/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
)

// A traveler is a client of package zone. Its methods may be called concurrently.
type traveler struct {
	zone    bots.ZoneClient
	changed chan struct{}
	// watches makes the client decode the heroes. A crowd of such clients would take the CPU from the server.
	watches bool

	mu     sync.Mutex
	own    live.Mirror[bots.PlayerDataState]
	data   live.Mirror[bots.DataState]
	heroes live.SpaceMirror[bots.HeroState]
	seen   sight
}

// A sight is what a client has received.
type sight struct {
	stay     int32 // counts the seats that the player has taken
	playing  bool
	room, in string // the key of the room, and the map of the last state
	updates  int    // of the heroes
}

// enterZone connects new guests, and puts their heroes into the town. Only the first client watches.
func enterZone(ctx context.Context, w *world, players int) ([]*traveler, error) {
	all := make([]*traveler, players)
	calls := make([]bots.PlayerClient, players)
	err := forEach(ctx, players, 32, func(ctx context.Context, i int) error {
		m, t := newMember(w.site), &traveler{changed: make(chan struct{}, 1), watches: i == 0}
		if err := m.connect(ctx, t.receive); err != nil {
			return err
		}
		t.zone, all[i], calls[i] = bots.NewZoneClient(m.session), t, bots.NewPlayerClient(m.session)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, forEach(ctx, players, players, func(ctx context.Context, i int) error {
		if err := calls[i].Enter(ctx, int64(i+1), town); err != nil {
			return err
		}
		return all[i].awaitArrival(ctx, 1, town)
	})
}

func (t *traveler) receive(push client.Push) {
	t.mu.Lock()
	defer t.mu.Unlock()
	isOwn, err := t.own.Take(push.Event, push.Data)
	compare.Must(err)
	isState, err := t.data.Take(push.Event, push.Data)
	compare.Must(err)
	if t.watches {
		moved, err := t.heroes.Take(push.Event, push.Data)
		compare.Must(err)
		if moved {
			t.seen.updates++
		}
	}
	if !isOwn && !isState {
		return
	}
	at := t.own.State.At
	t.seen.stay, t.seen.playing, t.seen.room, t.seen.in = t.own.State.Stays, at.Playing, at.Room, t.data.State.Map
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

func (t *traveler) sight() sight {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.seen
}

func (t *traveler) heroesAtStart() (count int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for hero := range t.heroes.All() {
		if hero.State.Pos == [2]float32{zone.Start, zone.Start} {
			count++
		}
	}
	return count
}

// travel goes from the town to the forest, or back.
func (t *traveler) travel(ctx context.Context) error {
	if t.sight().in == town {
		return t.travelTo(ctx, forest)
	}
	return t.travelTo(ctx, town)
}

func (t *traveler) travelTo(ctx context.Context, to string) error {
	next := t.sight().stay + 1
	if err := t.zone.Travel(ctx, to); err != nil {
		return err
	}
	return t.awaitArrival(ctx, next, to)
}

// awaitArrival returns when the client has the seat of a stay, and the state of its map.
func (t *traveler) awaitArrival(ctx context.Context, stay int32, in string) error {
	for s := t.sight(); s.stay != stay || !s.playing || s.in != in; s = t.sight() {
		select {
		case <-t.changed:
		case <-ctx.Done():
			return fmt.Errorf("a hero has not arrived in the %s, its client has %+v: %w", in, s, ctx.Err())
		}
	}
	return nil
}
