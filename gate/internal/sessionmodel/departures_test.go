// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// forEachSize runs a test on one node and on three. The player's gate and actor are on node 0.
func forEachSize(t *testing.T, test func(t *testing.T, w *world, phone *device)) {
	for _, nodes := range []int{1, 3} {
		for s := range styles {
			t.Run(fmt.Sprintf("nodes=%d/style=%d", nodes, s), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := startWorld(t, nodes, 1)
					test(t, w, w.login(troupe.ID("player", int64(styles+s)), "phone", 0))
				})
			})
		}
	}
}

// events counts the events of the device's player that match.
func (d *device) events(match func(event) bool) (n int) {
	d.w.ledger.read(d.player, func(h *history) { n = h.count(match) })
	return n
}

func ended(e event) bool { return e.ended }

// looksLikeDeparture has the tests that the manuals and examples of the releases use to remove a player.
func looksLikeDeparture(e event) bool {
	return e.ended || e.Change == gate.Closed || e.known.IsZero()
}

func TestDeployIsNoDeparture(t *testing.T) {
	forEachSize(t, func(t *testing.T, w *world, phone *device) {
		phone.disconnect() // a cluster would move a connected client
		w.deploy(0, 5*time.Second)
		time.Sleep(10 * time.Second)
		phone.reconnect()
		time.Sleep(2 * time.Minute)
		require.Equal(t, 1, phone.Stats().Reloads)
		require.Equal(t, 1, phone.events(event.Interrupted))
		require.Zero(t, phone.events(looksLikeDeparture))
	})
}

func TestDowntimeDoesNotCountAgainstAPlayer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 1, 1)
		phone := w.login(troupe.ID("player", 1), "phone", 0)
		w.deploy(0, 10*time.Minute)
		time.Sleep(2 * time.Minute)
		require.Equal(t, 1, phone.Stats().Reloads)
		require.Zero(t, phone.events(looksLikeDeparture))
	})
}

// The actor is active before its player returns, and may have restored the interrupted session.
func TestActiveActorWaitsForItsPlayer(t *testing.T) {
	forEachSize(t, func(t *testing.T, w *world, phone *device) {
		phone.disconnect()
		w.deploy(0, time.Second)
		w.restartActor(phone.player)
		w.tell(phone.player, 45, time.Second)
		phone.reconnect()
		time.Sleep(2 * time.Minute)
		require.Zero(t, phone.events(looksLikeDeparture))
	})
}

func TestPlayerWhoDoesNotReturnHasLeft(t *testing.T) {
	forEachSize(t, func(t *testing.T, w *world, phone *device) {
		phone.vanish()
		w.deploy(0, time.Second)
		time.Sleep(10 * time.Second)
		for node := range w.Size() { // the list of interrupted sessions moves on
			w.deploy(node, time.Second)
			time.Sleep(3 * time.Second)
		}
		require.Zero(t, phone.events(looksLikeDeparture))
		time.Sleep(70 * time.Second)
		require.Equal(t, 1, phone.events(ended))
		w.deploy(0, time.Second)
		time.Sleep(2 * time.Minute)
		require.Equal(t, 1, phone.events(ended))
	})
}

func TestCrashAfterADeploy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 1, 1)
		phone := w.login(troupe.ID("player", 1), "phone", 0)
		phone.vanish()
		w.deploy(0, time.Second)
		time.Sleep(10 * time.Second)
		w.crash(0, time.Second)
		time.Sleep(70 * time.Second)
		require.Equal(t, 1, phone.events(ended))
		w.crash(0, time.Second)
		time.Sleep(70 * time.Second)
		require.Equal(t, 1, phone.events(ended))
	})
}

func TestDatabaseOutageDuringTheStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 1, 1)
		phone := w.login(troupe.ID("player", 1), "phone", 0)
		phone.vanish()
		down := w.store.down
		down.Store(true)
		time.AfterFunc(4*time.Second, func() { down.Store(false) })
		w.deploy(0, time.Second)
		time.Sleep(70 * time.Second)
		require.Equal(t, 1, phone.events(ended))
	})
}

// The player returns before the new gate has loaded its list.
func TestPlayerWhoReturnsAndLeavesEndsOnce(t *testing.T) {
	forEachSize(t, func(t *testing.T, w *world, phone *device) {
		phone.vanish()
		w.deploy(0, time.Second)
		w.login(phone.player, "tablet", 0).logout()
		time.Sleep(time.Second)
		w.restartActor(phone.player)
		time.Sleep(2 * time.Minute)
		require.Equal(t, 1, phone.events(ended))
	})
}

func TestClosedIsRepeatedUntilTheActorTakesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 1, 1)
		phone := w.login(troupe.ID("player", 1), "phone", 0)
		phone.vanish()
		w.ledger.record(phone.player, "events fail", func(h *history, _ tick) { h.failedCloses = 6 })
		w.deploy(0, time.Second)
		time.Sleep(70 * time.Minute)
		require.Equal(t, 1, phone.events(ended))
	})
}

// A room that has restarted sends Skipped, which can be the first event of the player's new instance.
func TestFirstEventOfAnInstanceIsNoDeparture(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		for _, change := range []gate.Change{gate.Skipped, gate.Missed, gate.Settled} {
			w.restartActor(player)
			e := gate.SessionEvent{Change: change, Session: phone.session(), Identity: gate.Identity{Player: player}}
			require.NoError(t, w.call(2, player, gate.SessionMethod, nil, e))
			w.tell(player, 1, time.Second)
		}
		time.Sleep(time.Minute)
		phone.requireAll(3)
		require.Zero(t, phone.events(looksLikeDeparture))
	})
}

func TestFailedLoginIsNoDeparture(t *testing.T) {
	forEachSize(t, func(t *testing.T, w *world, phone *device) {
		w.ledger.record(phone.player, "logins fail", func(h *history, _ tick) { h.failedLogins = 30 })
		phone.disconnect()
		w.deploy(0, time.Second)
		phone.reconnect()
		time.Sleep(4 * time.Minute)
		require.Equal(t, 31, phone.events(event.Interrupted))
		require.Equal(t, 2, phone.events(func(e event) bool { return e.Change == gate.Opened }))
		require.Zero(t, phone.events(looksLikeDeparture))
	})
}

// A gate of an earlier release sends Closed when it stops, and keeps no list.
func TestShutdownOfAnOlderGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 1, 1)
		phone := &device{w: w, player: troupe.ID("player", 1)}
		e := gate.SessionEvent{Change: gate.Closed, Reason: "shutdown", Session: gate.SessionRef{Gate: "old", ID: 1}}
		e.Identity.Player = phone.player
		require.NoError(t, w.call(0, phone.player, gate.SessionMethod, nil, e))
		time.Sleep(time.Minute)
		require.Zero(t, phone.events(ended))
		time.Sleep(time.Minute)
		require.Equal(t, 1, phone.events(ended))
	})
}

func TestRestartOfTheWholeCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLedger()
		c := gatetest.Start(t, troupetest.Config{Disk: true, Store: ormtest.NewMemory(), Server: func(int) server.Config { return assembly(l) }})
		w := &world{Servers: c, t: t, ledger: l}
		var returning, vanished []*device
		for i := range 6 {
			returning = append(returning, w.login(playerRef(i), "phone", i%2))
			vanished = append(vanished, w.login(playerRef(6+i), "phone", i%2))
			vanished[i].vanish()
		}
		c.RestartAll()
		time.Sleep(70 * time.Second)
		for i := range 6 {
			require.Zero(t, returning[i].events(ended))
			require.Equal(t, 1, vanished[i].events(ended))
		}
	})
}
