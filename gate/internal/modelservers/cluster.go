// SPDX-License-Identifier: MIT

package modelservers

import (
	"cmp"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// A Cluster has an additional node n0 without the game, which is its only voter. The other nodes then need
// no Raft log on disk to restart, which makes the tests several times faster. The methods of Servers skip n0.
type Cluster struct{ *gatetest.Cluster }

func startCluster(t *testing.T, cfg Config) Cluster {
	c := gatetest.Start(t, troupetest.Config{
		Nodes: cfg.Nodes + 1, Voters: 1, Seed: cfg.Seed, Store: cfg.Store, Logger: cfg.Logger,
		Node: func(_ int, node *troupe.Config) {
			inMemory := node.Cluster.Transport
			node.Cluster.Transport = func(links transport.Config) transport.Config {
				links.QueueBytes = cmp.Or(cfg.SendQueueBytes, links.QueueBytes)
				return inMemory(links)
			}
		},
		Server: func(node int) server.Config {
			if node == 0 {
				return server.Config{}
			}
			return cfg.Server()
		},
	})
	c.Network().SetAll(memory.Faults{Delay: time.Millisecond, Jitter: 4 * time.Millisecond})
	return Cluster{c}
}

// Size returns the number of nodes with the game.
func (c Cluster) Size() int { return c.Cluster.Size() - 1 }

// Node returns nil while the node is down.
func (c Cluster) Node(i int) *troupe.Node { return c.Cluster.Node(i + 1) }

// Server returns nil while the node is down.
func (c Cluster) Server(i int) *server.Server { return c.Cluster.Server(i + 1) }

// Stop stops a node gracefully.
func (c Cluster) Stop(i int) { c.Cluster.Stop(i + 1) }

// Crash simulates SIGKILL.
func (c Cluster) Crash(i int) { c.Cluster.Crash(i + 1) }

// Restart starts a node again, and waits until all running nodes are members.
func (c Cluster) Restart(i int) {
	c.Cluster.Restart(i + 1)
	running := 0
	for node := range c.Cluster.Size() {
		if c.Cluster.Node(node) != nil {
			running++
		}
	}
	c.WaitMembers(running)
}
