// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"net/http/httptest"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterLeases: one holder at a time, epochs that grow, loss with a crash
// and with the TTL.
func TestClusterLeases(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		a, err := c.Node(3).AcquireLease(bg, "ranking", 0)
		require.NoError(t, err)
		_, err = c.Node(3).AcquireLease(bg, "ranking", 0)
		require.ErrorIs(t, err, troupe.ErrLeaseHeld, "by the same node")
		_, err = c.Node(1).AcquireLease(bg, "ranking", 0)
		require.ErrorIs(t, err, troupe.ErrLeaseHeld)
		require.NoError(t, a.Release(bg))
		require.ErrorIs(t, a.Err(), troupe.ErrLeaseLost)
		b, err := c.Node(1).AcquireLease(bg, "ranking", 2*time.Second)
		require.NoError(t, err)
		require.Greater(t, b.Epoch(), a.Epoch())
		time.Sleep(10 * time.Second)
		require.NoError(t, b.Err(), "it renews itself")
		d, err := c.Node(3).AcquireLease(bg, "other", 2*time.Second)
		require.NoError(t, err)
		c.Isolate(3)
		cut := time.Now()
		<-d.Done()
		require.LessOrEqual(t, time.Since(cut), 2*time.Second, "the holder gives up before the grantor does")
		for {
			if e, err := c.Node(0).AcquireLease(bg, "other", 0); err == nil {
				require.Greater(t, e.Epoch(), d.Epoch())
				break
			}
			time.Sleep(10 * time.Millisecond)
			require.Less(t, time.Since(cut), 5*time.Second)
		}
	})
}

// TestClusterLock: who waits for a lease gets it when its holder lets go or dies, and
// not before.
func TestClusterLock(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 5}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		held, err := c.Node(3).WaitLease(bg, "lock", 0)
		require.NoError(t, err)
		short, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		_, err = c.Node(0).WaitLease(short, "lock", 0)
		require.ErrorIs(t, err, troupe.ErrLeaseHeld)
		require.ErrorIs(t, err, context.DeadlineExceeded)

		var holders, most, turns atomic.Int32
		var all sync.WaitGroup
		for i := range 15 {
			all.Go(func() {
				l, err := c.Node(i%3).WaitLease(bg, "lock", 0)
				if err != nil {
					t.Error(err)
					return
				}
				most.Store(max(most.Load(), holders.Add(1)))
				time.Sleep(100 * time.Millisecond)
				holders.Add(-1)
				turns.Add(1)
				if err := l.Release(bg); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(time.Second)
		require.Zero(t, turns.Load())
		c.Crash(3)
		all.Wait()
		require.EqualValues(t, 1, most.Load())
		require.EqualValues(t, 15, turns.Load())
		require.ErrorIs(t, held.Err(), troupe.ErrLeaseLost)
	})
}

// TestClusterIDs: ids are unique across nodes, crashes and restarts (I9).
func TestClusterIDs(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, Disk: true}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		seen := map[int64]bool{}
		mint := func(s *troupe.IDSource, n int) {
			t.Helper()
			for range n {
				id, err := s.Next()
				require.NoError(t, err)
				require.False(t, seen[id], "id %d twice", id)
				seen[id] = true
			}
		}
		sources := make([]*troupe.IDSource, 4)
		open := func(i int) {
			t.Helper()
			var err error
			sources[i], err = c.Node(i).NewIDSource(bg, "items", troupe.SnowflakeConfig{Origin: time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)})
			require.NoError(t, err)
		}
		for i := range 4 {
			open(i)
			mint(sources[i], 1000)
		}
		for range 3 {
			c.Crash(3)
			mint(sources[0], 100)
			c.Restart(3)
			open(3)
			for i := range 4 {
				mint(sources[i], 1000)
			}
		}
		// A node that is cut off ends before its marks do.
		c.Isolate(2)
		time.Sleep(30 * time.Second)
		_, err := sources[2].Next()
		require.ErrorIs(t, err, troupe.ErrWorkerLeaseExpired)
		c.Heal()
		time.Sleep(20 * time.Second)
		for i := range 4 {
			mint(sources[i], 1000)
		}
	})
}

