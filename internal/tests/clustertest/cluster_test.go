// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

// sleeper tells under which lease its turns run.
type sleeper struct{ troupe.Actor }

func (s *sleeper) Home(context.Context) (string, error) { return s.Node().Name(), nil }

// Hold asks for another turn and ends when goOn is closed.
func (s *sleeper) Hold(_ context.Context, goOn chan struct{}, lease chan string) error {
	err := s.Do(func(context.Context) { lease <- s.Node().Health().Lease })
	<-goOn
	return err
}

// The gate is asked before every turn: also before those of Do and of
// continuations that were queued while the lease was alive.
func TestNoTurnOnAnExpiredLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[sleeper]("sleeper")} },
		})
		ctx, ref := context.Background(), troupe.ID("sleeper", 1)
		var home string
		require.NoError(t, c.Node(0).Call(ctx, ref, "Home", &home))
		owner := int(home[1] - '0')
		goOn, lease := make(chan struct{}), make(chan string, 1)
		require.NoError(t, c.Node(owner).Send(ref, "Hold", goOn, lease))
		synctest.Wait()
		c.Isolate(owner)
		time.Sleep(10 * time.Second) // more than the TTL
		close(goOn)
		synctest.Wait()
		select {
		case l := <-lease:
			require.Equal(t, "live", l)
		default: // it was dropped with its instance
		}
	})
}

// TestClusterCallerBehind: a node hears what is committed from a voter that is cut off from
// the others, so it calls where actors were. Calls wait until it knows where they are.
func TestClusterCallerBehind(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 5, Kinds: disabledOn3}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		network, lead := c.Network(), leader(t, c, 4)
		cut, other := (lead+1)%3, (lead+2)%3
		for _, voter := range []int{lead, other} {
			network.CutBoth(c.Name(4), c.Name(voter))
		}
		time.Sleep(TTL) // now n4 follows the only voter that it can reach
		c.Heal()
		c.WaitMembers(5)
		time.Sleep(10 * time.Second)
		var refs []troupe.Ref
		for shard := range int64(16) {
			at, err := Where(c.Node(4), troupe.ID("shard", shard))
			require.NoError(t, err)
			if at != c.Name(cut) && at != c.Name(4) {
				refs = append(refs, troupe.ID("shard", shard))
			}
		}
		require.NotEmpty(t, refs)
		for _, i := range []int{lead, other, 3} {
			network.CutBoth(c.Name(cut), c.Name(i))
		}
		l := StartLoad(c, []int{4}, refs, true)
		require.NoError(t, c.Node(3).Enable(bg, "shard"))
		time.Sleep(5 * time.Second)
		RequireNoErrors(t, l.End())
		moved := 0
		for _, ref := range refs {
			if at, err := Where(c.Node(4), ref); err == nil && at == c.Name(3) {
				moved++
			}
		}
		require.NotZero(t, moved)
		c.Heal()
	})
}

// TestClusterAdvertise: a node that listens everywhere has to say what others dial, and
// is told the name of the field.
func TestClusterAdvertise(t *testing.T) {
	for _, listen := range []string{":0", "0.0.0.0:0", "[::]:0"} {
		n, err := troupe.New(troupe.Config{Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: listen, Join: []string{"127.0.0.1:1"}, Dev: true,
		}})
		require.NoError(t, err)
		err = n.Start(bg)
		require.ErrorIs(t, err, troupe.ErrBadConfig, listen)
		require.ErrorContains(t, err, "ClusterConfig.Advertise")
	}
}

// TestClusterRaiseGeneration: Recover may be repeated on the only voter of a new
// cluster, until its generation is above that of a database with a past (see
// "A database belongs to one cluster" in docs/incidents/recovery.md).
func TestClusterRaiseGeneration(t *testing.T) {
	var dirs [8]string
	InCluster(t, troupetest.Config{Nodes: 1, Disk: true, Node: votersFrom3(&dirs)}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		cfg := troupe.Config{Name: "n0", Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: "n0", Voter: true, DataDir: dirs[0],
		}}
		c.Crash(0)
		for want := uint64(2); want <= 4; want++ {
			generation, err := troupe.Recover(cfg)
			require.NoError(t, err)
			require.Equal(t, want, generation)
			time.Sleep(time.Second) // the snapshots' names have the time
		}
		time.Sleep(time.Minute)
		c.Restart(0)
		ref := troupe.ID("notes", 1)
		AwayFor(t, c.Node(0), ref, 4*TTL)
		var fence uint64
		require.NoError(t, c.Node(0).Call(bg, ref, "Generation", &fence))
		require.EqualValues(t, 4, fence)
	})
}

