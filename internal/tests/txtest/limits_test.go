// SPDX-License-Identifier: MIT

// One test for each row of "Limits" in docs/reference/transactions.md. Those of the generator are in cmd/troupe.

package txtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// volatileStore may forget loads, as PostgreSQL does.
type volatileStore struct{ *ormtest.Memory }

func (volatileStore) Capabilities() orm.Capabilities {
	return orm.Capabilities{VolatileLoads: true, Exclusive: true}
}

// never is a step that must not run.
func never(t *testing.T) Script {
	return func(context.Context, *Account) error { t.Error("the step has run"); return nil }
}

func TestNumberOfSteps(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.atomically())
		requireNotCommitted(t, w.atomically(w.step(0, never(t)), troupe.Step{}), troupe.ErrNoActor)
		requireNotCommitted(t, troupe.Atomically(t.Context(), nil, w.step(0, never(t))), troupe.ErrNoActor)
		unknown := AccountAt(w.Node(client), troupe.ID("unknown", 1)).StepKeep("")
		requireNotCommitted(t, w.atomically(w.step(0, never(t)), unknown), troupe.ErrUnknownKind)
		var steps []troupe.Step
		for id := range int64(troupe.MaxParticipants) {
			steps = append(steps, w.step(id, add(1)), w.step(id, add(1)))
		}
		requireNotCommitted(t, w.atomically(append(steps, w.step(99, never(t)))...), troupe.ErrTooLarge)
		require.NoError(t, w.atomically(steps...))
		w.requireGold(slices.Repeat([]int64{2}, troupe.MaxParticipants)...)
	})
}

func TestSeveralStepsOfOneActor(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		double := func(ctx context.Context, a *Account) error { return add(a.doc.Data.Gold)(ctx, a) }
		require.NoError(t, w.run(1, add(0)))
		synctest.Wait()
		turns := w.Node(1).Count("account", troupe.CountTurns)
		require.NoError(t, w.atomically(w.step(1, add(1)), w.step(0, add(5)), w.step(1, double), w.step(1, add(10))))
		synctest.Wait()
		require.Equal(t, turns+1, w.Node(1).Count("account", troupe.CountTurns))
		requireNotCommitted(t, w.atomically(w.step(1, doomed(1)), w.step(1, refuse), w.step(1, never(t))), errRefused)
		w.requireGold(5, 12)
	})
}

func TestWritesThatCannotBeSaved(t *testing.T) {
	small := options{
		node: func(_ int, cfg *troupe.Config) { cfg.MaxMessageBytes = 10_000 },
		db:   func(_ int, cfg *orm.Config) orm.Store { cfg.MaxDocBytes = 8000; return nil },
	}
	simulate(t, small, func(t *testing.T, w *world) {
		grow := func(n int) Script {
			return then(doomed(1), func(_ context.Context, a *Account) error { a.doc.Data.Note = strings.Repeat("x", n); return nil })
		}
		for want, steps := range map[string][]troupe.Step{
			"MaxMessageBytes": {w.step(0, grow(6000)), w.step(1, grow(6000))},
			"MaxDocBytes":     {w.step(0, doomed(1)), w.step(1, grow(9000))},
			"arguments":       {w.step(0, never(t)), w.account(1).StepKeep(strings.Repeat("x", 20_000))},
		} {
			err := w.atomically(steps...)
			requireNotCommitted(t, err, troupe.ErrTooLarge)
			require.ErrorContains(t, err, want)
		}
		loop := func(_ context.Context, a *Account) error {
			a.doc.Data.Loop = new(Loop)
			a.doc.Data.Loop.Next = a.doc.Data.Loop
			return nil
		}
		err := w.atomically(w.step(0, doomed(1)), w.step(1, then(doomed(1), loop)))
		require.ErrorIs(t, err, troupe.ErrNotCommitted)
		require.ErrorContains(t, err, "account.Loop.Next")
		require.NoError(t, w.run(0, then(loop, func(ctx context.Context, a *Account) error {
			defer func() { a.doc.Data.Loop = nil }()
			requireNotCommitted(t, troupe.Atomically(ctx, a, w.step(0, never(t))), orm.ErrValue)
			return nil
		})))
		w.requireGold(0, 0)
	})
}

