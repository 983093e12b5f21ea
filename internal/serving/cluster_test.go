// SPDX-License-Identifier: MIT

package serving_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/troupetest"
)

type wallet struct {
	Gold    int
	Ballast string
}

type player struct {
	troupe.Actor
	doc orm.Doc[wallet]
}

func (p *player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *player) Where(context.Context) (string, error) { return p.Node().Name(), nil }

// Earn leaves the save of a document of 3 kB to the flusher.
func (p *player) Earn(context.Context) (int, error) {
	p.doc.Data.Gold++
	p.doc.Data.Ballast = strings.Repeat("x", 3000)
	return p.doc.Data.Gold, nil
}

// room has no document.
type room struct{ troupe.Actor }

func (r *room) Where(context.Context) (string, error) { return r.Node().Name(), nil }

const (
	nodes = 3
	// sick is the node that gets the faults.
	sick    = 2
	players = 30
	// noticed is the time after which a node is unable, and other nodes get its new actors.
	noticed = 14 * time.Second
)

type world struct {
	*troupetest.Cluster
	t      *testing.T
	stores [nodes]*storetest.Shared
}

func inWorld(t *testing.T, f func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w, database := &world{t: t}, storetest.New()
		w.Cluster = troupetest.Start(t, troupetest.Config{
			Nodes: nodes, Voters: 1,
			Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[player]("player"), troupe.Virtual[room]("room")}
			},
			Setup: func(i int, n *troupe.Node) {
				w.stores[i] = database.Connect()
				db, err := orm.Open(t.Context(), w.stores[i], orm.Config{
					Types: []*orm.Type{orm.Document[wallet]("wallet")}, Logger: slog.New(slog.DiscardHandler),
				})
				require.NoError(t, err)
				t.Cleanup(func() { require.NotErrorIs(t, db.Close(context.Background()), orm.ErrClosed) })
				troupe.Provide(n, db)
			},
		})
		f(t, w)
	})
}

// countOnSick calls each actor of a kind, and returns how many are on the sick node.
func (w *world) countOnSick(kind string) (count int) {
	w.t.Helper()
	for id := range int64(players) {
		var at string
		require.NoError(w.t, w.Node(0).Call(w.t.Context(), troupe.ID(kind, id), "Where", &at))
		if at == w.Name(sick) {
			count++
		}
	}
	return count
}

// earn requires that each player has this much gold afterward.
func (w *world) earn(want int) {
	w.t.Helper()
	for id := range int64(players) {
		var gold int
		require.NoError(w.t, w.Node(0).Call(w.t.Context(), troupe.ID("player", id), "Earn", &gold))
		require.Equal(w.t, want, gold)
	}
}

func (w *world) requireReady(want ...bool) {
	w.t.Helper()
	for i, ready := range want {
		probe := httptest.NewRecorder()
		w.Node(i).HealthHandler().ServeHTTP(probe, nil)
		require.Equal(w.t, ready, probe.Code == http.StatusOK, "%s", probe.Body)
		require.Equal(w.t, ready, w.Node(i).Health().Unable == "")
	}
}

// faults turn a fault of a node's connection to the database on or off.
var faults = map[string]func(s *storetest.Shared, on bool){
	"down":      func(s *storetest.Shared, on bool) { s.Down.Store(on) },
	"read-only": func(s *storetest.Shared, on bool) { s.ReadOnly.Store(on) },
	"large packets": func(s *storetest.Shared, on bool) {
		s.MaxBytes.Store(0)
		if on {
			s.MaxBytes.Store(1400)
		}
	},
}

func forEachFault(t *testing.T, f func(t *testing.T, w *world, set func(node int, on bool))) {
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) { f(t, w, func(node int, on bool) { fault(w.stores[node], on) }) })
		})
	}
}

func TestIdleNodeWithoutDatabaseGetsNoPlayers(t *testing.T) {
	forEachFault(t, func(t *testing.T, w *world, set func(int, bool)) {
		rooms := w.countOnSick("room")
		require.Positive(t, rooms)
		set(sick, true)
		if w.stores[sick].MaxBytes.Load() > 0 {
			t.Log("the small probes of an idle node pass")
			w.earn(1)
			time.Sleep(troupe.DefaultUnsavedLimit)
		}
		time.Sleep(noticed)
		w.requireReady(true, true, false)
		require.Zero(t, w.countOnSick("player"))
		time.Sleep(2 * troupe.DefaultUnsavedLimit)
		require.Equal(t, rooms, w.countOnSick("room"), "actors without documents stay")

		set(sick, false)
		time.Sleep(noticed)
		w.requireReady(true, true, true)
		require.Positive(t, w.countOnSick("player"))
	})
}

