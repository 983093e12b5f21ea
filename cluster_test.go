// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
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
	inCluster(t, troupetest.Config{Nodes: 5, Kinds: disabledOn3}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
		network, lead := c.Network(), leader(t, c, 4)
		cut, other := (lead+1)%3, (lead+2)%3
		for _, voter := range []int{lead, other} {
			network.CutBoth(c.Name(4), c.Name(voter))
		}
		time.Sleep(ttl) // now n4 follows the only voter that it can reach
		c.Heal()
		c.WaitMembers(5)
		time.Sleep(10 * time.Second)
		var refs []troupe.Ref
		for shard := range int64(16) {
			at, err := where(c.Node(4), troupe.ID("shard", shard))
			require.NoError(t, err)
			if at != c.Name(cut) && at != c.Name(4) {
				refs = append(refs, troupe.ID("shard", shard))
			}
		}
		require.NotEmpty(t, refs)
		for _, i := range []int{lead, other, 3} {
			network.CutBoth(c.Name(cut), c.Name(i))
		}
		l := startLoad(c, []int{4}, refs, true)
		require.NoError(t, c.Node(3).Enable(bg, "shard"))
		time.Sleep(5 * time.Second)
		requireNoErrors(t, l.end())
		moved := 0
		for _, ref := range refs {
			if at, err := where(c.Node(4), ref); err == nil && at == c.Name(3) {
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
// "Databases of another cluster" in docs/operate.md).
func TestClusterRaiseGeneration(t *testing.T) {
	var dirs [8]string
	inCluster(t, troupetest.Config{Nodes: 1, Disk: true, Node: votersFrom3(&dirs)}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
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
		awayFor(t, c.Node(0), ref, 4*ttl)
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
		Name: cluster, Listen: name + "-other", Dev: true, TTL: ttl, StartTimeout: 2 * ttl, Join: join,
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(tc transport.Config) transport.Config { return c.Network().Config(name+"-other", tc) },
	}})
	require.NoError(t, err)
	require.NoError(t, n.Register(kinds...))
	err = n.Start(bg)
	ctx, cancel := context.WithTimeout(bg, ttl)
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
	inCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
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
	inCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *world) {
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
		return []troupe.Kind{troupe.Virtual[notes]("notes", troupe.PlaceBy(troupe.PlaceLocal))}
	}
	inCluster(t, troupetest.Config{Nodes: 5, TTL: 5 * time.Second, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
		lead := leader(t, c, 4)
		var calls sync.WaitGroup
		c.Isolate(lead)
		answered := make([]time.Time, c.Size())
		for i := range c.Size() {
			if i != lead {
				calls.Go(func() {
					awayFor(t, c.Node(i), troupe.ID("notes", int64(i)), 5*time.Second)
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

// TestClusterLeavesNothing is I15 for what can be counted exactly: after rounds
// in which a node joins, works with the others and stops or crashes, those that
// stay have as many timers, cells, calls, connections and records of it as after
// the first rounds, and not one goroutine more per round.
func TestClusterLeavesNothing(t *testing.T) {
	long(t)
	const rounds = 12
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{
			troupe.Virtual[notes]("notes", troupe.IdleAfter(5*time.Second)),
			troupe.Stub[notes]("shard", troupe.Shards(8)),
		}
	}
	few := func(_ int, cfg *troupe.Config) { cfg.MaxParked = 1 } // idle workers are no leak
	inClusterAlone(t, troupetest.Config{Kinds: kinds, Node: few}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		for round := range 2 {
			comeAndGo(t, c, round)
		}
		before, goroutines := atRest(c)
		for round := range rounds {
			comeAndGo(t, c, 2+round)
		}
		after, now := atRest(c)
		require.Equal(t, before, after, "I15: seed %d", *clusterSeed)
		require.Less(t, now-goroutines, rounds, "I15: goroutines, seed %d", *clusterSeed)
	})
}

// TestClusterForgetsCallers: a node that only calls, and is never called, leaves nothing
// behind either: nobody goes on dialing it.
func TestClusterForgetsCallers(t *testing.T) {
	cfg := troupetest.Config{
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[notes]("notes", troupe.Role("game"))} },
		Roles: func(i int) []string {
			if i < 3 {
				return []string{"game"}
			}
			return []string{"tools"}
		},
	}
	inCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *world) {
		for _, leave := range []func(int){c.Stop, c.Crash} {
			guest := c.Add()
			c.WaitMembers(4)
			for id := range int64(20) {
				require.NoError(t, c.Node(guest).Call(bg, troupe.ID("notes", id), "Note", nil, 1, 1))
			}
			leave(guest)
			c.WaitMembers(3)
			time.Sleep(time.Minute)
			for i := range 3 {
				require.Zero(t, troupe.Leftovers(c.Node(i))["transport"], "links of %s", c.Name(i))
			}
		}
	})
}

// comeAndGo is one round.
func comeAndGo(t *testing.T, c *troupetest.Cluster, round int) {
	t.Helper()
	guest := c.Add()
	c.WaitMembers(4)
	n := c.Node(guest)
	for i := range 40 {
		ref := troupe.ID("notes", int64(1000*round+i))
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1, 1))
		require.NoError(t, c.Node(i%3).Send(ref, "Note", 2, 1))
	}
	for _, ref := range ownedBy(t, c, 0, c.Name(guest), 2) {
		require.NoError(t, c.Node(1).Call(bg, ref, "Tick", nil))
		late, cancel := context.WithTimeout(bg, 20*time.Millisecond)
		require.Error(t, c.Node(2).Call(late, ref, "PassAfter", nil, 1, 3, 1, 500), "it takes longer than the caller waits")
		cancel()
	}
	_, err := n.AcquireLease(bg, "work", 2*time.Second)
	require.NoError(t, err)
	_, err = n.NewIDSource(bg, "ids", troupe.SnowflakeConfig{Origin: time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)})
	require.NoError(t, err)
	if round%2 == 0 {
		c.Stop(guest)
	} else {
		c.Crash(guest)
	}
	c.WaitMembers(3)
}

