// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// The size of the simulated world.
const (
	voters    = 3
	nodes     = 5
	entities  = 10
	witnesses = 3
	desks     = 12
	clients   = 6
	ttl       = 2 * time.Second
	faultTime = 30 * time.Second

	flushEvery = 500 * time.Millisecond
)

// cluster is the nodes and the network.
type cluster struct {
	hist *history
	net  *memory.Network
	db   *database
	dir  string
	log  *slog.Logger
	seed uint64
	typ  *orm.Type

	usual memory.Faults // see Plan
	load  *loadRun      // nil unless the plan has a Load

	ctx context.Context

	ahead [nodes]atomic.Int64 // a node's clock shows at least this, see pause

	mu      sync.Mutex
	up      [nodes]*member
	cuts    map[[2]int]int // how many faults cut a direction
	stopErr error          // of the stops that did not hand everything over
}

// member is a running node.
type member struct {
	node    *troupe.Node
	db      *orm.DB
	session *session
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i) }

// make returns a node that is not started.
func (c *cluster) make(i int) (*member, error) {
	// Clocks drift by up to 1 %, each in its own direction.
	drift := 1 + (float64((c.seed+uint64(i)*7)%21)-10)/1000*0.9
	cc := &troupe.ClusterConfig{
		Name: "sim", Listen: nodeName(i), Advertise: nodeName(i), Dev: true,
		Voter: i < voters, DataDir: filepath.Join(c.dir, nodeName(i)), TTL: ttl, LowDisk: -1, Ballast: -1,
		Clock:     func() int64 { return max(int64(float64(time.Since(c.hist.begin))*drift), c.ahead[i].Load()) },
		Transport: func(tc transport.Config) transport.Config { return c.net.Config(nodeName(i), tc) },
	}
	for v := range voters {
		cc.Join = append(cc.Join, nodeName(v))
		if cc.Voter {
			cc.Bootstrap = append(cc.Bootstrap, troupe.Server{Name: nodeName(v), Addr: nodeName(v)})
		}
	}
	cfg := troupe.Config{Name: nodeName(i), Logger: c.log.With("node", i), Cluster: cc}
	if c.load != nil {
		c.load.configure(&cfg)
	}
	n, err := troupe.New(cfg)
	if err != nil {
		return nil, err
	}
	m := &member{node: n, session: &session{database: c.db}}
	m.db, err = orm.Open(c.ctx, c.store(m.session), orm.Config{
		Types: []*orm.Type{c.typ}, FlushEvery: flushEvery, SaveTimeout: 2 * time.Second,
		Logger: slog.New(slog.DiscardHandler), // failures are what it is for
	})
	if err != nil {
		return nil, err
	}
	troupe.Provide(n, c.hist)
	troupe.Provide(n, m.db)
	if c.load != nil {
		return m, c.load.register(n)
	}
	return m, n.Register(troupe.Virtual[entity]("entity", c.placement(i)...), troupe.Virtual[witness]("witness", c.placement(i)...),
		troupe.Stub[desk]("desk", troupe.Shards(desks)))
}

// store is the database as a node uses it: in half of the seeds loads do not wait
// for their fence.
func (c *cluster) store(s *session) orm.Store {
	if c.seed/2%2 == 0 {
		return s
	}
	return laterSession{s}
}

// placement is by hash, or, in every other seed, one on which no two nodes
// agree: each believes that another one is to claim an id.
func (c *cluster) placement(i int) []troupe.Option {
	if c.seed%2 == 0 {
		return nil
	}
	return []troupe.Option{troupe.PlaceBy(func(id troupe.Ref, hosts []troupe.Host, _ int) int {
		return int((uint64(id.ID)*7 + uint64(i)*3 + c.seed) % uint64(len(hosts)))
	})}
}

