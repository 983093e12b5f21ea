// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/troupetest"
)

var seeds = flag.Uint64("seeds", 1, "number of seeds for TestDrill")

// TestDrill: five players play game after game during the operations drill. After each operation,
// every page shows the state of the server, no player gets an internal error, and the rooms have
// exactly the seats that the players were given.
func TestDrill(t *testing.T) {
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startWorld(t, troupetest.Config{Seed: seed, Disk: true})
				players := map[string]*pupil{}
				names := []string{"ann", "bob", "cid", "dee", "eve"} // one more than a room seats
				for i, name := range names {
					if i == 3 { // the last two play on a lossy network, with lanes
						w.link = w.Link(gatetest.LinkConfig{RoundTrip: 80 * time.Millisecond, Loss: 0.05, Lane: true, Seed: seed})
					}
					players[name] = w.dial(name)
				}
				troupetest.Drill{
					Seed: seed, Rounds: 2,
					Within: 8 * time.Second, // after a restart, clients reconnect and rooms invite their players again
					Workload: func(ctx context.Context) error {
						var all sync.WaitGroup
						for name, p := range players {
							all.Go(func() { p.keepPlaying(ctx, name) })
						}
						all.Wait()
						return nil
					},
					Actors: func() (refs []troupe.Ref) {
						for _, name := range names {
							if me, _ := players[name].sees(); me.Room != "" {
								refs = append(refs, troupe.Name("room", me.Room))
							}
						}
						return append(refs, troupe.Name("player", "ann"), troupe.Name("player", "eve"), WatchdogOf(w.Node(0)).Ref(),
							troupe.Name("troupe.matchmaking.queue", "casual"), troupe.Name("troupe_leaderboard", string(allTime)))
					},
					Check: func(ctx context.Context) (err error) {
						for _, name := range names {
							err = errors.Join(err, w.compare(ctx, name, players[name]))
						}
						return errors.Join(err, w.countSeats(players))
					},
				}.Run(t, w)
				if players["dee"].session.Link().Lane == lane.None && players["eve"].session.Link().Lane == lane.None {
					t.Error("no lane works after the drill")
				}
				// A turn may be waiting for its timeout, so the last move is awaited.
				players["ann"].playUntilMove("ann")
			})
		})
	}
}

// playUntilMove plays until the page shows one more move.
func (p *pupil) playUntilMove(name string) {
	ctx, cancel := context.WithCancel(p.t.Context())
	var play sync.WaitGroup
	defer play.Wait()
	defer cancel()
	_, before := p.sees()
	play.Go(func() { p.keepPlaying(ctx, name) })
	p.await("another move", func(_ PlayerData, room RoomData) bool { return room.Moves > 0 && room.Moves != before.Moves })
}

// keepPlaying acts on what the page shows, until ctx ends.
func (p *pupil) keepPlaying(ctx context.Context, name string) {
	for ; ctx.Err() == nil; time.Sleep(700 * time.Millisecond) {
		var err error
		switch me, room := p.sees(); {
		case me.Waiting:
		case me.Room == "" || room.Over:
			err = p.Play(ctx, name)
		case len(room.Seats) > 0 && room.Turn == me.Seat:
			err = p.Pick(ctx, room.Moves, int32(room.Board.best(int(me.Seat), len(room.Seats))))
		}
		if ctx.Err() == nil && internal(err) {
			p.t.Errorf("%s gets an internal error: %v", name, err)
		}
	}
}

// internal reports whether err is anything but a rule of the game or a request to try again.
func internal(err error) bool {
	var status *client.StatusError
	if errors.As(err, &status) {
		return status.User == 0 && status.Code != gate.CodeBusy && status.Code != gate.CodeUnknown
	}
	return err != nil && !errors.Is(err, client.ErrInDoubt) && !errors.Is(err, context.DeadlineExceeded)
}

// compare returns how the page of a player differs from the player, and from its room.
func (w *world) compare(ctx context.Context, name string, p *pupil) error {
	seen, seenRoom := p.sees()
	me, err := stateOf[PlayerData](ctx, w, troupe.Name("player", name))
	if err != nil {
		return err
	}
	me.Paid, me.Search, me.Ranked = nil, matchmaking.State{}, false
	if !reflect.DeepEqual(seen, me) {
		return fmt.Errorf("%s sees the player %+v, the server has %+v", name, seen, me)
	}
	if me.Waiting {
		return nil
	}
	room, err := w.roomState(ctx, me.Room)
	if err == nil && !reflect.DeepEqual(seenRoom, room) {
		return fmt.Errorf("%s sees the room %v, the server has %v", name, seenRoom, room)
	}
	return err
}

// rooms returns the stored rooms by name.
func (w *world) rooms() map[string]RoomData {
	rooms := map[string]RoomData{}
	for key, text := range w.store.Documents("room") {
		var room RoomData
		if err := json.Unmarshal([]byte(text), &room); err != nil {
			w.t.Errorf("%s: %v", key, err)
		}
		rooms[strings.TrimPrefix(key, "room/@")] = room
	}
	return rooms
}

// countSeats compares the stored rooms with the seats that the pages have shown. It is for players
// who never give up, and for less than keepTime.
func (w *world) countSeats(players map[string]*pupil) error {
	seats, running := map[string][]string{}, map[string]int{}
	for name, room := range w.rooms() {
		humans := slices.DeleteFunc(slices.Clone(room.Guests), func(g Guest) bool { return g.Player == "" })
		if len(humans) == 0 || len(room.Guests) != max(len(humans), 2) {
			return fmt.Errorf("the computer has taken a player's seat in the room %s: %v", name, room.Guests)
		}
		for _, g := range humans {
			seats[g.Player] = append(seats[g.Player], name)
			if !room.Over {
				running[g.Player]++
			}
		}
	}
	for name, p := range players {
		p.mu.Lock()
		shown := slices.Sorted(slices.Values(p.rooms))
		p.mu.Unlock()
		slices.Sort(seats[name])
		if running[name] > 1 || !slices.Equal(seats[name], shown) {
			return fmt.Errorf("%s has seats in the rooms %v, of which %d are running, and was shown %v", name, seats[name], running[name], shown)
		}
	}
	return nil
}

// roomState returns the fields of a room that pages show. The Inspector abbreviates byte slices, so
// the board comes from the database, where each move saves it.
func (w *world) roomState(ctx context.Context, name string) (RoomData, error) {
	ref := troupe.Name("room", name)
	room, err := stateOf[struct {
		RoomData
		Board json.RawMessage
	}](ctx, w, ref)
	if err != nil {
		return RoomData{}, err
	}
	var saved RoomData
	err = json.Unmarshal([]byte(w.store.Documents("room")["room/@"+name]), &saved)
	return RoomData{Board: saved.Board, Seats: room.Seats, Turn: room.Turn, Moves: room.Moves, Over: room.Over, Left: room.Left}, err
}

// stateOf reads the document of an actor without activating the actor.
func stateOf[T any](ctx context.Context, w *world, ref troupe.Ref) (state T, err error) {
	for i := range w.Size() {
		if info, err := w.Node(i).Inspect().Actor(ctx, ref); err == nil && info.State == "active" {
			err = json.Unmarshal(info.Documents[0].Data, &state)
			return state, err
		}
	}
	return state, fmt.Errorf("%v is not active", ref)
}
