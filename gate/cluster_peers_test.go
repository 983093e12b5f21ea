// SPDX-License-Identifier: MIT

package gate

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// A restarted node is a member before it has a gate. Its former clients must not wait for releaseTimeout.
func TestReleaseFromNodeWithoutGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var joined [3]*Cluster
		c := troupetest.Start(t, troupetest.Config{Setup: func(i int, n *troupe.Node) {
			var err error
			joined[i], err = Join(n)
			require.NoError(t, err)
		}})
		time.Sleep(time.Second)
		require.True(t, joined[0].member(c.Name(1)))
		peers, begun := nodePeers{joined[0]}, time.Now()
		_, err := peers.Release(t.Context(), c.Name(1), ReleaseRequest{Session: 1, Serial: 1, To: c.Name(0)})
		require.ErrorIs(t, err, ErrReload)
		require.Less(t, time.Since(begun), time.Second)
	})
}

// A node has a new member before its watchers learn of it.
func TestPushToAGateThatHasJustJoined(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n2")
		_, in := w.client(player, "n0")
		before := maps.Clone(*w.joins["n2"].memberSessions.Load())
		delete(before, "n0")
		w.joins["n2"].memberSessions.Store(&before)
		require.NoError(t, w.c.Node(2).Call(t.Context(), player, "Tell", nil, "welcome"))
		time.Sleep(time.Second)
		require.Equal(t, []string{"welcome"}, in.all())
	})
}
