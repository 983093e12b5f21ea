// SPDX-License-Identifier: MIT

// Package troupetest runs a whole cluster inside a test: several nodes in one process, on
// an in-memory network that supports partitions and delays. In a testing/synctest bubble
// time is virtual, so a test that waits for leases to expire takes milliseconds. See
// docs/guides/actors/testing.md for the guide.
//
//	synctest.Test(t, func(t *testing.T) {
//		c := troupetest.Start(t, troupetest.Config{Nodes: 3, Kinds: func(int) []troupe.Kind {
//			return []troupe.Kind{troupe.Virtual[Player]("player")}
//		}})
//		err := c.Node(0).Call(ctx, troupe.ID("player", 1), "Join", nil)
//		c.Isolate(1) // as if the machine was unplugged
//		...
//	})
//
// [Start] returns a [Cluster]. In its [Config], prefer Server, which runs the game's real configuration with
// its database and parts, to Kinds. [Cluster.Crash], [Cluster.Isolate] and [Cluster.Restart] inject faults.
// Package gate/gatetest adds clients.
//
// A [Drill] puts a game through restarts, moves, panics and rollbacks while a workload runs.
package troupetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// Config describes a cluster.
type Config struct {
	// Nodes is how many nodes start. Defaults to 3.
	Nodes int
	// Voters is the number of voters, which store the cluster's metadata. The first nodes
	// are the voters. Defaults to all nodes, at most 3.
	Voters int
	// Seed makes the network's faults repeatable. Defaults to 1; a test that
	// fails prints it.
	Seed uint64
	// TTL is the duration of the node lease. Defaults to 3 s.
	TTL time.Duration
	// Server returns the game's assembly for a node; each call must make new values. The node
	// then starts and stops with its database and parts, as in production. The test replaces the
	// node's name, logger, cluster settings, data directory and store.
	// No port or file of secrets is opened. Kinds, Setup and Node are optional, and apply in addition.
	Server func(node int) server.Config
	// Store is the database that the nodes of Server share, such as an ormtest.Memory. It is not
	// closed. Defaults to the embedded store in a temporary file.
	Store orm.Store
	// Kinds returns the kinds of a node; each call must make new values.
	Kinds func(node int) []troupe.Kind
	// Roles returns the roles of a node. Defaults to none.
	Roles func(node int) []string
	// Setup is called before a node starts, to Provide services.
	Setup func(node int, n *troupe.Node)
	// Node modifies a node's configuration before the node is created.
	Node func(node int, cfg *troupe.Config)
	// Disk stores the metadata in the test's temporary directory. Voters can restart only
	// with Disk. Free-space monitoring and the ballast file are off unless Node enables
	// them.
	Disk bool
	// Logger defaults to discarding.
	Logger *slog.Logger
}

// Cluster is a running cluster. Any goroutine may call Name, Node, Server, Queue, Size and
// Network. Only the test's goroutine may call the other methods.
type Cluster struct {
	t     testing.TB
	cfg   Config
	net   *memory.Network
	dirs  []string
	begin time.Time
	ahead []*atomic.Int64 // per node: its clock shows at least this, see Pause

	dataDir string // with Config.Server
	queue   *Queue // with Config.Server

	mu    sync.RWMutex // guards nodes; the test's goroutine alone writes
	nodes []*troupe.Node
}

// Start starts a cluster and waits until all nodes are members. Everything is
// stopped at the end of the test.
func Start(t testing.TB, cfg Config) *Cluster {
	t.Helper()
	if cfg.Nodes == 0 {
		cfg.Nodes = 3
	}
	if cfg.Voters == 0 {
		cfg.Voters = min(cfg.Nodes, 3)
	}
	if cfg.Seed == 0 {
		cfg.Seed = 1
	}
	if cfg.TTL == 0 {
		cfg.TTL = 3 * time.Second
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	c := &Cluster{t: t, cfg: cfg, net: memory.New(cfg.Seed), nodes: make([]*troupe.Node, cfg.Nodes), dirs: make([]string, cfg.Nodes), begin: time.Now()}
	for range cfg.Nodes {
		c.ahead = append(c.ahead, new(atomic.Int64))
	}
	if cfg.Server != nil {
		c.openServices()
	}
	if cfg.Disk {
		for i := range c.dirs {
			c.dirs[i] = t.TempDir()
		}
	}
	t.Cleanup(c.close)
	c.startAll()
	return c
}

// startAll starts all nodes concurrently, since a voter waits for the others.
func (c *Cluster) startAll() {
	c.t.Helper()
	errs := make(chan error, len(c.nodes))
	for i := range c.nodes {
		n, err := c.make(i)
		if err != nil {
			c.t.Fatalf("troupetest: node %d: %v", i, err)
		}
		c.set(i, n)
		go func() { errs <- processOf(n).Start(context.Background()) }()
	}
	var failed error
	for range c.nodes {
		failed = errors.Join(failed, <-errs)
	}
	if failed != nil {
		c.t.Fatalf("troupetest: start (seed %d): %v", c.cfg.Seed, failed)
	}
	c.WaitMembers(len(c.nodes))
	// The parts of a node, such as its gateway, learn of a member in the background. Virtual time advances only after that.
	time.Sleep(10 * time.Millisecond)
}

// Name returns the name of a node, which is also its address.
func (c *Cluster) Name(i int) string { return fmt.Sprintf("n%d", i) }

// Node returns a node, or nil while the node is down.
func (c *Cluster) Node(i int) *troupe.Node {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.nodes[i]
}

func (c *Cluster) set(i int, n *troupe.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.nodes) <= i {
		c.nodes = append(c.nodes, nil)
	}
	c.nodes[i] = n
}

