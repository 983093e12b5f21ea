// SPDX-License-Identifier: MIT

package clustertest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

func voterStates(n *troupe.Node) map[string]troupe.VoterState {
	states := make(map[string]troupe.VoterState)
	for _, v := range n.Quorum().Voters {
		states[v.Name] = v.State
	}
	return states
}

// TestQuorumOnEveryNode: voters and other nodes report the same states, with and without a leader.
func TestQuorumOnEveryNode(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, Disk: true}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		first := leader(t, c, 0)
		second, last := (first+1)%3, (first+2)%3
		want := map[string]troupe.VoterState{"n0": troupe.VoterVoting, "n1": troupe.VoterVoting, "n2": troupe.VoterVoting}
		check := func(spare int) {
			t.Helper()
			for _, i := range []int{last, 3} {
				require.Equal(t, want, voterStates(c.Node(i)), "on node %d", i)
				require.Equal(t, spare, c.Node(i).Quorum().Spare(), "on node %d", i)
			}
		}
		check(1)
		require.True(t, c.Node(3).Quorum().Voters[first].Leader)

		crashed := time.Now()
		c.Crash(first)
		time.Sleep(2*TTL + 2*time.Second)
		want[c.Name(first)] = troupe.VoterDown
		check(0)
		since := c.Node(3).Quorum().Voters[first].Since
		require.WithinRange(t, since, crashed, time.Now())

		c.Crash(second)
		time.Sleep(4 * time.Second)
		want[c.Name(second)] = troupe.VoterDown
		check(-1)
		require.Equal(t, since, c.Node(3).Quorum().Voters[first].Since)

		c.Restart(second)
		time.Sleep(4 * TTL)
		want[c.Name(second)] = troupe.VoterVoting
		check(0)

		require.NoError(t, c.Node(last).RemoveMember(bg, c.Name(first)))
		time.Sleep(2 * time.Second)
		delete(want, c.Name(first))
		check(0)
	})
}
