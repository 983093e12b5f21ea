// SPDX-License-Identifier: MIT

package troupetest

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/unclosed"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
)

// Server returns the server of a node. It is nil while the node is down, and without Config.Server.
func (c *Cluster) Server(i int) *server.Server {
	if n := c.Node(i); n != nil {
		return server.Of(n)
	}
	return nil
}

// Queue returns the record of the queue that mq.Part runs on the servers, or nil without Config.Server.
func (c *Cluster) Queue() *Queue { return c.queue }

// openServices creates what all servers of the cluster share.
func (c *Cluster) openServices() {
	c.t.Helper()
	c.dataDir = c.t.TempDir()
	if c.cfg.Store == nil {
		store, err := bolt.Open(filepath.Join(c.dataDir, "test.db"), bolt.Options{})
		if err != nil {
			c.t.Fatalf("troupetest: %v", err)
		}
		c.cfg.Store = store
		c.t.Cleanup(func() {
			if err := store.Close(); err != nil {
				c.t.Errorf("troupetest: %v", err)
			}
		})
	}
	c.queue = NewQueue(c.t)
}

// makeServer assembles the game's server around the test's network, store and queue.
func (c *Cluster) makeServer(i int, test troupe.Config) (*troupe.Node, error) {
	cfg := c.cfg.Server(i)
	if test.Cluster.Roles == nil {
		test.Cluster.Roles = cfg.Cluster.Roles
	}
	cfg.Node.Name, cfg.Node.Logger, cfg.Node.Cluster = test.Name, test.Logger, test.Cluster
	if c.cfg.Node != nil {
		c.cfg.Node(i, &cfg.Node)
	}
	if c.cfg.Kinds != nil {
		cfg.Kinds = slices.Concat(cfg.Kinds, c.cfg.Kinds(i))
	}
	cfg.Offline, cfg.Store, cfg.DataDir = true, unclosed.Store(c.cfg.Store), filepath.Join(c.dataDir, c.Name(i))
	cfg.Dev, cfg.DB.CheckNoHistory = true, true
	cfg.TLSCert, cfg.TLSKey, cfg.AdminTLS, cfg.AdminTokens = "", "", false, ""
	cfg.Parts = append(slices.Clone(cfg.Parts), server.Part{Name: "troupetest", Configure: func(_ context.Context, s *server.Server) error {
		s.Share(c.queue)
		s.Share(queue.Joiner(c.queue.join))
		return nil
	}})
	// The test's store takes part in no copy, and a node may start while the test makes that store fail.
	unchecked := identity.WithPrecheck(context.Background(), func(identity.Database) error { return nil })
	s, err := server.New(unchecked, cfg)
	if err != nil {
		return nil, fmt.Errorf("assemble the server: %w", err)
	}
	if c.cfg.Setup != nil {
		c.cfg.Setup(i, s.Node())
	}
	return s.Node(), nil
}

// process is a node, or the server around a node.
type process interface {
	Start(ctx context.Context) error
	Stop(ctx context.Context) error
	Abort()
}

func processOf(n *troupe.Node) process {
	if s := server.Of(n); s != nil {
		return s
	}
	return n
}
