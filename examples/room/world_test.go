// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/examples/room/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// watchdog is the actor of package room that activates overdue rooms.
var watchdog = troupe.ID("troupe.room.watchdog", 0)

// world is a cluster with a gate on each node, in virtual time.
type world struct {
	*gatetest.Cluster
	t       *testing.T
	store   *ormtest.Memory
	devices map[string]*client.Account // by the player's first name
	link    *gatetest.Link             // of the next players; nil: a direct pipe
}

// startWorld runs the assembly of main on each node.
func startWorld(t *testing.T, cfg troupetest.Config) *world {
	store := ormtest.NewMemory()
	cfg.Store, cfg.Server = store, func(int) server.Config { return assembly() }
	return &world{t: t, store: store, devices: map[string]*client.Account{}, Cluster: gatetest.Start(t, cfg)}
}

func run3(t *testing.T, fn func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) { fn(t, startWorld(t, troupetest.Config{Disk: true})) })
}

func run5(t *testing.T, fn func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) { fn(t, startWorld(t, troupetest.Config{Nodes: 5, Voters: 5})) })
}

// dial opens a page. The first page of a name creates a guest with that name.
func (w *world) dial(name string) *pupil {
	device, known := w.devices[name]
	if !known {
		device = &client.Account{HTTP: w.HTTPClient()}
		w.devices[name] = device
	}
	dial := w.Dial
	if w.link != nil {
		dial = w.link.Dial
	}
	p := &pupil{t: w.t}
	p.use(dial(troupe.Ref{}, client.Config{Login: device.Login, OnPush: p.push, BackoffMax: time.Second}))
	var info struct {
		Account struct {
			ID         int64
			Characters []struct{ Player int64 }
		}
	}
	require.NoError(w.t, device.Do(w.t.Context(), "info", client.AccountRequest{}, &info))
	p.account, p.ref = info.Account.ID, troupe.ID("player", info.Account.Characters[0].Player)
	if !known {
		require.NoError(w.t, p.Rename(w.t.Context(), name))
	}
	return p
}

// party gathers new players by an invitation code.
func (w *world) party(names ...string) []*pupil {
	friends := []*pupil{w.dial(names[0])}
	code, err := friends[0].CreateParty(w.t.Context())
	require.NoError(w.t, err)
	for _, name := range names[1:] {
		p := w.dial(name)
		require.NoError(w.t, p.JoinParty(w.t.Context(), code))
		friends = append(friends, p)
	}
	return friends
}

// begin seats friends in a game, in the given order.
func (w *world) begin(friends ...*pupil) {
	require.NoError(w.t, friends[0].PlayWithFriends(w.t.Context()))
	for _, p := range friends {
		p.await("the game", func(me PlayerData, game GameData) bool { return me.At.Playing && seated(me, game) })
	}
}

// kill crashes the node that hosts an actor. A cluster of five survives two crashes.
func (w *world) kill(ref troupe.Ref) {
	for range 300 {
		for i := range w.Size() {
			if w.Node(i) == nil {
				continue
			}
			if info, err := w.Node(i).Inspect().Status(w.t.Context(), ref); err == nil && info.State == "active" {
				w.Crash(i)
				return
			}
		}
		time.Sleep(100 * time.Millisecond) // the actor is moving to another node
	}
	w.t.Fatalf("%v is not active", ref)
}

// erase deletes a player's account without a grace period.
func (w *world) erase(p *pupil) {
	accounts, ok := server.Shared[*account.Accounts](w.Server(0))
	require.True(w.t, ok)
	require.NoError(w.t, accounts.Delete(w.t.Context(), p.account, 0))
}

// stored returns the documents of a table whose keys have a prefix, by the rest of their keys.
func stored[T any](w *world, table, prefix string) map[string]T {
	all := map[string]T{}
	for key, text := range w.store.Documents(table) {
		rest, found := strings.CutPrefix(key, prefix)
		if !found {
			continue
		}
		var doc T
		if err := json.Unmarshal([]byte(text), &doc); err != nil {
			w.t.Errorf("%s: %v", key, err)
		}
		all[rest] = doc
	}
	return all
}

