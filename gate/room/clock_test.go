// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

// spread opens a room on five nodes, each with one role. Its second player never connects.
func (w *world) spread(kind, mode string) (ann *bot, nodes map[string]int) {
	time.Sleep(2 * time.Second)
	watchdog := w.nodeOf(troupe.ID("troupe.room.watchdog", 0))
	others := slices.Delete([]int{0, 1, 2, 3, 4}, watchdog, watchdog+1)
	nodes = map[string]int{"watchdog": watchdog, "bystander": others[0], "room": others[1], "player": others[2], "gate": others[3]}
	ref := w.placedOn(nodes["room"], func(i int64) troupe.Ref { return troupe.Name(kind, fmt.Sprint(i)) })
	ann = w.connectAt(w.placedOn(nodes["player"], playerRef).ID, nodes["gate"])
	require.NoError(w.t, w.open(kind, ref.Name, mode, ann.id, 999))
	return ann, nodes
}

// delayOf returns how long after a deadline the client sees the first timeout of its table.
func (w *world) delayOf(b *bot, deadline time.Time) time.Duration {
	for b.seesTable().Turn == 0 {
		require.Less(w.t, time.Since(deadline), 5*time.Minute, "the timeout")
		time.Sleep(100 * time.Millisecond)
	}
	return time.Since(deadline)
}

func TestClockStopsOnlyForNodesOfItsRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	faults := map[string]func(*gatetest.Cluster, int){"stop": (*gatetest.Cluster).Stop, "crash": (*gatetest.Cluster).Crash, "partition": (*gatetest.Cluster).Isolate}
	for _, role := range []string{"watchdog", "bystander", "room", "player", "gate"} {
		for name, fault := range faults {
			if !testlevel.IsLong() && (name != "crash" || role == "gate") {
				continue
			}
			t.Run(name+" of "+role, func(t *testing.T) {
				inWorld(t, 5, func(t *testing.T, w *world) {
					ann, nodes := w.spread("table", cards.Blitz)
					deadline := time.Now().Add(cards.BlitzMoveTime)
					time.Sleep(cards.BlitzMoveTime - 2*time.Second) // the cluster reports a failure only after the deadline
					fault(w.Cluster, nodes[role])
					healing := time.AfterFunc(10*time.Second, w.Heal)
					defer healing.Stop()
					delay := w.delayOf(ann, deadline)
					w.Heal()
					switch {
					case name == "stop" || role == "watchdog" || role == "bystander":
						assert.Less(t, delay.Abs(), 300*time.Millisecond)
						assert.WithinDuration(t, deadline.Add(cards.BlitzMoveTime), ann.seesTable().Room.Deadline, 300*time.Millisecond)
						time.Sleep(cards.BlitzMoveTime + 300*time.Millisecond)
						assert.Zero(t, ann.seesTable().Turn, "the next move is not longer either")
					case name == "crash" && role == "gate": // the client logs in again at once
						assert.Less(t, delay, 10*time.Second)
					default:
						assert.Greater(t, delay, troupe.DefaultTTL)
						assert.Less(t, delay, 25*time.Second)
					}
				})
			})
		}
	}
}

func TestRestartAddsOnlyTheLostTime(t *testing.T) {
	for name, c := range map[string]struct {
		fault        func(modelservers.Servers, int)
		away, excess time.Duration
	}{
		"deploy":                   {fault: modelservers.Servers.Stop, excess: 500 * time.Millisecond},
		"deploy with a late login": {fault: modelservers.Servers.Stop, away: 25 * time.Second, excess: 500 * time.Millisecond},
		"crash":                    {fault: modelservers.Servers.Crash, excess: 6 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &world{t: t}
				s := modelservers.Start(t, modelservers.Config{Nodes: 1, Store: ormtest.NewMemory(), Server: func() server.Config { return assembly(0) }})
				login := func() *bot {
					return w.newBot(1, func(cfg client.Config) *client.Client {
						cfg.Login, cfg.Dial = s.Login(gate.Claims{Player: playerRef(1)}), s.Connect
						session, err := client.Dial(t.Context(), cfg)
						require.NoError(t, err)
						t.Cleanup(func() { _ = session.Close() })
						return session
					})
				}
				ann := login()
				require.NoError(t, room.Open(t.Context(), s.Node(0), troupe.Name("table", "first"), cards.Blitz, playerRef(1), playerRef(2)))
				const left = 12 * time.Second
				time.Sleep(cards.BlitzMoveTime - left)
				c.fault(s, 0)
				_ = ann.session.Close() // its goodbye cannot be delivered
				time.Sleep(time.Second)
				s.Restart(0)
				time.Sleep(c.away)
				ann = login()
				deadline := time.Now().Add(left)
				time.Sleep(5 * time.Second)
				assert.WithinDuration(t, deadline, ann.seesTable().Room.Deadline, c.excess)

				require.NoError(t, ann.session.Close()) // this absence is the player's own
				time.Sleep(5 * time.Second)
				delay := w.delayOf(login(), deadline)
				assert.Greater(t, delay, -100*time.Millisecond)
				assert.Less(t, delay, c.excess)
			})
		})
	}
}

func TestDatabaseOutageAddsItsLengthToTimeout(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("table", cards.Blitz, 1, 2)[0]
		deadline := ann.seesTable().Room.Deadline
		time.Sleep(28 * time.Second)
		w.down.Store(true)
		time.Sleep(20 * time.Second)
		w.down.Store(false)
		assert.InDelta(t, 27, w.delayOf(ann, deadline).Seconds(), 7)
	})
}

