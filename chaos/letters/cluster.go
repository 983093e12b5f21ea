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
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
)

const (
	clusterName = "letters"
	size        = 3
)

// cluster is the nodes of a run, their database, and the driver's own node, which calls them.
type cluster struct {
	o        options
	ca       *certs.CA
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
	index int
	cmd   *exec.Cmd
	in    io.WriteCloser
	out   *bufio.Scanner
	ended chan struct{}
	asked sync.Mutex
}

func newCluster(ctx context.Context, o options) (*cluster, error) {
	c := &cluster{o: o, injected: make(map[string]int)}
	for _, line := range []string{"link set lo up", "link add br0 address 02:00:0a:4e:00:01 type bridge", "addr add " + ownIP() + "/24 dev br0", "link set br0 up"} {
		if err := ip(line); err != nil {
			return nil, err
		}
	}
	var err error
	if c.ca, err = certs.NewCA(clusterName, 100*time.Hour); err != nil {
		return nil, err
	}
	root, _, err := c.ca.PEM()
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(certOf(o.dir, "ca", "crt"), root, 0o600); err != nil {
		return nil, err
	}
	database, listener, err := serveDatabase(o.dir)
	if err != nil {
		return nil, err
	}
	c.listener = listener
	if c.db, err = orm.Open(ctx, database.store, orm.Config{Types: documents()}); err != nil {
		return nil, err
	}
	if err := c.launch(0, place{First: true}); err != nil {
		return nil, err
	}
	return c, c.startDriver(ctx)
}

// startDriver makes a node that hosts nothing.
func (c *cluster) startDriver(ctx context.Context) error {
	pair, err := c.ca.Pair("driver", []string{"driver"}, 100*time.Hour)
	if err != nil {
		return err
	}
	credentials, err := transport.NewCredentials(pair, c.ca.Roots())
	if err != nil {
		return err
	}
	var join []string
	for i := range 100 {
		join = append(join, addr(hostIP(i+1)))
	}
	c.driver, err = troupe.New(troupe.Config{Name: "driver", Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
		Name: clusterName, Listen: addr(ownIP()), Join: join[:size], TTL: c.o.ttl, Roles: []string{"driver"}, StartTimeout: time.Minute, Credentials: credentials,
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

// hostIP is the address of the node that got the number n, from 1.
func hostIP(n int) string { return fmt.Sprintf("10.78.0.%d", 10+n) }

// launch starts a node. One without a name is new.
func (c *cluster) launch(index int, p place) error {
	if p.Name == "" {
		number := int(c.named.Add(1))
		p.Name, p.IP, p.Later, p.TTL = fmt.Sprintf("n%02d", number), hostIP(number), c.o.later, c.o.ttl
		crt, key, err := c.ca.Issue(p.Name, []string{"voter", "game"}, 100*time.Hour)
		if err != nil {
			return err
		}
		err = errors.Join(os.WriteFile(certOf(c.o.dir, p.Name, "crt"), crt, 0o600), os.WriteFile(certOf(c.o.dir, p.Name, "key"), key, 0o600), p.makeDisk(c.o.dir))
		if err != nil {
			return err
		}
	}
	p.Join = nil
	for _, other := range c.nodes {
		if other != nil && other.index != index {
			p.Join = append(p.Join, other.IP)
		}
	}
	n := &node{place: p, index: index, ended: make(chan struct{})}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	n.cmd = exec.Command(self, "-node", p.Name, "-dir", c.o.dir)
	n.cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	log, err := os.OpenFile(logOf(c.o.dir, p.Name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	n.cmd.Stderr = log
	out, err := n.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	n.out = bufio.NewScanner(out)
	if n.in, err = n.cmd.StdinPipe(); err != nil {
		return err
	}
	if err := n.cmd.Start(); err != nil {
		return err
	}
	go func() {
		_, _ = n.cmd.Process.Wait()
		close(n.ended)
	}()
	c.nodes[index] = n
	if err := n.wire(); err != nil {
		return err
	}
	line, err := json.Marshal(p)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(n.in, "%s\n", line)
	return err
}

func ip(args string) error { return command("ip " + args) }

func command(line string) error {
	words := strings.Fields(line)
	if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", line, err, out)
	}
	return nil
}

// wire gives a process its network: a link to the bridge.
func (n *node) wire() error {
	link, pid := n.link(), n.cmd.Process.Pid
	_ = ip("link del " + link) // of its predecessor, if it is still there
	for _, line := range []string{
		fmt.Sprintf("ip link add %s type veth peer name eth0 netns %d", link, pid),
		fmt.Sprintf("ip link set %s master br0 up", link),
		fmt.Sprintf("nsenter -t %d -n ip link set lo up", pid),
		fmt.Sprintf("nsenter -t %d -n ip addr add %s/24 dev eth0", pid, n.IP),
		fmt.Sprintf("nsenter -t %d -n ip link set eth0 up", pid),
	} {
		if err := command(line); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) link() string { return fmt.Sprintf("v%d", n.index) }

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

func (n *node) kill() {
	_ = n.cmd.Process.Signal(syscall.SIGCONT)
	_ = n.cmd.Process.Kill()
	<-n.ended
}

// healthy waits until all nodes are members and all servers of the queue have all letters.
func (c *cluster) healthy(ctx context.Context) error {
	limit := 24 * c.o.ttl
	last := ""
	for begin := time.Now(); time.Since(begin) < limit; pause(ctx, 200*time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if last = c.missing(); last == "" {
			return nil
		}
	}
	return fmt.Errorf("after %v, %s", limit, last)
}

// missing says what is not as it should be.
func (c *cluster) missing() string {
	for i, n := range c.nodes {
		select {
		case <-n.ended: // it has given up, and is started again as by a supervisor
			if err := c.launch(i, n.place); err != nil {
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
	for _, n := range c.nodes {
		if n != nil {
			n.kill()
			_ = n.unplug(c.o.dir) // it goes with this process, too
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = c.driver.Stop(ctx) // it has nobody left
	_ = c.db.Close(ctx)
	_ = c.listener.Close()
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