// One group of a batch is refused, and the others commit.
func TestDatabaseRefusesAGroup(t *testing.T) {
	oneWriter := func(_ int, cfg *orm.Config) orm.Store { cfg.Writers = 1; return nil }
	simulate(t, options{db: oneWriter}, func(t *testing.T, w *world) {
		var largest atomic.Int64
		w.onCommit(func(_ context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
			time.Sleep(100 * time.Millisecond)
			largest.Store(max(largest.Load(), int64(len(groups))))
			if slices.ContainsFunc(slices.Concat(groups...), func(w orm.Write) bool { return w.Key == "account/0" }) {
				return nil, fmt.Errorf("%w: constraint", orm.ErrRefused)
			}
			return apply()
		})
		var results []func() error
		for _, id := range []int64{3, 6, 0, 9} {
			results = append(results, background(func() error { return w.atomically(w.step(id, add(1))) }))
			time.Sleep(20 * time.Millisecond)
		}
		err := results[2]()
		require.ErrorIs(t, err, troupe.ErrNotCommitted)
		require.ErrorContains(t, err, "constraint")
		require.NoError(t, errors.Join(results[0](), results[1](), results[3]()))
		require.EqualValues(t, 3, largest.Load())
		w.requireGold(0, 0, 0, 1, 0, 0, 1, 0, 0, 1)
	})
}

func openSecond(t *testing.T) *orm.DB {
	db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: types()})
	require.NoError(t, err)
	t.Cleanup(func() { _ = db.Close(context.Background()) })
	return db
}

func TestActorsWithoutOneDatabase(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		err := w.within(0, w.step(0, doomed(1)), w.step(-1, never(t)))
		requireNotCommitted(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "has no document")

		var second orm.Doc[Side]
		second.Use(openSecond(t))
		load := func(ctx context.Context, a *Account) error { return second.Load(ctx, a) }
		requireNotCommitted(t, w.atomically(w.step(1, load)), troupe.ErrInStep)
		require.NoError(t, w.run(1, load))
		err = w.atomically(w.step(0, doomed(1)), w.step(1, never(t)))
		requireNotCommitted(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "two databases")
		w.requireGold(0, 0)
	})
}

// reader has a step with a result.
type reader struct{ troupe.Actor }

func (*reader) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{&troupe.Method[struct{}, struct{ N int }]{
		Name: "Read", Number: 1, Step: true,
		Invoke: func(context.Context, any, *struct{}, *struct{ N int }) error { return nil },
	}}
}

func TestKindsThatCannotHaveSteps(t *testing.T) {
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	for want, kind := range map[string]troupe.Kind{
		"pool":      troupe.Pool[Account]("a"),
		"Reentrant": troupe.Virtual[Account]("a", troupe.Reentrant()),
		"Retries":   troupe.Virtual[Account]("a", troupe.Retries(1)),
		"Inline":    troupe.Virtual[Account]("a", troupe.Inline()),
	} {
		err := node.Register(kind)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, want)
	}
	require.ErrorIs(t, node.Register(troupe.Virtual[reader]("a")), troupe.ErrBadHandler)
}

func TestParticipantsOnDifferentDatabases(t *testing.T) {
	other := ormtest.NewMemory()
	split := func(i int, _ *orm.Config) orm.Store { return map[int]orm.Store{1: other}[i] }
	simulate(t, options{db: split}, func(t *testing.T, w *world) {
		err := w.atomically(w.step(0, doomed(-10)), w.step(1, doomed(10)))
		require.ErrorIs(t, err, troupe.ErrNotCommitted)
		require.ErrorContains(t, err, "different databases")
		w.requireGold(0)
		require.Empty(t, other.Documents("account"))
	})
}

// Node 0 has a document type, with an index, that the committing node does not know.
func TestCommitOnANodeWithOtherTypes(t *testing.T) {
	type Pet struct {
		Name   string  `orm:"index"`
		Weight float64 `orm:"index"`
	}
	newer := func(i int, cfg *orm.Config) orm.Store {
		if i == 0 {
			cfg.Types = append(cfg.Types, orm.Document[Pet]("pet"))
		}
		return nil
	}
	simulate(t, options{db: newer}, func(t *testing.T, w *world) {
		var pet orm.Doc[Pet]
		adopt := func(ctx context.Context, a *Account) error {
			err := pet.Load(ctx, a)
			pet.Data = Pet{"Rex", 1.5}
			return err
		}
		require.NoError(t, w.atomically(w.step(0, adopt), w.step(1, add(1))))
		page, err := orm.Find[Pet](t.Context(), w.db(0), orm.Where("Name", orm.Eq, "Rex"), orm.Where("Weight", orm.Gt, 1.0))
		require.NoError(t, err)
		require.Len(t, page.Items, 1)
	})
}