// atRest waits until idle actors and their cells have left, and counts, on all
// nodes together: which of them hosts the odd shard may change.
func atRest(c *troupetest.Cluster) (left map[string]int, goroutines int) {
	time.Sleep(3 * time.Minute)
	synctest.Wait()
	left = map[string]int{}
	for i := range 3 {
		for what, count := range troupe.Leftovers(c.Node(i)) {
			left[what] += count
		}
	}
	return left, runtime.NumGoroutine()
}

// frail is an actor that can only be made with a positive id, and stops when told to.
type frail struct{ troupe.Actor }

func (f *frail) OnActivate(context.Context) error {
	if f.ID() < 0 {
		return errors.New("no such player")
	}
	return nil
}

func (f *frail) Touch(context.Context) error { return nil }

func (f *frail) Leave(context.Context) error { f.Stop(); return nil }

func (f *frail) Panic(context.Context) error { panic("as asked") }

// TestClusterForgetsTheStopped: however an actor ends, nothing of it stays in the log,
// and an activation that comes before its claim is given back is not disturbed by that.
func TestClusterForgetsTheStopped(t *testing.T) {
	long(t)
	kinds := func(int) []troupe.Kind {
		stop := troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})
		return []troupe.Kind{troupe.Virtual[frail]("frail", stop, troupe.IdleAfter(time.Hour))}
	}
	inClusterAlone(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
		before, _ := atRest(c)
		for i := range int64(100) {
			n := c.Node(int(i % 3))
			require.NoError(t, n.Call(bg, troupe.ID("frail", 1+i), "Leave", nil))
			require.ErrorIs(t, n.Call(bg, troupe.ID("frail", 1000+i), "Panic", nil), troupe.ErrPanic)
			require.ErrorIs(t, n.Call(bg, troupe.ID("frail", -1-i), "Touch", nil), troupe.ErrActivation)
		}
		const lively = 500
		for range 100 {
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("frail", lively), "Touch", nil))
			require.NoError(t, c.Node(1).Call(bg, troupe.ID("frail", lively), "Leave", nil))
			time.Sleep(time.Second)
		}
		after, _ := atRest(c)
		require.Equal(t, before["claims"], after["claims"])
		require.Equal(t, before["cells of frail"], after["cells of frail"])
	})
}

// builds is which build each node of a test runs: build v speaks the versions
// v-1 and v of the protocol, as real ones do.
type builds struct {
	newest  [4]uint32
	configs [4]troupe.Config // of the last start
}

func setBuild(cc *troupe.ClusterConfig, v uint32) { troupe.SetVersions(cc, max(v-1, 1), v) }

// inUpgrade runs a test with three voters and one more node, all of build 1.
func inUpgrade(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, w *world, b *builds)) {
	t.Helper()
	b := &builds{newest: [4]uint32{1, 1, 1, 1}}
	cfg := troupetest.Config{Nodes: 4, Disk: true, Node: func(i int, cfg *troupe.Config) {
		setBuild(cfg.Cluster, b.newest[i])
		b.configs[i] = *cfg
	}}
	inCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *world) { test(t, c, w, b) })
}

