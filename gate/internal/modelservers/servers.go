// SPDX-License-Identifier: MIT

// Package modelservers runs the servers of model tests in virtual time: a cluster, or a standalone server.
package modelservers

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Servers are a cluster or a standalone server. Only the test's goroutine stops and starts them.
type Servers interface {
	Size() int
	// Node and Server return nil while the node is down.
	Node(i int) *troupe.Node
	Server(i int) *server.Server
	Login(gate.Claims) func(context.Context) (client.Ticket, error)
	Connect(ctx context.Context, addr string) (net.Conn, error)
	Stop(i int)
	Crash(i int)
	Restart(i int)
}

// Config describes the servers of a game.
type Config struct {
	// Nodes is 1 for a standalone server.
	Nodes int
	// Seed makes the delays of a cluster's network repeatable.
	Seed uint64
	// Server returns the game's assembly, with a gate.Part. Each call must make new values.
	Server func() server.Config
	// Store must still work after Close, as an ormtest.Memory does.
	Store orm.Store
	// SendQueueBytes is the size of the send queues of a cluster, or 0 for the default.
	SendQueueBytes int
	// Logger defaults to discarding.
	Logger *slog.Logger
}

// Start starts the servers, which stop when the test ends. For more than one node, it returns a Cluster.
func Start(t *testing.T, cfg Config) (servers Servers) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Nodes == 1 {
		servers = startStandalone(t, cfg)
	} else {
		servers = startCluster(t, cfg)
	}
	time.Sleep(2 * time.Second) // the gates announce themselves
	return servers
}

// Name returns the name of a node.
func Name(node int) string { return fmt.Sprint("n", node+1) }
