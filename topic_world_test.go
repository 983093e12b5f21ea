// SPDX-License-Identifier: MIT

// The actors and the reference model of the tests of actor topics.

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/troupetest"
)

// ticks carries the numbers 1, 2, 3 and so on of each owner.
const ticks troupe.ActorTopic[int64] = "ticks"

// pair is one subscription.
type pair struct{ subscriber, owner troupe.Ref }

// topicModel is what the actors have published and received. It also serves as their database.
type topicModel struct {
	mu          sync.Mutex
	published   map[troupe.Ref]int64
	wanted      map[pair]int64 // the last number that was published before the subscription
	got         map[pair][]int64
	activations map[troupe.Ref]int
	traces      map[troupe.Ref]troupe.TraceContext
	letters     []troupe.DeadLetter

	// The place of the last publication or direct message of Whisper, and those that came after a later one.
	place     map[pair]int64
	overtaken []string
}

func newTopicModel() *topicModel {
	return &topicModel{
		published: map[troupe.Ref]int64{}, wanted: map[pair]int64{}, got: map[pair][]int64{},
		activations: map[troupe.Ref]int{}, traces: map[troupe.Ref]troupe.TraceContext{}, place: map[pair]int64{},
	}
}

// An owner sends a direct message, publishes, and sends another. All three have the same number.
const (
	beforeTick = iota
	atTick
	afterTick
	tickSteps
)

func (m *topicModel) arrivedLocked(p pair, seq, step int64) {
	place := tickSteps*seq + step
	if last := m.place[p]; place < last {
		m.overtaken = append(m.overtaken, fmt.Sprintf("%v: %d.%d after %d.%d", p, seq, step, last/tickSteps, last%tickSteps))
	}
	m.place[p] = place
}

func (m *topicModel) locked(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f()
}

func (m *topicModel) deadLetter(d troupe.DeadLetter) {
	m.locked(func() { m.letters = append(m.letters, d) })
}

func (m *topicModel) deadLetters() (list []troupe.DeadLetter) {
	m.locked(func() { list = slices.Clone(m.letters) })
	return list
}

func (m *topicModel) received(subscriber, owner troupe.Ref) (list []int64) {
	m.locked(func() { list = slices.Clone(m.got[pair{subscriber, owner}]) })
	return list
}

func (m *topicModel) activated(ref troupe.Ref) (count int) {
	m.locked(func() { count = m.activations[ref] })
	return count
}

// requireOrdered asserts that no subscriber got a message twice or out of order.
func (m *topicModel) requireOrdered(t *testing.T) {
	t.Helper()
	m.locked(func() {
		require.Empty(t, m.overtaken, "P1")
		for p, list := range m.got {
			for i := 1; i < len(list); i++ {
				require.Less(t, list[i-1], list[i], "%v", p)
			}
		}
	})
}

// requireComplete asserts that each subscriber got all that was published since it subscribed.
func (m *topicModel) requireComplete(t *testing.T) {
	t.Helper()
	m.requireOrdered(t)
	m.locked(func() {
		for p, since := range m.wanted {
			for seq := since + 1; seq <= m.published[p.owner]; seq++ {
				if _, found := slices.BinarySearch(m.got[p], seq); !found {
					t.Fatalf("%v did not get message %d of %d to %d from %v; got %v; dead letters: %v",
						p.subscriber, seq, since+1, m.published[p.owner], p.owner, m.got[p], m.letters)
				}
			}
		}
	})
}

// forgive makes requireComplete ignore what has been published so far.
func (m *topicModel) forgive() {
	m.locked(func() {
		for p := range m.wanted {
			m.wanted[p] = m.published[p.owner]
		}
	})
}

// ticker can own the topic ticks and subscribe to those of others.
type ticker struct {
	troupe.Actor
	m     *topicModel
	stops map[troupe.Ref]func()
}

func (a *ticker) OnActivate(context.Context) (err error) {
	a.m, _ = troupe.Service[*topicModel](a)
	a.stops = map[troupe.Ref]func(){}
	var wanted []pair
	a.m.locked(func() {
		a.m.activations[a.Ref()]++
		wanted = slices.Collect(maps.Keys(a.m.wanted))
	})
	for _, p := range wanted {
		if p.subscriber == a.Ref() && err == nil {
			err = a.subscribe(p.owner)
		}
	}
	return err
}

func (a *ticker) subscribe(owner troupe.Ref) (err error) {
	a.stops[owner], err = ticks.Subscribe(a, owner, func(ctx context.Context, seq int64) {
		p := pair{a.Ref(), owner}
		a.m.locked(func() {
			a.m.got[p] = append(a.m.got[p], seq)
			a.m.arrivedLocked(p, seq, atTick)
			a.m.traces[a.Ref()], _ = troupe.TraceOf(ctx)
		})
	})
	return err
}

// Listen subscribes without waiting for the owner.
func (a *ticker) Listen(_ context.Context, owner troupe.Ref) error { return a.subscribe(owner) }

// Join subscribes, and expects all that the owner publishes after its response to a call.
func (a *ticker) Join(ctx context.Context, owner troupe.Ref) error {
	if a.stops[owner] != nil {
		return nil
	}
	if err := a.subscribe(owner); err != nil {
		return err
	}
	var last int64
	if err := troupe.CallFrom(ctx, a, owner, "Last", &last); err != nil {
		a.stops[owner]()
		delete(a.stops, owner)
		return err
	}
	a.m.locked(func() { a.m.wanted[pair{a.Ref(), owner}] = last })
	return nil
}

