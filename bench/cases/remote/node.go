// SPDX-License-Identifier: MIT

package remote

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/transport/certs"
)

// Nodes is the size of each cluster.
const Nodes = 3

// Node is one process of a cluster.
type Node struct {
	Workload
	Self int
	// Dir is a directory that the nodes share.
	Dir string
	// Results is where the senders report.
	Results   chan int64
	firstPort int
	ctx       context.Context
}

// A Contender starts its library on a node, and creates the node's actors. Only the Run of node 0 is called.
type Contender func(b *compare.B, n *Node) Run

// A Run does a number of rounds, and returns the result.
type Run func(rounds int64) int64

// Start starts a cluster that ends with the sample. This process is node 0. The others have the given role,
// which must be the Role of the same contender.
func Start(b *compare.B, w Workload, role string, c Contender) Run {
	dir, err := os.MkdirTemp("", "troupe-bench")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	port, err := proctest.FreePorts(Nodes)
	compare.Must(err)
	writeCA(dir)
	for self := 1; self < Nodes; self++ {
		b.Start(role, w.Name, fmt.Sprint(self, " ", port), dir)
	}
	return c.start(b, &Node{Workload: w, Dir: dir, firstPort: port})
}

// Role is the process of node 1 or 2.
func (c Contender) Role(ctx context.Context, args []string, ready func(string)) error {
	all := Workloads()
	i := slices.IndexFunc(all, func(w Workload) bool { return len(args) == 3 && w.Name == args[0] })
	if i < 0 {
		return fmt.Errorf("want a workload, a node with the first port, and a directory: %q", args)
	}
	n := &Node{Workload: all[i], Dir: args[2]}
	_, err := fmt.Sscan(args[1], &n.Self, &n.firstPort)
	if err != nil {
		return fmt.Errorf("read the node and the first port: %w", err)
	}
	ready("started") // a node may need the other nodes to finish its start
	c.start(&compare.B{Context: ctx}, n)
	<-ctx.Done()
	return nil
}

func (c Contender) start(b *compare.B, n *Node) Run {
	n.Results, n.ctx = make(chan int64, n.Senders), b.Context
	run := c(b, n)
	n.Meet("ready")
	return run
}

// Meet returns when all nodes have called it with the same step.
func (n *Node) Meet(step string) {
	file := func(node int) string { return filepath.Join(n.Dir, step+strconv.Itoa(node)) }
	compare.Must(os.WriteFile(file(n.Self), nil, 0o600))
	for node := range Nodes {
		n.Await(fmt.Sprintf("node %d at the step %q", node, step), func() bool {
			_, err := os.Stat(file(node))
			return err == nil
		})
	}
}

// Await polls a condition, and fails the sample if it is not met within 30 s.
func (n *Node) Await(what string, met func() bool) {
	ctx, cancel := context.WithTimeoutCause(n.ctx, 30*time.Second, errors.New("timed out waiting for "+what))
	defer cancel()
	for !met() {
		compare.Must(context.Cause(ctx))
		time.Sleep(5 * time.Millisecond)
	}
}

// Port returns the port of a node.
func (n *Node) Port(node int) int { return n.firstPort + node }

// Addr returns the address of a node.
func (n *Node) Addr(node int) string { return proctest.Addr(n.Port(node)) }

// Name returns the name of a node.
func Name(node int) string { return "n" + strconv.Itoa(node) }

// ClusterName is the name of each cluster, also in its certificates.
const ClusterName = "bench"

// Validity is that of the certificates. It is long, so that no node warns of their expiry.
const Validity = 1000 * time.Hour

func writeCA(dir string) {
	ca, err := certs.NewCA(ClusterName, Validity)
	compare.Must(err)
	cert, key, err := ca.PEM()
	compare.Must(err)
	compare.Must(os.WriteFile(filepath.Join(dir, "ca.crt"), cert, 0o600))
	compare.Must(os.WriteFile(filepath.Join(dir, "ca.key"), key, 0o600))
}

// CA returns the cluster's certificate authority.
func (n *Node) CA() *certs.CA {
	cert, err := os.ReadFile(filepath.Join(n.Dir, "ca.crt"))
	compare.Must(err)
	key, err := os.ReadFile(filepath.Join(n.Dir, "ca.key"))
	compare.Must(err)
	ca, err := certs.LoadCA(ClusterName, cert, key)
	compare.Must(err)
	return ca
}

// StartSenders returns a Run that starts each sender, and adds up their reports.
func (n *Node) StartSenders(start func(sender, rounds int64)) Run {
	return func(rounds int64) (sum int64) {
		for sender := range n.Senders {
			start(sender, rounds)
		}
		for range n.Senders {
			sum += <-n.Results
		}
		return sum
	}
}

// VisitAll returns the Run of the shape Virtual. visit calls the Visits of an actor. Callers are numbered from 0.
func (n *Node) VisitAll(visit func(caller, id, earlier int64) int64) Run {
	earlier := int64(0)
	run := n.StartSenders(func(caller, rounds int64) {
		go func() {
			sum := int64(0)
			for i := range rounds {
				sum += visit(caller, i*n.Senders+caller+1, earlier)
			}
			n.Results <- sum
		}()
	})
	return func(rounds int64) int64 {
		sum := run(rounds)
		earlier++
		return sum
	}
}

// Visits is the state of a virtual actor.
type Visits int64

// Visit counts a call. It returns id if the actor has had as many earlier calls as the caller expects, and 0 otherwise.
func (v *Visits) Visit(id, earlier int64) int64 {
	*v++
	if int64(*v) != earlier+1 {
		return 0
	}
	return id
}