// minter is a shard that needs an id when it is activated.
type minter struct {
	troupe.Actor
	id int64
}

func (m *minter) OnActivate(context.Context) (err error) {
	ids, _ := troupe.Service[*troupe.IDSource](m)
	m.id, err = ids.Next()
	return err
}

func (m *minter) Minted(context.Context) (int64, error) { return m.id, nil }

// TestClusterIDsFromTheStart: a source that was made before Start is there for the
// first actor.
func TestClusterIDsFromTheStart(t *testing.T) {
	setup := func(_ int, n *troupe.Node) {
		ids, err := n.NewIDSource(bg, "items", troupe.SnowflakeConfig{Origin: time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)})
		require.NoError(t, err)
		_, err = ids.Next()
		require.ErrorIs(t, err, troupe.ErrWorkerLeaseExpired)
		troupe.Provide(n, ids)
	}
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Stub[minter]("minter")} }
	InCluster(t, troupetest.Config{Setup: setup, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		seen := map[int64]bool{}
		for i := range int64(64) {
			var id int64
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("minter", i), "Minted", &id))
			require.False(t, seen[id])
			seen[id] = true
		}
	})
}

type listener struct {
	troupe.Actor
	w *World
}

func (l *listener) OnActivate(context.Context) error {
	l.w, _ = troupe.Service[*World](l)
	_, err := troupe.Subscribe(l, "news", func(_ context.Context, m News) {
		l.w.note(run{ref: l.Ref(), node: l.Node().Name(), epoch: l.Fence().Epoch, Sender: m.Sender, Seq: m.Seq})
	})
	return err
}

func (l *listener) Listen(context.Context) error { return nil }

// TestClusterTopics: subscribers on all nodes hear all publishers in order.
func TestClusterTopics(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[listener]("listener", troupe.PlaceBy(byID))}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for i := range int64(6) {
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("listener", 10+i), "Listen", nil))
		}
		time.Sleep(time.Second) // the nodes know of each other's subscribers
		var wg sync.WaitGroup
		for i := range 3 {
			wg.Go(func() {
				for seq := range int64(50) {
					if err := troupe.Publish(c.Node(i), "news", News{int64(i + 1), seq + 1}); err != nil {
						t.Error(err)
					}
				}
			})
		}
		wg.Wait()
		time.Sleep(time.Second)
		require.Equal(t, 6*3*50, w.Count())
		w.CheckOrder(true)
	})
}

// TestClusterTopicsInSnapshot: a voter that restarts from a Raft snapshot publishes to the
// subscribers that the snapshot lists.
func TestClusterTopicsInSnapshot(t *testing.T) {
	testlevel.Long(t, "simulates a cluster for a long time")
	var dataDir string
	cfg := troupetest.Config{
		Disk:  true,
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[Reader]("reader")} },
		Node: func(node int, cfg *troupe.Config) {
			if node == 0 {
				dataDir = cfg.Cluster.DataDir
			}
		},
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		var reader *Reader
		ref, err := troupe.Spawn(c.Node(1), "reader", func(r *Reader) { reader = r })
		require.NoError(t, err)
		require.NoError(t, c.Node(1).Call(bg, ref, "Subscribe", nil))
		const snapshotEvery = 8192 // log entries
		for range snapshotEvery / 2 {
			lease, err := c.Node(1).AcquireLease(bg, "filler", time.Minute)
			require.NoError(t, err)
			require.NoError(t, lease.Release(bg))
		}
		time.Sleep(5 * time.Second)
		snapshots, err := filepath.Glob(filepath.Join(dataDir, "snapshots", "*"))
		require.NoError(t, err)
		require.NotEmpty(t, snapshots)

		c.Stop(0)
		c.Restart(0)
		c.WaitMembers(3)
		require.NoError(t, troupe.Publish(c.Node(0), "news", News{}))
		time.Sleep(time.Second)
		require.EqualValues(t, 1, reader.heard.Load())
	})
}