// start starts the first count nodes at once.
func (c *cluster) start(ctx context.Context, count int) error {
	errs := make(chan error, count)
	for i := range count {
		m, err := c.make(i)
		if err != nil {
			return err
		}
		c.up[i] = m
		go func() { errs <- m.node.Start(ctx) }()
	}
	var first error
	for range count {
		if err := <-errs; err != nil && first == nil {
			first = err
		}
	}
	return first
}

// node returns the i-th node, nil while it is down.
func (c *cluster) node(i int) *troupe.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.up[i] == nil {
		return nil
	}
	return c.up[i].node
}

// take removes a node that runs, for its end.
func (c *cluster) take(i int) *member {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := c.up[i]
	c.up[i] = nil
	return m
}

// cut counts cuts, so that overlapping faults do not heal each other.
func (c *cluster) cut(routes [][2]int, by int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range routes {
		c.cuts[r] += by
		if c.cuts[r] > 0 {
			c.net.Cut(nodeName(r[0]), nodeName(r[1]))
		} else {
			c.net.Heal(nodeName(r[0]), nodeName(r[1]))
		}
	}
}

// pause makes a node's clock run ahead by what it takes for a pause, and stand
// still until time has caught up: no handler begins until its lease is renewed,
// which it cannot be while the node is cut off. See troupetest.Cluster.Pause.
func (c *cluster) pause(i int) {
	c.ahead[i].Store(int64(time.Since(c.hist.begin) + ttl/4 + 20*time.Millisecond))
}

func (c *cluster) crash(i int) bool {
	m := c.take(i)
	if m == nil {
		return false
	}
	m.session.gone.Store(true)
	if c.load != nil {
		c.load.ledger.crashed(m.node)
	}
	routes := c.routes(Fault{Kind: "isolate", Node: i})
	c.cut(routes, 1)
	c.net.Kill(nodeName(i))
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_ = m.node.Stop(ended)
	_ = m.db.Close(ended)
	c.cut(routes, -1)
	return true
}

func (c *cluster) stop(i int) bool {
	m := c.take(i)
	if m == nil {
		return false
	}
	timeout := 15 * time.Second
	if c.load != nil {
		timeout += c.load.backlogTime()
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	err := m.node.Stop(ctx)
	if e := m.db.Close(ctx); err == nil {
		err = e
	}
	if err != nil {
		c.hist.note("stop of n%d: %v", i, err)
		c.mu.Lock()
		c.stopErr = errors.Join(c.stopErr, err)
		c.mu.Unlock()
		m.session.gone.Store(true)
	}
	c.hist.note("n%d has stopped", i)
	return true
}

// restart starts a node again; it tries until it works or the run ends.
func (c *cluster) restart(i int) {
	for c.ctx.Err() == nil {
		m, err := c.make(i)
		if err == nil {
			if err = m.node.Start(c.ctx); err == nil {
				c.mu.Lock()
				c.up[i] = m
				c.mu.Unlock()
				c.hist.note("n%d is back", i)
				return
			}
			m.session.gone.Store(true)
			ended, cancel := context.WithCancel(context.Background())
			cancel()
			_ = m.node.Stop(ended)
			_ = m.db.Close(ended)
		}
		c.hist.note("restart of n%d: %v", i, err)
		sleep.For(c.ctx, 500*time.Millisecond)
	}
}

func (c *cluster) reachDB(i int, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.up[i] != nil {
		c.up[i].session.cut.Store(!ok)
	}
}

// heal undoes everything.
func (c *cluster) heal() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.cuts)
	c.net.HealAll()
	c.net.SetAll(memory.Faults{})
	for _, m := range c.up {
		if m != nil {
			m.session.cut.Store(false)
		}
	}
}

// close stops what runs.
func (c *cluster) close() {
	c.heal()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for i := nodes - 1; i >= 0; i-- {
		if m := c.take(i); m != nil {
			_ = m.node.Stop(ctx)
			_ = m.db.Close(ctx)
		}
	}
}
