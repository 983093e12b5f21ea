// SPDX-License-Identifier: MIT

package clustertest

import (
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
	"github.com/troupe-go/troupe/transport/memory"
)

// farCluster has TLS, and the same round trip between all nodes from the start.
type farCluster struct {
	t         *testing.T
	w         *World
	net       *memory.Network
	ca        *certs.CA
	bootstrap []troupe.Server
	nodes     []*troupe.Node
	timeout   time.Duration // TTL and CallTimeout; 0 for the defaults
}

func inFarCluster(t *testing.T, roundTrip time.Duration, voters []string, test func(t *testing.T, c *farCluster)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ca, err := certs.NewCA("far", 1000*time.Hour)
		require.NoError(t, err)
		c := &farCluster{t: t, w: &World{t: t, KV: map[string]int64{}}, net: memory.New(*Seed), ca: ca}
		c.net.SetAll(memory.Faults{Delay: roundTrip / 2, Jitter: roundTrip / 60})
		for _, name := range voters {
			c.bootstrap = append(c.bootstrap, troupe.Server{Name: name, Addr: name})
		}
		defer func() {
			c.isolate(c.nodes...)
			for _, n := range c.nodes {
				n.Abort()
			}
		}()
		test(t, c)
	})
}

// isolate cuts nodes off, and waits until none of them leads. A leader that closes would try to
// hand over, and Raft leaks two goroutines when it shuts down after two such tries have timed out.
func (c *farCluster) isolate(nodes ...*troupe.Node) {
	for _, n := range nodes {
		for _, other := range c.nodes {
			c.net.CutBoth(n.Name(), other.Name())
		}
	}
	time.Sleep(2 * time.Second)
}

// node returns a node that is not started. It joins unless it is one of the first voters.
func (c *farCluster) node(name string, voter bool) *troupe.Node {
	credentials, err := c.ca.Credentials(name, []string{"voter"}, 500*time.Hour)
	require.NoError(c.t, err)
	begin := time.Now()
	cc := &troupe.ClusterConfig{
		Name: "far", Listen: name, Advertise: name, Credentials: credentials, Voter: voter, TTL: c.timeout, LowDisk: -1, Ballast: -1,
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(tc transport.Config) transport.Config { return c.net.Config(name, tc) },
	}
	if voter {
		cc.DataDir = c.t.TempDir()
	}
	for _, s := range c.bootstrap {
		if cc.Join = append(cc.Join, s.Addr); s.Name == name {
			cc.Bootstrap = c.bootstrap
		}
	}
	cfg := troupe.Config{Name: name, Cluster: cc, CallTimeout: c.timeout, Logger: slog.New(slog.DiscardHandler), DeadLetter: func(d troupe.DeadLetter) {
		c.w.Mu.Lock()
		defer c.w.Mu.Unlock()
		c.w.lost = append(c.w.lost, d)
	}}
	if *clusterLog {
		cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
	n, err := troupe.New(cfg)
	require.NoError(c.t, err)
	troupe.Provide(n, c.w)
	require.NoError(c.t, n.Register(troupe.Virtual[Notes]("notes"), troupe.Stub[Notes]("shard", troupe.Shards(8))))
	c.nodes = append(c.nodes, n)
	return n
}

// start starts nodes at the same time.
func (c *farCluster) start(voter bool, names ...string) []*troupe.Node {
	nodes, errs := make([]*troupe.Node, len(names)), make([]error, len(names))
	var starts sync.WaitGroup
	for i, name := range names {
		nodes[i] = c.node(name, voter)
		starts.Go(func() { errs[i] = nodes[i].Start(bg) })
	}
	starts.Wait()
	for _, err := range errs {
		require.NoError(c.t, err)
	}
	return nodes
}

// TestClusterAt300ms: at the documented limit and with default settings, a cluster forms, takes
// nodes of both sorts, serves calls and keeps its leases.
func TestClusterAt300ms(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	voters := []string{"a", "b", "c"}
	inFarCluster(t, 300*time.Millisecond, voters, func(t *testing.T, c *farCluster) {
		c.start(true, voters...)
		worker := c.start(false, "worker")[0]
		c.start(true, "d")
		time.Sleep(2 * time.Second)
		leases := sessions(worker)
		require.Len(t, leases, 5)
		for _, ref := range SomeRefs(4) {
			AwayFor(t, worker, ref, 30*time.Second)
		}
		require.Equal(t, leases, sessions(worker))
	})
}

// TestFailoverAt300ms: with the documented timeouts, a graceful stop loses no message and fails
// no call, and the leader's isolation costs only its own lease.
func TestFailoverAt300ms(t *testing.T) {
	testlevel.Long(t, "simulates a cluster for a long time")
	voters := []string{"a", "b", "c"}
	inFarCluster(t, 300*time.Millisecond, voters, func(t *testing.T, c *farCluster) {
		c.timeout = 20 * time.Second
		c.start(true, voters...)
		workers := c.start(false, "sender", "leaver")
		sender := workers[0]
		l := &load{stop: make(chan struct{}), sent: map[int64]int64{}}
		for i, ref := range shardsAndActors() {
			l.wg.Go(func() { l.send(sender, ref, int64(i+1), i%4 != 0) })
		}
		time.Sleep(8 * time.Second)
		require.NoError(t, workers[1].Stop(bg))
		requireLossless(t, c.w, l)

		leader := slices.Index(voters, sender.Health().Leader)
		survivors := slices.Delete(sessions(sender), leader, leader+1)
		c.isolate(c.nodes[leader])
		for _, ref := range shardsAndActors() {
			AwayFor(t, sender, ref, 2*time.Minute)
		}
		require.Subset(t, sessions(sender), survivors)
	})
}

func sessions(n *troupe.Node) (list []uint64) {
	for _, m := range n.Members() {
		list = append(list, m.Session)
	}
	return list
}

// TestStartNamesTheLatency: beyond the limit, Start says why it fails.
func TestStartNamesTheLatency(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, roundTrip := range []time.Duration{600 * time.Millisecond, 1200 * time.Millisecond, 2 * time.Second} {
		for _, voter := range []bool{false, true} {
			t.Run(fmt.Sprint(roundTrip, " voter=", voter), func(t *testing.T) {
				inFarCluster(t, roundTrip, []string{"a"}, func(t *testing.T, c *farCluster) {
					c.start(true, "a")
					err := c.node("b", voter).Start(bg)
					require.ErrorIs(t, err, troupe.ErrNoQuorum)
					require.ErrorContains(t, err, "latency")
				})
			})
		}
	}
}

// TestFarVoterWithoutItsLog: the check for a lost data directory reaches the other voters.
func TestFarVoterWithoutItsLog(t *testing.T) {
	voters := []string{"a", "b", "c"}
	inFarCluster(t, 300*time.Millisecond, voters, func(t *testing.T, c *farCluster) {
		nodes := c.start(true, voters...)
		time.Sleep(5 * time.Second)
		c.isolate(nodes[2])
		nodes[2].Abort()
		c.net.HealAll()
		time.Sleep(15 * time.Second) // for an election, if it led
		require.ErrorIs(t, c.node("c", true).Start(bg), troupe.ErrBadConfig)
	})
}
