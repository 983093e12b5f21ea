// SPDX-License-Identifier: MIT

// The cluster tests in this file need the hooks of export_test.go, which only this directory
// can use. Tests that use only the public API are in internal/tests/clustertest, with the fixtures.

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

var bg = context.Background()

// TestClusterNobodyPretends: a node speaks for no actor that it may not host, and passes
// on no message that cannot have come to it.
func TestClusterNobodyPretends(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, game := clustertest.StartCallers(t)
		for _, n := range []*troupe.Node{
			w.Start("g1", []string{"gate"}, []string{"gate"}),
			w.Start("t1", []string{"tools"}, []string{"tools"}),
			w.Start("n1", []string{"game"}, []string{"game"}),
		} {
			require.NoError(t, n.Call(bg, troupe.Ref{Kind: "pool", Node: "n0"}, "Say", nil), "it is connected")
		}
		const huge = 1 << 62
		nobody, other := troupe.Ref{}, troupe.ID("game-only", 2)
		for _, row := range []struct {
			node, to, method string
			from             troupe.Ref
			hops             uint64
			ok               bool
		}{
			{"g1", "player", "Say", nobody, 1, true},
			{"g1", "player", "Say", other, 1, false},
			{"g1", "player", "Say", other, 2, false},
			{"t1", "player", "Say", other, 1, false},
			{"t1", "game-only", "Say", other, 2, false},
			{"t1", "game-only", "Ban", nobody, 2, false},
			{"t1", "pool", "Ban", nobody, 2, false},
			{"n1", "game-only", "Ban", nobody, 2, true},
		} {
			err := troupe.Pretend(game, row.node, troupe.ID(row.to, 1), row.method, row.from, huge, row.hops)
			if row.ok {
				require.NoError(t, err, "%+v", row)
			} else {
				require.ErrorIs(t, err, troupe.ErrAccess, "%+v", row)
			}
		}
		require.NoError(t, troupe.Heard(game, other, 1), "the real one is still heard")
		require.NoError(t, troupe.Pretend(game, "n1", other, "Say", other, huge, 1), "of a node that may host it")
	})
}

// TestClusterOnlyTheAskedAnswer: a reply counts only if it comes from the node that the
// call went to.
func TestClusterOnlyTheAskedAnswer(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{Kinds: clustertest.RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		done := make(chan error, 1)
		call := func(id int64) {
			ctx, cancel := context.WithTimeout(bg, 5*time.Second)
			defer cancel()
			done <- c.Node(0).Call(ctx, troupe.ID("remote", id), "Block", nil)
		}
		for _, test := range []struct {
			from string
			want error
		}{{"n2", context.DeadlineExceeded}, {"n1", nil}} {
			go call(1)
			time.Sleep(time.Second)
			synctest.Wait()
			calls, err := troupe.Answer(c.Node(0), test.from)
			require.NoError(t, err)
			require.Equal(t, 1, calls)
			require.ErrorIs(t, <-done, test.want, test.from)
		}
	})
}

// TestClusterMalformedFrame: what cannot be read ends its connection with the reason, and
// the next connection works.
func TestClusterMalformedFrame(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{Kinds: clustertest.RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		_, err := clustertest.Where(c.Node(0), troupe.ID("remote", 2))
		require.NoError(t, err)
		for _, frame := range [][]byte{{99}, {1, 0xff}, {1, 0, 1}, {2, 77}, {3, 9}, {4}, {5, 1}, {6, 77}, {7, 3, 1}} {
			ended := make(chan error, 1)
			go func() { ended <- c.Node(0).Call(bg, troupe.ID("remote", 1), "Block", nil) }()
			synctest.Wait()
			require.NoError(t, troupe.SendFrame(c.Node(0), "n1", frame))
			err := <-ended
			require.ErrorIs(t, err, troupe.ErrUnreachable, "%v", frame)
			require.ErrorIs(t, err, transport.ErrMalformed, "%v", frame)
			at, err := clustertest.Where(c.Node(0), troupe.ID("remote", 2))
			require.NoError(t, err)
			require.Equal(t, "n1", at)
		}
	})
}

