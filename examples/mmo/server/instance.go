// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
)

// Instance is one node with its gate and its share of the database.
type Instance struct {
	Name    string
	Node    *troupe.Node
	Gate    *gate.Gate
	Cluster *gate.Cluster
	Pushes  *gate.Counters
	server  *server.Server
	plug    *plug
}

const (
	// commitInterval lets purchases share database transactions.
	commitInterval = 50 * time.Millisecond
	// readInterval lets moves share a wake-up of the gate. A move waits half of it on average.
	readInterval = 20 * time.Millisecond
	// drainTime bounds how long a node waits for clients to move away.
	drainTime = 2 * time.Second
	// farewellTime lets a gate notice the clients that have just closed. It would otherwise redirect them,
	// and wait for them to arrive at another gate.
	farewellTime = 100 * time.Millisecond
)

// start starts the node with that index.
func (s *Server) start(ctx context.Context, index int) (*Instance, error) {
	i := &Instance{Name: s.name(index), plug: &plug{}, Pushes: &gate.Counters{}}
	cfg, err := s.assembly(i, index)
	if err != nil {
		return nil, err
	}
	if i.server, err = server.New(ctx, cfg); err != nil {
		return nil, err
	}
	i.Node = i.server.Node()
	if err := i.server.Start(ctx); err != nil {
		return nil, err
	}
	i.Cluster, _ = server.Shared[*gate.Cluster](i.server)
	i.Gate, _ = server.Shared[*gate.Gate](i.server)
	return i, nil
}

// assembly returns the configuration of a node. The nodes of this process share one HTTP server,
// and each has a plug through which Kill cuts its network.
func (s *Server) assembly(i *Instance, index int) (server.Config, error) {
	cfg := game.Assembly(s.content, s.charts, s.dataDir, index, table.Workbooks(xlsx.Convert))
	fixes, err := fixParts(s.cfg.FixKey)
	if err != nil {
		return cfg, err
	}
	cfg.DataDir = filepath.Join(s.dataDir, "server", i.Name)
	cfg.DB.CommitInterval = commitInterval
	cfg.HTTP, cfg.AdminHTTP = server.Off, server.Off
	cfg.Node = troupe.Config{Name: i.Name, Logger: s.log, FullAt: s.cfg.FullAt, Cluster: s.clusterConfig(index, i.plug)}
	// Dev gives local users every permission. Use Admin.Allow instead if other machines can reach the game.
	cfg.Dev, cfg.Admin = true, admin.Config{Label: "example"}
	cfg.Parts = slices.Concat(cfg.Parts, fixes, s.consoleParts(index), []server.Part{
		mq.Part(mq.Config{}),
		{Name: "keys", Before: []string{"gate"}, Start: shareKeys},
		gate.Part(gate.PartConfig{
			Authenticate: s.authenticate, AnyGate: true,
			KeepLogins: s.cfg.Node == 0, // serveLogin has chosen the node, and the login activates the player there
			TCP:        "127.0.0.1:0", WebSocket: "127.0.0.1:0", DrainTimeout: drainTime,
			Gate: gate.Config{
				Metrics: i.Pushes, TLS: s.cfg.GateTLS, ReadInterval: readInterval,
				Limits: gate.Limits{
					ConnsPerIP: -1, HandshakesPerIP: 2000, HandshakeBurst: 4000, // all clients come from this machine
					Pending: 4096,
				},
				Timeouts: gate.Timeouts{Announce: time.Second, Call: s.cfg.CallTimeout, Linger: 300 * time.Millisecond},
			},
		}),
	})
	err = s.useDatabase(&cfg)
	return cfg, err
}

// stop shuts the node down gracefully. With elsewhere, its clients move to another gate first.
func (i *Instance) stop(ctx context.Context, elsewhere bool) error {
	if !elsewhere {
		return errors.Join(i.Gate.Stop(ctx), i.server.Stop(ctx))
	}
	time.Sleep(farewellTime)
	return i.server.Stop(ctx)
}
