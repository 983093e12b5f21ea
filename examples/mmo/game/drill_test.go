// SPDX-License-Identifier: MIT

package game

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/troupetest"
)

var seeds = flag.Uint64("seeds", 1, "number of seeds for TestDrill")

// TestDrill: four players in two zones walk, trade and chat during the operations drill. After each
// operation, every mirror has the state of the server, and every node runs the tables and charts
// that were applied last. Trades conserve gold and items. Each compensation reaches every player once.
// No player gets an internal error.
func TestDrill(t *testing.T) {
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startDrillWorld(t, seed)
				players := []*drillPlayer{w.enter("Ann", 1), w.enter("Bob", 1), w.enter("Cid", 2), w.enter("Dee", 2)}
				players[1].idle, players[3].idle = true, true
				players[0].with, players[2].with = "Cid", "Ann"
				actors := []troupe.Ref{troupe.ID(KindZone, 1), troupe.ID(KindZone, 2), players[0].ref, players[1].ref}
				troupetest.Drill{
					Seed: seed, Rounds: 2,
					Within: 3 * time.Second, // below touchEvery, after which the game repairs a frozen view by itself
					Workload: func(ctx context.Context) error {
						var all sync.WaitGroup
						for _, p := range players {
							all.Go(func() { p.play(ctx) })
						}
						all.Wait()
						return nil
					},
					Actors:     func() []troupe.Ref { return actors },
					Apply:      w.apply,
					Undo:       w.undo,
					Operations: []troupetest.Operation{{Name: "compensate", Do: w.compensate}},
					Check: func(ctx context.Context) error {
						err := errors.Join(w.checkVersions(), w.checkLedgers(ctx), w.checkJobs(ctx))
						for _, p := range players {
							err = errors.Join(err, p.check(ctx))
						}
						return err
					},
				}.Run(t, w)
				require.Positive(t, players[0].bought)
				require.Positive(t, w.trades)
			})
		})
	}
}

// drillWorld is a cluster in virtual time whose nodes share only the database and the queue, as
// separate processes do.
type drillWorld struct {
	*gatetest.Cluster
	t        *testing.T
	zones    sync.Map  // zone id -> player id -> handle -> Creature; see probedZone
	versions []version // the built-in one, then those that were applied and not undone
	applies  int
	paid     int64 // the sum of all compensations for one player
	trades   int64 // in the database at the last check
}

// version identifies the tables and charts of a node by values that each apply changes.
type version struct {
	price int64  // of item 1
	chart string // the version of commonChart
}

const commonChart = "monster/common"

// probedZone is a zone that records its creatures when it is asked for its status.
type probedZone struct{ Zone }

func (z *probedZone) Status(ctx context.Context) (ZoneStatus, error) {
	sight := map[int64]map[int32]Creature{}
	for id, v := range z.visitors {
		sight[id] = map[int32]Creature{}
		for handle, c := range z.space.Near(v.c.X(), v.c.Y()) {
			sight[id][handle] = *c
		}
	}
	service[*drillWorld](z).zones.Store(z.ID(), sight)
	return z.Zone.Status(ctx)
}

func service[T any](from troupe.Caller) T {
	s, _ := troupe.Service[T](from)
	return s
}

func startDrillWorld(t *testing.T, seed uint64) *drillWorld {
	w := &drillWorld{t: t}
	w.Cluster = gatetest.Start(t, troupetest.Config{
		Seed: seed, Disk: true, Store: ormtest.NewMemory(), Server: w.assembly,
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, w) },
	})
	w.versions = []version{w.version(0)}
	return w
}

func (w *drillWorld) assembly(node int) server.Config {
	tables, err := content.Open("")
	require.NoError(w.t, err)
	cfg := Assembly(tables, LazyCharts(tables), fmt.Sprint(node), node)
	cfg.Kinds[1] = troupe.Virtual[probedZone](KindZone, troupe.IdleAfter(-1))
	cfg.Parts = append(cfg.Parts, gate.Part(gate.PartConfig{}), mq.Part(mq.Config{}))
	return cfg
}

func (w *drillWorld) tables(node int) *table.Set[content.Sheets] {
	set, _ := server.Shared[*table.Set[content.Sheets]](w.Server(node))
	return set
}

func (w *drillWorld) version(node int) version {
	n := w.Node(node)
	return version{service[*content.Content](n).Tables().Items[1].Price, service[*flow.Charts](n).Version(commonChart)}
}