// TestClusterLeavesNothing is I15 for what can be counted exactly: after rounds
// in which a node joins, works with the others and stops or crashes, those that
// stay have as many timers, cells, calls, connections and records of it as after
// the first rounds, and not one goroutine more per round.
func TestClusterLeavesNothing(t *testing.T) {
	testlevel.Long(t, "simulates a cluster for a long time")
	const rounds = 12
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{
			troupe.Virtual[clustertest.Notes]("notes", troupe.IdleAfter(5*time.Second)),
			troupe.Stub[clustertest.Notes]("shard", troupe.Shards(8)),
		}
	}
	few := func(_ int, cfg *troupe.Config) { cfg.MaxParked = 1 } // idle workers are no leak
	clustertest.InClusterAlone(t, troupetest.Config{Kinds: kinds, Node: few}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		for round := range 2 {
			comeAndGo(t, c, round)
		}
		before, goroutines := atRest(c)
		for round := range rounds {
			comeAndGo(t, c, 2+round)
		}
		after, now := atRest(c)
		require.Equal(t, before, after, "I15: seed %d", *clustertest.Seed)
		require.Less(t, now-goroutines, rounds, "I15: goroutines, seed %d", *clustertest.Seed)
	})
}

// TestClusterForgetsCallers: a node that only calls, and is never called, leaves nothing
// behind either: nobody goes on dialing it.
func TestClusterForgetsCallers(t *testing.T) {
	cfg := troupetest.Config{
		Voters: clustertest.IdleVoters(),
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[clustertest.Notes]("notes", troupe.Role("game"))}
		},
		Roles: func(i int) []string {
			if i < 3 {
				return []string{"game"}
			}
			return []string{"tools"}
		},
	}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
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
	for _, ref := range clustertest.OwnedBy(t, c, 0, c.Name(guest), 2) {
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
	testlevel.Long(t, "simulates a cluster for a long time")
	kinds := func(int) []troupe.Kind {
		stop := troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})
		return []troupe.Kind{troupe.Virtual[frail]("frail", stop, troupe.IdleAfter(time.Hour))}
	}
	clustertest.InClusterAlone(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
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
	hold    [4]bool          // HoldVersion
}

// setBuild makes a node act as build v. Build 0 is this code.
func setBuild(cc *troupe.ClusterConfig, v uint32) {
	if v == 0 {
		troupe.SetVersions(cc, 0, 0)
		return
	}
	troupe.SetVersions(cc, max(v-1, 1), v)
}

// inUpgrade runs a test with three voters and one more node, all of build 1.
func inUpgrade(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, w *clustertest.World, b *builds)) {
	t.Helper()
	b := &builds{newest: [4]uint32{1, 1, 1, 1}}
	cfg := troupetest.Config{Nodes: 4, Disk: true, Node: func(i int, cfg *troupe.Config) {
		setBuild(cfg.Cluster, b.newest[i])
		cfg.Cluster.HoldVersion = b.hold[i]
		b.configs[i] = *cfg
	}}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) { test(t, c, w, b) })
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
	testlevel.Landing(t, "a simulation")
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World, b *builds) {
		l := clustertest.StartLoad(c, []int{3}, clustertest.SomeRefs(clustertest.Size(3, 10)), true)
		for i := range 3 {
			b.upgrade(t, c, i)
			requireActive(t, c, 1)
		}
		clustertest.RequireNoErrors(t, l.End())
		b.upgrade(t, c, 3)
		l.CheckAll(w)
		w.CheckOrder(true)
		time.Sleep(5 * time.Second)
		requireActive(t, c, 2)

		err := b.start(c, 3, "late", 1)
		require.ErrorIs(t, err, troupe.ErrVersion)
		require.Regexp(t, "(has|is) 2.*1 to 1", err.Error())
		err = b.start(c, 3, "later", 4)
		require.ErrorIs(t, err, troupe.ErrVersion)
		require.ErrorContains(t, err, "the dialer supports 3 to 4, the acceptor 1 to 2")
		c.Stop(2)
		err = b.start(c, 2, "n2", 1)
		require.ErrorIs(t, err, troupe.ErrVersion, "back to the old build, with its log")
		require.ErrorContains(t, err, "has 2, this version reads 1 to 1")
		c.Restart(2)
		b.requireCalls(t, c, 2)
	})
}

