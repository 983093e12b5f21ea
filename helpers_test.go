// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// inBothModes runs test in virtual time, with the Config of a standalone node and of a cluster's only
// member. Each run may start one node.
func inBothModes(t *testing.T, test func(t *testing.T, cfg Config)) {
	t.Helper()
	t.Run("standalone", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, Config{}) })
	})
	t.Run("cluster", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, onlyMember()) })
	})
}

func onlyMember() Config {
	const name = "n0"
	network, begin := memory.New(1), time.Now()
	return Config{Name: name, Cluster: &ClusterConfig{
		Name: "test", Listen: name, Advertise: name, Dev: true, Voter: true,
		Bootstrap: []Server{{Name: name, Addr: name}}, Join: []string{name},
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(c transport.Config) transport.Config { return network.Config(name, c) },
	}}
}

// startWith is startNode with hooks for the probes.
func startWith(t testing.TB, cfg Config, hooks *probeHooks, kinds ...Kind) *Node {
	t.Helper()
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	n, err := New(cfg)
	require.NoError(t, err)
	Provide(n, hooks)
	require.NoError(t, n.Register(kinds...))
	require.NoError(t, n.Start(bg))
	t.Cleanup(func() { require.NoError(t, n.Stop(bg)) })
	return n
}

func panics(context.Context, *probe) error { panic("boom") }

var bg = context.Background()

// probe is an actor whose behaviour the tests inject.
type probe struct {
	Actor
	log []int64
}

type probeHooks struct {
	activate   func(ctx context.Context, p *probe) error
	deactivate func(ctx context.Context, p *probe) error
	terminated func(ref Ref, cause error)
}

func (p *probe) hooks() *probeHooks {
	h, _ := Service[*probeHooks](p)
	if h == nil {
		return &probeHooks{}
	}
	return h
}

func (p *probe) OnActivate(ctx context.Context) error {
	if f := p.hooks().activate; f != nil {
		return f(ctx, p)
	}
	return nil
}

func (p *probe) OnDeactivate(ctx context.Context) error {
	if f := p.hooks().deactivate; f != nil {
		return f(ctx, p)
	}
	return nil
}

func (p *probe) OnTerminated(_ context.Context, ref Ref, cause error) {
	if f := p.hooks().terminated; f != nil {
		f(ref, cause)
	}
}

// Run calls f on the turn. Functions cannot cross nodes; on one node they can.
func (p *probe) Run(ctx context.Context, f func(ctx context.Context, p *probe) error) error {
	return f(ctx, p)
}

func (p *probe) Note(_ context.Context, v int64) error {
	p.log = append(p.log, v)
	return nil
}

func (p *probe) Log(context.Context) ([]int64, error) { return p.log, nil }

func (p *probe) Sum(_ context.Context, a int32, b uint8, c float64, s string) (int64, string, error) {
	return int64(a) + int64(b) + int64(c), s + "!", nil
}

func do(t testing.TB, n *Node, ref Ref, f func(ctx context.Context, p *probe) error) error {
	t.Helper()
	return n.Call(bg, ref, "Run", nil, f)
}

func letters(into *[]DeadLetter, mu *sync.Mutex) func(DeadLetter) {
	return func(d DeadLetter) {
		mu.Lock()
		defer mu.Unlock()
		*into = append(*into, d)
	}
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// counter is a plain actor with handlers found by reflection.
type counter struct {
	Actor
	n int64
}

func (c *counter) Add(_ context.Context, d int64) (int64, error) {
	c.n += d
	return c.n, nil
}

func (c *counter) Boom(context.Context) error { panic("boom") }

func (c *counter) Fail(context.Context) error { return errFail }

var errFail = errors.New("no such luck")

// adder is the same with a hand-written dispatcher.
type adder struct {
	Actor
	n    int64
	seen *atomic.Int64
	want int64
	done chan struct{}
}

type (
	addArgs  struct{ D int64 }
	addReply struct{ N int64 }
)

var addMethod = Method[addArgs, addReply]{
	Name: "Add", Number: 1,
	Invoke: func(_ context.Context, self any, a *addArgs, r *addReply) error {
		c := self.(*adder)
		c.n += a.D
		r.N = c.n
		if c.n == c.want && c.done != nil {
			c.done <- struct{}{}
		}
		return nil
	},
}

var addMethods = []AnyMethod{&addMethod}

func (*adder) TroupeMethods() []AnyMethod { return addMethods }

// startNode returns a running node that is stopped at the end of the test.
func startNode(t testing.TB, cfg Config, kinds ...Kind) *Node {
	t.Helper()
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	n, err := New(cfg)
	require.NoError(t, err)
	require.NoError(t, n.Register(kinds...))
	require.NoError(t, n.Start(context.Background()))
	t.Cleanup(func() { require.NoError(t, n.Stop(context.Background())) })
	return n
}
