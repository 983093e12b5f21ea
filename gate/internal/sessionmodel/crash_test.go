// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/transport/memory"
)

// onSixNodes runs a test with a device whose gate is on node 0, and whose actor is on node 1.
func onSixNodes(t *testing.T, test func(t *testing.T, w *world, phone *device)) {
	synctest.Test(t, func(t *testing.T) {
		w, player := startWorld(t, 6, 1), playerRef(0)
		require.NoError(t, w.move(player, 1))
		time.Sleep(time.Second)
		test(t, w, w.login(player, "phone", 0))
	})
}

// delay sets the latency from one node to another.
func (w *world) delay(from, to int, d time.Duration) {
	w.Servers.(modelservers.Cluster).Network().Set(nameOf(from), nameOf(to), memory.Faults{Delay: d, Jitter: 4 * time.Millisecond})
}

// changeGate moves the device's session away from node 0, which keeps running.
func (d *device) changeGate() {
	require.NoError(d.w.t, d.w.Servers.(modelservers.Cluster).Gate(1).Drain(context.Background()))
	time.Sleep(100 * time.Millisecond)
}

func TestCrashOfAnUninvolvedNode(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		require.NoError(t, w.move(phone.player, 2))
		w.tell(phone.player, 1, time.Second)
		require.NoError(t, w.move(phone.player, 1))
		other := w.login(playerRef(1), "phone", 0)
		require.NoError(t, other.session().Push(w.Node(2), live.Event, nil))
		require.NoError(t, other.session().PushVolatile(w.Node(2), 9, nil))
		time.Sleep(10 * time.Second)
		w.Crash(2)
		phone.requireAll(1)
	})
}

func TestCrashOfTheActorsPreviousNode(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		require.NoError(t, w.move(phone.player, 2))
		require.ErrorIs(t, w.call(2, phone.player, "TellAndFail", nil), troupe.ErrPanic) // its report waits for 250 ms
		require.NoError(t, w.move(phone.player, 1))
		w.Crash(2)
		phone.requireLossy()
	})
}

func TestCrashOfASource(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		viewer := gate.Viewer{Player: phone.player, Session: phone.session()}
		require.NoError(t, viewer.Track(w.Node(2), troupe.ID("room", 1), 1, 1, gate.SourceAdded))
		time.Sleep(10 * time.Second)
		w.Crash(2)
		phone.requireLossy()
	})
}

func TestCrashOfThePreviousGate(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		phone.changeGate()
		w.Crash(0)
		phone.requireLossy()
	})
}

func TestCrashOfTheGateOfAnOutdatedSessionRef(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		phone.changeGate()
		time.Sleep(70 * time.Second)
		w.delay(2, 0, time.Second)
		require.NoError(t, w.call(2, troupe.ID("herald", 1), "Announce", nil, phone.player, phone.session()))
		w.Crash(0)
		phone.requireLossy()
	})
}

// Neither the push nor the node's own declaration reaches the gate.
func TestCrashAfterTheFirstPushThroughASessionRef(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		all := []*device{phone}
		for i := range 40 {
			all = append(all, w.login(playerRef(1+i), "phone", 0))
		}
		w.delay(2, 0, time.Second)
		begun := time.Now()
		require.NoError(t, phone.session().Push(w.Node(2), 9, nil)) // the claim of a herald would tell the gate
		require.Less(t, time.Since(begun), 100*time.Millisecond)
		w.Crash(2)
		told := 0
		for range 20 {
			time.Sleep(time.Second)
			before := told
			told = 0
			for _, d := range all {
				if _, lossy := d.seen(); lossy {
					told++
				}
			}
			require.Less(t, told-before, len(all)/2, "the reports are spread")
		}
		phone.requireLossy()
		require.Equal(t, len(all), told)
	})
}

func TestFirstPushOfAnIsolatedNodeFails(t *testing.T) {
	onSixNodes(t, func(t *testing.T, w *world, phone *device) {
		c := w.Servers.(modelservers.Cluster)
		c.Isolate(3)
		require.ErrorIs(t, phone.session().Push(w.Node(2), 9, nil), troupe.ErrUnreachable)
		c.Heal()
		phone.requireLossy()
		require.NoError(t, phone.session().Push(w.Node(2), 9, nil))
	})
}

func TestStopKeepsAliveEventsSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, 3, 1)
		var all []*device
		for i := range 60 { // the gate or the actor of each is on the node that stops
			require.NoError(t, w.move(playerRef(i), i%2))
			all = append(all, w.login(playerRef(i), "phone", 1-i%2))
			time.Sleep(70 * time.Millisecond)
		}
		w.Stop(0)
		time.Sleep(20 * time.Second)
		for range 6 {
			time.Sleep(time.Second)
			alives := 0
			for _, d := range all {
				alives += d.events(func(e event) bool { return e.Change == gate.Alive && time.Since(e.time) < time.Second })
			}
			require.Less(t, alives, len(all)/2)
		}
	})
}
