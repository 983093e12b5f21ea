// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestCreatedLogHasItsGeneration: the generation is not in an entry, so a follower must need the snapshot.
func TestCreatedLogHasItsGeneration(t *testing.T) {
	cfg := Config{ID: "a", DataDir: t.TempDir(), Voter: true, LowDisk: -1, Bootstrap: &Bootstrap{Cluster: ClusterID("game"), Servers: []Server{{ID: "a"}}}}
	generation, err := Recovery{Create: true, AtLeast: 3, Invite: []Server{{ID: "a"}, {ID: "b"}}}.Run(cfg)
	require.NoError(t, err)
	require.EqualValues(t, 3, generation)
	dir, err := ReadDirectory(cfg.DataDir)
	require.NoError(t, err)
	require.EqualValues(t, 3, Recoveries("game", dir.Cluster))
	require.Equal(t, []Voter{{Server{"a", "a"}, true}, {Server{"b", movedPrefix + "b"}, false}}, dir.Voters)

	n, err := Open(cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	require.NoError(t, n.WaitReady(t.Context()))
	require.EqualValues(t, 3, n.Generation())
	_, entriesSuffice := n.replica.tail(0, 1)
	require.False(t, entriesSuffice)
}

// A voter has set its log aside after a recovery, while the old majority still runs and replicates to it.
func TestEmptyVoterIgnoresSupersededLeader(t *testing.T) {
	for _, seeds := range [][]string{{"recovered", "n1"}, {"n1", "recovered"}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, 3)
			c.ready()
			c.stop("n3")
			c.leader("n3")
			next := testCluster.Successor()
			recovered := c.open(Config{ID: "recovered", Voter: true, Bootstrap: &Bootstrap{Cluster: next, Servers: []Server{{"recovered", "recovered"}}}})
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			require.NoError(t, recovered.WaitReady(ctx))
			require.NoError(t, recovered.Invite(ctx, "n3", false))

			empty := c.open(Config{ID: "n3", Voter: true, Seeds: seeds})
			time.Sleep(20 * time.Second)
			require.Zero(t, empty.raft.CurrentTerm(), "no leader is heard before the cluster is known")
			require.NoError(t, empty.Join(ctx))
			require.Equal(t, next, empty.Status().Cluster)
			require.NoError(t, c.claim(c.open1("n3"), 1).Err)
			require.Len(t, empty.Voters(), 2)
		})
	}
}
