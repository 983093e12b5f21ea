// SPDX-License-Identifier: MIT

package dbcopy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// testStore is a file that several connections share, as they would a database server.
type testStore struct {
	*bolt.Store
	// around, unless it is nil, is called instead of Save.
	around func(groups []orm.Group, save func([]orm.Group) error) error
}

func newStore(t *testing.T) *testStore {
	store, err := bolt.Open(filepath.Join(t.TempDir(), "game.db"), bolt.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, store.Close()) })
	return &testStore{Store: store}
}

func (*testStore) Close() error { return nil }

func (*testStore) Capabilities() orm.Capabilities {
	return orm.Capabilities{}
}

func (s *testStore) Save(ctx context.Context, groups []orm.Group) (outcomes []orm.Outcome, err error) {
	save := func(groups []orm.Group) (err error) {
		outcomes, err = s.Store.Save(context.WithoutCancel(ctx), groups) // a server does not notice a kill
		return err
	}
	if s.around == nil {
		err = save(groups)
	} else {
		err = s.around(groups, save)
	}
	return outcomes, err
}

func playerTable() *orm.Table {
	return &orm.Table{Name: "player", Columns: []orm.Column{{Name: "ix_level", Path: "level", Kind: orm.ColumnInt}}}
}

// fill inserts rows of which every fifth has no document.
func (s *testStore) fill(t *testing.T, table *orm.Table, count int) {
	var groups []orm.Group
	for i := range count {
		w := orm.Write{Table: table, Key: fmt.Sprint("player/", i), Token: orm.Token{Seq: uint64(i)}, Schema: 99, Index: table.ZeroIndex(), Mode: orm.Insert}
		if i%5 != 4 {
			w.Data, w.Index[0] = fmt.Append(nil, "no type decodes ", i), int64(i)
		}
		groups = append(groups, orm.Group{w})
	}
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
	_, err := s.Store.Save(t.Context(), groups)
	require.NoError(t, err)
}

func newSource(t *testing.T) *testStore {
	s := newStore(t)
	s.fill(t, playerTable(), 40)
	return s
}

func (s *testStore) players(t *testing.T) []orm.Write {
	rows, err := s.ScanRows(t.Context(), playerTable(), nil, 1000)
	require.NoError(t, err)
	return rows
}

func (s *testStore) open(t *testing.T, name string) *Database {
	d, err := Open(t.Context(), s, name)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, d.Close(context.Background())) })
	return d
}

func newJob(t *testing.T, source, target *testStore) *Job {
	return &Job{
		Source: source.open(t, "old"), Target: target.open(t, "new"),
		Abandoned: func(target string) { t.Errorf("the copy to %s was abandoned", target) },
		Progress:  func(Progress) {},
	}
}

func run(t *testing.T, source, target *testStore) error {
	_, err := newJob(t, source, target).Run(t.Context())
	return err
}

// start returns the error of a standalone node's start. The node runs until stop is called.
func (s *testStore) start(t *testing.T) (stop func(), err error) {
	quiet := slog.New(slog.DiscardHandler)
	db, err := orm.Open(t.Context(), &testStore{Store: s.Store}, orm.Config{Logger: quiet})
	require.NoError(t, err)
	node, err := troupe.New(troupe.Config{Logger: quiet})
	require.NoError(t, err)
	troupe.Provide(node, db)
	err = node.Start(t.Context())
	return func() { require.NoError(t, errors.Join(node.Stop(t.Context()), db.Close(t.Context()))) }, err
}

func (s *testStore) tryStart(t *testing.T) error {
	stop, err := s.start(t)
	stop()
	return err
}

var errInterrupted = errors.New("interrupted")

// The run ends at each save of both stores, after that has applied none, half or all of its groups.
func TestInterruptionAtEachWrite(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	for _, applied := range []float64{0, 0.5, 1} {
		for failing, finished := 1, false; !finished; failing++ {
			synctest.Test(t, func(t *testing.T) { finished = testInterruption(t, failing, applied) })
		}
	}
}

func testInterruption(t *testing.T, failing int, applied float64) (finished bool) {
	source, target := newSource(t), newStore(t)
	require.NoError(t, source.tryStart(t))
	want, owner := source.players(t), source.open(t, "").record
	saves := 0
	interrupt := func(groups []orm.Group, save func([]orm.Group) error) error {
		saves++
		switch {
		case saves < failing:
			return save(groups)
		case saves > failing:
			return errInterrupted
		}
		return errors.Join(errInterrupted, save(groups[:int(applied*float64(len(groups)))]))
	}
	source.around, target.around = interrupt, interrupt
	err := run(t, source, target)
	source.around, target.around = nil, nil
	finished = saves < failing
	require.Equal(t, finished, err == nil, "save %d: %v", failing, err)

	inSource, inTarget := source.open(t, "").record, target.open(t, "").record
	if inTarget.Copy != nil {
		require.ErrorContains(t, target.tryStart(t), "an incomplete copy of old")
		require.NotNil(t, inSource.Copy, "the source could change during the copy")
	}
	if inTarget.Lease == nil {
		require.NoError(t, run(t, source, target), "save %d", failing)
	}
	require.Equal(t, want, target.players(t))
	require.Equal(t, want, source.players(t))
	require.Equal(t, owner, target.open(t, "").record)
	require.ErrorContains(t, source.tryStart(t), "the game has moved to the database new")
	require.NoError(t, target.tryStart(t))
	return finished
}

// Each save of a killed run arrives when the next run has already read the records.
func TestLateWriteOfAKilledRun(t *testing.T) {
	for killed, finished := 1, false; !finished; killed++ {
		synctest.Test(t, func(t *testing.T) { finished = testLateWrite(t, killed) })
	}
}

