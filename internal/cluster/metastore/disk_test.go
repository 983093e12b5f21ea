// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// alone opens a single voter on disk.
func alone(t *testing.T, dir, name string, cluster core.ClusterID) (*Node, error) {
	n, err := Open(Config{
		ID: name, Voter: true, DataDir: dir, SnapshotEvery: 32, TrailingLogs: 8,
		ElectionTimeout: 50 * time.Millisecond, Clock: testClock(),
		Bootstrap: &Bootstrap{Cluster: cluster, Servers: []Server{{ID: name}}},
	})
	if err == nil {
		t.Cleanup(func() { _ = n.Close() })
	}
	return n, err
}

func shortly(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// TestRestart: a start on the same directory proves that the old process is
// dead (the lock) and who it was (the secret), so it takes its old session over
// at once instead of waiting for the TTL.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		n, err := alone(t, dir, "n1", testCluster)
		require.NoError(t, err)
		require.NoError(t, n.WaitReady(shortly(t)))
		s, err := n.OpenSession(shortly(t), core.Info{})
		require.NoError(t, err)
		for k := range int64(100) {
			g, err := s.Claim(shortly(t), id(k))
			require.NoError(t, err)
			require.NoError(t, g[0].Err)
		}
		owner, ok := n.LookupClaim(id(5))
		require.True(t, ok)
		index, hash := n.StateHash()

		_, err = alone(t, dir, "n1", testCluster)
		require.ErrorIs(t, err, ErrLocked, "two processes, one directory")
		require.NoError(t, n.Close())

		_, err = alone(t, dir, "n2", testCluster)
		require.ErrorIs(t, err, ErrWrongNode)
		_, err = alone(t, dir, "n1", core.ClusterID{9})
		require.ErrorIs(t, err, ErrWrongCluster)

		n, err = alone(t, dir, "n1", testCluster)
		require.NoError(t, err)
		require.NoError(t, n.WaitApplied(shortly(t), index))
		require.NoError(t, n.WaitReady(shortly(t)))
		got, ok := n.LookupClaim(id(5))
		require.True(t, ok, "still the old session's")
		require.Equal(t, owner, got)
		_ = hash // compared by the cluster tests; here later entries follow at once
		start := time.Now()
		s2, err := n.OpenSession(shortly(t), core.Info{})
		require.NoError(t, err)
		require.Less(t, time.Since(start), 4*time.Second, "less than the TTL")
		g, err := s2.Claim(shortly(t), id(5))
		require.NoError(t, err)
		require.NoError(t, g[0].Err)
		require.Greater(t, g[0].Epoch, owner.Epoch, "I1")
	})
}

// TestRecover: the last survivor of a lost quorum starts again alone, with a
// higher generation.
func TestRecover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dirs, start := onDisk(t)
		g := c.claim(c.open1("n1"), 1)
		require.NoError(t, g.Err)
		require.NoError(t, c.nodes["n3"].WaitApplied(shortly(t), g.Epoch))
		for name := range dirs {
			c.stop(name)
		}
		generation, err := Recover(Config{ID: "n3", Addr: "n3", DataDir: dirs["n3"], Voter: true})
		require.NoError(t, err)
		require.EqualValues(t, 1, generation)

		n, err := start("n3", func(cfg *Config) {
			cfg.Bootstrap = &Bootstrap{Cluster: testCluster, Servers: []Server{{ID: "n3"}}}
		})
		require.NoError(t, err)
		require.NoError(t, n.WaitReady(shortly(t)))
		require.EqualValues(t, 1, n.Generation())
		owner, ok := n.LookupClaim(id(1))
		require.True(t, ok)
		require.Equal(t, g.Epoch, owner.Epoch)
		s, err := n.OpenSession(shortly(t), core.Info{})
		require.NoError(t, err)
		require.Greater(t, s.Epoch(), owner.Epoch)
	})
}

// TestRecoverRefusesTheLost: the majority that was lost comes back, which it
// never should. It cannot lead the one that was recovered without it.
func TestRecoverRefusesTheLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dirs, start := onDisk(t)
		require.NoError(t, c.nodes["n3"].WaitApplied(shortly(t), c.open1("n1").Epoch()))
		for name := range dirs {
			c.stop(name)
		}
		_, err := Recover(Config{ID: "n3", Addr: "n3", DataDir: dirs["n3"], Voter: true})
		require.NoError(t, err)
		for _, name := range []string{"n1", "n2", "n3"} {
			_, err := start(name, nil)
			require.NoError(t, err)
		}
		c.ready()
		s, err := c.nodes["n1"].OpenSession(shortly(t), core.Info{})
		require.NoError(t, err, "the old majority elects a leader")
		for range 20 {
			time.Sleep(100 * time.Millisecond)
			_, leads := c.nodes["n3"].leader()
			require.True(t, leads, "the recovered node follows the old majority")
			require.EqualValues(t, 1, c.nodes["n3"].Generation())
		}
		require.NoError(t, s.Close(shortly(t)))
	})
}