// A release without a version in common with the cluster needs a full stop. It then continues the cluster's log.
func TestClusterUpgradeWithAFullStop(t *testing.T) {
	const released, current = 2, 0 // the builds of 4c534c84 and of this code
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World, b *builds) {
		restartAll := func(build uint32) {
			b.newest = [4]uint32{build, build, build, build}
			c.RestartAll()
			c.WaitMembers(4)
			time.Sleep(5 * time.Second)
		}
		restartAll(released)
		requireActive(t, c, 2)
		c.Stop(2)
		for i, name := range map[int]string{2: "n2", 3: "newcomer"} { // a voter, and a node that joins
			err := b.start(c, i, name, current)
			require.ErrorIs(t, err, troupe.ErrVersion)
			require.ErrorContains(t, err, "stop all nodes and upgrade them together")
		}
		c.Restart(2)

		restartAll(current)
		requireActive(t, c, uint32(transport.BuildVersions().Max))
		b.requireCalls(t, c, 2)
		err := b.start(c, 3, "late", released)
		require.ErrorIs(t, err, troupe.ErrVersion)
		require.ErrorContains(t, err, "these releases of troupe cannot run in one cluster")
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
			there, err := clustertest.Where(c.Node(int(id)%4), ref)
			require.NoError(t, err)
			here, err := clustertest.Where(c.Node(i), ref)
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
	testlevel.Landing(t, "a simulation")
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World, b *builds) {
		for _, i := range []int{3, 0, 1} {
			b.upgrade(t, c, i)
		}
		c.Crash(2)
		c.WaitMembers(3)
		time.Sleep(time.Duration(clustertest.Size(20, 60)) * time.Second)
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

// TestClusterHoldsVersion: with HoldVersion, nodes can be rolled back after all have
// been upgraded, until an operator confirms.
func TestClusterHoldsVersion(t *testing.T) {
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World, b *builds) {
		replace := func(i int, build uint32) {
			c.Stop(i)
			b.newest[i], b.hold[i] = build, i == 1 // one member is enough, whichever leads
			c.Restart(i)
			c.WaitMembers(4)
		}
		for i := range 4 {
			replace(i, 2)
		}
		time.Sleep(5 * time.Second)
		requireActive(t, c, 1)

		replace(2, 1)
		err := c.Node(0).ConfirmUpgrade(bg)
		require.ErrorIs(t, err, troupe.ErrVersion)
		require.ErrorContains(t, err, `node "n2" supports versions up to 1, not 2`)
		c.Stop(2)
		c.WaitMembers(3)
		require.ErrorContains(t, c.Node(0).ConfirmUpgrade(bg), `voter "n2" is not running`)
		b.newest[2] = 2
		c.Restart(2)
		c.WaitMembers(4)
		require.ErrorIs(t, c.Node(3).ConfirmUpgrade(bg), troupe.ErrBadConfig, "not a voter")
		requireActive(t, c, 1)

		for i := range 3 {
			require.NoError(t, c.Node(i).ConfirmUpgrade(bg))
			require.EqualValues(t, 2, c.Node(i).ActiveVersion())
		}
		require.ErrorIs(t, b.start(c, 3, "late", 1), troupe.ErrVersion)
	})
}

// TestClusterHoldUpgrade: the hold of an operator survives the restart of every node, and ends with
// the confirmation, also after a rollback.
func TestClusterHoldUpgrade(t *testing.T) {
	inUpgrade(t, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World, b *builds) {
		require.NoError(t, c.Node(0).HoldUpgrade(bg))
		require.NoError(t, c.Node(0).ConfirmUpgrade(bg))
		require.False(t, c.Node(0).UpgradeHeld())
		require.NoError(t, c.Node(1).HoldUpgrade(bg))
		for i := range 4 {
			c.Stop(i)
			b.newest[i] = 2
			c.Restart(i)
			c.WaitMembers(4)
		}
		time.Sleep(5 * time.Second)
		requireActive(t, c, 1)
		require.True(t, c.Node(3).UpgradeHeld())
		require.NoError(t, c.Node(2).ConfirmUpgrade(bg))
		require.EqualValues(t, 2, c.Node(2).ActiveVersion())
		require.False(t, c.Node(2).UpgradeHeld())
	})
}

// TestClusterPassivationEndsHandOff is HO3: whoever waits for the hand-off of an
// actor that was passivated meanwhile does not wait for ever.
func TestClusterPassivationEndsHandOff(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		ref := clustertest.OwnedBy(t, c, 0, c.Name(1), 1)[0]
		ended := troupe.PassivateInHandOff(c.Node(1), "notes", ref.ID, c.Name(2))
		select {
		case <-ended:
		case <-time.After(10 * time.Second):
			t.Fatal("the hand-off has not ended")
		}
		_, err := clustertest.Where(c.Node(0), ref)
		require.NoError(t, err)
	})
}

