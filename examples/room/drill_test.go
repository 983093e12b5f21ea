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
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/gate/room"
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
					Within: 8 * time.Second, // after a restart, clients reconnect, and their players send the next heartbeat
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
							if me, _ := players[name].sees(); me.At.Room != "" {
								refs = append(refs, troupe.Name("game", me.At.Room))
							}
						}
						return append(refs, players["ann"].ref, players["eve"].ref, watchdog,
							troupe.Name("troupe.matchmaking.queue", "casual"), troupe.Name("troupe_leaderboard", string(allTime)))
					},
					Check: func(ctx context.Context) (err error) {
						for _, name := range names {
							err = errors.Join(err, w.compare(ctx, players[name]))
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
	p.await("another move", func(_ PlayerData, game GameData) bool { return game.Moves > 0 && game.Moves != before.Moves })
}

// keepPlaying acts on what the page shows, until ctx ends.
func (p *pupil) keepPlaying(ctx context.Context, name string) {
	for ; ctx.Err() == nil; time.Sleep(700 * time.Millisecond) {
		var err error
		switch me, game := p.sees(); {
		case me.At.Searching:
		case !me.At.Playing:
			err = p.Play(ctx)
		case myTurn(me, game):
			err = p.Pick(ctx, game.Moves, bestColour(game))
		}
		if ctx.Err() == nil && internal(err) {
			p.t.Errorf("%s gets an internal error: %v", name, err)
		}
	}
}

// internal reports whether err is anything but a rule of the game or a request to try again.
func internal(err error) bool {
	if status, ok := errors.AsType[*client.StatusError](err); ok {
		return status.User == 0 && status.Code != gate.CodeBusy && status.Code != gate.CodeUnknown
	}
	return err != nil && !errors.Is(err, client.ErrInDoubt) && !errors.Is(err, context.DeadlineExceeded)
}

// compare returns how the page of a player differs from the player, and from its room.
func (w *world) compare(ctx context.Context, p *pupil) error {
	seen, seenGame := p.sees()
	me, err := w.playerState(ctx, p.ref)
	if err != nil {
		return err
	}
	if fmt.Sprint(seen) != fmt.Sprint(me) { // an empty list equals nil
		return fmt.Errorf("%s sees the player %+v, the server has %+v", me.Name, seen, me)
	}
	if me.At.Searching {
		return nil
	}
	game, err := w.gameState(ctx, me.At.Room)
	if err != nil {
		return err
	}
	if seenGame.Room.Deadline.Sub(game.Room.Deadline).Abs() < time.Millisecond {
		game.Room.Deadline = seenGame.Room.Deadline
	}
	if !reflect.DeepEqual(seenGame, game) {
		return fmt.Errorf("%s sees the game %v, the server has %v", me.Name, seenGame, game)
	}
	return nil
}

// countSeats compares the stored rooms with the seats that the pages have shown. It is for players
// who never give up, and for less than keepTime.
func (w *world) countSeats(players map[string]*pupil) error {
	seats, running := map[troupe.Ref][]string{}, map[troupe.Ref]int{}
	for key, r := range w.rooms() {
		for _, m := range r.Members {
			if m.Status == room.Gone {
				return fmt.Errorf("the computer has taken the seat of %v in the room %s", m.Player, key)
			}
			seats[m.Player] = append(seats[m.Player], key)
			if !r.Finished {
				running[m.Player]++
			}
		}
	}
	for name, p := range players {
		p.mu.Lock()
		shown := slices.Sorted(slices.Values(p.rooms))
		p.mu.Unlock()
		slices.Sort(seats[p.ref])
		if running[p.ref] > 1 || !slices.Equal(seats[p.ref], shown) {
			return fmt.Errorf("%s has seats in the rooms %v, of which %d are running, and was shown %v", name, seats[p.ref], running[p.ref], shown)
		}
	}
	return nil
}

// playerState returns the fields of a player that its page shows.
func (w *world) playerState(ctx context.Context, ref troupe.Ref) (PlayerData, error) {
	state, err := stateOf[struct {
		PlayerData
		At struct {
			room.State
			Stored json.RawMessage
		}
	}](ctx, w, ref)
	me := state.PlayerData
	me.At = state.At.State
	return me, err
}

// gameState returns the fields of a game that pages show. The Inspector abbreviates byte slices, so
// the board comes from the database.
func (w *world) gameState(ctx context.Context, key string) (GameData, error) {
	state, err := stateOf[struct {
		GameData
		Board json.RawMessage
	}](ctx, w, troupe.Name("game", key))
	game := state.GameData
	game.Board, game.Idle = stored[GameData](w, "game", "game/@")[key].Board, 0
	return game, err
}

// stateOf reads the field Doc of an actor without activating the actor.
func stateOf[T any](ctx context.Context, w *world, ref troupe.Ref) (state T, err error) {
	for i := range w.Size() {
		if info, err := w.Node(i).Inspect().Actor(ctx, ref); err == nil && info.State == "active" {
			err = json.Unmarshal(info.Documents[0].Data, &state)
			return state, err
		}
	}
	return state, fmt.Errorf("%v is not active", ref)
}
