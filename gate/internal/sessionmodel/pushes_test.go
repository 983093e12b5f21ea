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
	"github.com/troupe-go/troupe/gate/internal/modelservers"
)

// forEachStyle runs a test on three nodes for a player of each style, whose actor is on node 2.
func forEachStyle(t *testing.T, test func(t *testing.T, w *world, player troupe.Ref)) {
	for s := range styles {
		t.Run(fmt.Sprint("style=", s), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, player := startWorld(t, 3, 1), troupe.ID("player", int64(styles+s))
				require.NoError(t, w.move(player, 2))
				test(t, w, player)
			})
		})
	}
}

// tell makes the player's actor push n times, with a pause after each push.
func (w *world) tell(player troupe.Ref, n int, pause time.Duration) {
	w.t.Helper()
	for range n {
		require.NoError(w.t, w.call(1, player, "Tell", nil, 1))
		time.Sleep(pause)
	}
}

func (w *world) restartActor(player troupe.Ref) {
	w.t.Helper()
	require.ErrorIs(w.t, w.call(1, player, "Fail", nil), troupe.ErrPanic)
}

// requireAll checks that the device has n pushes, and has reported no loss.
func (d *device) requireAll(n int) {
	d.w.t.Helper()
	d.w.settle()
	pushes, lossy := d.seen()
	require.Equal(d.w.t, n, pushes)
	require.False(d.w.t, lossy)
}

func (d *device) requireLossy() {
	d.w.t.Helper()
	d.w.settle()
	_, lossy := d.seen()
	require.True(d.w.t, lossy)
	require.Zero(d.w.t, d.Stats().Reloads)
}

func TestOfflineClientGetsPushesAfterAMove(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		phone.disconnect()
		w.Stop(2)
		require.NoError(t, w.call(1, player, "Where", nil))
		time.Sleep(3 * time.Second)
		w.tell(player, 10, time.Second)
		phone.reconnect()
		phone.requireAll(10)
	})
}

func TestLoginReplacesASessionThatTheActorDoesNotKnow(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 2)
		w.restartActor(player)
		tablet := w.login(player, "tablet", 1)
		require.NoError(t, w.call(2, troupe.ID("herald", 1), "Announce", nil, player, phone.session()))
		w.restartActor(player)
		w.tell(player, 20, 100*time.Millisecond)
		require.Error(t, phone.Err())
		tablet.requireAll(20)
		phone.requireAll(0)
	})
}

// The older session's gate misses the login, and the actor's next instance finds that session first.
func TestPushesGoToTheNewerOfTwoSessions(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		network := w.Servers.(modelservers.Cluster).Network()
		phone := w.login(player, "phone", 0)
		time.Sleep(time.Second)
		w.restartActor(player)
		network.CutBoth(nameOf(0), nameOf(2))
		tablet := w.login(player, "tablet", 1)
		w.restartActor(player)
		network.HealAll()
		require.NoError(t, w.move(player, 0))
		w.tell(player, 20, 100*time.Millisecond)
		tablet.requireAll(20)
		phone.requireAll(0)
		require.Error(t, phone.Err())
	})
}

func TestOutdatedSessionInTheDocument(t *testing.T) {
	for first := range 3 {
		synctest.Test(t, func(t *testing.T) {
			w, player := startWorld(t, 3, 1), troupe.ID("player", int64(fromDocument))
			require.NoError(t, w.move(player, 2))
			w.login(player, "phone", first)
			time.Sleep(10*time.Second + 300*time.Millisecond) // the first session is saved, the second will not be
			tablet := w.login(player, "tablet", 1)
			w.restartActor(player)
			w.tell(player, 100, 100*time.Millisecond)
			tablet.requireAll(100)
		})
	}
}

func TestBurstOfANewInstance(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		w.restartActor(player)
		require.NoError(t, w.call(1, player, "Tell", nil, 2000))
		phone.requireAll(2000)
	})
}

func TestPanicWhilePushesAreHeld(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		w.restartActor(player)
		require.ErrorIs(t, w.call(1, player, "TellAndFail", nil), troupe.ErrPanic)
		phone.requireLossy()
	})
}

func TestLossBeforeALoginIsNotReported(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		require.ErrorIs(t, w.call(1, player, "TellAndFail", nil), troupe.ErrPanic)
		time.Sleep(20 * time.Millisecond)
		w.login(player, "phone", 0).requireAll(0)
	})
}

func TestCrashWithAPushInTransit(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		require.NoError(t, w.call(2, player, "Tell", nil, 1))
		w.Crash(2)
		phone.requireLossy()
	})
}

func TestPushWhileTheGateIsOutOfTheCluster(t *testing.T) {
	forEachStyle(t, func(_ *testing.T, w *world, player troupe.Ref) {
		phone, c := w.login(player, "phone", 0), w.Servers.(modelservers.Cluster)
		c.Isolate(1) // the gate's node
		time.Sleep(5 * time.Second)
		w.tell(player, 1, 0)
		c.Heal()
		phone.requireLossy()
	})
}

func TestPushIsLostJustBeforeItsNodeStops(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		require.NoError(t, w.call(2, player, "Tell", nil, 1))
		synctest.Wait() // the push is on the connection
		w.Servers.(modelservers.Cluster).Network().Reset(nameOf(2), nameOf(0))
		w.Stop(2)
		phone.requireLossy()
	})
}

func TestPushThroughAGateThatHasStopped(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		w.Stop(0)
		require.NoError(t, w.call(1, troupe.ID("herald", 1), "Announce", nil, player, phone.session()))
		phone.requireLossy()
	})
}

func TestRollingDeployLosesNoPush(t *testing.T) {
	forEachStyle(t, func(_ *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		for i := range 2000 {
			w.background.Go(func() {
				time.Sleep(time.Duration(i) * 10 * time.Millisecond)
				_ = w.call(i, player, "Tell", nil, 1) // a stopping node refuses calls
			})
		}
		for node := range 3 {
			time.Sleep(3 * time.Second)
			w.deploy(node, time.Second)
		}
		w.background.Wait()
		var sent int
		w.ledger.read(player, func(h *history) { sent = len(h.pushes) })
		require.Greater(w.t, sent, 1800)
		phone.requireAll(sent)
	})
}

// The actor has given the session up, but its gate was only unreachable.
func TestLoginReplacesTheSessionOfALostGate(t *testing.T) {
	forEachStyle(t, func(t *testing.T, w *world, player troupe.Ref) {
		phone := w.login(player, "phone", 0)
		lost := gate.SessionEvent{Change: gate.Closed, Reason: "gate lost", Session: phone.session(), Identity: gate.Identity{Player: player}}
		require.NoError(t, w.call(2, player, gate.SessionMethod, nil, lost))
		w.login(player, "tablet", 1)
		require.NoError(t, w.call(0, troupe.ID("herald", 1), "Announce", nil, player, phone.session()))
		time.Sleep(100 * time.Millisecond)
		pushes, _ := phone.seen()
		require.Zero(t, pushes, "GP2: the replaced device has a push")
		require.Error(t, phone.Err())
	})
}