// TestClusterLateHandOff is HO1: a claim that a node has lost with its session while the
// transfer waited is not moved later, when the actor is active there again.
func TestClusterLateHandOff(t *testing.T) {
	for name, kind := range map[string]troupe.Kind{
		"virtual": troupe.Virtual[clustertest.Notes]("notes", clustertest.OnNode("n1")),
		"shard":   troupe.Singleton[clustertest.Notes]("notes", troupe.Role("home")),
	} {
		t.Run(name, func(t *testing.T) {
			kinds := func(int) []troupe.Kind { return []troupe.Kind{kind} }
			roles := func(i int) []string {
				if i == 1 {
					return []string{"home"}
				}
				return nil
			}
			clustertest.InCluster(t, troupetest.Config{Kinds: kinds, Roles: roles}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
				ref := troupe.ID("notes", 0)
				clustertest.AwayFor(t, c.Node(0), ref, time.Minute)
				transfer := troupe.LateHandOff(c.Node(1), ref, c.Name(2))
				time.Sleep(time.Second)
				c.Isolate(1)
				time.Sleep(2 * clustertest.TTL)
				c.Heal()
				c.WaitMembers(3)
				clustertest.AwayFor(t, c.Node(0), ref, time.Minute)
				at, err := clustertest.Where(c.Node(0), ref)
				require.NoError(t, err)
				require.Equal(t, c.Name(1), at)
				require.NoError(t, c.Node(0).Call(bg, ref, "Note", nil, 1, 1))
				transfer()
				time.Sleep(time.Second)
				var count int64
				require.NoError(t, c.Node(0).Call(bg, ref, "Count", &count))
				require.EqualValues(t, 1, count, "it was dropped with what it had in memory")
			})
		})
	}
}

// TestClusterStopInParting is HO1 and HO2: an actor that is told to stop while its claim is on
// its way to another node, or back, has stopped already. The next activation begins when
// the claim has arrived, and gets what waits.
func TestClusterStopInParting(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		refs := clustertest.OwnedBy(t, c, 0, c.Name(1), 2)
		c.Network().SetAll(memory.Faults{Delay: 20 * time.Millisecond}) // of each commit
		home := c.Node(1)
		for name, part := range map[string]func(ref troupe.Ref) (end func()){
			"release":  func(ref troupe.Ref) func() { troupe.Passivate(home, ref); return func() {} },
			"transfer": func(ref troupe.Ref) func() { return troupe.LateHandOff(home, ref, c.Name(2)) },
		} {
			ref := refs[0]
			refs = refs[1:]
			require.NoError(t, home.Call(bg, ref, "Note", nil, 1, 1))
			end := part(ref)
			time.Sleep(time.Millisecond)
			waiting := make(chan error, 1)
			go func() { waiting <- home.Call(bg, ref, "Note", nil, 1, 2) }()
			time.Sleep(time.Millisecond)
			troupe.StopActor(home, ref)
			time.Sleep(time.Millisecond)
			require.NoError(t, home.Send(ref, "Note", 1, 3), name)
			end()
			require.NoError(t, <-waiting, name)
			time.Sleep(time.Second)
			var count int64
			require.NoError(t, home.Call(bg, ref, "Count", &count))
			require.EqualValues(t, 3, count, name)
		}
		w.CheckOrder(true)
	})
}

// fan hears a topic, and takes its time to leave.
type fan struct {
	troupe.Actor
	heard int64
}

func (f *fan) OnActivate(context.Context) error {
	_, err := troupe.Subscribe(f, "news", func(context.Context, clustertest.News) { f.heard++ })
	return err
}

func (f *fan) OnDeactivate(context.Context) error {
	time.Sleep(50 * time.Millisecond)
	return nil
}

func (f *fan) Where(context.Context) (string, error) { return f.Node().Name(), nil }

// TestClusterPublishedDuringHandOff: what was published to an activation that was about to
// move does not travel with it, and does no harm.
func TestClusterPublishedDuringHandOff(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[fan]("fan")} }
	clustertest.InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		ref := troupe.ID("fan", 1)
		var at string
		require.NoError(t, c.Node(0).Call(bg, ref, "Where", &at))
		from := slices.IndexFunc([]int{0, 1, 2}, func(i int) bool { return c.Name(i) == at })
		to := (from + 1) % 3
		go func() {
			time.Sleep(10 * time.Millisecond)
			require.NoError(t, c.Node(from).Send(ref, "Where"))
			for range 3 {
				require.NoError(t, troupe.Publish(c.Node(from), "news", clustertest.News{}))
			}
		}()
		troupe.HandOver(c.Node(from), ref, c.Name(to))
		require.NoError(t, c.Node(0).Call(bg, ref, "Where", &at))
		require.Equal(t, c.Name(to), at)
		time.Sleep(time.Second)
		require.EqualValues(t, 3, c.Node(from).Count("fan", troupe.CountDropStopped))
		for i := range 3 {
			require.Zero(t, c.Node(i).Count("fan", troupe.CountPanics)+c.Node(i).Count("fan", troupe.CountRestarts))
		}
	})
}

