// SPDX-License-Identifier: MIT

package server

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
)

// clusterName keeps clusters of different games apart.
const clusterName = "mmo"

// maxVoters is how many nodes keep the cluster's log.
const maxVoters = 3

// batchDelay is how long a move waits for others to the same node. A zone shows moves only
// every 50 ms, or 100 ms in a crowd, so players do not notice it.
const batchDelay = 5 * time.Millisecond

// roles are the roles of every node. Each node hosts players and a gate, and can serve the console.
var roles = []string{"game", "gate", "gm"}

// ErrNodes means that the number of nodes differs from that of the stored cluster, whose log lists the
// voters.
var ErrNodes = errors.New("this world was created with a different number of nodes")

// chooseAddresses gives each node of this process its cluster address. It reuses the addresses of the
// previous run, which are in the Raft log.
func (s *Server) chooseAddresses() error {
	if s.cfg.Node > 0 {
		s.addresses = []string{s.cfg.Listen}
		return nil
	}
	file := filepath.Join(s.dataDir, "addresses")
	text, err := os.ReadFile(file)
	if err == nil {
		s.addresses = strings.Fields(string(text))
		if len(s.addresses) != s.cfg.Nodes {
			return fmt.Errorf("cluster: %w: start it with -nodes %d", ErrNodes, len(s.addresses))
		}
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cluster: %w", err)
	}
	if s.cfg.Nodes < 2 {
		return nil
	}
	if s.addresses, err = freeAddresses(s.cfg.Nodes); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	if err := os.MkdirAll(s.dataDir, 0o700); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	return os.WriteFile(file, []byte(strings.Join(s.addresses, "\n")+"\n"), 0o600)
}

// freeAddresses returns unused addresses. Their ports are below the range of ephemeral ports, so they are
// likely to be free when the nodes listen, and again in the next run.
func freeAddresses(count int) (free []string, err error) {
	const first, ports, tries = 20_000, 10_000, 100
	for range tries {
		var l net.Listener
		if l, err = net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", first+rand.IntN(ports))); err != nil {
			continue
		}
		defer l.Close()
		if free = append(free, l.Addr().String()); len(free) == count {
			return free, nil
		}
	}
	return nil, err
}

// NodeName returns the name of node number, counted from 1.
func NodeName(number int) string { return fmt.Sprintf("node-%d", number) }

// clusterConfig returns the cluster configuration of a node, or nil for a standalone node.
func (s *Server) clusterConfig(index int, p *plug) *troupe.ClusterConfig {
	if len(s.addresses) == 0 {
		return nil
	}
	c := &troupe.ClusterConfig{
		Name: clusterName, Listen: s.addresses[index], Dev: true, TTL: s.cfg.TTL,
		DataDir: filepath.Join(s.dataDir, s.name(index)), Roles: roles,
		Transport: func(tc transport.Config) transport.Config {
			tc.Network, tc.BatchDelay = p, batchDelay
			return tc
		},
	}
	if s.cfg.Node > 0 {
		c.Voter = s.cfg.Node <= maxVoters
		c.Join = s.cfg.Join
		if c.Voter {
			c.Bootstrap = s.cfg.Bootstrap
		}
		return c
	}
	c.Voter = index < maxVoters
	for i, addr := range s.addresses {
		if i < maxVoters && c.Voter {
			c.Bootstrap = append(c.Bootstrap, troupe.Server{Name: s.name(i), Addr: addr})
		}
		if i != index {
			c.Join = append(c.Join, addr)
		}
	}
	return c
}

// name returns the name of the node with that index in this process.
func (s *Server) name(index int) string {
	if s.cfg.Node > 0 {
		return NodeName(s.cfg.Node)
	}
	return NodeName(index + 1)
}