// start tries to start a node of another build with the configuration of node i,
// under that node's name or a new one.
func (b *builds) start(c *troupetest.Cluster, i int, name string, build uint32) error {
	cfg, cc := b.configs[i], *b.configs[i].Cluster
	if cfg.Name != name {
		cc.DataDir = ""
	}
	cfg.Name, cfg.Cluster = name, &cc
	cc.Listen, cc.Advertise = name, name
	cc.Transport = func(tc transport.Config) transport.Config { return c.Network().Config(name, tc) }
	setBuild(&cc, build)
	n, err := troupe.New(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(bg, 10*time.Second)
	defer cancel()
	if err := n.Start(ctx); err != nil {
		return err
	}
	return n.Stop(ctx)
}

// TestClusterRollingUpgrade restarts the nodes of a cluster one by one with the
// next build, under load. Old and new ones call each other, and what is new in
// the next version is active when the last old one has left, and not before.
func TestClusterRollingUpgrade(t *testing.T) {
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, w *world, b *builds) {
		l := startLoad(c, []int{3}, someRefs(10), true)
		for i := range 3 {
			b.upgrade(t, c, i)
			requireActive(t, c, 1)
		}
		requireNoErrors(t, l.end())
		b.upgrade(t, c, 3)
		l.checkAll(w)
		w.checkOrder(true)
		time.Sleep(5 * time.Second)
		requireActive(t, c, 2)

		require.ErrorIs(t, b.start(c, 3, "late", 1), troupe.ErrVersion)
		err := b.start(c, 3, "later", 4)
		require.ErrorIs(t, err, troupe.ErrVersion)
		require.ErrorContains(t, err, "the dialer speaks 3 to 4, the acceptor 1 to 2")
		c.Stop(2)
		err = b.start(c, 2, "n2", 1)
		require.ErrorIs(t, err, troupe.ErrVersion, "back to the old build, with its log")
		require.ErrorContains(t, err, "has 2, this build reads 1 to 1")
		c.Restart(2)
		b.requireCalls(t, c, 2)
	})
}

// upgrade restarts a node with build 2 and calls from and to it.
func (b *builds) upgrade(t *testing.T, c *troupetest.Cluster, i int) {
	t.Helper()
	c.Stop(i)
	b.newest[i] = 2
	c.Restart(i)
	c.WaitMembers(4)
	b.requireCalls(t, c, i)
	for _, m := range c.Node(i).Members() {
		require.Equal(t, b.newest[m.Name[1]-'0'], m.Version, m.Name)
	}
}

func (b *builds) requireCalls(t *testing.T, c *troupetest.Cluster, i int) {
	t.Helper()
	at := map[string]bool{}
	for range 2 { // in between, those that are active move to it
		clear(at)
		for id := range int64(40) {
			ref := troupe.ID("notes", 100+id)
			there, err := where(c.Node(int(id)%4), ref)
			require.NoError(t, err)
			here, err := where(c.Node(i), ref)
			require.NoError(t, err)
			require.Equal(t, there, here)
			at[there] = true
		}
		time.Sleep(5 * time.Second)
	}
	require.Len(t, at, 4, "every node is called")
}

func requireActive(t *testing.T, c *troupetest.Cluster, version uint32) {
	t.Helper()
	for i := range 4 {
		require.Equal(t, version, c.Node(i).ActiveVersion(), c.Name(i))
	}
}

// TestClusterUpgradeWaitsForVoters: a voter that is down may be of the old build,
// so nothing that it could not read is written.
func TestClusterUpgradeWaitsForVoters(t *testing.T) {
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, w *world, b *builds) {
		for _, i := range []int{3, 0, 1} {
			b.upgrade(t, c, i)
		}
		c.Crash(2)
		c.WaitMembers(3)
		time.Sleep(time.Minute)
		for _, i := range []int{0, 1, 3} {
			require.Equal(t, uint32(1), c.Node(i).ActiveVersion())
		}
		c.Restart(2)
		c.WaitMembers(4)
		b.requireCalls(t, c, 2)
		b.upgrade(t, c, 2)
		time.Sleep(5 * time.Second)
		requireActive(t, c, 2)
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
	inCluster(t, troupetest.Config{Nodes: 4, Node: join}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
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