// Size returns how many nodes there are, running or not.
func (c *Cluster) Size() int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.nodes)
}

// Add starts another node, which is not a voter, and returns its index.
func (c *Cluster) Add() int {
	c.t.Helper()
	i := len(c.nodes)
	c.set(i, nil)
	dir := ""
	if c.cfg.Disk {
		dir = c.t.TempDir()
	}
	c.dirs = append(c.dirs, dir)
	c.ahead = append(c.ahead, new(atomic.Int64))
	n, err := c.make(i)
	if err == nil {
		err = processOf(n).Start(context.Background())
	}
	if err != nil {
		c.t.Fatalf("troupetest: add node %d (seed %d): %v", i, c.cfg.Seed, err)
	}
	c.set(i, n)
	return i
}

// Network returns the in-memory network, to inject faults that Cluster has no method for.
func (c *Cluster) Network() *memory.Network { return c.net }

func (c *Cluster) make(i int) (*troupe.Node, error) {
	ahead := c.ahead[i] // Add changes the slice
	cc := &troupe.ClusterConfig{
		Name: "test", Listen: c.Name(i), Advertise: c.Name(i), Dev: true,
		Voter: i < c.cfg.Voters, DataDir: c.dirs[i], TTL: c.cfg.TTL, LowDisk: -1, Ballast: -1,
		// The bubble's clock, if there is one, instead of the machine's.
		Clock:     func() int64 { return max(int64(time.Since(c.begin)), ahead.Load()) },
		Transport: func(tc transport.Config) transport.Config { return c.net.Config(c.Name(i), tc) },
	}
	for v := range c.cfg.Voters {
		cc.Join = append(cc.Join, c.Name(v))
		if cc.Voter {
			cc.Bootstrap = append(cc.Bootstrap, troupe.Server{Name: c.Name(v), Addr: c.Name(v)})
		}
	}
	if c.cfg.Roles != nil {
		cc.Roles = c.cfg.Roles(i)
	}
	cfg := troupe.Config{Name: c.Name(i), Logger: c.cfg.Logger, Cluster: cc}
	if c.cfg.Server != nil {
		return c.makeServer(i, cfg)
	}
	if c.cfg.Node != nil {
		c.cfg.Node(i, &cfg)
	}
	n, err := troupe.New(cfg)
	if err != nil {
		return nil, err
	}
	if c.cfg.Setup != nil {
		c.cfg.Setup(i, n)
	}
	if c.cfg.Kinds != nil {
		err = n.Register(c.cfg.Kinds(i)...)
	}
	return n, err
}

// Isolate partitions a node from all others. The node keeps running, so the test exercises
// fencing by leases and epochs.
func (c *Cluster) Isolate(i int) {
	for j := range c.nodes {
		if j != i {
			c.net.CutBoth(c.Name(i), c.Name(j))
		}
	}
}

// Pause simulates SIGSTOP. The node sends and receives nothing until Resume, when the
// messages in transit are delivered. No handler starts after Pause returns, but running
// handlers continue. A node that is paused for less than its lease continues normally.
// After a longer pause it has lost its actors. Pause blocks for 100 ms.
func (c *Cluster) Pause(i int) {
	c.t.Helper()
	if c.nodes[i] == nil {
		c.t.Fatalf("troupetest: node %d is not running", i)
	}
	c.Isolate(i)
	// Its clock runs ahead by what it takes for a pause, and stands still until
	// time has caught up. It then holds everything until its lease is renewed,
	// which it cannot be.
	c.ahead[i].Store(int64(time.Since(c.begin) + c.cfg.TTL/4 + time.Millisecond))
	time.Sleep(100 * time.Millisecond)
}

