// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/orm"
)

const (
	clusterName = "letters"
	size        = 3
)

// cluster is the nodes of a run, their database, and the driver's own node, which calls them.
type cluster struct {
	o        options
	bed      *testbed.Bed
	listener net.Listener
	db       *orm.DB // for looking
	driver   *troupe.Node

	nodes    [size]*node
	named    atomic.Int64 // how many nodes had a name
	injected map[string]int
}

// node is a process, and what it needs to be started again.
type node struct {
	place
	*testbed.Node
	index int
	in    io.WriteCloser
	out   *bufio.Scanner
	asked sync.Mutex
}

func newCluster(ctx context.Context, o options) (*cluster, error) {
	bed, err := testbed.New(ctx, o.dir, clusterName)
	if err != nil {
		return nil, err
	}
	c := &cluster{o: o, bed: bed, injected: make(map[string]int)}
	database, listener, err := serveDatabase(o.dir)
	if err != nil {
		return nil, err
	}
	c.listener = listener
	if c.db, err = orm.Open(ctx, database.store, orm.Config{Types: documents()}); err != nil {
		return nil, err
	}
	if err := c.launch(ctx, 0, place{First: true}); err != nil {
		return nil, err
	}
	return c, c.startDriver(ctx)
}

// startDriver makes a node that hosts nothing.
func (c *cluster) startDriver(ctx context.Context) error {
	if err := c.bed.Issue("driver", "driver"); err != nil {
		return err
	}
	credentials, err := loadCredentials(c.o.dir, "driver")
	if err != nil {
		return err
	}
	var join []string
	for i := range 100 {
		join = append(join, addr(testbed.NodeIP(i+1)))
	}
	c.driver, err = troupe.New(troupe.Config{Name: "driver", Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
		Name: clusterName, Listen: addr(testbed.DriverIP()), Join: join[:size], TTL: c.o.ttl, Roles: []string{"driver"}, StartTimeout: time.Minute, Credentials: credentials,
		Discover: func(context.Context) ([]string, error) { return join[:max(int(c.named.Load()), size)], nil },
	}})
	if err != nil {
		return err
	}
	if err := c.driver.Register(troupe.Virtual[payer]("payer", troupe.Role("game")), troupe.Virtual[purse]("purse", troupe.Role("game"))); err != nil {
		return err
	}
	return c.driver.Start(ctx)
}

// launch starts a node. One without a name is new. An interrupted run still starts it, for the count.
func (c *cluster) launch(ctx context.Context, index int, p place) error {
	ctx = context.WithoutCancel(ctx)
	if p.Name == "" {
		p.Host = int(c.named.Add(1))
		p.Name, p.Later, p.TTL = fmt.Sprintf("n%02d", p.Host), c.o.later, c.o.ttl
		if err := errors.Join(c.bed.Issue(p.Name, "voter", "game"), p.disk(c.o.dir).Create(ctx, diskBytes)); err != nil {
			return err
		}
	}
	p.Join = nil
	for _, other := range c.nodes {
		if other != nil && other.index != index {
			p.Join = append(p.Join, testbed.NodeIP(other.Host))
		}
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(self, "-node", p.Name, "-dir", c.o.dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	n := &node{place: p, index: index, out: bufio.NewScanner(out)}
	if n.in, err = cmd.StdinPipe(); err != nil {
		return err
	}
	n.Node, err = c.bed.StartNode(cmd, p.Name)
	if err != nil {
		return err
	}
	c.nodes[index] = n
	if err := c.bed.Connect(ctx, n.Node, n.link(), p.Host); err != nil {
		return err
	}
	return json.NewEncoder(n.in).Encode(p)
}

func (n *node) link() string { return fmt.Sprintf("v%d", n.index) }

// setLink sets the node's link "up" or "down".
func (n *node) setLink(ctx context.Context, state string) error {
	return testbed.Run(context.WithoutCancel(ctx), "ip link set %s %s", n.link(), state)
}

// ask sends a command to a node and reads its answer. It fails when the node has ended, and
// waits as long as that takes.
func (n *node) ask(line string, answer any) error {
	n.asked.Lock()
	defer n.asked.Unlock()
	if _, err := fmt.Fprintln(n.in, line); err != nil {
		return err
	}
	if !n.out.Scan() {
		return errors.Join(io.ErrUnexpectedEOF, n.out.Err())
	}
	if err := json.Unmarshal(n.out.Bytes(), answer); err != nil {
		return fmt.Errorf("%s: %s says %s", line, n.Name, n.out.Text())
	}
	return nil
}

// healthy waits until all nodes are members and all servers of the queue have all letters.
func (c *cluster) healthy(ctx context.Context) error {
	limit := 24 * c.o.ttl
	last := ""
	for begin := time.Now(); time.Since(begin) < limit; testbed.Pause(ctx, 200*time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if last = c.missing(ctx); last == "" {
			return nil
		}
	}
	return fmt.Errorf("after %v, %s", limit, last)
}

// missing says what is not as it should be.
func (c *cluster) missing(ctx context.Context) string {
	for i, n := range c.nodes {
		select {
		case <-n.Done(): // it has given up, and is started again as by a supervisor
			if err := c.launch(ctx, i, n.place); err != nil {
				return err.Error()
			}
			return n.Name + " had ended"
		default:
		}
		var s state
		if err := n.ask("state", &s); err != nil {
			return fmt.Sprintf("%s does not answer: %v", n.Name, err)
		}
		current := 0
		for _, server := range s.Servers {
			if server.Current {
				current++
			}
		}
		if !s.Ready || current != size || len(s.Servers) != size {
			return fmt.Sprintf("%s is not well: %+v", n.Name, s)
		}
	}
	return ""
}

// close ends all that was started.
func (c *cluster) close() {
	c.bed.Close()
	for _, n := range c.nodes {
		if n != nil {
			_ = n.disk(c.o.dir).Unmount(context.Background()) // it goes with this process, too
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = c.driver.Stop(ctx) // it has nobody left
	_ = c.db.Close(ctx)
	_ = c.listener.Close()
}