func TestPlayerWhoseLoadFailsMovesBeforeUnsavedLimit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.stores[sick].Down.Store(true)
		failures := 0
		for range noticed / time.Second {
			for id := range int64(players) {
				if w.Node(0).Call(t.Context(), troupe.ID("player", id), "Where", nil) != nil {
					failures++
				}
			}
			time.Sleep(time.Second)
		}
		require.Positive(t, failures)
		require.Zero(t, w.countOnSick("player"))
		w.stores[sick].Down.Store(false)
	})
}

// A load that hangs, and a caller that retries at once, leave almost no time in which the claim is unused.
func TestPlayerWhoseLoadsHangMoves(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.stores[sick].FailedLoadTime.Store(int64(1100 * time.Millisecond))
		w.stores[sick].Down.Store(true)
		var callers sync.WaitGroup
		var served atomic.Int64
		end := time.Now().Add(noticed + 2*time.Second)
		for id := range int64(players) {
			callers.Go(func() {
				for ; time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
					if w.Node(0).Call(t.Context(), troupe.ID("player", id), "Where", nil) == nil {
						served.Add(1)
						return
					}
				}
			})
		}
		callers.Wait()
		require.EqualValues(t, players, served.Load())
		w.stores[sick].Down.Store(false)
	})
}

func TestActorsThatCannotBeSavedMove(t *testing.T) {
	forEachFault(t, func(t *testing.T, w *world, set func(int, bool)) {
		w.earn(1)
		require.Positive(t, w.countOnSick("player"))
		time.Sleep(2 * time.Second)
		set(sick, true)
		w.earn(2)
		time.Sleep(troupe.DefaultUnsavedLimit + 5*time.Second)
		w.requireReady(true, true, false)
		require.Zero(t, w.countOnSick("player"))
		set(sick, false)
		time.Sleep(noticed)
	})
}

// The nodes notice the end of an outage at different times. That must not cost the last one its unsaved changes.
func TestOutageOfAllNodesLosesNothing(t *testing.T) {
	for extra := time.Duration(0); extra < 10*time.Second; extra += 2500 * time.Millisecond { // the length of a probe that hangs
		testOutageOfAllNodes(t, extra)
	}
}

func testOutageOfAllNodes(t *testing.T, extra time.Duration) {
	forEachFault(t, func(t *testing.T, w *world, set func(int, bool)) {
		w.earn(1)
		time.Sleep(2 * time.Second)
		for i := range nodes {
			set(i, true)
		}
		w.earn(2)
		time.Sleep(3*troupe.DefaultUnsavedLimit + extra)
		w.requireReady(false, false, false)
		for i := range nodes {
			set(i, false)
			time.Sleep(700 * time.Millisecond)
		}
		time.Sleep(noticed)
		w.requireReady(true, true, true)
		w.earn(3)
	})
}

// A cached DNS answer, or a dead host in the URL, delays the end of an outage for one node.
func TestOutageThatEndsLateForOneNodeLosesNothing(t *testing.T) {
	forEachFault(t, func(t *testing.T, w *world, set func(int, bool)) {
		w.earn(1)
		time.Sleep(2 * time.Second)
		for i := range nodes {
			set(i, true)
		}
		w.earn(2)
		time.Sleep(2 * troupe.DefaultUnsavedLimit)
		set(0, false)
		set(1, false)
		time.Sleep(troupe.DefaultUnsavedLimit / 2)
		for id := range int64(players) { // a player that has moved loads its last saved state now
			require.NoError(t, w.Node(0).Send(troupe.ID("player", id), "Where"))
		}
		time.Sleep(time.Second)
		set(sick, false)
		time.Sleep(2 * noticed)
		w.requireReady(true, true, true)
		w.earn(3)
	})
}

func TestShortFaultChangesNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.stores[sick].Down.Store(true)
		for range 9 {
			time.Sleep(serving.DatabasePatience / 10)
			w.requireReady(true, true, true)
		}
		w.stores[sick].Down.Store(false)
	})
}

func TestLastHostResumes(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.stores[0].Down.Store(true)
		w.stores[sick].Down.Store(true)
		time.Sleep(2 * noticed)
		w.earn(1)
		w.Stop(1)
		time.Sleep(2 * time.Second)
		w.requireReady(false)
		hostsPlayers := func(m troupe.Member) bool { return slices.Contains(m.Kinds, "player") }
		require.True(t, slices.ContainsFunc(w.Node(0).Members(), hostsPlayers))
		w.stores[0].Down.Store(false)
		w.stores[sick].Down.Store(false)
		time.Sleep(noticed)
		w.earn(2)
	})
}
