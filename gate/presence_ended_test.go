// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
)

// ends returns for how many events Presence.Ended was true in the player's present activation.
func (w *clusterWorld) ends(player troupe.Ref) (n int64) {
	time.Sleep(time.Second) // virtual: events arrive
	require.NoError(w.t, w.c.Node(1).Call(w.t.Context(), player, "Ends", &n))
	return n
}

func TestEndedOnlyWithTheLastSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n1")
		first, _ := w.client(player, "n0")
		first.Break()
		require.Zero(t, w.ends(player), "a lost connection")
		require.NoError(t, w.gates["n0"].Drain(t.Context()))
		require.Zero(t, w.ends(player), "a move to another gate")
		second, _ := w.client(player, "n2")
		require.Zero(t, w.ends(player), "a second login")
		require.ErrorIs(t, first.Err(), client.ErrClosed)
		require.NoError(t, second.Close())
		require.EqualValues(t, 1, w.ends(player))
	})
}

// TestEndedInANewActivation gives each event to a Presence that has not learned of its session.
func TestEndedInANewActivation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		playing, gone := troupe.ID("player", 1), troupe.ID("player", 2)
		ended := func(player troupe.Ref, change Change) bool {
			var p Presence
			e := SessionEvent{Change: change, Session: SessionRef{Gate: "n0", ID: 99}, Identity: Identity{Player: player}}
			before := p.Ended(w.c.Node(1), e)
			require.NoError(t, p.Handle(w.c.Node(1), e))
			require.Equal(t, before, p.Ended(w.c.Node(1), e), "Handle changes the result of %v", change)
			return before
		}
		for change := Opened; change <= Skipped; change++ {
			w.client(playing, "n2") // the previous event may have replaced the previous session
			require.False(t, ended(playing, change), change)
			require.Equal(t, change == Closed, ended(gone, change), change)
		}
	})
}
