// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// The size of the tormented cluster.
const (
	voters = 3
	nodes  = 5
)

// cluster is the processes of a run.
type cluster struct {
	o        options
	bed      *testbed.Bed
	dir, bin string
	client   http.Client

	mu    sync.Mutex
	procs [nodes]*process
	names [nodes]string      // a voter that is replaced comes back under a new name
	late  [nodes]bool        // it has
	moved [nodes]atomic.Bool // it is at its other address
	db    *proctest.Process

	reviving sync.Mutex  // so that nobody starts a node twice
	crashed  func(error) // hears of nodes that ended with a panic
}

// process is a node that was started.
type process struct {
	*proctest.Process
	mayCrash atomic.Bool // its files were damaged, or torn away while it ran
}

func newCluster(o options, bed *testbed.Bed, bin string) *cluster {
	c := &cluster{o: o, bed: bed, dir: bed.Dir, bin: bin, client: http.Client{
		Timeout:   1200 * time.Millisecond,
		Transport: &http.Transport{MaxIdleConnsPerHost: 256},
	}}
	for i := range nodes {
		c.names[i] = name(i)
	}
	return c
}

// name is what the node at place i is called in reports.
func name(i int) string { return fmt.Sprintf("n%d", i) }

// host is a number of its own for each of a node's two addresses.
func (c *cluster) host(i int) int {
	if c.moved[i].Load() {
		return i + 10
	}
	return i
}

func (c *cluster) ip(i int) string { return testbed.NodeIP(c.host(i)) }

func (c *cluster) http(i int) string { return fmt.Sprintf("%s:%d", c.ip(i), 18100+c.host(i)) }
func (c *cluster) gate(i int) string { return fmt.Sprintf("%s:%d", c.ip(i), 18400+c.host(i)) }
func (c *cluster) peer(i int) string { return fmt.Sprintf("%s:%d", c.ip(i), 18500+c.host(i)) }

// start makes the disks, the certificates and all processes, and waits until every node is ready.
// With -letters, it starts only the first node; see grow.
func (c *cluster) start(ctx context.Context) error {
	for i := 0; i < nodes && c.o.namespaces; i++ {
		if err := errors.Join(c.disk(i).Create(ctx, diskBytes), c.issue(i)); err != nil {
			return err
		}
	}
	if err := c.startDB(ctx); err != nil {
		return err
	}
	if c.o.letters {
		return c.startNodes(ctx, 0, 1)
	}
	return c.startNodes(ctx, 0, nodes)
}

// startNodes starts the nodes at the places from first up to, but not including, end.
func (c *cluster) startNodes(ctx context.Context, first, end int) error {
	for i := first; i < end; i++ {
		if err := c.boot(ctx, i); err != nil {
			return err
		}
	}
	for i := first; i < end; i++ {
		if err := c.ready(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// issue writes the certificate of the node at place i for its present name.
func (c *cluster) issue(i int) error {
	if i < voters {
		return c.bed.Issue(c.names[i], "voter")
	}
	return c.bed.Issue(c.names[i])
}

// logName names the log to which all processes of a run write.
const logName = "all"

// data is the directory of the node at place i.
func (c *cluster) data(i int) string { return filepath.Join(c.dir, name(i)) }

// args is the command line of a node.
func (c *cluster) args(i int) []string {
	var list []string
	for v := range voters {
		list = append(list, name(v)+"="+c.peer(v))
	}
	if c.o.letters && !c.late[i] {
		list = list[:1] // the first node forms the cluster alone
	}
	return []string{
		"-mode", "node", "-name", c.names[i], "-dir", c.dir, "-data", c.data(i), "-record", filepath.Join(c.dir, "handlers."+name(i)),
		"-listen", c.peer(i), "-http", c.http(i), "-gate", c.gate(i), "-db", c.dbURL(), "-voters", strings.Join(list, ","), fmt.Sprintf("-voter=%v", i < voters),
		fmt.Sprintf("-late=%v", c.late[i]), fmt.Sprintf("-dev=%v", !c.o.namespaces), "-ttl", c.o.ttl.String(),
		fmt.Sprintf("-letters=%v", c.o.letters),
	}
}

// boot starts a node and gives it its network.
func (c *cluster) boot(ctx context.Context, i int) error {
	p, err := c.bed.StartNode(exec.Command(c.bin, c.args(i)...), logName)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.procs[i] = &process{Process: p.Process}
	c.mu.Unlock()
	return c.bed.Connect(ctx, p, fmt.Sprintf("v%d", i), c.host(i))
}

// health asks a node how it is.
func (c *cluster) health(i int) (leader string, ready bool) { return health(&c.client, c.http(i)) }

func health(client *http.Client, addr string) (leader string, ready bool) {
	resp, err := client.Get("http://" + addr + "/health")
	if err != nil {
		return "", false
	}
	defer resp.Body.Close()
	var h struct {
		Leader string
		Ready  bool
	}
	_ = json.NewDecoder(resp.Body).Decode(&h)
	return h.Leader, h.Ready
}

func (c *cluster) ready(ctx context.Context, i int) error {
	for begin := time.Now(); time.Since(begin) < 30*time.Second; {
		if _, ok := c.health(i); ok {
			return nil
		}
		testbed.Pause(ctx, 100*time.Millisecond)
	}
	return fmt.Errorf("%s is not ready after 30 s; the end of the log:\n%s", name(i), c.bed.Tail(logName, 30))
}

func (c *cluster) signal(i int, s syscall.Signal) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.procs[i].Signal(s)
	return c.procs[i]
}

// revive starts a node again if it has ended, and reports whether it had. It
// does so also when ctx is over: half a network would be worse than none.
func (c *cluster) revive(ctx context.Context, i int) bool {
	ctx = context.WithoutCancel(ctx)
	c.reviving.Lock()
	defer c.reviving.Unlock()
	c.mu.Lock()
	p := c.procs[i]
	c.mu.Unlock()
	select {
	case <-p.Done():
		if p.State().ExitCode() == panicked && !p.mayCrash.Load() {
			c.crashed(fmt.Errorf("%s ended with a panic: %s", name(i), lastPanic(c.bed.Log(logName))))
		}
		if err := c.boot(ctx, i); err != nil { // the next call tries again
			fmt.Fprintln(os.Stderr, "chaos: start", name(i)+":", err)
		}
		return true
	default:
		return false
	}
}

// panicked is the exit status of a Go program after a panic or a fatal error of the
// runtime. Nodes that give up say 3, and 1 for ordinary errors.
const panicked = 2

// lastPanic finds the newest panic in the nodes' log; without one, it returns the end.
func lastPanic(log string) string {
	const most = 4000
	at := max(strings.LastIndex(log, "\npanic: "), strings.LastIndex(log, "\nfatal error: "))
	if at < 0 {
		return log[max(0, len(log)-most):]
	}
	return log[at+1 : min(len(log), at+1+most)]
}

// close kills everything that this run started.
func (c *cluster) close() {
	c.bed.Close()
	for i := 0; i < nodes && c.o.namespaces; i++ {
		_ = c.disk(i).Unmount(context.Background()) // it may not exist yet
	}
}