// TestClusterLeaseRefused: when the log says that the lease is another's, or nobody's,
// it is lost at once.
func TestClusterLeaseRefused(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		l, err := c.Node(3).AcquireLease(bg, "x", 20*time.Second)
		require.NoError(t, err)
		require.NoError(t, troupe.DropLease(c.Node(3), l))
		time.Sleep(6 * time.Second) // it is renewed every 5 s
		require.ErrorIs(t, l.Err(), troupe.ErrLeaseLost)
	})
}

// TestClusterNoTurnWithoutLease: the simulation cannot pause a node between two instructions, so it
// does not reach the check of the lease before a turn.
func TestClusterNoTurnWithoutLease(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[clustertest.Notes]("notes", clustertest.OnNode("n3"))}
	}
	clustertest.InCluster(t, troupetest.Config{Nodes: 4, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		home, ref, replied := c.Node(3), troupe.ID("notes", 1), make(chan error, 1)
		_, err := clustertest.Where(home, ref)
		require.NoError(t, err)
		c.Isolate(3)
		troupe.DoubtLease(home)
		go func() {
			_, err := clustertest.Where(home, ref)
			replied <- err
		}()
		time.Sleep(200 * time.Millisecond)
		require.Empty(t, replied, "I4: a handler ran while the node's lease was in doubt")
		c.Heal()
		require.NoError(t, <-replied)
	})
}

// TestClusterFlushComesBack: an actor comes back to a node that had it before
// others did. What that node sent the old way has to arrive first, and the old way
// leads back to itself by now: its answer, still under the epoch that it had
// then, must not be refused by a node that has heard a newer one.
func TestClusterFlushComesBack(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[clustertest.Notes]("notes", clustertest.OnNode("n0"))}
	}
	clustertest.InCluster(t, troupetest.Config{Nodes: 3, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		ref := troupe.ID("notes", 1)
		is := func(asked, want int) {
			t.Helper()
			at, err := clustertest.Where(c.Node(asked), ref)
			require.NoError(t, err)
			require.Equal(t, c.Name(want), at)
		}
		is(1, 0)
		troupe.HandOver(c.Node(0), ref, c.Name(2))
		is(1, 2) // node 1 hears the second epoch
		troupe.HandOver(c.Node(2), ref, c.Name(1))
		is(0, 1) // node 0's way leads to node 1
		troupe.HandOver(c.Node(1), ref, c.Name(0))
		start := time.Now()
		is(0, 0)
		require.Less(t, time.Since(start), time.Second)
	})
}

// TestClusterPassedOnTooLate: what a node has passed on and the network held up is
// not heard when that node's session is over: its sender knows that, and has gone on
// to send to the owner itself (I11).
func TestClusterPassedOnTooLate(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		to := clustertest.OwnedBy(t, c, 0, c.Name(0), 1)[0]
		arrive, err := troupe.PassedOn(c.Node(0), c.Name(3), to, "Where")
		require.NoError(t, err)
		before := w.Count()
		arrive()
		time.Sleep(time.Millisecond)
		require.Equal(t, before+1, w.Count())
		c.Isolate(3)
		time.Sleep(2 * clustertest.TTL)
		arrive()
		time.Sleep(time.Millisecond)
		require.Equal(t, before+1, w.Count())
		require.EqualValues(t, 1, c.Node(0).Count("notes", troupe.CountDropStale))
	})
}

