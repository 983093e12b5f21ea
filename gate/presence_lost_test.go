// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// Sessions that a player's actor believes in, and no gate has.

// noticed is when an actor knows at the latest that nobody has its session.
const noticed = (maxSilence+1)*lookEvery + time.Second

// gateOf returns the gate of a player who is online, as its actor knows it.
func (w *clusterWorld) gateOf(player troupe.Ref) (name string) {
	require.NoError(w.t, w.c.Node(1).Call(w.t.Context(), player, "Gate", &name))
	return name
}

func (w *clusterWorld) login(player troupe.Ref, gate string) error {
	c, err := client.Dial(w.t.Context(), client.Config{Dial: w.dial, Login: func(context.Context) (client.Ticket, error) {
		return client.Ticket{Addr: gate, Token: loginToken(player)}, nil
	}})
	if err == nil {
		w.t.Cleanup(func() { _ = c.Close() })
	}
	return err
}

// TestClusterActorHearsOfALostGate, though the client does not come back.
func TestClusterActorHearsOfALostGate(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n1")
		c, _ := w.client(player, "n2")
		require.Equal(t, "n2", w.gateOf(player))
		time.Sleep(time.Minute) // virtual
		require.Equal(t, "n2", w.gateOf(player))
		dead := w.gates["n2"]
		delete(w.gates, "n2")
		w.c.Crash(2)
		require.NoError(t, c.Close())
		time.Sleep(noticed) // virtual
		last := w.gateOf(player)
		require.NoError(t, dead.Stop(context.Background()))
		require.Empty(t, last)
	})
}

// TestClusterLoginThatFailedLate: the actor has taken note of the session when its handler
// fails.
func TestClusterLoginThatFailedLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerFrom(moody, "n1")
		begun := time.Now()
		require.NoError(t, w.login(player, "n2"), "the client tries again")
		require.Less(t, time.Since(begun), 5*time.Second)
	})
}

// TestClusterSessionThatNoGateHas: its end got lost, or was overtaken by a sign of life.
func TestClusterSessionThatNoGateHas(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		for i, gate := range []string{"n0", "n1"} { // n1 is also where the actors live
			player := w.playerFrom(strict+int64(100*i), "n1")
			believe := func() {
				e := SessionEvent{Change: Alive, Session: SessionRef{Gate: gate, ID: 99}, Identity: Identity{Player: player}}
				require.NoError(t, w.c.Node(1).Call(t.Context(), player, SessionMethod, nil, e))
			}
			believe()
			require.Zero(t, w.ends(player))
			require.Empty(t, w.gateOf(player), "the actor has asked all gates")
			time.Sleep(noticed) // virtual
			require.EqualValues(t, 1, w.ends(player))
			believe()
			require.NoError(t, w.login(player, "n2"))
			require.Equal(t, "n2", w.gateOf(player))
		}
	})
}

// TestClusterGateAwayForAMoment: its node loses its lease, and its clients notice nothing.
func TestClusterGateAwayForAMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The gate's node must not be the leader: a slow election would cost the player's node its lease too.
		w := startClusterOf(t, troupetest.Config{Voters: 1})
		player := w.playerOn("n1")
		c, _ := w.client(player, "n2")
		for range 10 { // at several moments between two looks
			w.c.Isolate(2)
			time.Sleep(5 * time.Second) // virtual: the lease takes 3
			w.c.Heal()
			for range 70 {
				time.Sleep(100 * time.Millisecond) // virtual
				require.Equal(t, "n2", w.gateOf(player))
			}
		}
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}