// record has the fields of package room's own document that the tests read.
type record struct {
	Members []struct {
		Player troupe.Ref
		Status room.Status
	}
	Finished bool
}

// rooms returns the stored rooms by key.
func (w *world) rooms() map[string]record { return stored[record](w, "troupe_room", "game/@") }

// pupil is a player with a page, who makes the best move on request.
type pupil struct {
	bots.PlayerClient
	bots.GameClient
	session *client.Client
	t       *testing.T
	account int64
	ref     troupe.Ref

	mu      sync.Mutex
	me      live.Mirror[PlayerData]
	game    live.Mirror[GameData]
	rooms   []string      // the rooms in which the page has shown a seat
	moved   time.Time     // when the last move was seen
	longest time.Duration // between two moves
}

func (p *pupil) use(session *client.Client) {
	p.session, p.PlayerClient, p.GameClient = session, bots.NewPlayerClient(session), bots.NewGameClient(session)
}

func (p *pupil) push(e client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	moves := p.game.State.Moves
	for _, take := range []func(int32, []byte) (bool, error){p.me.Take, p.game.Take} {
		if _, err := take(e.Event, e.Data); err != nil {
			p.t.Errorf("push %x: %v", e.Data, err)
		}
	}
	if key := p.me.State.At.Room; key != "" && !slices.Contains(p.rooms, key) {
		p.rooms = append(p.rooms, key)
	}
	if p.game.State.Moves != moves {
		if moves > 0 {
			p.longest = max(p.longest, time.Since(p.moved))
		}
		p.moved = time.Now()
	}
}

// sees returns a copy of what the player's page shows.
func (p *pupil) sees() (PlayerData, GameData) {
	p.mu.Lock()
	defer p.mu.Unlock()
	me, game := p.me.State, p.game.State
	me.At.Party.Members = slices.Clone(me.At.Party.Members)
	game.Room.Members, game.Sides = slices.Clone(game.Room.Members), slices.Clone(game.Sides)
	game.Board = Board{slices.Clone(game.Board.Colours), slices.Clone(game.Board.Owners)}
	return me, game
}

// await waits until the page shows the expected state.
func (p *pupil) await(what string, ok func(PlayerData, GameData) bool) {
	p.t.Helper()
	for begun := time.Now(); !ok(p.sees()); time.Sleep(100 * time.Millisecond) {
		if me, game := p.sees(); time.Since(begun) > 10*time.Minute {
			p.t.Fatalf("%s does not see %s: %+v %+v", me.Name, what, me, game)
		}
	}
}

func seated(me PlayerData, game GameData) bool {
	return me.At.Room != "" && me.At.Room == game.Room.Key
}

func myTurn(me PlayerData, game GameData) bool {
	return seated(me, game) && !game.Room.Over && game.Turn == me.At.Seat
}

func bestColour(game GameData) int32 { return int32(game.Board.best(int(game.Turn), len(game.Sides))) }

func names(game GameData) (all []string) {
	for _, m := range game.Room.Members {
		all = append(all, m.Name)
	}
	return all
}

// moves plays until n moves were made, or the game is over.
func (p *pupil) moves(n int32) {
	p.await("moves", func(me PlayerData, game GameData) bool {
		if myTurn(me, game) && game.Moves < n {
			_ = p.Pick(p.t.Context(), game.Moves, bestColour(game)) // fails while a node is replaced; the page shows whether the move was made
		}
		return game.Room.Over || game.Moves >= n
	})
}

// finish lets players play until they have their results.
func finish(players ...*pupil) {
	var play sync.WaitGroup
	for _, p := range players {
		play.Go(func() {
			p.moves(1000)
			p.await("the result", func(me PlayerData, _ GameData) bool { return !me.At.Playing })
		})
	}
	play.Wait()
}

// requireRefusal checks that a client has received a UserError.
func requireRefusal(t *testing.T, want *troupe.UserError, err error) {
	t.Helper()
	var status *client.StatusError
	require.ErrorAs(t, err, &status)
	require.Equal(t, want.Code, status.User, "got %v, want %v", err, want)
}