// TestClusterWayRoundIsLater: an actor moves away and comes back. A message was
// sent straight to where it was, and is, and the next one by way of the node that
// had it meanwhile: its sender does not know yet that the actor is back. Both wait
// there, and the one that came through more nodes is the later one (I11).
func TestClusterWayRoundIsLater(t *testing.T) {
	const sender, home, other = 3, 4, 5
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[clustertest.Notes]("notes", clustertest.OnNode("n4"))}
	}
	clustertest.InCluster(t, troupetest.Config{Nodes: 6, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		ref, net := troupe.ID("notes", 1), c.Network()
		at, err := clustertest.Where(c.Node(sender), ref)
		require.NoError(t, err)
		require.Equal(t, c.Name(home), at)

		slow := memory.Faults{Delay: 40 * time.Millisecond}
		net.Set(c.Name(sender), c.Name(home), slow)
		require.NoError(t, c.Node(sender).Send(ref, "Note", int64(7), int64(1)))
		troupe.HandOver(c.Node(home), ref, c.Name(other))
		at, err = clustertest.Where(c.Node(0), ref)
		require.NoError(t, err)
		require.Equal(t, c.Name(other), at)
		time.Sleep(10 * time.Millisecond) // the sender's directory knows that, and nothing of what follows
		for voter := range 3 {
			net.Cut(c.Name(voter), c.Name(sender))
		}
		troupe.HandOver(c.Node(other), ref, c.Name(home))
		net.Set(c.Name(home), c.Name(other), slow) // it waits for what it sent there
		require.NoError(t, c.Node(sender).Send(ref, "Note", int64(7), int64(2)))
		time.Sleep(time.Second)
		c.Heal()
		time.Sleep(time.Second)
		heard := []int64{}
		for _, r := range w.Snapshot() {
			if r.Sender == 7 {
				heard = append(heard, r.Seq)
			}
		}
		require.Equal(t, []int64{1, 2}, heard)
	})
}

// TestClusterLater: a late node lets calls from outside of actors come back later. Calls of
// handlers are served at once (OL1).
func TestClusterLater(t *testing.T) {
	cfg := troupetest.Config{Kinds: clustertest.RemoteKinds}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		there, here := troupe.ID("spread", 11), troupe.ID("spread", 10)
		call := func(node int, ref troupe.Ref, within time.Duration, ids ...int64) (time.Duration, error) {
			ctx, cancel := context.WithTimeout(bg, within)
			defer cancel()
			begun := time.Now()
			err := c.Node(node).Call(ctx, ref, "Relay", new(string), ids)
			return time.Since(begun), err
		}
		for i := range 3 {
			_, err := call(i, there, time.Second)
			require.NoError(t, err)
		}
		late := func() { troupe.SetLate(c.Node(1)) }

		late()
		took, err := call(0, here, time.Second, 11)
		require.NoError(t, err)
		require.Less(t, took, 20*time.Millisecond, "the call of a handler")
		require.Zero(t, troupe.LinesThere(c.Node(0)))

		late()
		lines := make(chan int, 1)
		time.AfterFunc(500*time.Millisecond, func() { lines <- troupe.LinesThere(c.Node(0)) })
		took, err = call(0, there, 10*time.Second)
		require.NoError(t, err)
		require.GreaterOrEqual(t, took, time.Second)
		require.Equal(t, 1, <-lines)

		for range 20 { // one that ends while it is sent again does not know whether it was taken
			late()
			_, err = call(0, there, 500*time.Millisecond)
			require.ErrorIs(t, err, troupe.ErrTimeout)
			if errors.Is(err, troupe.ErrBusy) {
				break
			}
		}
		require.ErrorIs(t, err, troupe.ErrBusy)
		var failed *troupe.CallError
		require.ErrorAs(t, err, &failed)
		require.True(t, failed.SafeToRetry())
		require.GreaterOrEqual(t, failed.After, time.Second)

		time.Sleep(3 * time.Second)
		took, err = call(0, there, time.Second)
		require.NoError(t, err)
		require.Less(t, took, 20*time.Millisecond)
		require.Zero(t, troupe.LinesThere(c.Node(0)), "nobody needs it")
	})
}

// TestClusterForgets: a node that has talked to many actors elsewhere forgets
// them when it does not any more, and finds them again.
func TestClusterForgets(t *testing.T) {
	testlevel.Long(t, "simulates a cluster for a long time")
	clustertest.InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		there := int64(0)
		for id := range int64(60) {
			require.NoError(t, c.Node(0).Send(troupe.ID("notes", id), "Note", int64(1), int64(1)))
			at, err := clustertest.Where(c.Node(0), troupe.ID("notes", id))
			require.NoError(t, err)
			if at != "n0" {
				there++
			}
		}
		require.EqualValues(t, 60-there, c.Node(0).Active("notes"), "actors elsewhere are counted")
		cells := troupe.Cells(c.Node(0), "notes")
		require.EqualValues(t, 60, cells)
		time.Sleep(5 * time.Minute)
		require.EqualValues(t, 60-there, troupe.Cells(c.Node(0), "notes"))
		for id := range int64(60) {
			require.NoError(t, c.Node(0).Send(troupe.ID("notes", id), "Note", int64(1), int64(2)))
		}
		time.Sleep(time.Second)
		w.CheckOrder(true)
	})
}