func TestUnknownMembersSurvive(t *testing.T) {
	memory := ormtest.NewMemory()
	simulate(t, options{store: memory}, func(t *testing.T, w *world) {
		table := types()[1].Table()
		row, err := memory.LoadFence(t.Context(), table, "account/0", orm.FirstToken(orm.Fence{}, 1))
		require.NoError(t, err)
		row.Token.Seq++
		_, err = memory.Save(t.Context(), []orm.Group{{{Table: table, Key: "account/0", Token: row.Token, Schema: 1, Data: []byte(`{"Gold":0,"Gems":7}`)}}})
		require.NoError(t, err)
		requireNotCommitted(t, w.atomically(w.step(0, doomed(1)), w.step(1, refuse)), errRefused)
		require.NoError(t, w.atomically(w.transfer()...))
		require.JSONEq(t, `{"Gold":-10,"Gems":7}`, memory.Documents("side")["account/0"])
	})
}

func TestForbiddenInAStep(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		for name, script := range map[string]Script{
			"Save":       func(ctx context.Context, a *Account) error { return a.doc.Save(ctx) },
			"Delete":     func(ctx context.Context, a *Account) error { return a.side.Delete(ctx) },
			"Release":    func(ctx context.Context, a *Account) error { return a.side.Release(ctx) },
			"Atomically": func(ctx context.Context, a *Account) error { return troupe.Atomically(ctx, a, w.step(0, never(t))) },
			"call": func(_ context.Context, a *Account) error {
				return AccountOf(a, 2).Run(context.Background(), w.shared.Add(never(t)))
			},
			"call from the node": func(ctx context.Context, a *Account) error {
				return AccountOf(a.Node(), 2).Run(ctx, w.shared.Add(never(t)))
			},
		} {
			require.NoError(t, w.atomically(w.step(0, then(add(1), func(ctx context.Context, a *Account) error {
				require.True(t, troupe.InStep(a))
				require.ErrorIs(t, script(ctx, a), troupe.ErrInStep, name)
				return nil
			}))))
		}
		require.NoError(t, w.run(0, func(_ context.Context, a *Account) error { require.False(t, troupe.InStep(a)); return nil }))
		w.requireGold(6)
	})
}

func TestLoadKeyInAStep(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var chest orm.Doc[Side]
		load := func(ctx context.Context, a *Account) error { return chest.LoadKey(ctx, a, "chest") }
		fill := func(context.Context, *Account) error { chest.Data.Gold += 7; return nil }
		release := func(ctx context.Context, _ *Account) error { return chest.Release(ctx) }
		require.NoError(t, w.run(0, then(then(load, fill), release)))
		requireNotCommitted(t, w.atomically(w.step(0, then(load, fill)), w.step(1, refuse)), errRefused)
		require.NoError(t, w.run(0, release))
		require.EqualValues(t, 7, stored[Side](w)["chest"].Gold)
		require.NoError(t, w.atomically(w.step(0, then(load, fill)), w.step(1, add(1))))
		require.EqualValues(t, 14, stored[Side](w)["chest"].Gold)

		var same orm.Doc[Side]
		steal := func(ctx context.Context, a *Account) error {
			err := same.LoadKey(ctx, a, "chest")
			same.Data.Gold++
			return err
		}
		requireNotCommitted(t, w.atomically(w.step(0, fill), w.step(2, steal)), troupe.ErrFenced)
		require.EqualValues(t, 14, stored[Side](w)["chest"].Gold)
	})
}

func TestAccess(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		plain := troupe.StepOf(w.account(1).Handle, &accountRun, accountRunArgs{Script: w.shared.Add(never(t))})
		err := w.atomically(w.step(0, doomed(1)), plain)
		requireNotCommitted(t, err, troupe.ErrAccess)
		require.ErrorContains(t, err, "//troupe:step")

		newer := &troupe.Method[struct{}, struct{}]{Name: "Added", Number: 99, Step: true}
		requireNotCommitted(t, w.atomically(w.step(0, doomed(1)), troupe.StepOf(w.account(1).Handle, newer, struct{}{})), troupe.ErrUnknownMethod)

		_, err = w.Node(0).CallEncoded(t.Context(), troupe.ID("account", 0), 1<<16-2, nil, troupe.AccessClient)
		require.ErrorIs(t, err, troupe.ErrAccess)

		// The client node may not call vaults, not even through an account.
		vault := AccountAt(w.Node(client), troupe.ID("vault", 1)).StepApply(w.shared.Add(add(1)))
		requireNotCommitted(t, w.atomically(w.step(0, never(t)), vault), troupe.ErrAccess)
		require.NoError(t, w.within(0, w.step(0, add(-1)), vault))
		w.requireGold(-1)
	})
	gate := func(i int) []string { return []string{map[bool]string{true: "gate", false: "game"}[i == client]} }
	simulate(t, options{roles: gate}, func(t *testing.T, w *world) {
		requireNotCommitted(t, w.atomically(w.step(0, never(t))), troupe.ErrAccess)
	})
}
