// SPDX-License-Identifier: MIT

package clustertest

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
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

// TestVoterDoesNotRunWithoutItsVote: such a node would look healthy, and the next restart of
// another voter would cost the quorum.
func TestVoterDoesNotRunWithoutItsVote(t *testing.T) {
	var configs [3]troupe.Config
	InCluster(t, troupetest.Config{Disk: true, Node: func(i int, cfg *troupe.Config) { configs[i] = *cfg }}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		c.Stop(2)
		cfg, cc := configs[2], *configs[2].Cluster
		cfg.Cluster, cc.Voter, cc.Bootstrap, cc.DataDir, cc.Join = &cc, false, nil, "", []string{"n0"}
		n, err := troupe.New(cfg)
		require.NoError(t, err)
		err = n.Start(bg)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, `counts on the vote of "n2"`)
	})
}

func TestChangeVoters(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	var dirs [4]string
	InCluster(t, troupetest.Config{Nodes: 4, Disk: true, Node: func(i int, cfg *troupe.Config) { dirs[i] = cfg.Cluster.DataDir }}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		first := leader(t, c, 0)
		lost, other := (first+1)%3, (first+2)%3
		change := func(remove, add string) error {
			return c.Node(other).ChangeVoters(bg, troupe.VoterChange{Remove: remove, Add: add})
		}
		time.Sleep(30 * time.Second) // the voters publish their positions
		for _, bad := range [][2]string{{}, {c.Name(lost), "n9"}, {"n9", ""}, {"", "n0"}, {"", "n 9"}} {
			require.ErrorIs(t, change(bad[0], bad[1]), troupe.ErrBadConfig, bad)
		}
		require.Len(t, c.Node(first).Voters(), 3)

		// A listed node that runs without a vote is reported, and does not count.
		require.NoError(t, change("", "n3"))
		time.Sleep(11 * time.Second)
		require.Equal(t, troupe.VoterNotVoting, voterStates(c.Node(3))["n3"])
		require.Equal(t, 1, c.Node(3).Quorum().Spare())
		require.NoError(t, change("n3", ""))

		// The crashed voter still has its lease, but a removal must not count on it.
		c.Crash(lost)
		require.ErrorIs(t, c.Node(first).RemoveMember(bg, c.Name(other)), troupe.ErrNoQuorum)

		require.NoError(t, os.RemoveAll(dirs[lost]))
		require.NoError(t, change(c.Name(lost), c.Name(lost)))
		c.Restart(lost)
		c.Crash(first)
		time.Sleep(30 * time.Second)
		require.True(t, c.Node(lost).Health().Quorum)
		require.Equal(t, troupe.VoterVoting, voterStates(c.Node(3))[c.Name(lost)])
	})
}
