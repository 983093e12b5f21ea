// SPDX-License-Identifier: MIT

package game

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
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
				actors := func() []troupe.Ref {
					return []troupe.Ref{troupe.Name(KindLine, players[0].at().Room), troupe.Name(KindLine, players[2].at().Room), players[0].ref, players[1].ref}
				}
				troupetest.Drill{
					Seed: seed, Rounds: 2,
					Within: 3 * time.Second,
					Workload: func(ctx context.Context) error {
						var all sync.WaitGroup
						for _, p := range players {
							all.Go(func() { p.play(ctx) })
						}
						all.Wait()
						return nil
					},
					Actors:     actors,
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
	t              *testing.T
	store          *ormtest.Memory
	contentDir     string
	isDatabaseDown atomic.Bool
	brokenLine     atomic.Pointer[string] // a key
	lines          sync.Map               // key -> *LineData; see probedLine
	versions       []version              // the built-in one, then those that were applied and not undone
	applies        int
	paid           int64 // the sum of all compensations for one player
	trades         int64 // in the database at the last check
}

// version identifies the tables and charts of a node by values that each apply changes.
type version struct {
	price int64  // of item 1
	chart string // the version of commonChart
}

const commonChart = "monster/common"

// probedLine is a line that records a copy of its state when it is asked for its status.
type probedLine struct{ Line }

// OnActivate fails for the line that the test has broken.
func (l *probedLine) OnActivate(ctx context.Context) error {
	service[*drillWorld](l).lines.LoadOrStore(l.Ref().Name, new(LineData))
	err := l.Line.OnActivate(ctx)
	if key := service[*drillWorld](l).brokenLine.Load(); key != nil && *key == l.Ref().Name {
		return errors.New("the line is broken")
	}
	return err
}

func (l *probedLine) Status(ctx context.Context) (LineStatus, error) {
	for _, loot := range l.Doc.Data.Loot {
		loot.Until = l.Doc.Data.Tick + lootTicks // so that a test can count all drops
	}
	var state LineData
	data, err := json.Marshal(l.Doc.Data)
	if err == nil {
		err = json.Unmarshal(data, &state)
	}
	if err != nil {
		return LineStatus{}, err
	}
	service[*drillWorld](l).lines.Store(l.Ref().Name, &state)
	return l.Line.Status(ctx)
}

func service[T any](from troupe.Caller) T {
	s, _ := troupe.Service[T](from)
	return s
}

func startDrillWorld(t *testing.T, seed uint64) *drillWorld { return startWorldWith(t, seed, nil) }

// startWorldWith replaces built-in tables with files, which are given by name.
func startWorldWith(t *testing.T, seed uint64, files map[string]string) *drillWorld {
	return startWorldOn(t, ormtest.NewMemory(), seed, files)
}

func startWorldOn(t *testing.T, store *ormtest.Memory, seed uint64, files map[string]string) *drillWorld {
	w := &drillWorld{t: t, store: store, contentDir: t.TempDir()}
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(w.contentDir, name), []byte(text), 0o600))
	}
	w.store.Before = func(context.Context, []orm.Group) error {
		if w.isDatabaseDown.Load() {
			return errors.New("the database is down")
		}
		return nil
	}
	w.Cluster = gatetest.Start(t, troupetest.Config{
		Seed: seed, Disk: true, Store: w.store, Server: w.assembly,
		Roles: func(int) []string { return []string{"gm"} }, // for the system handlers
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, w) },
	})
	w.versions = []version{w.version(0)}
	return w
}

func (w *drillWorld) assembly(node int) server.Config {
	tables, err := content.Open(w.contentDir)
	require.NoError(w.t, err)
	cfg := Assembly(tables, LazyCharts(tables), fmt.Sprint(node), node)
	cfg.Kinds[1] = troupe.Virtual[probedLine](KindLine)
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

// line returns the present state of a line.
func (w *drillWorld) line(ctx context.Context, from *troupe.Node, key string) (*LineData, error) {
	if _, err := LineNamed(from, key).Status(ctx); err != nil {
		return nil, err
	}
	state, _ := w.lines.Load(key)
	return state.(*LineData), nil
}

func (d *LineData) hero(player int64) *Hero {
	for _, h := range d.Heroes {
		if h != nil && h.ID == player {
			return h
		}
	}
	return nil
}

// sight returns the creatures in the nine cells around a hero, by serial.
func (d *LineData) sight(hero *Hero) map[int32]Creature {
	sight := map[int32]Creature{}
	isNear := func(a, b float32) bool {
		return max(int(a/cellSize)-int(b/cellSize), int(b/cellSize)-int(a/cellSize)) <= 1
	}
	add := func(c Creature) {
		if isNear(c.X(), hero.X()) && isNear(c.Y(), hero.Y()) {
			sight[c.Serial] = c
		}
	}
	for _, h := range d.Heroes {
		if h != nil {
			add(h.Creature)
		}
	}
	for _, m := range d.Monsters {
		add(m.Creature)
	}
	for _, loot := range d.Loot {
		add(loot.Creature)
	}
	return sight
}