// TestStreakFences: messages that share a head are refused once something with a
// newer epoch of their sender was accepted, also when they have been read before
// (I2).
func TestStreakFences(t *testing.T) { clustertest.WithLedgers(t, testStreakFences) }

func testStreakFences(t *testing.T, c *troupetest.Cluster) {
	h := clustertest.FarLedger(t, c, 1)
	sender := troupe.ID("ledger", 77)
	const epoch, many = 1 << 40, 10
	count := func() int {
		got, err := troupe.Invoke(bg, h, &clustertest.LedgerAll, clustertest.CounterNone{})
		require.NoError(t, err)
		return len(got.List)
	}
	require.NoError(t, troupe.Streak(c.Node(0), "n1", h.Ref(), "Note", sender, epoch, many, func() {}))
	require.Equal(t, many, count())
	require.NoError(t, troupe.Streak(c.Node(0), "n1", h.Ref(), "Note", sender, epoch, many, func() {
		require.NoError(t, troupe.Heard(c.Node(0), sender, epoch+1))
	}))
	require.Equal(t, many+2, count(), "the two that were delivered before")
}

// TestClusterCallEndsWhileSent: a call whose connection breaks while it is being sent is
// over, and what its caller calls next has nothing to do with it.
func TestClusterCallEndsWhileSent(t *testing.T) {
	clustertest.InCluster(t, troupetest.Config{Kinds: clustertest.RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *clustertest.World) {
		n, far, near := c.Node(0), troupe.ID("spread", 11), troupe.ID("spread", 10)
		for _, ref := range []troupe.Ref{far, near} {
			_, err := clustertest.Where(n, ref)
			require.NoError(t, err)
		}
		sends, broken := troupe.SlowLink(n, far)
		first, second := make(chan error, 1), make(chan error, 1)
		go func() { first <- n.Call(bg, far, "Echo", nil, "first") }()
		direct := <-sends // holds the turn, so that the second is queued
		next := make(chan string, 1)
		go func() {
			second <- n.Call(bg, far, "Echo", nil, "second")
			var at string
			if err := n.Call(bg, near, "Linger", &at, int64(100)); err != nil {
				at = err.Error()
			}
			next <- at
		}()
		time.Sleep(time.Millisecond)
		direct <- transport.ErrBackpressure
		require.ErrorIs(t, <-first, troupe.ErrBackpressure)
		queued := <-sends
		broken()
		require.ErrorIs(t, <-second, troupe.ErrUnreachable)
		time.Sleep(time.Millisecond) // the next call is under way
		queued <- transport.ErrBackpressure
		require.Equal(t, c.Name(0), <-next)
	})
}

// TestClusterTopicAgain: a node whose last unsubscription took effect without an answer
// can subscribe again.
func TestClusterTopicAgain(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[clustertest.Reader]("reader")} }
	clustertest.InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		ref, err := troupe.Spawn(c.Node(1), "reader", func(*clustertest.Reader) {})
		require.NoError(t, err)
		call := func(method string) {
			t.Helper()
			require.NoError(t, c.Node(1).Call(bg, ref, method, nil))
			time.Sleep(time.Second)
		}
		call("Subscribe")
		require.NoError(t, troupe.DropKey(c.Node(1), "topic/n1/news"))
		call("Unsubscribe")
		call("Subscribe")
		require.NoError(t, troupe.Publish(c.Node(0), "news", clustertest.News{Sender: 1, Seq: 1}))
		time.Sleep(time.Second)
		var heard int64
		require.NoError(t, c.Node(1).Call(bg, ref, "Heard", &heard))
		require.EqualValues(t, 1, heard)
	})
}

// TestClusterManyTopics: the other nodes know thousands of topics in a moment, that they are
// gone as well, and all of them again after the session was lost.
func TestClusterManyTopics(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	topics := clustertest.Size(2000, 5000)
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[clustertest.Reader]("reader")} }
	clustertest.InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		known := func() (known int) {
			for i := range topics {
				known += troupe.TopicTargets(c.Node(0), fmt.Sprint("player/", i))
			}
			return known
		}
		ref, err := troupe.Spawn(c.Node(1), "reader", func(*clustertest.Reader) {})
		require.NoError(t, err)
		require.NoError(t, c.Node(1).Call(bg, ref, "SubscribeMany", nil, topics))
		time.Sleep(time.Second)
		require.Equal(t, topics, known())

		c.Isolate(1)
		time.Sleep(15 * time.Second)
		require.Zero(t, known())
		c.Heal()
		c.WaitMembers(3)
		time.Sleep(2 * time.Second)
		require.Equal(t, topics, known())

		troupe.StopActor(c.Node(1), ref)
		time.Sleep(time.Second)
		require.Zero(t, known())
	})
}

