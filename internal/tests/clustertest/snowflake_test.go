// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// mintBoth fails if two sources mint an id twice within a few milliseconds.
func mintBoth(t *testing.T, a, b *troupe.IDSource) {
	t.Helper()
	seen := map[int64]bool{}
	for range 1000 {
		for _, s := range []*troupe.IDSource{a, b} {
			id, err := s.Next()
			require.NoError(t, err)
			require.False(t, seen[id], "id %d twice", id)
			seen[id] = true
		}
	}
}

var since1999 = troupe.SnowflakeConfig{Origin: time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)}

// TestIDsOfOnePool: whoever asks for ids of a pool on a node by itself gets the same
// source, or hears that it is another one that they want.
func TestIDsOfOnePool(t *testing.T) {
	n, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	a, err := n.NewIDSource(bg, "items", troupe.SnowflakeConfig{Worker: 1})
	require.NoError(t, err)
	b, err := n.NewIDSource(bg, "items", troupe.SnowflakeConfig{Worker: 1, WorkerBits: 10})
	require.NoError(t, err)
	mintBoth(t, a, b)
	for _, other := range []troupe.SnowflakeConfig{{Worker: 2}, {Worker: 1, SequenceBits: 10}, {Worker: 1, Origin: since1999.Origin}} {
		_, err = n.NewIDSource(bg, "items", other)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
	}
	_, err = n.NewIDSource(bg, "guilds", troupe.SnowflakeConfig{Worker: 2})
	require.NoError(t, err)
	_, err = n.NewIDSource(bg, "wrong", troupe.SnowflakeConfig{Worker: -1})
	require.ErrorIs(t, err, troupe.ErrSnowflakeConfig)
	_, err = n.NewIDSource(bg, "wrong", troupe.SnowflakeConfig{})
	require.NoError(t, err, "what failed was not kept")
}

// TestClusterIDsOfOnePool: the same in a cluster, whose log gives a node one number for
// a pool, however often it asks.
func TestClusterIDsOfOnePool(t *testing.T) {
	var early *troupe.IDSource
	setup := func(i int, n *troupe.Node) {
		if i == 0 {
			var err error
			early, err = n.NewIDSource(bg, "early", since1999)
			require.NoError(t, err)
			again, err := n.NewIDSource(bg, "early", since1999)
			require.NoError(t, err)
			require.Same(t, early, again)
		}
	}
	InCluster(t, troupetest.Config{Setup: setup}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		late, err := c.Node(0).NewIDSource(bg, "early", since1999)
		require.NoError(t, err)
		mintBoth(t, early, late)

		var sources [8]*troupe.IDSource
		var all sync.WaitGroup
		for i := range sources {
			all.Go(func() {
				var err error
				if sources[i], err = c.Node(0).NewIDSource(bg, "items", since1999); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		time.Sleep(12 * time.Second) // a second holder of the number would begin above the first one's mark
		for _, s := range sources[1:] {
			mintBoth(t, sources[0], s)
		}
		_, err = c.Node(0).NewIDSource(bg, "items", troupe.SnowflakeConfig{Origin: since1999.Origin, SequenceBits: 10})
		require.ErrorIs(t, err, troupe.ErrBadConfig)
	})
}

// TestClusterIDsWhenTheClockIsSet: a source whose clock was ahead and has been set right makes ids
// again within a minute, and none twice.
func TestClusterIDsWhenTheClockIsSet(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	cfg := troupetest.Config{Nodes: Size(2, 3), Voters: IdleVoters()}
	for _, wrong := range []time.Duration{20 * time.Second, time.Hour, 30 * 24 * time.Hour} {
		t.Run(wrong.String(), func(t *testing.T) {
			InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
				var ahead atomic.Int64
				clock := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
				ids, err := c.Node(1).NewIDSource(t.Context(), "items", troupe.SnowflakeConfig{Clock: clock})
				require.NoError(t, err)
				seen := make(map[int64]bool)
				for range 3 { // it can happen again
					for _, by := range []time.Duration{wrong, 0} {
						ahead.Store(int64(by))
						time.Sleep(time.Minute)
						id, err := ids.Next()
						require.NoError(t, err, "clock ahead by %v", by)
						require.False(t, seen[id])
						seen[id] = true
					}
				}
			})
		})
	}
}