// startOther starts one more node of c, and returns why it did not.
func startOther(t *testing.T, c *troupetest.Cluster, name, cluster string, join []string, kinds ...troupe.Kind) error {
	t.Helper()
	begin := time.Now()
	n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
		Name: cluster, Listen: name + "-other", Dev: true, TTL: TTL, StartTimeout: 2 * TTL, Join: join,
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(tc transport.Config) transport.Config { return c.Network().Config(name+"-other", tc) },
	}})
	require.NoError(t, err)
	require.NoError(t, n.Register(kinds...))
	err = n.Start(bg)
	ctx, cancel := context.WithTimeout(bg, TTL)
	defer cancel()
	require.NoError(t, n.Stop(ctx))
	return err
}

// TestClusterKindsDiffer: a node whose kinds are not those of the others would look for
// the same key elsewhere. It does not start, and says why.
func TestClusterKindsDiffer(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Stub[remote]("guild", troupe.Shards(4)), troupe.Virtual[remote]("player")}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		join := []string{"n0", "n1"}
		err := startOther(t, c, "n7", "test", join, troupe.Stub[remote]("guild", troupe.Shards(8)))
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, `"guild" is a stub with 8 shards on this node and a stub with 4 shards on "n`)
		err = startOther(t, c, "n8", "test", join, troupe.Singleton[remote]("player"))
		require.ErrorContains(t, err, `"player" is a stub with 1 shard on this node and a virtual kind on "n`)
		// What others do not have, and what is nobody else's business, is fine.
		require.NoError(t, startOther(t, c, "n9", "test", join, troupe.Stub[remote]("guild", troupe.Shards(4)),
			troupe.Stub[remote]("chat"), troupe.Pool[remote]("finder", troupe.Size(1))))
		c.WaitMembers(3)
	})
}

// TestClusterStartSaysWhy: a node that finds no cluster says what the last one that it
// asked has said.
func TestClusterStartSaysWhy(t *testing.T) {
	InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for _, test := range []struct {
			name, cluster, join string
			want                error
		}{
			{"n7", "another", "n0", transport.ErrWrongCluster},
			{"n0", "test", "n0", transport.ErrDuplicateNode},
			{"n7", "test", "nowhere", transport.ErrPeerUnreachable},
		} {
			err := startOther(t, c, test.name, test.cluster, []string{test.join})
			require.ErrorIs(t, err, troupe.ErrNoQuorum)
			require.ErrorIs(t, err, test.want)
		}
	})
}

// TestClusterSilentLeader: the leader's machine dies, so that nothing is refused and
// nobody answers. Claims that were on their way there are made as soon as somebody
// else leads, on voters and on others.
func TestClusterSilentLeader(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[Notes]("notes", troupe.PlaceBy(troupe.PlaceLocal))}
	}
	InCluster(t, troupetest.Config{Nodes: 5, TTL: 5 * time.Second, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		lead := leader(t, c, 4)
		var calls sync.WaitGroup
		c.Isolate(lead)
		answered := make([]time.Time, c.Size())
		for i := range c.Size() {
			if i != lead {
				calls.Go(func() {
					AwayFor(t, c.Node(i), troupe.ID("notes", int64(i)), 5*time.Second)
					answered[i] = time.Now()
				})
			}
		}
		voter := c.Node((lead + 1) % 3)
		for next := ""; next == "" || next == c.Name(lead); next = voter.Health().Leader {
			time.Sleep(10 * time.Millisecond)
		}
		elected := time.Now()
		calls.Wait()
		for i, at := range answered {
			require.Less(t, at.Sub(elected), 400*time.Millisecond, "n%d", i)
		}
	})
}

// TestClusterDiscover: a node that knows no address asks until there is one.
func TestClusterDiscover(t *testing.T) {
	var asked atomic.Int32
	join := func(i int, cfg *troupe.Config) {
		if i != 3 {
			return
		}
		cfg.Cluster.Join = nil
		cfg.Cluster.Discover = func(context.Context) ([]string, error) {
			switch asked.Add(1) {
			case 1:
				return nil, errors.New("no such host")
			case 2:
				return []string{"gone"}, nil
			}
			return []string{"gone", "n1"}, nil
		}
	}
	InCluster(t, troupetest.Config{Nodes: 4, Node: join}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		c.WaitMembers(4)
		require.GreaterOrEqual(t, asked.Load(), int32(3))
	})
}

func TestDiscoverDNS(t *testing.T) {
	found, err := troupe.DiscoverDNS("localhost", 7000)(bg)
	require.NoError(t, err)
	require.Contains(t, found, "127.0.0.1:7000")
	_, err = troupe.DiscoverDNS("nobody.invalid", 7000)(bg)
	require.ErrorContains(t, err, "discover nodes")
}
