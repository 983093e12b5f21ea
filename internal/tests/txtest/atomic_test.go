// SPDX-License-Identifier: MIT

package txtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
)

// asAtomic is the directive //troupe:atomic for a script.
func asAtomic(script Script) Script {
	return func(ctx context.Context, a *Account) error {
		return troupe.RunAtomic(ctx, a, func(ctx context.Context) error { return script(ctx, a) })
	}
}

func withCallTimeout(script Script) Script {
	return func(ctx context.Context, a *Account) error {
		ctx, cancel := context.WithTimeout(ctx, troupe.DefaultCallTimeout)
		defer cancel()
		return script(ctx, a)
	}
}

// runLong is run with a caller that outlasts the timeouts of the script.
func (w *world) runLong(id int64, script Script) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	return w.account(id).Run(ctx, w.shared.Add(script))
}

// runAtomic returns the error of RunAtomic itself.
func (w *world) runAtomic(id int64, script Script) error {
	result := make(chan error, 1)
	require.NoError(w.t, w.runLong(id, func(ctx context.Context, a *Account) error {
		result <- withCallTimeout(asAtomic(script))(ctx, a)
		return nil
	}))
	return <-result
}

func saveDocs(ctx context.Context, a *Account) error { return a.doc.Save(ctx) }

func deleteDocs(ctx context.Context, a *Account) error {
	return errors.Join(a.doc.Delete(ctx), a.side.Delete(ctx))
}

func failSaves(err error) func(func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
	return func(func() ([]orm.Outcome, error)) ([]orm.Outcome, error) { return nil, err }
}

func TestAtomicSavesBeforeItReturns(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.run(0, add(1)))
		require.NoError(t, w.run(0, asAtomic(then(add(2), func(_ context.Context, a *Account) error {
			assert.True(t, troupe.InStep(a))
			return troupe.PublishDurable(a, "bought", 2)
		}))))
		w.requireStored(3)
		w.requireGold(3)
		require.Len(t, w.queue.Events(), 1)
	})
}

func TestAtomicRollsBackAndKeepsEarlierChanges(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	tooLarge := func(_ context.Context, a *Account) error {
		a.doc.Data.Note = strings.Repeat("x", 32<<20)
		return nil
	}
	release := func(ctx context.Context, a *Account) error { return a.side.Release(ctx) }
	ownStep := func(ctx context.Context, a *Account) error {
		return troupe.Atomically(ctx, a, AccountOf(a, 1).StepKeep("x"), AccountOf(a, 0).StepKeep("x"))
	}
	for name, c := range map[string]struct {
		script Script
		want   error
	}{
		"error":        {refuse, errRefused},
		"after Save":   {then(saveDocs, refuse), errRefused},
		"after Delete": {then(deleteDocs, refuse), errRefused},
		"after nested": {then(asAtomic(add(1)), refuse), errRefused},
		"too large":    {tooLarge, orm.ErrTooLarge},
		"Release":      {release, troupe.ErrInStep},
		"own step":     {ownStep, troupe.ErrInStep},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				require.NoError(t, w.run(0, add(1)))
				require.ErrorIs(t, w.runAtomic(0, then(doomed(10), c.script)), c.want)
				w.requireGold(1)
			})
		})
	}
}

func TestAtomicRollsBackBeforeAPanicContinues(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.run(0, then(add(1), func(ctx context.Context, a *Account) error {
			assert.PanicsWithValue(t, "bug", func() {
				_ = asAtomic(then(doomed(10), func(context.Context, *Account) error { panic("bug") }))(ctx, a)
			})
			assert.False(t, troupe.InStep(a))
			return asAtomic(add(2))(ctx, a)
		})))
		w.requireStored(3)
		w.requireGold(3)
	})
}

func TestNestedAtomicRollsBackOnlyItself(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		nested := func(ctx context.Context, a *Account) error {
			assert.Same(t, errRefused, asAtomic(then(doomed(10), refuse))(ctx, a))
			return asAtomic(add(2))(ctx, a)
		}
		require.NoError(t, w.runAtomic(0, then(add(1), nested)))
		w.requireStored(3)
		require.NoError(t, w.atomically(w.step(0, nested), w.step(1, nested)))
		w.requireGold(5, 2)
	})
}

