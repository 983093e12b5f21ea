// SPDX-License-Identifier: MIT

// Package gatetest starts a gateway on each node of a troupetest cluster. Tests connect
// real clients to it through in-memory pipes:
//
//	synctest.Test(t, func(t *testing.T) {
//		c := gatetest.Start(t, troupetest.Config{Server: func(int) server.Config { return assembly() }})
//		player := bots.NewPlayerClient(c.Dial(troupe.ID("player", 7), client.Config{}))
//		receipt, err := player.Buy(t.Context(), sword, 1)
//		...
//	})
//
// [Start] returns a [Cluster], and [Cluster.Dial] connects a client. Prefer troupetest.Config.Server,
// which runs the game's real configuration, to a list of kinds. docs/guides/actors/testing.md is the guide.
//
// "troupe gen -go" generates PlayerClient. In a testing/synctest bubble everything runs in
// virtual time, so a test of a node crash with client reconnects and actor failover takes
// milliseconds. [Cluster.Link] adds latency, packet loss and cuts.
package gatetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// Cluster is a running cluster with a gate on each node. Any goroutine may call Dial,
// Login and Gate. As in troupetest, only the test's goroutine may call the other methods.
type Cluster struct {
	*troupetest.Cluster
	t testing.TB
	// servers reports that the gates belong to servers, which drain and stop them.
	servers bool
	links   links
	sockets sockets

	mu    sync.Mutex
	keys  *gate.Keys
	gates map[string]*door // by the names of the nodes that run
}

// door is a gate with the clients' ends of its connections.
type door struct {
	gate  *gate.Gate
	conns map[net.Conn]bool
}

// Start starts a cluster and its gates, which stop when the test ends. Each change
// function can modify a gate's configuration before the gate is created, for example to
// add routes.
//
// With cfg.Server, the gates are those of the servers' gate.Part, and change must be empty.
func Start(t testing.TB, cfg troupetest.Config, change ...func(node int, g *gate.Config)) *Cluster {
	t.Helper()
	c := &Cluster{t: t, keys: gate.NewKeys(), gates: make(map[string]*door)}
	c.sockets.gates, c.sockets.clients = make(map[string]*socket), make(map[netip.AddrPort]*socket)
	var cancel context.CancelFunc
	c.links.ctx, cancel = context.WithCancel(context.Background())
	t.Cleanup(func() {
		cancel()
		c.links.Wait()
	})
	if cfg.Server != nil {
		if len(change) > 0 {
			t.Fatal("gatetest: with Config.Server, configure the gates in gate.Part")
		}
		c.startServers(cfg)
		return c
	}
	setup := cfg.Setup
	cfg.Setup = func(i int, n *troupe.Node) {
		logger := cfg.Logger
		if logger == nil {
			logger = slog.New(slog.DiscardHandler)
		}
		g := gate.Config{Keys: c.keys, Logger: logger, TCPAddr: n.Name()}
		for _, f := range change {
			f(i, &g)
		}
		if err := c.open(n, g); err != nil {
			t.Errorf("gatetest: node %d: %v", i, err)
		}
		if setup != nil {
			setup(i, n)
		}
	}
	c.Cluster = troupetest.Start(t, cfg)
	t.Cleanup(func() {
		for i := range c.Size() {
			c.shut(i)
		}
	})
	return c
}

