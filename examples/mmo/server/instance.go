// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/rollout"
)

// Instance is one node with its gate and its share of the database.
type Instance struct {
	Name    string
	Node    *troupe.Node
	Gate    *gate.Gate
	Cluster *gate.Cluster
	Pushes  *gate.Counters
	db      *orm.DB
	queue   *mq.Queue
	tables  *rollout.Set
	plug    *plug
	served  chan error
	serving int
}

const (
	// drainTime bounds how long a node waits for clients to move away.
	drainTime = 2 * time.Second
	// closeTime bounds how long the database may take to close.
	closeTime = 5 * time.Second
	// farewellTime is for clients that have just closed: a gate that has not read that
	// would send them away, and wait for them to come to another gate.
	farewellTime = 100 * time.Millisecond
)

// start brings a node to life.
func (s *Server) start(ctx context.Context, index int) (*Instance, error) {
	i := &Instance{Name: s.name(index), plug: newPlug(), Pushes: &gate.Counters{}, served: make(chan error, 2)}
	var err error
	i.Node, err = troupe.New(troupe.Config{Name: i.Name, Logger: s.log, FullAt: s.cfg.FullAt, Cluster: s.clusterConfig(index, i.plug)})
	if err != nil {
		return nil, err
	}
	if i.Cluster, err = gate.Join(i.Node); err != nil {
		return nil, err
	}
	store, err := s.database.open(ctx)
	if err != nil {
		return nil, err
	}
	if i.db, err = orm.Open(ctx, &pluggedStore{store, i.plug}, orm.Config{Types: slices.Concat(game.Documents(), mq.Documents(), rollout.Documents()), Logger: s.log}); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	ids, err := i.Node.NewIDSource(ctx, "characters", troupe.SnowflakeConfig{Worker: int64(index)})
	if err != nil {
		return nil, errors.Join(err, i.db.Close(ctx))
	}
	troupe.Provide(i.Node, i.db)
	troupe.Provide(i.Node, s.content)
	troupe.Provide(i.Node, s.charts)
	troupe.Provide(i.Node, ids)
	// SyncLater: all copies are on this machine's disk, whose syncs hold up the cluster's own log.
	// What was written survives the death of a process without them.
	if i.queue, err = mq.Join(i.Node, mq.Config{DataDir: filepath.Join(s.dataDir, "queue", i.Name), SyncLater: true}); err != nil {
		return nil, errors.Join(err, i.db.Close(ctx))
	}
	err = i.Node.Register(game.Kinds()...)
	if err == nil {
		err = i.openDesk(s, index)
	}
	if err == nil {
		_, err = s.charts.Join(i.Node)
	}
	if err == nil {
		i.tables, err = game.JoinTables(i.Node, s.dataDir, s.content, s.charts)
	}
	if err == nil {
		err = i.Node.Start(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, i.Node.Stop(ctx), i.queue.Stop(ctx), i.db.Close(ctx))
	}
	if err := s.shareKeys(ctx, i.Node); err != nil {
		return nil, errors.Join(err, i.stop(ctx, false))
	}
	if err := i.openGate(ctx, s); err != nil {
		return nil, errors.Join(err, i.stop(ctx, false))
	}
	return i, nil
}

// shareKeys makes the process sign with the secret of its cluster. The nodes of
// one process share what the process has made up.
func (s *Server) shareKeys(ctx context.Context, node *troupe.Node) error {
	if s.cfg.Node == 0 {
		return nil
	}
	secret, err := game.VaultOf(node).Secret(ctx)
	if err != nil {
		return fmt.Errorf("keys: %w", err)
	}
	s.keys = &gate.Keys{Active: clusterName, Secrets: map[string][]byte{clusterName: secret}}
	return nil
}

// openGate listens for clients on ports that the system chooses.
func (i *Instance) openGate(ctx context.Context, s *Server) error {
	tcp, err := i.plug.Listen(ctx, "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("gate: %w", err)
	}
	ws, err := i.plug.Listen(ctx, "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("gate: %w", errors.Join(err, tcp.Close()))
	}
	i.Gate, err = i.Cluster.NewGate(gate.Config{
		Keys:         s.keys,
		TCPAddr:      tcp.Addr().String(),
		WebSocketURL: "ws://" + ws.Addr().String() + "/",
		Origins:      []string{"127.0.0.1:*", "localhost:*"},
		Logger:       s.log,
		Metrics:      i.Pushes,
		Limits: gate.Limits{
			ConnsPerIP: -1, HandshakesPerIP: 2000, HandshakeBurst: 4000, // all clients come from this machine
			Pending: 4096,
		},
		Timeouts: gate.Timeouts{Announce: time.Second, Call: s.cfg.CallTimeout, Linger: 300 * time.Millisecond},
	})
	if err != nil {
		return errors.Join(err, tcp.Close(), ws.Close())
	}
	i.serving = 2
	go func() { i.served <- i.Gate.ServeTCP(tcp) }()
	go func() { i.served <- i.Gate.ServeWebSocket(ws) }()
	return nil
}

// stop ends the instance in order: with elsewhere, its clients move to another
// gate first; then actors hand off or are flushed, then the database is closed.
func (i *Instance) stop(ctx context.Context, elsewhere bool) error {
	var err error
	if i.Gate != nil {
		if elsewhere {
			time.Sleep(farewellTime)
			moving, cancel := context.WithTimeout(ctx, drainTime)
			_ = i.Gate.Drain(moving) // who stays is told to come back later
			cancel()
		}
		err = errors.Join(err, i.Gate.Stop(ctx))
		for range i.serving {
			<-i.served
		}
	}
	err = errors.Join(err, i.Node.Stop(ctx))
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime) // Stop may have used up ctx
	defer cancel()
	return errors.Join(err, i.queue.Stop(closing), i.db.Close(closing))
}