// TestClusterMembers: joins and departures are seen, and health follows.
func TestClusterMembers(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		var mu sync.Mutex
		var events []troupe.MemberEvent
		cancel := c.Node(0).WatchMembers(func(e troupe.MemberEvent) {
			_ = c.Node(0).Send(troupe.ID("notes", 1), "Note", 0, 0) // must not lock up
			mu.Lock()
			defer mu.Unlock()
			events = append(events, e)
		})
		defer cancel()
		c.Stop(3)
		c.WaitMembers(3)
		c.Add()
		c.WaitMembers(4)
		time.Sleep(time.Second)
		mu.Lock()
		defer mu.Unlock()
		var left, joined, draining bool
		for _, e := range events {
			left = left || e.Member.Name == "n3" && e.Left
			draining = draining || e.Member.Name == "n3" && e.Member.Draining
			joined = joined || e.Member.Name == "n4" && !e.Left
		}
		require.True(t, left && joined && draining, "%+v", events)
		answer := httptest.NewRecorder()
		c.Node(0).HealthHandler().ServeHTTP(answer, httptest.NewRequest("GET", "/healthz", nil))
		require.Equal(t, 200, answer.Code, answer.Body.String())
		c.Isolate(0)
		time.Sleep(2 * TTL)
		answer = httptest.NewRecorder()
		c.Node(0).HealthHandler().ServeHTTP(answer, httptest.NewRequest("GET", "/healthz", nil))
		require.Equal(t, 503, answer.Code)
	})
}

// TestClusterShardsAfterCrash: each shard has one owner, at rest and after one
// owner died, and few have moved (I14).
func TestClusterShardsAfterCrash(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(20 * time.Second) // shards move one at a time
		before := shardNodes(t, c, 0)
		require.Equal(t, before, shardNodes(t, c, 3))
		c.Crash(3)
		time.Sleep(2 * TTL)
		after := shardNodes(t, c, 0)
		require.Equal(t, after, shardNodes(t, c, 1))
		// Who claims the shards may know of some claims only, and fill a host
		// beyond its share, which then gives one up.
		moved := 0
		for i := range before {
			require.NotEqual(t, "n3", after[i])
			if after[i] != before[i] {
				moved++
			}
		}
		require.LessOrEqual(t, moved, 5*len(before)/16, "more than 1.25 of a node's share moved: %v, then %v", before, after)
	})
}

// disabledOn3 has a stub that node 3 starts without, and one that no node has.
func disabledOn3(node int) []troupe.Kind {
	shard := []troupe.Option{troupe.Shards(16)}
	if node == 3 {
		shard = append(shard, troupe.Disabled())
	}
	return []troupe.Kind{
		troupe.Stub[Notes]("shard", shard...),
		troupe.Stub[Notes]("event", troupe.Shards(4), troupe.Disabled()),
		troupe.Stub[Notes]("gm", troupe.Shards(4), troupe.Role("gm"), troupe.Disabled()),
		troupe.Virtual[Notes]("notes"),
	}
}

// shardsOn counts the shards of a stub that live on a node.
func shardsOn(t *testing.T, c *troupetest.Cluster, from int, kind string, shards int, node string) int {
	t.Helper()
	count := 0
	for shard := range int64(shards) {
		at, err := Where(c.Node(from), troupe.ID(kind, shard))
		require.NoError(t, err)
		if at == node {
			count++
		}
	}
	return count
}

// TestClusterEnable: a node that starts without a stub kind takes its share of
// the shards when it is told to, and no message is lost on their way.
func TestClusterEnable(t *testing.T) {
	testlevel.Long(t, "simulates a cluster for a long time")
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: disabledOn3}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(10 * time.Second)
		require.Zero(t, shardsOn(t, c, 3, "shard", 16, "n3"))
		_, err := Where(c.Node(3), troupe.ID("event", 1))
		require.ErrorIs(t, err, troupe.ErrNoHost)

		var refs []troupe.Ref
		for shard := range int64(16) {
			refs = append(refs, troupe.ID("shard", shard))
		}
		l := StartLoad(c, []int{0, 3}, refs, true)
		time.Sleep(time.Second)
		require.NoError(t, c.Node(3).Enable(bg, "shard"))
		require.NoError(t, c.Node(3).Enable(bg, "shard"), "it may be repeated")
		require.NoError(t, c.Node(3).Enable(bg, "event"))
		time.Sleep(20 * time.Second)
		RequireNoErrors(t, l.End())
		time.Sleep(time.Second)
		w.CheckOrder(true)
		l.CheckAll(w)
		require.Equal(t, 4, shardsOn(t, c, 0, "shard", 16, "n3"), "its share")
		require.Equal(t, 4, shardsOn(t, c, 0, "event", 4, "n3"), "all of them")

		// It is the node's for good, also under its next session.
		c.Isolate(3)
		time.Sleep(3 * TTL)
		c.Heal()
		c.WaitMembers(4)
		time.Sleep(10 * time.Second)
		require.Equal(t, 4, shardsOn(t, c, 0, "shard", 16, "n3"))
		require.Equal(t, 4, shardsOn(t, c, 0, "event", 4, "n3"))
	})
}