func TestDeployDoesNotExtendGraceOfPlayerWhoHasQuit(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 5, func(t *testing.T, w *world) {
		ann, _ := w.spread("race", "")
		graceEnd := time.Now().Add(time.Minute)
		for _, node := range []int{3, 4, 3, 4} {
			time.Sleep(10 * time.Second)
			w.Stop(node)
			w.Restart(node)
		}
		time.Sleep(time.Until(graceEnd) + 8*time.Second)
		assert.Equal(t, room.Gone, ann.status(1))
	})
}

func TestRoomCorrectsTimesOfClockThatWasAhead(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		w.ahead.Store(true)
		require.NoError(t, w.open("table", "first", cards.Blitz, 1, 2))
		time.Sleep(7 * time.Second)
		require.Zero(t, w.Node(0).Active("table"))
		require.Contains(t, w.store.Documents("troupe_room")["table/@first"], `"TimeoutSet":"2001`)
		w.ahead.Store(false)
		assert.Less(t, w.delayOf(w.connect(1), time.Now().Add(cards.BlitzMoveTime)).Abs(), 2*time.Second)
	})
}

func TestBacklogOfDueRoomsIsWorkedOff(t *testing.T) {
	testlevel.Long(t, "opens thousands of rooms")
	inWorld(t, 1, func(t *testing.T, w *world) {
		const rooms = 2100
		for i := range int64(rooms) {
			require.NoError(t, w.open("table", fmt.Sprint(i), cards.Blitz, 2*i+1, 2*i+2))
		}
		time.Sleep(cards.BlitzMoveTime + 4*time.Second)
		assert.Equal(t, rooms, strings.Count(fmt.Sprint(w.store.Documents("cards")), `"Turn":1`))
	})
}

func TestTimeoutWaitsForBrokenLink(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, role := range []string{"player", "room"} {
		t.Run("from the gate to the "+role, func(t *testing.T) {
			inWorld(t, 5, func(t *testing.T, w *world) {
				ann, nodes := w.spread("table", cards.Blitz)
				time.Sleep(cards.BlitzMoveTime - time.Second)
				w.Network().CutBoth(w.Name(nodes["gate"]), w.Name(nodes[role]))
				time.Sleep(3 * time.Second)
				w.Heal()
				assert.InDelta(t, 1.5, w.delayOf(ann, time.Now()).Seconds(), 1.3)
			})
		})
	}
}

func TestShortTimeoutRunsWithoutTheWatchdog(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 5, func(t *testing.T, w *world) {
		ann, nodes := w.spread("table", cards.Reflex)
		time.Sleep(25 * time.Second)
		w.Isolate(nodes["watchdog"])
		defer w.Heal()
		_, err := ann.table.Lay(t.Context(), ann.seesTable().Hands[ann.id].Cards[0])
		require.NoError(t, err)
		time.Sleep(cards.ReflexMoveTime + 300*time.Millisecond)
		assert.Contains(t, ann.seesTable().Tricks, int32(1), "the timeout has completed the first trick")
	})
}

// The watchdog has saved only its first check here. Its successor therefore reports an outage
// that has begun before the other nodes had started.
func TestCrashOfWatchdogIsNoOutageOnNewNodes(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 5, func(t *testing.T, w *world) {
		ann, nodes := w.spread("table", cards.Blitz)
		deadline := time.Now().Add(cards.BlitzMoveTime)
		time.Sleep(1100 * time.Millisecond) // virtual; the room's node asks the watchdog within a second
		w.Crash(nodes["watchdog"])
		assert.Less(t, w.delayOf(ann, deadline).Abs(), 300*time.Millisecond)
	})
}

func TestStandaloneMatchWaitsForItsDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: ormtest.NewMemory()}
		w.store.Before = w.beforeSave
		s := modelservers.Start(t, modelservers.Config{Nodes: 1, Store: w.store, Server: func() server.Config { return assembly(0) }})
		defer w.down.Store(false)
		var players []*bot
		for id := range int64(2) {
			players = append(players, w.newBot(id+1, func(cfg client.Config) *client.Client {
				cfg.Login, cfg.Dial = s.Login(gate.Claims{Player: playerRef(id + 1)}), s.Connect
				session, err := client.Dial(t.Context(), cfg)
				require.NoError(t, err)
				t.Cleanup(func() { _ = session.Close() })
				return session
			}))
		}
		require.NoError(t, room.Open(t.Context(), s.Node(0), troupe.Name("race", "first"), "", playerRef(1)))
		require.NoError(t, room.Open(t.Context(), s.Node(0), troupe.Name("table", "first"), cards.Blitz, playerRef(2), playerRef(3)))
		time.Sleep(time.Second)
		w.down.Store(true)
		time.Sleep(10 * time.Second)
		before := players[0].seesRace().Ticks
		time.Sleep(time.Second)
		assert.Equal(t, before, players[0].seesRace().Ticks)
		assert.True(t, players[0].me().At.Paused)
		time.Sleep(cards.BlitzMoveTime)
		w.down.Store(false)
		require.Eventually(t, func() bool { return players[0].seesRace().Ticks > before && !players[0].me().At.Paused }, time.Minute, 100*time.Millisecond)
		assert.Zero(t, players[1].seesTable().Turn, "the timeout has waited")
	})
}
