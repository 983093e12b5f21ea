// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
	"github.com/troupe-go/troupe/transport/memory"
)

// fromGate is an argument that gates send on their own account.
type fromGate struct{ Text string }

func (fromGate) GateCall() {}

type fromGateArgs struct{ A0 fromGate }

// marked has a method of each sort.
type marked struct{ troupe.Actor }

func markedMethod(name string, number int32, access troupe.Access) troupe.AnyMethod {
	return &troupe.Method[struct{}, struct{}]{
		Name: name, Number: number, Access: access,
		Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
	}
}

var markedMethods = []troupe.AnyMethod{
	markedMethod("Say", 1, troupe.AccessClient),
	markedMethod("GiveGold", 2, troupe.AccessServer),
	markedMethod("Ban", 3, troupe.AccessSystem),
	&troupe.Method[fromGateArgs, struct{}]{
		Name: "Session", Number: 4,
		Invoke: func(context.Context, any, *fromGateArgs, *struct{}) error { return nil },
	},
}

func (*marked) TroupeMethods() []troupe.AnyMethod { return markedMethods }

// plainMethods has methods by reflection: none is marked.
type plainMethods struct{ troupe.Actor }

func (*plainMethods) Reset(context.Context) error { return nil }

func (*plainMethods) Set(context.Context, string) error { return nil }

func (*plainMethods) Stats(context.Context) (string, error) { return "", nil }

func (p *plainMethods) Listen(context.Context) (bool, error) { return true, listenTo(p) }

// heard counts what came through the topics.
type heard struct {
	mu   sync.Mutex
	from map[string]int
}

func (h *heard) count(topic string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.from[topic]
}

func listenTo(p *plainMethods) error {
	h, _ := troupe.Service[*heard](p)
	for _, topic := range []string{"gate.x", "world"} {
		_, err := troupe.Subscribe(p, topic, func(context.Context, int) {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.from[topic]++
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// callerKinds are the kinds of every node. hosts limits those without a Role.
func callerKinds(hosts ...troupe.Option) []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[marked]("player", hosts...),
		troupe.Virtual[marked]("game-only", troupe.Role("game")),
		troupe.Stub[marked]("stub", troupe.Shards(4), troupe.Role("game")),
		troupe.Singleton[plainMethods]("single", troupe.Role("game")),
		troupe.Pool[marked]("pool", troupe.Size(1)),
		troupe.Local[marked]("local"),
		troupe.Virtual[plainMethods]("plain", hosts...),
		troupe.Virtual[marked]("gm-calls", troupe.Role("game"), troupe.Callers("gm")),
		troupe.Virtual[marked]("gate-calls", troupe.Role("game"), troupe.Callers("gate")),
	}
}

// callersWorld is a cluster that uses TLS on an in-memory network. n0 hosts the actors, and
// the other nodes call them.
type callersWorld struct {
	t     *testing.T
	ca    *certs.CA
	net   *memory.Network
	boot  []troupe.Server
	drops chan troupe.DeadLetter
	heard *heard
}

func (w *callersWorld) Start(name string, granted, claimed []string, hosts ...troupe.Option) *troupe.Node {
	n := w.make(name, granted, claimed, hosts...)
	require.NoError(w.t, n.Start(bg))
	w.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(bg, 2*time.Second)
		defer cancel()
		_ = n.Stop(ctx) // the last voter alone cannot hand anything over
	})
	synctest.Wait() // the voter adds the node to its view in the background
	return n
}

func (w *callersWorld) make(name string, granted, claimed []string, hosts ...troupe.Option) *troupe.Node {
	creds, err := w.ca.Credentials(name, granted, time.Hour)
	require.NoError(w.t, err)
	cfg := secureConfig(w.net, name, creds)
	cfg.Join, cfg.Roles = []string{w.boot[0].Addr}, claimed
	if name == w.boot[0].Name {
		cfg.Voter, cfg.Bootstrap, cfg.Join = true, w.boot, nil
	}
	n, err := troupe.New(troupe.Config{
		Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: cfg,
		DeadLetter: func(d troupe.DeadLetter) { w.drops <- d },
	})
	require.NoError(w.t, err)
	require.NoError(w.t, n.Register(callerKinds(hosts...)...))
	troupe.Provide(n, w.heard)
	return n
}

// StartCallers starts n0 of a callersWorld. It must be called inside a synctest bubble.
func StartCallers(t *testing.T) (*callersWorld, *troupe.Node) {
	ca, err := certs.NewCA("secure", time.Hour)
	require.NoError(t, err)
	w := &callersWorld{
		t: t, ca: ca, net: memory.New(*Seed), boot: []troupe.Server{{Name: "n0", Addr: "n0"}},
		drops: make(chan troupe.DeadLetter, 100), heard: &heard{from: make(map[string]int)},
	}
	return w, w.Start("n0", []string{"voter", "game"}, []string{"game"})
}

// secureConfig configures a node with TLS credentials on an in-memory network. The node's name
// is also its address, and its lease follows the clock of the current synctest bubble.
func secureConfig(network *memory.Network, name string, creds *transport.Credentials) *troupe.ClusterConfig {
	begin := time.Now()
	return &troupe.ClusterConfig{
		Name: "secure", Listen: name, Advertise: name, Credentials: creds, TTL: 2 * time.Second, StartTimeout: 20 * time.Second,
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(tc transport.Config) transport.Config { return network.Config(name, tc) },
	}
}