// TestClusterIDsAfterCut: a node that was cut off for longer than its ids last has some
// again when its handlers run again, whether it has lost its lease or kept it.
func TestClusterIDsAfterCut(t *testing.T) {
	for name, ttl := range map[string]time.Duration{"lease lost": 3 * time.Second, "lease kept": 30 * time.Second} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{TTL: ttl}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
				ids, err := c.Node(2).NewIDSource(bg, "items", since1999)
				require.NoError(t, err)
				c.Isolate(2)
				time.Sleep(16 * time.Second)
				_, err = ids.Next()
				require.ErrorIs(t, err, troupe.ErrWorkerLeaseExpired)
				c.Heal()
				for !c.Node(2).Health().Ready {
					time.Sleep(time.Millisecond)
				}
				ready := time.Now()
				for _, err = ids.Next(); err != nil; _, err = ids.Next() {
					time.Sleep(time.Millisecond)
				}
				require.Less(t, time.Since(ready), 300*time.Millisecond)
			})
		})
	}
}

// TestClusterIDsBeforeKinds: a node offers its kinds only when it has ids, both when it joins
// and when it returns after a lost lease, also if the voters answer slowly.
func TestClusterIDsBeforeKinds(t *testing.T) {
	var ids atomic.Pointer[troupe.IDSource]
	setup := func(i int, n *troupe.Node) {
		if i == 3 {
			source, err := n.NewIDSource(bg, "items", since1999)
			require.NoError(t, err)
			ids.Store(source)
		}
	}
	InCluster(t, troupetest.Config{Setup: setup, TTL: troupe.DefaultTTL}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		offered := make(chan error, 100)
		defer c.Node(0).WatchMembers(func(e troupe.MemberEvent) {
			if e.Member.Name == "n3" && !e.Left && len(e.Member.Kinds) > 0 {
				_, err := ids.Load().Next()
				offered <- err
			}
		})()
		requireOffered := func(when string) {
			select {
			case err := <-offered:
				require.NoError(t, err, when)
			case <-time.After(time.Minute):
				t.Fatal("no kinds", when)
			}
		}
		c.Network().SetAll(memory.Faults{Delay: 20 * time.Millisecond})
		c.Add()
		requireOffered("after joining")

		c.Isolate(3)
		time.Sleep(12 * time.Second)
		c.Heal()
		for len(c.Node(0).Members()) < 4 {
			time.Sleep(10 * time.Millisecond)
		}
		delayTo(c, 3, 200*time.Millisecond)
		requireOffered("after a lost lease")
		delayTo(c, 3, 0)
	})
}

// delayTo delays the traffic between the three voters and a node.
func delayTo(c *troupetest.Cluster, node int, d time.Duration) {
	for voter := range 3 {
		c.Network().Set(c.Name(voter), c.Name(node), memory.Faults{Delay: d})
	}
}

// TestClusterIDsAfterTimeout: a node does not wait for a mark that it set itself, in an attempt
// whose answer came too late.
func TestClusterIDsAfterTimeout(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, TTL: troupe.DefaultTTL}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		delayTo(c, 3, 100*time.Millisecond)
		for timeout := 50 * time.Millisecond; timeout < 600*time.Millisecond; timeout += 100 * time.Millisecond {
			ctx, cancel := context.WithTimeout(bg, timeout)
			_, _ = c.Node(3).NewIDSource(ctx, timeout.String(), since1999) // ends at each step in turn
			cancel()
			ids, err := c.Node(3).NewIDSource(bg, timeout.String(), since1999)
			require.NoError(t, err)
			_, err = ids.Next()
			require.NoError(t, err, timeout)
		}
	})
}
