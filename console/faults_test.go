// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"errors"
	"flag"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

type purse struct{ Gold int64 }

// keeper is an actor with a document in a database.
type keeper struct {
	troupe.Actor
	doc orm.Doc[purse]
}

func (k *keeper) OnActivate(ctx context.Context) error { return k.doc.Load(ctx, k) }

func (k *keeper) Earn(_ context.Context, gold int64) error {
	k.doc.Data.Gold += gold
	return nil
}

// world is a cluster with a database, in which somebody plays.
type world struct {
	*troupetest.Cluster
	asker
	store *ormtest.Memory
	// database is asked before each transaction.
	database atomic.Pointer[func(ctx context.Context) error]
}

// inWorld runs a test with four nodes, of which three vote.
func inWorld(t *testing.T, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{store: ormtest.NewMemory()}
		w.store.Before = func(ctx context.Context, _ []orm.Group) error {
			if f := w.database.Load(); f != nil {
				return (*f)(ctx)
			}
			return nil
		}
		w.Cluster = troupetest.Start(t, troupetest.Config{
			Nodes: 4,
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[keeper]("keeper")} },
			Setup: func(_ int, n *troupe.Node) {
				log := n.Logger()
				db, err := orm.Open(bg, w.store, orm.Config{Types: []*orm.Type{orm.Document[purse]("purse")}, Logger: log, SaveTimeout: time.Second})
				require.NoError(t, err)
				t.Cleanup(func() {
					ended, cancel := context.WithCancel(bg)
					cancel()
					_ = db.Close(ended)
				})
				troupe.Provide(n, db)
				desk, err := admin.Join(n, admin.Config{Allow: allow, Logger: slog.New(slog.DiscardHandler)})
				require.NoError(t, err)
				desk.Mount("", console.Handler(desk, console.Config{Name: "test"}))
			},
		})
		w.asker = asker{t, admin.Of(w.Node(0))}
		playing, stop := context.WithCancel(bg)
		defer stop()
		go func() {
			for id := int64(0); playing.Err() == nil; id++ {
				ctx, cancel := context.WithTimeout(playing, 2*time.Second)
				_ = w.Node(0).Call(ctx, troupe.ID("keeper", id%40), "Earn", nil, 1)
				cancel()
				time.Sleep(50 * time.Millisecond)
			}
		}()
		time.Sleep(4 * time.Second)
		require.Empty(t, w.cluster().Findings, "before the fault")
		test(t, w)
	})
}

// headline waits until a rule has the headline, and returns after how long.
func (w *world) headline(rule string) time.Duration {
	w.t.Helper()
	begun, seen := time.Now(), []string{}
	for time.Since(begun) < 10*time.Second {
		if found := headlines(w.cluster()); len(found) > 0 {
			if found[0] == rule {
				return time.Since(begun)
			}
			seen = append(seen, found[0])
		}
		time.Sleep(time.Second)
	}
	w.t.Fatalf("%s is not the headline within 10 s, but %v", rule, seen)
	return 0
}

// TestFaultsAreHeadlines does to a cluster what program chaos does to processes: each fault has the headline
// within 10 s. What a cluster in one process cannot have, such as a full disk or a wrong clock, is
// in TestRules.
func TestFaultsAreHeadlines(t *testing.T) {
	for _, fault := range []struct {
		classes, rule string
		inject        func(w *world)
	}{
		{"kill, restart-fast, power-cut", "silent", func(w *world) { w.Crash(3) }},
		{"stop-half-ttl, starve", "silent", func(w *world) { w.Pause(3) }},
		{"isolate, flap", "silent", func(w *world) { w.Isolate(2) }},
		{"one-way-out", "silent", func(w *world) {
			for i := range 3 {
				w.Network().Cut(w.Name(3), w.Name(i))
			}
		}},
		{"one-way-in", "silent", func(w *world) {
			for i := range 3 {
				w.Network().Cut(w.Name(i), w.Name(3))
			}
		}},
		{"lose-quorum, kill-all-but-one", "quorum", func(w *world) {
			w.Crash(1)
			w.Crash(2)
		}},
		{"delay, narrow", "way", func(w *world) {
			for i := range 3 {
				w.Network().Set(w.Name(3), w.Name(i), memory.Faults{Delay: 40 * time.Millisecond, Jitter: 20 * time.Millisecond})
				w.Network().Set(w.Name(i), w.Name(3), memory.Faults{Delay: 40 * time.Millisecond, Jitter: 20 * time.Millisecond})
			}
		}},
		{"stop-db, no-db", "database", func(w *world) {
			f := func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
			w.database.Store(&f)
		}},
		{"kill-db", "database", func(w *world) {
			f := func(context.Context) error { return errors.New("connection refused") }
			w.database.Store(&f)
		}},
	} {
		t.Run(fault.classes, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				fault.inject(w)
				t.Logf("%s after %v", fault.rule, w.headline(fault.rule))
			})
		})
	}
}

// TestSilentNode: who does not answer is named after the 400 ms that he has, and the rest shown.
func TestSilentNode(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.Isolate(2)
		time.Sleep(time.Second) // the last answers are shared for so long
		begun := time.Now()
		got := w.cluster()
		require.LessOrEqual(t, time.Since(begun), 450*time.Millisecond)
		require.Equal(t, "n2", got.Silent[0].Node)
		require.Len(t, got.Nodes, 3)
	})
}

// healthyTime is short for CI; an hour takes half a minute of a processor.
var healthyTime = flag.Duration("healthy", 2*time.Minute, "how long TestHealthy runs, in virtual time")

// TestHealthy: nothing is found in a cluster in which people play, and that is being upgraded.
func TestHealthy(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		for begun := time.Now(); time.Since(begun) < *healthyTime; time.Sleep(30 * time.Second) {
			require.Empty(t, w.cluster().Findings, "after %v", time.Since(begun))
		}
		w.Stop(3)
		w.Restart(3)
		for range 10 {
			require.Empty(t, w.cluster().Findings, "a node was restarted in good order")
			time.Sleep(time.Second)
		}
	})
}