// Resume ends a Pause.
func (c *Cluster) Resume(i int) {
	for j := range c.nodes {
		if j != i {
			c.net.Heal(c.Name(i), c.Name(j))
			c.net.Heal(c.Name(j), c.Name(i))
		}
	}
}

// Heal undoes Isolate and all other network partitions.
func (c *Cluster) Heal() { c.net.HealAll() }

// Crash simulates SIGKILL. The node's connections break, no further handler starts, and
// nothing is saved or handed over. Other nodes are not notified. The node's goroutines
// exit.
func (c *Cluster) Crash(i int) {
	c.t.Helper()
	n := c.nodes[i]
	if n == nil {
		return
	}
	c.Isolate(i)
	c.net.Kill(c.Name(i))
	processOf(n).Abort()
	c.set(i, nil)
}

// Restart starts a crashed or stopped node again under its name. Voters need
// Config.Disk.
func (c *Cluster) Restart(i int) {
	c.t.Helper()
	if i < c.cfg.Voters && !c.cfg.Disk {
		c.t.Fatal("troupetest: Restart of a voter needs Config.Disk")
	}
	c.Resume(i)
	n, err := c.make(i)
	if err == nil {
		err = processOf(n).Start(context.Background())
	}
	if err != nil {
		c.t.Fatalf("troupetest: restart node %d (seed %d): %v", i, c.cfg.Seed, err)
	}
	c.set(i, n)
}

// Stop stops a node gracefully: it hands its actors over.
func (c *Cluster) Stop(i int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := stopGracefully(ctx, c.nodes[i]); err != nil {
		c.t.Errorf("troupetest: stop node %d (seed %d): %v", i, c.cfg.Seed, err)
	}
	c.set(i, nil)
}

// stopGracefully does not report the actors that a node has lost with its lease before the stop, because
// the test has caused that fault.
func stopGracefully(ctx context.Context, n *troupe.Node) error {
	lostBefore := n.Health().Lease == "fenced"
	err := processOf(n).Stop(ctx)
	if lostBefore && errors.Is(err, troupe.ErrLeaseLost) {
		return nil
	}
	return err
}

// RestartAll stops all nodes gracefully at the same time, and starts all of them again, including
// those that were down. It needs Config.Disk.
func (c *Cluster) RestartAll() {
	c.t.Helper()
	if !c.cfg.Disk {
		c.t.Fatal("troupetest: RestartAll needs Config.Disk")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var stops sync.WaitGroup
	for i, n := range c.nodes {
		if n == nil {
			continue
		}
		stops.Go(func() {
			// The last nodes have no majority to report their leave to.
			if err := stopGracefully(ctx, n); err != nil && !errors.Is(err, troupe.ErrNoQuorum) {
				c.t.Errorf("troupetest: stop node %d (seed %d): %v", i, c.cfg.Seed, err)
			}
		})
	}
	stops.Wait()
	for i := range c.nodes {
		c.set(i, nil)
		c.Resume(i)
	}
	c.startAll()
}

// WaitMembers waits until every running node sees count members, with their kinds.
func (c *Cluster) WaitMembers(count int) {
	c.t.Helper()
	for try := 0; ; try++ {
		ok := true
		for _, n := range c.nodes {
			if n != nil && (len(n.Members()) != count || !c.knowsKinds(n)) {
				ok = false
			}
		}
		if ok {
			return
		}
		if try > 3000 {
			c.t.Fatalf("troupetest: no agreement on %d members after 30 s (seed %d)", count, c.cfg.Seed)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// knowsKinds reports whether n has seen the kinds of the running nodes. A node announces them after it
// has joined and checked its database.
func (c *Cluster) knowsKinds(n *troupe.Node) bool {
	for _, seen := range n.Members() {
		announced := func(m troupe.Member) bool { return m.Session == seen.Session && len(m.Kinds) > 0 }
		for _, other := range c.nodes {
			if len(seen.Kinds) == 0 && other != nil && other.Name() == seen.Name && slices.ContainsFunc(other.Members(), announced) {
				return false
			}
		}
	}
	return true
}

// close stops what still runs, from the last node to the first so that the
// voters stay for the others' hand-over.
func (c *Cluster) close() {
	if c.t.Failed() {
		c.t.Logf("troupetest: seed %d", c.cfg.Seed)
	}
	c.net.HealAll()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for i := len(c.nodes) - 1; i >= 0; i-- {
		if c.nodes[i] != nil {
			_ = processOf(c.nodes[i]).Stop(ctx)
		}
	}
}