func TestAtomicRollsBackARefusedWrite(t *testing.T) {
	simulate(t, options{kind: []troupe.Option{troupe.IdleAfter(time.Second)}}, func(t *testing.T, w *world) {
		require.NoError(t, w.run(0, add(1)))
		w.onSave(failSaves(orm.ErrRefused))
		requireNotCommitted(t, w.runAtomic(0, doomed(10)), orm.ErrRefused)
		err := w.run(1, asAtomic(doomed(10)))
		require.True(t, txn.RolledBack(err), "a gate must see the rollback from another node: %v", err)
		w.onSave(nil)
		time.Sleep(5 * time.Second) // the passivation forwards the messages of the last write
		require.NotContains(t, stored[Data](w), "account/1")
		w.requireGold(1, 0)
	})
}

func TestAtomicKeepsAllChangesIfTheOutcomeIsUnknown(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.runAtomic(0, add(1)))
		w.onSave(failSaves(errNetwork))
		var err, next error
		require.NoError(t, w.runLong(0, func(ctx context.Context, a *Account) error { // in one turn, because an outage holds later messages
			err = withCallTimeout(asAtomic(add(2)))(ctx, a)
			next = withCallTimeout(asAtomic(doomed(10)))(ctx, a)
			return nil
		}))
		requireUnknown(t, err)
		require.ErrorIs(t, err, troupe.ErrTimeout)
		require.ErrorIs(t, err, orm.ErrUnsaved)
		require.ErrorContains(t, err, "unknown")
		require.ErrorIs(t, next, troupe.ErrNotCommitted, "during the outage")
		w.onSave(nil)
		w.recovery = 15 * time.Second
		w.requireGold(3)
	})
}

func TestAtomicDoesNotRollBackAWriteWhoseReplyWasLost(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.runAtomic(0, add(1)))
		w.onSave(func(apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
			w.onSave(failSaves(orm.ErrRefused))
			_, err := apply()
			return nil, errors.Join(err, errNetwork)
		})
		requireUnknown(t, w.runAtomic(0, add(2)))
		w.onSave(nil)
		w.requireGold(3)
	})
}

func TestAtomicWithoutChangesDoesNotWrite(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.NoError(t, w.runAtomic(0, add(1)))
		var writes atomic.Int64
		w.onSave(func(apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
			writes.Add(1)
			return apply()
		})
		require.NoError(t, w.runAtomic(0, add(0)))
		require.ErrorIs(t, w.runAtomic(0, then(add(5), refuse)), errRefused)
		time.Sleep(2 * time.Second)
		require.Zero(t, writes.Load())
	})
}

func TestAtomicDeletes(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		require.ErrorIs(t, w.runAtomic(1, then(deleteDocs, refuse)), errRefused)
		require.NoError(t, w.runAtomic(0, add(1)))
		require.NoError(t, w.runAtomic(0, deleteDocs))
		require.Empty(t, stored[Side](w))
		require.Empty(t, stored[Data](w))
		time.Sleep(2 * time.Second)
		require.Empty(t, stored[Data](w), "a rollback must not create the document")
	})
}

func TestAtomicMayUseOtherActors(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		err := w.runAtomic(0, then(doomed(10), func(ctx context.Context, a *Account) error {
			assert.NoError(t, AccountOf(a, 1).Run(ctx, w.shared.Add(asAtomic(add(1)))))
			assert.NoError(t, troupe.Atomically(ctx, a, w.step(1, add(2)), w.step(2, add(4))))
			time.Sleep(5 * time.Second) // longer than FlushEvery
			return errRefused
		}))
		require.Same(t, errRefused, err)
		w.requireGold(0, 3, 4)
	})
}

func TestAtomicNeedsADocument(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		err := w.runAtomic(-1, refuse)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "load an orm.Doc in OnActivate")
	})
}

func TestAtomicDurableHandlerTakesEffectOnce(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var attempts atomic.Int64
		script := w.shared.Add(asAtomic(then(then(add(5), saveDocs), func(context.Context, *Account) error {
			if attempts.Add(1) < 3 {
				return fmt.Errorf("attempt %d", attempts.Load())
			}
			return nil
		})))
		require.NoError(t, w.runAtomic(1, func(_ context.Context, a *Account) error { return AccountOf(a, 0).DurableDeliver(script) }))
		time.Sleep(15 * time.Second)
		require.EqualValues(t, 3, attempts.Load())
		w.requireGold(5)
	})
}
