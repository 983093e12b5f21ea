// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

var (
	Seed       = flag.Uint64("cluster.seed", 1, "seed of the cluster tests' network")
	clusterLog = flag.Bool("cluster.log", false, "print the log of the nodes")
)

var bg = context.Background()

// World is what all nodes of a test share: it sees every handler begin.
type World struct {
	t *testing.T

	Mu   sync.Mutex
	runs []run
	KV   map[string]int64 // what OnDeactivate saved
	lost []troupe.DeadLetter

	activations atomic.Int64 // of Notes
}

// run is one execution of a handler.
type run struct {
	ref    troupe.Ref
	node   string
	epoch  uint64
	Sender int64
	Seq    int64
	at     time.Time
}

func (w *World) note(r run) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	r.at = time.Now()
	w.runs = append(w.runs, r)
}

func (w *World) Snapshot() []run {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return append([]run(nil), w.runs...)
}

func (w *World) Count() int {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return len(w.runs)
}

// checkEpochs asserts I1 and I4: per actor, handlers begin under epochs that
// never decrease, and one epoch is one node's.
func (w *World) checkEpochs() {
	w.t.Helper()
	newest := map[troupe.Ref]run{}
	for _, r := range w.Snapshot() {
		last, ok := newest[r.ref]
		if ok && r.epoch < last.epoch {
			w.t.Errorf("I4: %v ran on %s under epoch %d at %v after %s had run it under %d at %v",
				r.ref, r.node, r.epoch, r.at, last.node, last.epoch, last.at)
		}
		if ok && r.epoch == last.epoch && r.node != last.node {
			w.t.Errorf("I1: %v epoch %d on %s and %s", r.ref, r.epoch, r.node, last.node)
		}
		newest[r.ref] = r
	}
}

// CheckOrder asserts I11: what one sender sent to one actor ran in the order it
// was sent, at most once; with lossless also at least once.
func (w *World) CheckOrder(lossless bool) {
	w.t.Helper()
	type flow struct {
		ref    troupe.Ref
		sender int64
	}
	last := map[flow]int64{}
	bad := 0
	for _, r := range w.Snapshot() {
		if r.Sender == 0 {
			continue
		}
		f := flow{r.ref, r.Sender}
		want := last[f] + 1
		if r.Seq < want || lossless && r.Seq != want {
			if bad++; bad < 10 {
				w.t.Errorf("I11: %v from sender %d: message %d ran on %s, expected %d", r.ref, r.Sender, r.Seq, r.node, want)
			}
		}
		last[f] = max(last[f], r.Seq)
	}
}

// Notes is the actor of most tests.
type Notes struct {
	troupe.Actor
	w *World
	n int64
}

func (a *Notes) OnActivate(context.Context) error {
	a.w, _ = troupe.Service[*World](a)
	a.w.activations.Add(1)
	a.w.Mu.Lock()
	defer a.w.Mu.Unlock()
	a.n = a.w.KV[a.Ref().String()]
	return nil
}

func (a *Notes) OnDeactivate(context.Context) error {
	a.w.Mu.Lock()
	defer a.w.Mu.Unlock()
	a.w.KV[a.Ref().String()] = a.n
	return nil
}

// Note records a message.
func (a *Notes) Note(_ context.Context, sender, seq int64) error {
	a.n++
	a.w.note(run{ref: a.Ref(), node: a.Node().Name(), epoch: a.Fence().Epoch, Sender: sender, Seq: seq})
	return nil
}

// Where records a call and returns the node.
func (a *Notes) Where(context.Context) (string, error) {
	a.w.note(run{ref: a.Ref(), node: a.Node().Name(), epoch: a.Fence().Epoch})
	return a.Node().Name(), nil
}

// Count returns how many messages this activation, and those that handed over
// to it, have seen.
func (a *Notes) Count(context.Context) (int64, error) { return a.n, nil }

// Generation returns the generation of the activation's fence.
func (a *Notes) Generation(context.Context) (uint64, error) { return a.Fence().Generation, nil }

// Pass sends a message on to another actor, as this one.
func (a *Notes) Pass(_ context.Context, to int64, sender, seq int64) error {
	return troupe.SendFrom(a, troupe.ID("notes", to), "Note", sender, seq)
}

// PassAfter sends a message on when d has passed, on the same turn.
func (a *Notes) PassAfter(_ context.Context, to, sender, seq, millis int64) (string, error) {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	err := troupe.SendFrom(a, troupe.ID("notes", to), "Note", sender, seq)
	return a.Node().Name(), err
}

// Tick makes the actor note something every 100 ms.
func (a *Notes) Tick(context.Context) error {
	_, err := a.Every(100*time.Millisecond, func(context.Context) {
		a.w.note(run{ref: a.Ref(), node: a.Node().Name(), epoch: a.Fence().Epoch})
	})
	return err
}

// Size returns full in the long tests, and short otherwise.
func Size(short, full int) int {
	if !testlevel.IsLong() {
		return short
	}
	return full
}

// IdleVoters returns the number of voters for a test that spends much virtual time and injects
// no fault into a voter: three in the long tests, and one otherwise. Raft heartbeats between voters
// cause most of the CPU cost of an idle cluster.
func IdleVoters() int { return Size(1, 3) }

// InCluster runs a test with a cluster in a bubble, beside other tests.
func InCluster(t *testing.T, cfg troupetest.Config, test func(t *testing.T, c *troupetest.Cluster, w *World)) {
	t.Helper()
	t.Parallel()
	InClusterAlone(t, cfg, test)
}