// TestClusterLongTopic: a topic that the other nodes cannot be told of is refused.
func TestClusterLongTopic(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[clustertest.Reader]("reader")} }
	clustertest.InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		ref, err := troupe.Spawn(c.Node(1), "reader", func(*clustertest.Reader) {})
		require.NoError(t, err)
		longest := strings.Repeat("x", 1024-len("topic/n1/"))
		require.NoError(t, c.Node(1).Call(bg, ref, "SubscribeTo", nil, longest))
		time.Sleep(time.Second)
		require.Equal(t, 1, troupe.TopicTargets(c.Node(0), longest))
		require.ErrorIs(t, c.Node(1).Call(bg, ref, "SubscribeTo", nil, longest+"x"), troupe.ErrBadArguments)
	})
}

// TestClusterStoppedWhileHeld: an actor that is stopped before it could go on is saved.
func TestClusterStoppedWhileHeld(t *testing.T) {
	clustertest.SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*clustertest.Database, refs []troupe.Ref) {
		dbs[3].Cut()
		time.Sleep(1100 * time.Millisecond)
		require.False(t, clustertest.Answers(c.Node(0), refs[0]), "it is held")
		dbs[3].Heal()
		troupe.StopActor(c.Node(3), refs[0])
		time.Sleep(100 * time.Millisecond)
		w := dbs[3].World
		w.Mu.Lock()
		defer w.Mu.Unlock()
		require.EqualValues(t, 2, w.KV[refs[0].String()])
	})
}

// TestClusterHostsAgainOnce: a node that can save again says so until it is known, also
// when the answer was lost, and not for ever.
func TestClusterHostsAgainOnce(t *testing.T) {
	clustertest.SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*clustertest.Database, _ []troupe.Ref) {
		// Log entries are no measure: their number at rest varies with the phases of the renewals.
		announcements := troupe.CountAnnouncements(c.Node(0))
		dbs[3].Cut()
		time.Sleep(2 * clustertest.UnsavedLimit)
		require.NoError(t, troupe.DropKey(c.Node(3), "unsaved/n3"))
		whileCut := announcements.Load()
		dbs[3].Heal()
		time.Sleep(5 * time.Second)
		healed := announcements.Load()
		require.Greater(t, healed, whileCut)
		time.Sleep(20 * time.Second)
		require.Equal(t, healed, announcements.Load())
	})
}

// TestClusterEndedWatchersAreForgotten: who comes, watches an actor on another node and
// ends leaves nothing behind, on either node, while others are told.
func TestClusterEndedWatchersAreForgotten(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[clustertest.Dog]("dog")} }
	clustertest.InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		match, err := troupe.Spawn[clustertest.Dog](c.Node(1), "dog", nil)
		require.NoError(t, err)
		var faithful []*clustertest.Dog
		visit := func() troupe.Ref {
			var self *clustertest.Dog
			visitor, err := troupe.Spawn(c.Node(0), "dog", func(d *clustertest.Dog) { self = d })
			require.NoError(t, err)
			require.NoError(t, c.Node(0).Call(bg, visitor, "See", nil, []troupe.Ref{match, match}))
			faithful = append(faithful, self)
			return visitor
		}
		visit()
		visit()
		for range 500 {
			require.NoError(t, c.Node(0).Call(bg, visit(), "Leave", nil))
			synctest.Wait() // it has ended
			faithful = faithful[:2]
		}
		time.Sleep(time.Second)
		require.Equal(t, 1, troupe.Watchers(c.Node(1), match))
		require.LessOrEqual(t, troupe.Watches(c.Node(0)), 40)
		require.NoError(t, c.Node(1).Call(bg, match, "Leave", nil))
		time.Sleep(time.Second)
		require.Zero(t, troupe.Watches(c.Node(0)))
		for _, d := range faithful {
			told := make(chan []clustertest.Termination, 1)
			require.NoError(t, d.Do(func(context.Context) { told <- d.Told }))
			require.Equal(t, []clustertest.Termination{{Ref: match}}, <-told)
		}
	})
}
