// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"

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
