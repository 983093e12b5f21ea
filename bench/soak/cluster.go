// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

const (
	clusterName = "soak"
	voters      = 3
	minNodes    = 5  // the voters, a permanent non-voter, and one to replace
	maxNodes    = 30 // their connection pools fit into the database
	// waitLimit bounds each wait for a node or a player.
	waitLimit = 5 * time.Minute
)

// A node is one place in the cluster. A replacement has a new name and a new address.
type node struct {
	number int // counts all nodes that the run has had
	place  int
}

func (n *node) name() string { return fmt.Sprintf("n%d", n.number) }

// host alternates the addresses of a place's nodes, so that a replacement never has its predecessor's.
func (n *node) host() int {
	return n.place + n.number/maxNodes%(testbed.MaxNodes/maxNodes)*maxNodes
}

func (n *node) httpAddr() string { return testbed.NodeIP(n.host()) + ":8080" }
func (n *node) peerAddr() string { return testbed.NodeIP(n.host()) + ":7400" }

// cluster is the nodes and their database. Only loginAddr may be called concurrently.
type cluster struct {
	o        options
	bed      *testbed.Bed
	database *proctest.Process
	rng      *rand.Rand
	nodes    []*node // by place; the voters come first
	count    operations
	problems error // fail the run, but do not end it
	// balancer holds the HTTP address of each place whose node is ready, like a load balancer.
	balancer []atomic.Pointer[string]
}

func newCluster(ctx context.Context, o options, dir string) (*cluster, error) {
	bed, err := testbed.New(ctx, dir, clusterName)
	if err != nil {
		return nil, err
	}
	c := &cluster{o: o, bed: bed, rng: rand.New(rand.NewPCG(o.seed, 0)), balancer: make([]atomic.Pointer[string], o.nodes)}
	for place := range o.nodes {
		c.nodes = append(c.nodes, &node{number: place, place: place})
	}
	if err = bed.Delay(ctx, o.delay); err == nil {
		c.database, err = bed.StartPostgres(ctx, "postgres")
	}
	if err != nil {
		bed.Close()
		return nil, err
	}
	return c, nil
}

func (c *cluster) start(ctx context.Context) error {
	if err := c.up(ctx, c.nodes[:voters]...); err != nil {
		return err
	}
	return c.up(ctx, c.nodes[voters:]...)
}

// up starts nodes and waits until they are ready.
func (c *cluster) up(ctx context.Context, nodes ...*node) error {
	for _, n := range nodes {
		if err := c.launch(ctx, n); err != nil {
			return fmt.Errorf("start %s: %w", n.name(), err)
		}
	}
	for _, n := range nodes {
		if err := c.awaitReady(ctx, n); err != nil {
			return err
		}
		c.balancer[n.place].Store(new(n.httpAddr()))
	}
	return nil
}

// awaitReady starts a node again if its startup fails, as a supervisor does. On a saturated machine,
// a call during the startup can time out.
func (c *cluster) awaitReady(ctx context.Context, n *node) error {
	const tries, startFailed = 5, 1 // the exit status of server.Main; a panic is 2
	for try := 1; ; try++ {
		err := c.bed.AwaitReady(ctx, n.name(), waitLimit, n.httpAddr())
		if end := c.bed.Process(n.name()).State(); err == nil || try == tries || end == nil || end.ExitCode() != startFailed {
			return err
		}
		c.count.failedStarts++
		if err := c.launch(ctx, n); err != nil {
			return err
		}
	}
}

func (c *cluster) launch(ctx context.Context, n *node) error {
	var peers, roles []string
	for _, v := range c.nodes[:voters] {
		peers = append(peers, v.name()+"="+v.peerAddr())
	}
	niceness := "7" // on a saturated machine, the voters would otherwise lose their quorum
	if n.place < voters {
		roles, niceness = []string{"voter"}, "0"
	}
	self, err := os.Executable()
	if err := errors.Join(err, c.bed.Issue(n.name(), roles...)); err != nil {
		return err
	}
	cmd := exec.Command("nice", "-n", niceness, self, nodeCommand,
		"-name", n.name(), "-peers", strings.Join(peers, ","), "-advertise", n.peerAddr(),
		"-certs", c.bed.Dir, "-data", filepath.Join(c.bed.Dir, n.name()), "-db", testbed.PostgresURL(),
		"-http", n.httpAddr(), "-gate-tcp", testbed.NodeIP(n.host())+":7000", "-plain-text", "-ttl", c.o.ttl.String(),
		"-join-timeout", waitLimit.String(), fmt.Sprintf("-break=%v", c.o.broken))
	cmd.Env = append(os.Environ(), fmt.Sprintf("GOMAXPROCS=%d", max(1, runtime.NumCPU()/c.o.nodes)))
	p, err := c.bed.StartNode(cmd, n.name())
	if err != nil {
		return err
	}
	return c.bed.Connect(ctx, p, fmt.Sprintf("v%d", n.place), n.host())
}

// shutDown takes nodes out of the balancer, and then stops them gracefully.
func (c *cluster) shutDown(nodes ...*node) {
	c.withdraw(nodes)
	c.problems = errors.Join(c.problems, c.bed.Shutdown(syscall.SIGTERM, names(nodes)...))
}

// crash kills nodes while the balancer still sends logins to them.
func (c *cluster) crash(nodes ...*node) {
	c.problems = errors.Join(c.problems, c.bed.Crash(names(nodes)...))
	c.withdraw(nodes)
}

// killAll ends all nodes without a last save.
func (c *cluster) killAll() {
	c.problems = errors.Join(c.problems, c.bed.Stop(syscall.SIGKILL, names(c.nodes)...))
}

func (c *cluster) withdraw(nodes []*node) {
	for _, n := range nodes {
		c.balancer[n.place].Store(nil)
	}
}

func names(nodes []*node) (list []string) {
	for _, n := range nodes {
		list = append(list, n.name())
	}
	return list
}

// stopDatabase stops PostgreSQL, and returns the CPU time of this process and all that have ended.
func (c *cluster) stopDatabase() (cpu time.Duration) {
	c.database.Signal(syscall.SIGINT) // the server waits for its children, so their time counts
	_ = c.database.Wait(waitLimit)    // a kill only loses that time
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var r syscall.Rusage
		if syscall.Getrusage(who, &r) == nil {
			cpu += time.Duration(r.Utime.Nano() + r.Stime.Nano())
		}
	}
	return cpu
}

// loginAddr returns the HTTP address of a random node that was ready.
func (c *cluster) loginAddr() string {
	for { // the permanent nodes are never removed
		if addr := c.balancer[rand.IntN(len(c.balancer))].Load(); addr != nil {
			return *addr
		}
	}
}