func (a *ticker) Leave(_ context.Context, owner troupe.Ref) error {
	if stop := a.stops[owner]; stop != nil {
		stop()
	}
	delete(a.stops, owner)
	a.m.locked(func() { delete(a.m.wanted, pair{a.Ref(), owner}) })
	return nil
}

func (a *ticker) Last(context.Context) (last int64, err error) {
	a.m.locked(func() { last = a.m.published[a.Ref()] })
	return last, nil
}

func (a *ticker) Tick(ctx context.Context) error { return a.Whisper(ctx, nil, 0) }

// Whisper publishes the next number between two direct messages to each listener. The first has that many bytes.
func (a *ticker) Whisper(_ context.Context, listeners []troupe.Ref, size int) (err error) {
	var seq int64
	a.m.locked(func() {
		a.m.published[a.Ref()]++
		seq = a.m.published[a.Ref()]
	})
	send := func(step int64, padding []byte) {
		for _, listener := range listeners {
			err = errors.Join(err, troupe.SendFrom(a, listener, "Hear", a.Ref(), seq, step, padding))
		}
	}
	send(beforeTick, make([]byte, size))
	err = errors.Join(err, ticks.Publish(a, seq))
	send(afterTick, nil)
	return err
}

func (a *ticker) Hear(_ context.Context, owner troupe.Ref, seq, step int64, _ []byte) error {
	a.m.locked(func() { a.m.arrivedLocked(pair{a.Ref(), owner}, seq, step) })
	return nil
}

func (a *ticker) Count(context.Context) (int, error) { return ticks.Subscribers(a), nil }

func (a *ticker) Sleep(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

func (a *ticker) Quit(context.Context) error {
	a.Stop()
	return nil
}

// Run runs f on the turn. Only the actor's own node can call it.
func (a *ticker) Run(_ context.Context, f func(a *ticker) error) error { return f(a) }

// topicWorld is a cluster with the kinds room, user, hall (a stub) and desk (a pool).
type topicWorld struct {
	*troupetest.Cluster
	*topicModel
	t *testing.T
}

// byIDModulo places an actor on the host with the index of its ID.
func byIDModulo(ref troupe.Ref, hosts []troupe.Host, _ int) int { return int(ref.ID) % len(hosts) }

func tickerKinds(options ...troupe.Option) []troupe.Kind {
	options = append(options, troupe.Supervise(troupe.Supervision{MaxRestarts: -1, MaxBackoff: time.Millisecond}))
	placed := append(slices.Clip(options), troupe.PlaceBy(byIDModulo))
	return []troupe.Kind{
		troupe.Virtual[ticker]("room", placed...), troupe.Virtual[ticker]("user", placed...),
		troupe.Stub[ticker]("hall", append(slices.Clip(options), troupe.Shards(2))...), troupe.Local[ticker]("desk"),
	}
}

func inTopicWorld(t *testing.T, cfg troupetest.Config, test func(t *testing.T, w topicWorld)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, change := newTopicModel(), cfg.Node
		if cfg.Kinds == nil {
			cfg.Kinds = func(int) []troupe.Kind { return tickerKinds() }
		}
		if cfg.Voters == 0 {
			cfg.Voters = 1
		}
		if cfg.Seed == 0 {
			cfg.Seed = *clustertest.Seed
		}
		cfg.Setup = func(_ int, n *troupe.Node) { troupe.Provide(n, m) }
		cfg.Node = func(i int, c *troupe.Config) {
			if c.DeadLetter = m.deadLetter; change != nil {
				change(i, c)
			}
		}
		test(t, topicWorld{troupetest.Start(t, cfg), m, t})
	})
}

func roomRef(id int64) troupe.Ref { return troupe.ID("room", id) }
func userRef(id int64) troupe.Ref { return troupe.ID("user", id) }

// call calls an actor from the first node, and lets all messages arrive.
func (w topicWorld) call(ref troupe.Ref, method string, args ...any) {
	w.t.Helper()
	require.NoError(w.t, w.Node(0).Call(bg, ref, method, nil, args...))
	time.Sleep(50 * time.Millisecond)
}

func (w topicWorld) subscribers(owner troupe.Ref) (count int) {
	w.t.Helper()
	require.NoError(w.t, w.Node(0).Call(bg, owner, "Count", &count))
	return count
}

// home returns the index of the node that has the claim of an actor, or -1.
func (w topicWorld) home(ref troupe.Ref) int {
	for i := range w.Size() {
		if n := w.Node(i); n != nil {
			if name, ok := n.Inspect().Where(ref); ok && name == n.Name() {
				return i
			}
		}
	}
	return -1
}

func (w topicWorld) spawn(node int) troupe.Ref {
	w.t.Helper()
	ref, err := troupe.Spawn[ticker](w.Node(node), "desk", nil)
	require.NoError(w.t, err)
	return ref
}

func (w topicWorld) requireNoEntries() {
	w.t.Helper()
	for i := range w.Size() {
		if n := w.Node(i); n != nil {
			require.Zero(w.t, troupe.ActorTopicEntries(n), fmt.Sprint("node ", i))
		}
	}
}
