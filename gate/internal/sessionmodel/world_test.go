// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// servers are a cluster or a standalone server. Only the test's goroutine stops and starts them.
type servers interface {
	Size() int
	// Node returns nil while the node is down.
	Node(i int) *troupe.Node
	Login(gate.Claims) func(context.Context) (client.Ticket, error)
	Connect(ctx context.Context, addr string) (net.Conn, error)
	Stop(i int)
	Crash(i int)
	Restart(i int)
}

// A world is the servers of a game with their ledger.
type world struct {
	servers
	t      *testing.T
	ledger *ledger
	// background has the goroutines that end by themselves.
	background sync.WaitGroup
}

// startWorld starts a standalone server, or a cluster of more than one node.
func startWorld(t *testing.T, nodes int, seed uint64) *world {
	w := &world{t: t, ledger: newLedger()}
	if nodes == 1 {
		s := &standalone{t: t, ledger: w.ledger, store: keptStore{Memory: ormtest.NewMemory(), down: new(atomic.Bool)}, dir: t.TempDir()}
		s.Restart(0)
		t.Cleanup(func() { s.Stop(0) })
		w.servers = s
	} else {
		w.servers = startCluster(t, w.ledger, nodes, seed)
	}
	t.Cleanup(w.background.Wait)
	time.Sleep(2 * time.Second) // the gates announce themselves
	return w
}

// call calls a method through the first running node from via on.
func (w *world) call(via int, to troupe.Ref, method string, reply any, args ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for i := range w.Size() {
		if n := w.Node((via + i) % w.Size()); n != nil {
			return n.Call(ctx, to, method, reply, args...)
		}
	}
	return errors.New("no node is running")
}

// move hands an actor over to a node.
func (w *world) move(actor troupe.Ref, to int) error {
	var from string
	if err := w.call(to, actor, "Where", &from); err != nil {
		return err
	}
	w.ledger.record(actor, fmt.Sprintf("move from %s to %s", from, nameOf(to)), nil)
	for i := range w.Size() {
		if n := w.Node(i); n != nil && n.Name() == from && i != to {
			return n.Inspect().Move(context.Background(), actor, nameOf(to))
		}
	}
	return nil
}

// deploy restarts a node gracefully.
func (w *world) deploy(node int, downtime time.Duration) {
	w.ledger.record(troupe.Ref{}, fmt.Sprint("stop of ", nameOf(node)), nil)
	w.Stop(node)
	w.restartAfter(node, downtime)
}

func (w *world) crash(node int, downtime time.Duration) {
	w.ledger.noteCrash(node)
	w.Crash(node)
	w.restartAfter(node, downtime)
}

func (w *world) restartAfter(node int, downtime time.Duration) {
	time.Sleep(downtime)
	w.Restart(node)
	w.ledger.record(troupe.Ref{}, nameOf(node)+" is running", nil)
}

// settle waits until the clients have reconnected and the losses are reported, and checks the guarantees.
func (w *world) settle() {
	w.t.Helper()
	w.background.Wait()
	time.Sleep(20 * time.Second)
	require.NoError(w.t, w.ledger.check())
}

func nameOf(node int) string { return fmt.Sprint("n", node+1) }

// A cluster has an additional node n0 without the game, which is its only voter. The other nodes then need
// no Raft log on disk to restart, which makes the tests several times faster.
type cluster struct{ *gatetest.Cluster }

func startCluster(t *testing.T, l *ledger, nodes int, seed uint64) cluster {
	c := gatetest.Start(t, troupetest.Config{
		Nodes: nodes + 1, Voters: 1, Seed: seed, Store: ormtest.NewMemory(),
		Server: func(node int) server.Config {
			if node == 0 {
				return server.Config{}
			}
			return assembly(l)
		},
	})
	c.Network().SetAll(memory.Faults{Delay: time.Millisecond, Jitter: 4 * time.Millisecond})
	return cluster{c}
}

func (c cluster) Size() int               { return c.Cluster.Size() - 1 }
func (c cluster) Node(i int) *troupe.Node { return c.Cluster.Node(i + 1) }
func (c cluster) Stop(i int)              { c.Cluster.Stop(i + 1) }
func (c cluster) Crash(i int)             { c.Cluster.Crash(i + 1) }

func (c cluster) Restart(i int) {
	c.Cluster.Restart(i + 1)
	c.WaitMembers(c.Cluster.Size())
}

// keptStore outlives the servers that close it.
type keptStore struct {
	*ormtest.Memory
	down *atomic.Bool // saves fail
}

func (keptStore) Close() error { return nil }

func (s keptStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errors.New("connection refused")
	}
	return s.Memory.Save(ctx, groups)
}

// standalone is a server without a cluster, whose processes share a database.
type standalone struct {
	t      *testing.T
	ledger *ledger
	store  keptStore
	dir    string

	mu     sync.Mutex
	server *server.Server // nil while it is down
	conns  []net.Conn
}

func (s *standalone) Size() int { return 1 }

func (s *standalone) running() *server.Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.server
}

func (s *standalone) Node(int) *troupe.Node {
	if running := s.running(); running != nil {
		return running.Node()
	}
	return nil
}

func (s *standalone) Login(who gate.Claims) func(context.Context) (client.Ticket, error) {
	return func(context.Context) (client.Ticket, error) {
		running := s.running()
		if running == nil {
			return client.Ticket{}, errors.New("the server is down")
		}
		keys, _ := server.Shared[*gate.Keys](running)
		claims := gate.Claims{Purpose: gate.PurposeLogin, Player: who.Player, Issued: time.Now().UnixMilli(), Expires: time.Now().Add(time.Minute)}
		return client.Ticket{Addr: nameOf(0), Token: keys.Sign(claims)}, nil
	}
}

func (s *standalone) Connect(context.Context, string) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.server == nil {
		return nil, errors.New("connection refused")
	}
	g, _ := server.Shared[*gate.Gate](s.server)
	near, far := memory.Pipe()
	s.conns = append(s.conns, near)
	go g.ServeConn(far)
	return near, nil
}

func (s *standalone) takeDown() (running *server.Server, conns []net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	running, conns = s.server, s.conns
	s.server, s.conns = nil, nil
	return running, conns
}

func (s *standalone) Stop(int) {
	if running, _ := s.takeDown(); running != nil {
		require.NoError(s.t, running.Stop(context.Background()))
	}
}

func (s *standalone) Crash(int) {
	running, conns := s.takeDown()
	running.Node().Abort() // first, so that no actor learns of the lost connections
	for _, conn := range conns {
		_ = conn.Close()
	}
	running.Abort()
}

func (s *standalone) Restart(int) {
	cfg := assembly(s.ledger)
	cfg.Offline, cfg.Store, cfg.DataDir, cfg.Output = true, s.store, s.dir, io.Discard
	cfg.Node.Name, cfg.Node.Logger = nameOf(0), slog.New(slog.DiscardHandler)
	next, err := server.New(context.Background(), cfg)
	require.NoError(s.t, err)
	require.NoError(s.t, next.Start(context.Background()))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.server = next
}
