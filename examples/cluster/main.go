// SPDX-License-Identifier: MIT

// Cluster demonstrates failover. It starts three nodes in one process, connected by TCP on
// loopback, and calls a counter from each. It then removes the counter's node twice. A
// graceful shutdown is transparent to callers. After a crash, the counter is unavailable
// until the node's lease expires.
//
//	go run ./examples/cluster
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

func main() {
	ttl := flag.Duration("ttl", 3*time.Second, "node lease: how long a crashed node keeps its actors, at least 1s")
	verbose := flag.Bool("v", false, "write the nodes' log to standard error")
	flag.Parse()
	log := io.Discard
	if *verbose {
		log = os.Stderr
	}
	if err := run(context.Background(), *ttl, os.Stdout, log); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

// cluster holds the nodes by name.
type cluster struct {
	servers []troupe.Server
	nodes   map[string]*troupe.Node
	dir     string
	ttl     time.Duration
	log     io.Writer
}

func run(ctx context.Context, ttl time.Duration, out, log io.Writer) (err error) {
	dir, err := os.MkdirTemp("", "troupe-cluster")
	if err != nil {
		return err
	}
	c := &cluster{nodes: map[string]*troupe.Node{}, dir: dir, ttl: ttl, log: log}
	defer func() { err = errors.Join(err, c.stop(ctx), os.RemoveAll(dir)) }()
	begin := time.Now()
	if err := c.start(ctx, "n1", "n2", "n3"); err != nil {
		return err
	}
	fmt.Fprintf(out, "three nodes, ready after %v\n", time.Since(begin).Round(time.Millisecond))

	var home string
	for _, s := range c.servers {
		sum, at, err := CounterOf(c.nodes[s.Name], 42).Add(ctx, 10)
		if err != nil {
			return err
		}
		home = at
		fmt.Fprintf(out, "asked %s:  sum %d, the counter is on %s\n", s.Name, sum, home)
	}
	return c.takeAway(ctx, home, out)
}

// takeAway stops the counter's node, restarts it, and then crashes the counter's new node. The restart is
// necessary because a failover needs two of the three nodes.
func (c *cluster) takeAway(ctx context.Context, home string, out io.Writer) error {
	for _, end := range []struct {
		how string
		end func(n *troupe.Node) error
	}{
		{"stopped", func(n *troupe.Node) error { return n.Stop(ctx) }},
		{"crashed", func(n *troupe.Node) error { n.Abort(); return nil }},
	} {
		gone := home
		node := c.nodes[gone]
		delete(c.nodes, gone)
		begin := time.Now()
		if err := end.end(node); err != nil {
			return err
		}
		ended := time.Since(begin)
		at, err := c.find(ctx)
		if err != nil {
			return err
		}
		home = at
		fmt.Fprintf(out, "%s %s (took %v): the counter is on %s, unavailable for at most %v\n",
			end.how, gone, ended.Round(time.Millisecond), home, time.Since(begin).Round(time.Millisecond))
		if err := c.restart(ctx, gone); err != nil {
			return err
		}
	}
	return nil
}

// find calls the counter until it responds, and returns its node. Adding 0 is safe to repeat.
func (c *cluster) find(ctx context.Context) (string, error) {
	for try := 0; ; try++ {
		for _, n := range c.nodes {
			short, cancel := context.WithTimeout(ctx, time.Second)
			_, home, err := CounterOf(n, 42).Add(short, 0)
			cancel()
			if err == nil {
				return home, nil
			}
			if ctx.Err() != nil || try > 1000 {
				return "", err
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// start starts the first nodes of the cluster concurrently, because each start waits for a majority.
func (c *cluster) start(ctx context.Context, names ...string) error {
	addresses, err := freeAddresses(len(names))
	if err != nil {
		return err
	}
	for i, name := range names {
		c.servers = append(c.servers, troupe.Server{Name: name, Addr: addresses[i]})
	}
	errs := make([]error, len(names))
	var starting sync.WaitGroup
	for i, s := range c.servers {
		node, err := c.node(s)
		if err != nil {
			return err
		}
		c.nodes[s.Name] = node
		starting.Go(func() { errs[i] = node.Start(ctx) })
	}
	starting.Wait()
	return errors.Join(errs...)
}

// restart starts a node again with its former name and directory.
func (c *cluster) restart(ctx context.Context, name string) error {
	for _, s := range c.servers {
		if s.Name != name {
			continue
		}
		node, err := c.node(s)
		if err != nil {
			return err
		}
		c.nodes[name] = node
		return node.Start(ctx)
	}
	return fmt.Errorf("no node is named %q", name)
}

func (c *cluster) node(s troupe.Server) (*troupe.Node, error) {
	node, err := troupe.New(troupe.Config{
		Name:   s.Name,
		Logger: slog.New(slog.NewTextHandler(c.log, nil)),
		Cluster: &troupe.ClusterConfig{
			Name: "example", Listen: s.Addr, Dev: true, TTL: c.ttl,
			Voter: true, Bootstrap: c.servers, DataDir: filepath.Join(c.dir, s.Name),
		},
	})
	if err != nil {
		return nil, err
	}
	return node, node.Register(troupe.Virtual[Counter]("counter"))
}

// stop stops all nodes concurrently. The last nodes have no peer for a hand-over and no quorum, which is
// expected here.
func (c *cluster) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	var stopping sync.WaitGroup
	for _, n := range c.nodes {
		stopping.Go(func() { _ = n.Stop(ctx) })
	}
	stopping.Wait()
	return nil
}

// freeAddresses returns unused addresses on loopback. Their ports are below the range that the system
// assigns to outgoing connections, so no connection takes one before its node listens.
func freeAddresses(count int) ([]string, error) {
	var free []string
	for port := 20_000 + rand.IntN(9_000); port < 30_000; port++ {
		l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			continue
		}
		free = append(free, l.Addr().String())
		err = l.Close()
		if err != nil || len(free) == count {
			return free, err
		}
	}
	return nil, errors.New("no free port on 127.0.0.1")
}
