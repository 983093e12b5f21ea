// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/room/bots"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// world is a cluster of five nodes with a gate each, in virtual time.
type world struct {
	*gatetest.Cluster
	t     *testing.T
	store *ormtest.Memory
	link  *gatetest.Link // of the next players; nil: a direct pipe
}

// startWorld runs the assembly of main on each node.
func startWorld(t *testing.T, cfg troupetest.Config) *world {
	store := ormtest.NewMemory()
	cfg.Store, cfg.Server = store, func(int) server.Config { return assembly("the master's secret") }
	return &world{t: t, store: store, Cluster: gatetest.Start(t, cfg)}
}

func run5(t *testing.T, fn func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, troupetest.Config{Nodes: 5, Voters: 5})
		fn(t, w)
	})
}

// pupil is a player with a page, who makes the best move on request.
type pupil struct {
	bots.PlayerClient
	session *client.Client
	t       *testing.T

	mu      sync.Mutex
	me      live.Mirror[PlayerData]
	room    live.Mirror[RoomData]
	rooms   []string      // the rooms in which the page has shown a seat
	moved   time.Time     // when the last move was seen
	longest time.Duration // between two moves
}

func (w *world) dial(name string) *pupil {
	p := &pupil{t: w.t}
	dial := w.Dial
	if w.link != nil {
		dial = w.link.Dial
	}
	p.session = dial(troupe.Name("player", name), client.Config{OnPush: p.push, BackoffMax: time.Second})
	p.PlayerClient = bots.NewPlayerClient(p.session)
	return p
}

func (p *pupil) push(e client.Push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	moves := p.room.State.Moves
	for _, take := range []func(int32, []byte) (bool, error){p.me.Take, p.room.Take} {
		if _, err := take(e.Event, e.Data); err != nil {
			p.t.Errorf("push %x: %v", e.Data, err)
		}
	}
	if room := p.me.State.Room; room != "" && !slices.Contains(p.rooms, room) {
		p.rooms = append(p.rooms, room)
	}
	if p.room.State.Moves != moves {
		if moves > 0 {
			p.longest = max(p.longest, time.Since(p.moved))
		}
		p.moved = time.Now()
	}
}

// sees returns what the player's page shows.
func (p *pupil) sees() (PlayerData, RoomData) {
	p.mu.Lock()
	defer p.mu.Unlock()
	room := p.room.State
	room.Seats = slices.Clone(room.Seats)
	room.Board = Board{slices.Clone(room.Board.Colours), slices.Clone(room.Board.Owners)}
	return p.me.State, room
}

// await waits until the page shows the expected state.
func (p *pupil) await(what string, ok func(PlayerData, RoomData) bool) {
	p.t.Helper()
	for begun := time.Now(); !ok(p.sees()); time.Sleep(100 * time.Millisecond) {
		if me, room := p.sees(); time.Since(begun) > 10*time.Minute {
			p.t.Fatalf("%s does not see %s: %+v %+v", me.Name, what, me, room)
		}
	}
}

func seated(me PlayerData, room RoomData) bool { return me.Room != "" && len(room.Seats) > 0 }

// moves plays until n moves were made, or the game is over.
func (p *pupil) moves(n int32) {
	p.await("moves", func(me PlayerData, room RoomData) bool {
		if len(room.Seats) > 0 && !room.Over && room.Turn == me.Seat {
			colour := room.Board.best(int(me.Seat), len(room.Seats))
			_ = p.Pick(p.t.Context(), room.Moves, int32(colour)) // fails while a node is replaced; the page shows whether the move was made
		}
		return room.Over || room.Moves >= n
	})
}

// TestNodesDie: one of four players never returns. The room's node crashes, and then the watchdog's. The game
// continues, no turn exceeds its limit, and the points are counted once.
func TestNodesDie(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		var all []*pupil
		for _, name := range []string{"ann", "bob", "cid", "dee"} {
			p := w.dial(name)
			require.NoError(t, p.Play(t.Context(), name))
			all = append(all, p)
		}
		for _, p := range all {
			p.await("the game", seated)
		}
		require.NoError(t, all[3].session.Close())

		var play sync.WaitGroup
		for _, p := range all[:3] {
			play.Go(func() { p.moves(1000) })
		}
		me, _ := all[0].sees()
		time.Sleep(5 * time.Second)
		w.kill(troupe.Name("room", me.Room))
		time.Sleep(5 * time.Second)
		w.kill(troupe.ID("watchdog", 0))
		play.Wait()
		time.Sleep(5 * time.Second) // the points are paid

		var total int64
		for i, p := range all {
			me, room := p.sees()
			if i == 3 {
				continue
			}
			require.Len(t, room.Seats, 4)
			require.True(t, room.Over)
			require.EqualValues(t, room.Seats[me.Seat].Points, me.Points)
			require.EqualValues(t, 1, me.Games)
			require.Less(t, p.longest, turnTime+10*time.Second)
			total += me.Points

			r, err := p.Ranking(t.Context())
			require.NoError(t, err)
			require.EqualValues(t, 4, r.Players)
			points := []int64{}
			for _, s := range room.Seats {
				points = append(points, int64(s.Points))
			}
			slices.Sort(points)
			require.Equal(t, me.Points, points[4-r.Place])
			if me.Points > 0 {
				require.Equal(t, bots.Standing{Player: me.Name, Name: me.Name, Points: me.Points}, r.Top[r.Place-1])
			}
		}
		require.Positive(t, total)
	})
}