func testLateWrite(t *testing.T, killed int) (finished bool) {
	source, target := newSource(t), newStore(t)
	require.NoError(t, source.tryStart(t))
	var arrive func() error
	saves := 0
	kill := func(groups []orm.Group, save func([]orm.Group) error) error {
		saves++
		if saves < killed {
			return save(groups)
		}
		if saves == killed {
			arrive = func() error { return save(groups) }
		}
		return errInterrupted
	}
	source.around, target.around = kill, kill
	if run(t, source, target) == nil {
		return true
	}
	source.around, target.around = nil, nil
	job := newJob(t, source, target)
	require.NoError(t, arrive())
	wasLastSave := target.open(t, "").record.Lease != nil
	if !wasLastSave {
		_, err := job.Run(t.Context())
		require.NoError(t, err, "save %d", killed)
	}
	require.Equal(t, source.players(t), target.players(t))
	require.NoError(t, target.tryStart(t))
	return false
}

func TestInsertsCollideWithThoseOfAKilledRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, target := newSource(t), newStore(t)
		collisions := 0
		target.around = func(groups []orm.Group, save func([]orm.Group) error) error {
			if len(groups) == 1 || collisions == 2 {
				return save(groups)
			}
			collisions++
			return errors.Join(errors.New("duplicate key"), save(groups[:collisions]))
		}
		require.NoError(t, run(t, source, target))
		require.Equal(t, source.players(t), target.players(t))
	})
}

func TestComparisonFindsEachDifference(t *testing.T) {
	for name, change := range map[string]func(*orm.Write){
		"data":   func(w *orm.Write) { w.Data = []byte("other") },
		"token":  func(w *orm.Write) { w.Token.Epoch++ },
		"schema": func(w *orm.Write) { w.Schema++ },
		"index":  func(w *orm.Write) { w.Index = []any{int64(-1)} },
		"lost":   func(w *orm.Write) { w.Mode = orm.Remove },
		"key":    func(w *orm.Write) { w.Key = "player/1 " },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source, target := newSource(t), newStore(t)
				target.around = func(groups []orm.Group, save func([]orm.Group) error) error {
					for _, g := range groups {
						if g[0].Key == "player/10" {
							change(&g[0])
						}
					}
					return save(groups)
				}
				require.Regexp(t, `table player: the row "player/1[0 ]"`, run(t, source, target))
				require.ErrorContains(t, target.tryStart(t), "incomplete copy")
			})
		})
	}
}

func TestRefusedRowIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, target := newSource(t), newStore(t)
		target.around = func(groups []orm.Group, save func([]orm.Group) error) error {
			if slices.ContainsFunc(groups, func(g orm.Group) bool { return g[0].Key == "player/33" }) {
				return orm.ErrRefused
			}
			return save(groups)
		}
		require.ErrorContains(t, run(t, source, target), `new refuses the row "player/33"`)
		require.ErrorContains(t, source.tryStart(t), "is being copied to new")

		require.NoError(t, source.open(t, "old").Unlock(t.Context()))
		require.NoError(t, source.tryStart(t))
		target.around = nil
		require.ErrorContains(t, run(t, source, target), "has a part of another copy", "the source may have changed")
	})
}

func TestOnlyTheLastTargetCanBeCompleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, first, second := newSource(t), newStore(t), newStore(t)
		first.around = func(groups []orm.Group, save func([]orm.Group) error) error {
			if len(groups) > 1 {
				return errInterrupted
			}
			return save(groups)
		}
		require.ErrorIs(t, run(t, source, first), errInterrupted)
		require.ErrorContains(t, run(t, first, second), "incomplete copy")
		require.NoError(t, run(t, source, second))
		first.around = nil
		require.ErrorContains(t, run(t, source, first), "has already moved")
	})
}

func TestRefusalsLeaveTheSourceUsable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := newSource(t)
		stop, err := source.start(t)
		require.NoError(t, err)
		require.ErrorContains(t, run(t, source, newStore(t)), "a standalone node is running")
		stop()

		started, widened, readOnly := newStore(t), newStore(t), newStore(t)
		require.NoError(t, started.tryStart(t))
		require.ErrorContains(t, run(t, source, started), "has been used")
		require.ErrorContains(t, run(t, source, source), "has been used")
		table := playerTable()
		table.Columns = append(table.Columns, orm.Column{Name: "ix_gold", Kind: orm.ColumnInt})
		widened.fill(t, table, 0)
		require.ErrorContains(t, run(t, source, widened), "the column player.ix_gold")
		readOnly.around = func([]orm.Group, func([]orm.Group) error) error { return errInterrupted }
		require.ErrorIs(t, run(t, source, readOnly), errInterrupted)
		require.ErrorContains(t, run(t, newStore(t), newStore(t)), "has no tables of a game")
		require.NoError(t, source.tryStart(t))
	})
}

func TestBatchesStaySmall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source, target, table := newSource(t), newStore(t), playerTable()
		large := []byte(strings.Repeat("x", orm.MaxScanBytes/4))
		for i := range 12 { // after small rows, which have raised the limit of a page
			_, err := source.Save(t.Context(), []orm.Group{{{Table: table, Key: fmt.Sprint("z", i), Data: large, Index: table.ZeroIndex(), Mode: orm.Insert}}})
			require.NoError(t, err)
		}
		total := 0
		target.around = func(groups []orm.Group, save func([]orm.Group) error) error {
			size := 0
			for _, g := range groups {
				size += len(g[0].Data)
			}
			require.Less(t, size, orm.MaxScanBytes+len(large))
			total += size
			return save(groups)
		}
		require.NoError(t, run(t, source, target))
		require.Greater(t, total, 12*len(large))
	})
}