// apply changes a price and the behavior of the monsters.
func (w *drillWorld) apply(ctx context.Context, node int) error {
	w.applies++
	n, price := w.Node(node), int64(12+w.applies)
	built, err := service[*content.Content](n).CSV()
	if err != nil {
		return err
	}
	items := bytes.Replace(built["Items.csv"], []byte("potion,12,"), fmt.Appendf(nil, "potion,%d,", price), 1)
	plan, err := w.tables(node).Plan(ctx, map[string][]byte{"Items.csv": items})
	if err != nil {
		return err
	}
	charts, file := service[*flow.Charts](n).Files(), commonChart+".json"
	charts[file] = bytes.Replace(charts[file], []byte(`"beyond": 220`), fmt.Appendf(nil, `"beyond": %d`, 220+w.applies), 1)
	err = errors.Join(
		plan.Apply(ctx, "drill", rollout.AtOnce()),
		flow.Applied(n).Apply(ctx, charts, "drill", rollout.AtOnce()),
	)
	next := version{price, w.version(node).chart}
	if err == nil && next.chart == w.versions[len(w.versions)-1].chart {
		err = errors.New("the chart has not changed")
	}
	w.versions = append(w.versions, next)
	return err
}

func (w *drillWorld) undo(ctx context.Context, node int) error {
	w.versions = w.versions[:len(w.versions)-1]
	n := w.Node(node)
	plan, err := w.tables(node).PlanUndo(ctx)
	if err != nil {
		return err
	}
	return errors.Join(plan.Apply(ctx, "drill"), flow.Applied(n).Undo(ctx, "drill"))
}

func (w *drillWorld) checkVersions() error {
	want := w.versions[len(w.versions)-1]
	for i := range w.Size() {
		if got := w.version(i); got != want {
			return fmt.Errorf("%s runs %+v, want %+v", w.Name(i), got, want)
		}
	}
	return nil
}

// checkLedgers compares the stored belongings of all players with their ledgers.
func (w *drillWorld) checkLedgers(ctx context.Context) error {
	page, err := orm.Find[PlayerData](ctx, w.Server(0).DB())
	if err != nil {
		return err
	}
	var gold, sides int64
	items := map[int32]int32{}
	for _, found := range page.Items {
		d := found.Data
		gold, sides = gold+d.Gold-d.Ledger.Gold, sides+d.Trades
		for item, n := range d.Bag {
			addItems(items, item, n)
		}
		for item, n := range d.Ledger.Items {
			addItems(items, item, -n)
		}
	}
	if w.trades = sides / 2; gold != 0 || len(items) > 0 || sides%2 != 0 {
		return fmt.Errorf("%d sides of trades have created %d gold and the items %v", sides, gold, items)
	}
	return nil
}

// compensate starts a job. It may still run during the next operation.
func (w *drillWorld) compensate(ctx context.Context, node int) error {
	w.paid += 10
	n := w.Node(node)
	return jobs.Start(ctx, n, fmt.Sprint("outage-", w.paid), PlayerOf(n, 0).StepCompensate(10), jobs.All())
}

func (w *drillWorld) checkJobs(ctx context.Context) error {
	page, err := orm.Find[PlayerData](ctx, w.Server(0).DB())
	for _, p := range page.Items {
		if p.Data.Compensated != w.paid {
			err = errors.Join(err, fmt.Errorf("%v has a compensation of %d, want %d", p.Ref, p.Data.Compensated, w.paid))
		}
	}
	return err
}

// home returns the node on which an actor is active, without activating the actor.
func (w *drillWorld) home(ctx context.Context, ref troupe.Ref) (*troupe.Node, error) {
	for i := range w.Size() {
		if info, err := w.Node(i).Inspect().Status(ctx, ref); err == nil && info.State == "active" {
			return w.Node(i), nil
		}
	}
	return nil, fmt.Errorf("%v is not active", ref)
}

// sight returns the creatures that a zone has around a player, by handle.
func (w *drillWorld) sight(ctx context.Context, zone, player int64) (map[int32]Creature, error) {
	n, err := w.home(ctx, troupe.ID(KindZone, zone))
	if err != nil {
		return nil, err
	}
	if _, err := ZoneOf(n, zone).Status(ctx); err != nil {
		return nil, err
	}
	all, _ := w.zones.Load(zone)
	sight, ok := all.(map[int64]map[int32]Creature)[player]
	if !ok {
		return nil, fmt.Errorf("player %d is not in zone %d", player, zone)
	}
	return sight, nil
}
