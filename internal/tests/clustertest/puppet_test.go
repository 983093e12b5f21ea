// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// puppet is an actor that runs the functions of a test. It saves its gold when it is deactivated.
type puppet struct {
	troupe.Actor
	stage *puppetStage
	gold  int64
}

type puppetFunc func(ctx context.Context, p *puppet)

func (p *puppet) OnActivate(context.Context) error {
	p.stage, _ = troupe.Service[*puppetStage](p)
	return nil
}

func (p *puppet) OnDeactivate(context.Context) error {
	p.stage.mu.Lock()
	defer p.stage.mu.Unlock()
	p.stage.saved[p.ID()] += p.gold
	return nil
}

// Run calls the function with that number; see puppetStage.number.
func (p *puppet) Run(ctx context.Context, number int) error {
	p.stage.mu.Lock()
	f := p.stage.funcs[number]
	p.stage.mu.Unlock()
	f(ctx, p)
	return nil
}

func (p *puppet) Work(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

// Keep never responds.
func (p *puppet) Keep(context.Context) error {
	_, err := troupe.DeferReply[struct{}](p)
	return err
}

// ask begins an asynchronous call with a timeout of a minute.
func (p *puppet) ask(to troupe.Ref, then func(err error), method string, args ...any) {
	ctx, cancel := context.WithTimeout(bg, time.Minute)
	defer cancel()
	troupe.AskFrom[struct{}](ctx, p, to, method, args...).Then(func(_ context.Context, _ struct{}, err error) { then(err) })
}

// In a cluster, the star is on puppetStage.home, and the extras are on another node.
var star = troupe.ID("star", 1)

func extra(id int64) troupe.Ref { return troupe.ID("extra", id) }

// puppetStage is a standalone node or a cluster with puppets.
type puppetStage struct {
	t       *testing.T
	cluster *troupetest.Cluster // nil for a standalone node
	home    *troupe.Node
	log     logText

	mu    sync.Mutex
	funcs []puppetFunc
	saved map[int64]int64
	notes []string
}

func puppetKinds() []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[puppet]("star", OnNode("n1")), troupe.Virtual[puppet]("extra", OnNode("n0"))}
}

func onStandaloneStage(t *testing.T, test func(t *testing.T, s *puppetStage)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &puppetStage{t: t, saved: map[int64]int64{}}
		var err error
		s.home, err = troupe.New(troupe.Config{Logger: slog.New(slog.NewTextHandler(&s.log, nil))})
		require.NoError(t, err)
		require.NoError(t, s.home.Register(puppetKinds()...))
		troupe.Provide(s.home, s)
		require.NoError(t, s.home.Start(bg))
		defer s.stop()
		test(t, s)
	})
}

func onClusterStage(t *testing.T, test func(t *testing.T, s *puppetStage)) {
	s := &puppetStage{saved: map[int64]int64{}}
	cfg := troupetest.Config{
		Nodes: 2, Voters: 1, Logger: slog.New(slog.NewTextHandler(&s.log, nil)),
		Kinds: func(int) []troupe.Kind { return puppetKinds() },
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, s) },
	}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		s.t, s.cluster, s.home = t, c, c.Node(1)
		test(t, s)
	})
}

func onBothStages(t *testing.T, test func(t *testing.T, s *puppetStage)) {
	t.Run("standalone", func(t *testing.T) { onStandaloneStage(t, test) })
	t.Run("cluster", func(t *testing.T) { onClusterStage(t, test) })
}

// number returns the argument of Run for f.
func (s *puppetStage) number(f puppetFunc) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.funcs = append(s.funcs, f)
	return len(s.funcs) - 1
}

// call runs f in a handler of the star, and returns how long that took.
func (s *puppetStage) call(f puppetFunc) time.Duration {
	s.t.Helper()
	begun := time.Now()
	require.NoError(s.t, s.home.Call(bg, star, "Run", nil, s.number(f)))
	return time.Since(begun)
}

func (s *puppetStage) ping() time.Duration { return s.call(func(context.Context, *puppet) {}) }

// send is call with a one-way message.
func (s *puppetStage) send(f puppetFunc) { assert.NoError(s.t, s.home.Send(star, "Run", s.number(f))) }

// stop stops the star's node, and returns how long that took.
func (s *puppetStage) stop() time.Duration {
	begun := time.Now()
	if s.cluster != nil {
		s.cluster.Stop(1)
	} else {
		ctx, cancel := context.WithTimeout(bg, 30*time.Second)
		defer cancel()
		assert.NoError(s.t, s.home.Stop(ctx))
	}
	return time.Since(begun)
}

func (s *puppetStage) savedGold(id int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saved[id]
}

func (s *puppetStage) note(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notes = append(s.notes, text)
}

func (s *puppetStage) noted() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.notes)
}