// InClusterAlone is InCluster for tests that measure the process.
func InClusterAlone(t *testing.T, cfg troupetest.Config, test func(t *testing.T, c *troupetest.Cluster, w *World)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &World{t: t, KV: map[string]int64{}}
		if cfg.Seed == 0 {
			cfg.Seed = *Seed
		}
		if cfg.Kinds == nil {
			cfg.Kinds = func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[Notes]("notes"), troupe.Stub[Notes]("shard", troupe.Shards(16))}
			}
		}
		setup := cfg.Setup
		cfg.Setup = func(i int, n *troupe.Node) {
			troupe.Provide(n, w)
			if setup != nil {
				setup(i, n)
			}
		}
		change := cfg.Node
		cfg.Node = func(i int, nc *troupe.Config) {
			nc.DeadLetter = func(d troupe.DeadLetter) {
				w.Mu.Lock()
				defer w.Mu.Unlock()
				w.lost = append(w.lost, d)
			}
			if change != nil {
				change(i, nc)
			}
		}
		if *clusterLog {
			cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
		}
		test(t, troupetest.Start(t, cfg), w)
		w.checkEpochs()
	})
}

// Where calls an actor from a node.
func Where(n *troupe.Node, ref troupe.Ref) (string, error) {
	ctx, cancel := context.WithTimeout(bg, 2*time.Second)
	defer cancel()
	var at string
	err := n.Call(ctx, ref, "Where", &at)
	return at, err
}

// OwnedBy finds ids that live on a node.
func OwnedBy(t *testing.T, c *troupetest.Cluster, from int, node string, count int) []troupe.Ref {
	t.Helper()
	var refs []troupe.Ref
	for id := int64(1); len(refs) < count; id++ {
		require.Less(t, id, int64(1000), "no ids on %s", node)
		at, err := Where(c.Node(from), troupe.ID("notes", id))
		require.NoError(t, err)
		if at == node {
			refs = append(refs, troupe.ID("notes", id))
		}
	}
	return refs
}

// leader returns the index of the node that leads the metadata store.
func leader(t *testing.T, c *troupetest.Cluster, ask int) int {
	t.Helper()
	name := c.Node(ask).Health().Leader
	for i := range c.Size() {
		if c.Name(i) == name {
			return i
		}
	}
	t.Fatalf("leader %q is not a node", name)
	return -1
}

// AwayFor calls ref from a node until it answers and returns how long it took.
func AwayFor(t *testing.T, n *troupe.Node, ref troupe.Ref, limit time.Duration) time.Duration {
	t.Helper()
	begin := time.Now()
	for {
		_, err := Where(n, ref)
		away := time.Since(begin)
		if err == nil {
			return away
		}
		if away > limit {
			t.Fatalf("%v is away for %v: %v", ref, away, err)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// load sends numbered messages and calls until stop; see World.CheckOrder.
type load struct {
	stop chan struct{}
	wg   sync.WaitGroup
	mu   sync.Mutex
	errs []error
	sent map[int64]int64
}

// StartLoad lets one sender per node and actor send a message and make a call
// every millisecond or so. Nodes that stop are left out.
func StartLoad(c *troupetest.Cluster, nodes []int, refs []troupe.Ref, calls bool) *load {
	l := &load{stop: make(chan struct{}), sent: map[int64]int64{}}
	for _, i := range nodes {
		n := c.Node(i)
		for j, ref := range refs {
			sender := int64(1000*(i+1) + j + 1)
			l.wg.Go(func() { l.send(n, ref, sender, calls) })
		}
	}
	return l
}

func (l *load) send(n *troupe.Node, ref troupe.Ref, sender int64, calls bool) {
	for seq := int64(1); ; seq++ {
		select {
		case <-l.stop:
			return
		case <-time.After(time.Duration(8000+sender%4000) * time.Microsecond):
		}
		var err error
		if calls && seq%3 == 0 {
			err = n.Call(bg, ref, "Note", nil, sender, seq)
		} else {
			err = n.Send(ref, "Note", sender, seq)
		}
		if errors.Is(err, troupe.ErrStopped) && n.Health().State != "running" {
			return // its own node is leaving
		}
		l.mu.Lock()
		if err != nil {
			l.errs = append(l.errs, fmt.Errorf("%v %s sender %d message %d: %w", time.Now().Format("05.000"), n.Name(), sender, seq, err))
		} else {
			l.sent[sender] = seq
		}
		l.mu.Unlock()
	}
}

// End stops the load and returns its errors.
func (l *load) End() []error {
	close(l.stop)
	l.wg.Wait()
	return l.errs
}

// CheckAll asserts that everything sent has run.
func (l *load) CheckAll(w *World) {
	w.t.Helper()
	last := map[int64]int64{}
	for _, r := range w.Snapshot() {
		last[r.Sender] = max(last[r.Sender], r.Seq)
	}
	for sender, seq := range l.sent {
		if last[sender] < seq {
			w.t.Errorf("sender %d sent %d messages, the last that ran is %d", sender, seq, last[sender])
		}
	}
}

func SomeRefs(n int) []troupe.Ref {
	var refs []troupe.Ref
	for i := range n {
		refs = append(refs, troupe.ID("notes", int64(i+1)))
	}
	return refs
}

func RequireNoErrors(t *testing.T, errs []error) {
	t.Helper()
	for i, err := range errs {
		if i == 10 {
			break
		}
		t.Error(err)
	}
	if len(errs) > 0 {
		t.Fatalf("%d errors", len(errs))
	}
}

func (w *World) letters() []troupe.DeadLetter {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return slices.Clone(w.lost)
}

const TTL = 3 * time.Second