func (c *Cluster) open(n *troupe.Node, cfg gate.Config) error {
	joined, err := gate.Join(n)
	if err != nil {
		return err
	}
	if cfg.Lane == nil {
		if cfg.Lane, err = c.sockets.listen(n.Name()); err != nil {
			return err
		}
	}
	g, err := joined.NewGate(cfg)
	if err != nil {
		return errors.Join(err, cfg.Lane.Close())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gates[n.Name()] = &door{gate: g, conns: make(map[net.Conn]bool)}
	return nil
}

// Gate returns the gate of a node, or nil while the node is down.
func (c *Cluster) Gate(node int) *gate.Gate {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d := c.gates[c.Name(node)]; d != nil {
		return d.gate
	}
	return nil
}

// Dial logs a player in at the gate with the fewest sessions. It sets cfg.Dial, and
// cfg.Login if that is nil. The client is closed when the test ends. The test fails if no
// session opens within 30 s.
func (c *Cluster) Dial(player troupe.Ref, cfg client.Config) *client.Client {
	c.t.Helper()
	cfg.Dial = c.connect
	return c.dial(player, cfg)
}

func (c *Cluster) dial(player troupe.Ref, cfg client.Config) *client.Client {
	c.t.Helper()
	if cfg.Login == nil {
		cfg.Login = c.Login(gate.Claims{Player: player})
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	session, err := client.Dial(ctx, cfg)
	if err != nil {
		c.t.Fatalf("gatetest: dial as %v: %v", player, err)
	}
	c.t.Cleanup(func() { _ = session.Close() })
	return session
}

// Login returns a client.Config.Login function that issues tokens with the given claims,
// such as the Level of a game master. If who.Gate names a node, the client tries only that
// node's gate.
func (c *Cluster) Login(who gate.Claims) func(context.Context) (client.Ticket, error) {
	return func(context.Context) (client.Ticket, error) {
		c.mu.Lock()
		infos := make([]gate.Info, 0, len(c.gates))
		for name, d := range c.gates {
			if who.Gate == "" || who.Gate == name {
				infos = append(infos, d.gate.Info())
			}
		}
		keys := c.keys
		c.mu.Unlock()
		best, ok := gate.LeastLoaded(infos, "")
		if !ok {
			return client.Ticket{}, errors.New("gatetest: no gate accepts clients")
		}
		who := who
		who.Purpose, who.Issued, who.Expires = gate.PurposeLogin, time.Now().UnixMilli(), time.Now().Add(time.Minute)
		return client.Ticket{Addr: best.Name, Token: keys.Sign(who)}, nil
	}
}

// connect opens a pipe to the gate of the node with that name.
func (c *Cluster) connect(_ context.Context, addr string) (net.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.gates[addr]
	if d == nil {
		return nil, fmt.Errorf("gatetest: dial %s: connection refused", addr)
	}
	near, far := memory.Pipe()
	conn := &tracked{Conn: near, gone: func(conn net.Conn) {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(d.conns, conn)
	}}
	d.conns[conn] = true
	go d.gate.ServeConn(far)
	return conn, nil
}

// tracked is a connection that its gate's door knows until it is closed.
type tracked struct {
	net.Conn
	gone func(net.Conn)
}

func (t *tracked) Close() error {
	t.gone(t)
	return t.Conn.Close()
}

// Crash stops a node and its gate abruptly, without notifying other nodes or clients.
func (c *Cluster) Crash(i int) {
	c.t.Helper()
	c.Isolate(i) // first: nobody hears of the connections that break
	d := c.remove(i)
	if d != nil {
		c.mu.Lock()
		conns := d.conns
		d.conns = make(map[net.Conn]bool)
		c.mu.Unlock()
		for conn := range conns {
			_ = conn.Close()
		}
	}
	c.Cluster.Crash(i)
	c.end(d)
}

// Stop stops a node gracefully: its gate sends the clients to another one, then its
// actors are handed over. The gate waits up to 30 s for clients that are offline.
func (c *Cluster) Stop(i int) {
	c.t.Helper()
	if c.servers {
		c.Cluster.Stop(i)
		return
	}
	if g := c.Gate(i); g != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		err := g.Drain(ctx) // it also waits for clients that are offline
		online := slices.ContainsFunc(g.List(), func(s gate.SessionStats) bool { return s.Online })
		if err != nil && (online || !errors.Is(err, context.DeadlineExceeded)) {
			c.t.Errorf("gatetest: drain the gate of node %d: %v", i, err)
		}
	}
	c.shut(i)
	c.Cluster.Stop(i)
}

// RestartAll stops all gates and then all nodes, and starts them again. The clients log in again.
func (c *Cluster) RestartAll() {
	c.t.Helper()
	var stops sync.WaitGroup
	for i := range c.Size() {
		if !c.servers {
			stops.Go(func() { c.shut(i) })
		}
	}
	stops.Wait()
	c.Cluster.RestartAll()
}

// shut stops the gate of a node, if it has one.
func (c *Cluster) shut(i int) { c.end(c.remove(i)) }

func (c *Cluster) remove(i int) *door {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.gates[c.Name(i)]
	delete(c.gates, c.Name(i))
	return d
}

func (c *Cluster) end(d *door) {
	if d == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := d.gate.Stop(ctx); err != nil {
		c.t.Errorf("gatetest: stop gate %s: %v", d.gate.Name(), err)
	}
}