// kill crashes the node that hosts an actor. The cluster survives two crashes.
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

// TestNobodyComesBack: all players disconnect, and the room's node crashes. The game still ends, the points are
// paid, and the room is deleted.
func TestNobodyComesBack(t *testing.T) {
	if testing.Short() {
		t.Skip("a quarter of an hour of five nodes")
	}
	run5(t, func(t *testing.T, w *world) {
		ann, bob := w.dial("ann"), w.dial("bob")
		require.NoError(t, ann.Play(t.Context(), "Ann"))
		require.NoError(t, bob.Play(t.Context(), "Bob"))
		ann.await("the game", seated)
		me, _ := ann.sees()
		require.NoError(t, ann.session.Close())
		require.NoError(t, bob.session.Close())
		w.kill(troupe.Name("room", me.Room))
		time.Sleep(5 * time.Minute)

		var games int32
		for _, text := range w.store.Documents("player") {
			var d PlayerData
			require.NoError(t, json.Unmarshal([]byte(text), &d))
			games += d.Games
		}
		require.EqualValues(t, 2, games)
		require.Len(t, w.store.Documents("room"), 1)
		time.Sleep(keepTime)
		require.Empty(t, w.store.Documents("room"))
	})
}

// TestAlone: a player who waits alone plays against the computer.
func TestAlone(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		ann := w.dial("ann")
		require.ErrorIs(t, refusal(ann.Pick(t.Context(), 0, 1)), ErrNoRoom)
		require.NoError(t, ann.Play(t.Context(), "  Ann \t of  Hill "))
		time.Sleep(waitTime - time.Second)
		me, _ := ann.sees()
		require.Equal(t, PlayerData{Name: "Ann of Hill", Waiting: true}, me)
		ann.await("the game", seated)
		ann.moves(1000)
		_, room := ann.sees()
		require.Len(t, room.Seats, 2)
		require.True(t, room.Over)
	})
}

// TestSleepingPhone: the connection is lost during a turn, and the move arrives too late. It does not count for
// the next turn.
func TestSleepingPhone(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		ann := w.dial("ann")
		require.NoError(t, ann.Play(t.Context(), "Ann"))
		ann.await("the game", seated)
		ann.await("her turn", func(me PlayerData, room RoomData) bool { return room.Turn == me.Seat })
		_, before := ann.sees()
		ann.session.Break()
		time.Sleep(turnTime + 5*time.Second)
		ann.await("her next turn", func(me PlayerData, room RoomData) bool {
			return room.Turn == me.Seat && room.Moves > before.Moves
		})
		_, room := ann.sees()
		free := int32(room.Board.best(int(room.Turn), 2))
		require.ErrorIs(t, refusal(ann.Pick(t.Context(), before.Moves, free)), ErrTurn)
		require.ErrorIs(t, refusal(ann.Pick(t.Context(), room.Moves, 250)), ErrColour)
		require.NoError(t, ann.Pick(t.Context(), room.Moves, free))
	})
}

// TestTwoTabs: the second tab of a player takes over the game, and the first one ends.
func TestTwoTabs(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		first := w.dial("ann")
		require.NoError(t, first.Play(t.Context(), "Ann"))
		first.await("the game", seated)
		second := w.dial("ann")
		second.await("the game", seated)
		<-first.session.Done()
		_, room := second.sees()
		second.moves(room.Moves + 3)
	})
}

// TestGameMaster: only a login with a level may rename others, whose pages show it.
func TestGameMaster(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		ann, bob := w.dial("ann"), w.dial("bob")
		require.ErrorIs(t, refusal(ann.Play(t.Context(), " ")), ErrName)
		require.NoError(t, ann.Play(t.Context(), "rude word"))
		ann.await("the game", seated)
		ann.moves(1000)
		ann.await("her points", func(me PlayerData, _ RoomData) bool { return me.Games == 1 })
		require.Error(t, bob.Rename(t.Context(), "ann", "Ann"))
		me := troupe.Name("player", "bob")
		master := bots.NewPlayerClient(w.Dial(me, client.Config{Login: w.Login(gate.Claims{Player: me, Level: 1})}))
		require.NoError(t, master.Rename(t.Context(), "ann", "Ann"))
		ann.await("her name", func(me PlayerData, _ RoomData) bool { return me.Name == "Ann" })
		entry, err := allTime.Rank(t.Context(), w.Node(0), troupe.Name("player", "ann"), 0)
		require.NoError(t, err)
		require.Equal(t, "Ann", entry.Own.Label)
		for _, nobody := range []string{"zoe", "", "player/ann"} {
			require.Error(t, master.Rename(t.Context(), nobody, "Ann"), nobody)
		}
	})
}

// refusal returns the UserError that a client has received.
func refusal(err error) error {
	var status *client.StatusError
	for _, own := range []*troupe.UserError{ErrName, ErrNoRoom, ErrTurn, ErrColour, matchmaking.ErrMatched} {
		if errors.As(err, &status) && status.User == own.Code {
			return own
		}
	}
	return err
}