// TestClusterEnableRefused: what cannot be enabled, with the reason.
func TestClusterEnableRefused(t *testing.T) {
	roles := func(node int) []string {
		if node == 0 {
			return []string{"gm"}
		}
		return nil
	}
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: disabledOn3, Roles: roles}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		n := c.Node(3)
		require.ErrorIs(t, n.Enable(bg, "nothing"), troupe.ErrUnknownKind)
		require.ErrorIs(t, n.Enable(bg, "notes"), troupe.ErrBadConfig)
		require.ErrorIs(t, n.Enable(bg, "gm"), troupe.ErrBadConfig, "another role's")
		require.NoError(t, c.Node(0).Enable(bg, "gm"))
		time.Sleep(time.Second) // until the others have heard
		require.Equal(t, 4, shardsOn(t, c, 3, "gm", 4, "n0"))

		// Alone it cannot tell the cluster, and stays without.
		c.Isolate(3)
		ctx, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		require.ErrorIs(t, n.Enable(ctx, "event"), troupe.ErrNoQuorum)
		c.Heal()
		c.WaitMembers(4)
		time.Sleep(10 * time.Second)
		for _, m := range c.Node(0).Members() {
			require.NotContains(t, m.Kinds, "event", m.Name)
		}
		require.NoError(t, n.Enable(bg, "event"))
		time.Sleep(time.Second)
		require.Equal(t, 4, shardsOn(t, c, 0, "event", 4, "n3"))
		require.NoError(t, n.Stop(bg))
		require.ErrorIs(t, n.Enable(bg, "event"), troupe.ErrStopped)
	})
}

// TestEnableIsSeen: those who watch the members hear of it, once, and not of loads.
func TestEnableIsSeen(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: disabledOn3}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		time.Sleep(time.Second)
		var mu sync.Mutex
		var events []troupe.MemberEvent
		defer c.Node(0).WatchMembers(func(e troupe.MemberEvent) {
			mu.Lock()
			defer mu.Unlock()
			events = append(events, e)
		})()
		require.NoError(t, c.Node(3).Enable(bg, "event"))
		for id := range int64(100) {
			_, err := Where(c.Node(1), troupe.ID("notes", id))
			require.NoError(t, err)
		}
		time.Sleep(20 * time.Second)
		mu.Lock()
		defer mu.Unlock()
		require.Len(t, events, 1)
		require.Equal(t, "n3", events[0].Member.Name)
		require.Contains(t, events[0].Member.Kinds, "event")
		require.False(t, events[0].Left)
	})
}

// TestEnableAlone: a node without a cluster hosts everything anyway.
func TestEnableAlone(t *testing.T) {
	n, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	troupe.Provide(n, &World{t: t, KV: map[string]int64{}})
	require.NoError(t, n.Register(disabledOn3(3)...))
	require.ErrorIs(t, n.Enable(bg, "event"), troupe.ErrStopped)
	require.NoError(t, n.Start(bg))
	defer func() { require.NoError(t, n.Stop(bg)) }()
	require.NoError(t, n.Enable(bg, "event"))
	_, err = Where(n, troupe.ID("event", 1))
	require.NoError(t, err)
	require.ErrorIs(t, n.Register(troupe.Virtual[Notes]("v", troupe.Disabled())), troupe.ErrStarted)
}
