// SPDX-License-Identifier: MIT

// No actor waits for the scheduler's timer while the turn that has woken it blocks in the library.

package troupe_test

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/tests/txtest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// blockTime is how long the network, the database and a callee take.
const blockTime = 5 * time.Millisecond

type slowStore struct{ *ormtest.Memory }

func (s slowStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	sleep.For(ctx, blockTime)
	return s.Memory.LoadFence(ctx, t, key, first)
}

func (s slowStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	sleep.For(ctx, blockTime)
	return s.Memory.Save(ctx, groups)
}

func (s slowStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	sleep.For(ctx, blockTime)
	return s.Memory.Find(ctx, t, q)
}

type slowStarter struct{ troupe.Actor }

func (*slowStarter) OnActivate(ctx context.Context) error {
	sleep.For(ctx, blockTime)
	return nil
}

type inlineRelay struct{ troupe.Actor }

func (r *inlineRelay) Pass(ctx context.Context, script int64) error {
	return txtest.AccountOf(r, 2).Run(ctx, script)
}

// blockedTurn is a turn of the account 0. Its methods refer to other accounts. Those with odd IDs are on another node.
type blockedTurn struct {
	*txtest.Account
	ctx    context.Context
	db     *orm.DB
	shared *txtest.Shared
	nap    int64 // a script that takes blockTime
	// wake sends a message to an idle actor, which must start at once.
	wake func()
}

func (b *blockedTurn) other(kind string, id int64) txtest.AccountRef {
	return txtest.AccountAt(b, troupe.ID(kind, id))
}

// fill gives an actor count messages that wait.
func (b *blockedTurn) fill(to txtest.AccountRef, count int) error {
	err := to.SendRun(b.nap)
	time.Sleep(blockTime / 2)
	for range count {
		err = errors.Join(err, to.SendKeep(""))
	}
	return err
}

// save changes a document, calls wake, and saves.
func (b *blockedTurn) save(ctx context.Context) error {
	doc := new(orm.Doc[txtest.Side])
	if err := doc.LoadKey(context.Background(), b.Account, "other"); err != nil {
		return err
	}
	doc.Data.Gold++
	b.wake()
	return doc.Save(ctx)
}

// Each operation calls wake, and then blocks.
var blockingOperations = map[string]func(b *blockedTurn) error{
	"call":        func(b *blockedTurn) error { b.wake(); return b.other("account", 2).Run(b.ctx, b.nap) },
	"remote call": func(b *blockedTurn) error { b.wake(); return b.other("account", 1).Run(b.ctx, b.nap) },
	"activation":  func(b *blockedTurn) error { b.wake(); return b.other("account", 100).Keep(b.ctx, "") },
	"call by name": func(b *blockedTurn) error {
		b.wake()
		return b.Node().Call(b.ctx, troupe.ID("account", 2), "Run", nil, b.nap)
	},
	"call without the context": func(b *blockedTurn) error {
		b.wake()
		return b.other("account", 2).Run(context.Background(), b.nap)
	},
	"calls from goroutines": func(b *blockedTurn) error {
		b.wake()
		errs := make(chan error, 2)
		for range 2 {
			go func() { errs <- txtest.AccountOf(b.Node(), 2).Run(b.ctx, b.nap) }()
		}
		return errors.Join(<-errs, <-errs)
	},
	"call from an Inline callee": func(b *blockedTurn) error {
		b.wake()
		return troupe.CallFrom(b.ctx, b, troupe.ID("inline", 2), "Pass", nil, b.nap)
	},
	"Spawn": func(b *blockedTurn) error {
		b.wake()
		_, err := troupe.Spawn[slowStarter](b, "child", nil)
		return err
	},
	"send that waits for space": func(b *blockedTurn) error {
		err := b.fill(b.other("waiting", 2), 1)
		b.wake()
		return errors.Join(err, b.other("waiting", 2).SendKeep(""))
	},
	"sender's pause": func(b *blockedTurn) error {
		err := b.fill(b.other("account", 2), 1000)
		b.wake()
		for range 500 {
			err = errors.Join(err, b.other("account", 2).SendKeep(""))
		}
		return err
	},
	"transaction": func(b *blockedTurn) error {
		b.wake()
		return troupe.Atomically(b.ctx, b, b.other("account", 1).StepKeep("a"), b.other("account", 2).StepKeep("b"))
	},
	"save":                     func(b *blockedTurn) error { return b.save(b.ctx) },
	"save without the context": func(b *blockedTurn) error { return b.save(context.Background()) },
	"durable message": func(b *blockedTurn) error {
		return errors.Join(b.other("account", 2).DurableDeliver(b.nap), b.save(context.Background()))
	},
	"load": func(b *blockedTurn) error {
		b.wake()
		return new(orm.Doc[txtest.Side]).LoadKey(context.Background(), b.Account, "other")
	},
	"read": func(b *blockedTurn) error {
		b.wake()
		_, err := b.db.Read(b.ctx, troupe.ID("account", 2), new(txtest.Data))
		return err
	},
	"query": func(b *blockedTurn) error {
		b.wake()
		_, err := orm.Find[txtest.Data](b.ctx, b.db)
		return err
	},
	"lease": func(b *blockedTurn) error {
		b.wake()
		lease, err := b.Node().AcquireLease(b.ctx, "lock", 10*time.Second)
		if err != nil {
			return err
		}
		b.wake()
		return lease.Release(b.ctx)
	},
	"IDs": func(b *blockedTurn) error {
		b.wake()
		_, err := b.Node().NewIDSource(b.ctx, "ids", troupe.SnowflakeConfig{Origin: time.Now().Add(-time.Hour)})
		return err
	},
	"passivation of another actor": func(b *blockedTurn) error {
		err := b.fill(b.other("account", 2), 0)
		b.wake()
		return errors.Join(err, b.Node().Inspect().Passivate(b.ctx, troupe.ID("account", 2)))
	},
	"the game's own wait": func(b *blockedTurn) error { b.wake(); sleep.For(b.ctx, blockTime); return nil },
	"wait for an earlier derived context": func(b *blockedTurn) error {
		ctx, cancel := context.WithTimeout(b.ctx, blockTime)
		defer cancel()
		b.wake()
		<-ctx.Done()
		return nil
	},
}

func TestBlockedTurnLeavesNoActorToTheTimer(t *testing.T) {
	for name, operation := range blockingOperations {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testBlockedTurn(t, operation, false) })
		})
	}
	for _, name := range []string{"call", "query", "wait for an earlier derived context"} {
		t.Run(name+" after a one-way message", func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testBlockedTurn(t, blockingOperations[name], true) })
		})
	}
}

func testBlockedTurn(t *testing.T, operation func(*blockedTurn) error, isOneWay bool) {
	db, err := orm.Open(t.Context(), slowStore{ormtest.NewMemory()}, orm.Config{
		Logger: slog.New(slog.DiscardHandler),
		Types:  []*orm.Type{orm.Document[txtest.Data]("account"), orm.Document[txtest.Side]("side")},
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
	shared, queue := new(txtest.Shared), troupetest.NewQueue(t)
	byParity := troupe.PlaceBy(func(ref troupe.Ref, hosts []troupe.Host, _ int) int {
		return slices.IndexFunc(hosts, func(h troupe.Host) bool { return (h.Node == "n0") == (ref.ID%2 == 0) })
	})
	c := troupetest.Start(t, troupetest.Config{Nodes: 2, Setup: func(_ int, n *troupe.Node) {
		require.NoError(t, n.Register(
			troupe.Virtual[txtest.Account]("account", byParity, troupe.MailboxLimit(2000)),
			troupe.Local[slowStarter]("child"),
			troupe.Virtual[inlineRelay]("inline", byParity, troupe.Inline()),
			troupe.Virtual[txtest.Account]("waiting", byParity, troupe.MailboxLimit(1), troupe.OnFull(troupe.Wait))))
		troupe.Provide(n, db)
		troupe.Provide(n, shared)
		queue.Join(n)
	}})
	n := c.Node(0)
	const witness = 4
	nap := shared.Add(func(context.Context, *txtest.Account) error { time.Sleep(blockTime); return nil })
	for _, id := range []int64{0, 1, 2, witness} {
		for _, kind := range []string{"account", "waiting"} {
			require.NoError(t, txtest.AccountAt(n, troupe.ID(kind, id)).Run(t.Context(), nap))
		}
	}
	require.NoError(t, n.Call(t.Context(), troupe.ID("inline", 2), "Pass", nil, nap))
	c.Network().SetAll(memory.Faults{Delay: blockTime})
	time.Sleep(time.Second)

	var turns sync.WaitGroup
	turns.Add(1)
	script := shared.Add(func(ctx context.Context, a *txtest.Account) error {
		defer turns.Done()
		var woken time.Time
		wake := func() {
			sent := time.Now()
			woken = sent
			turns.Add(1)
			assert.NoError(t, txtest.AccountOf(a, witness).SendRun(shared.Add(func(context.Context, *txtest.Account) error {
				defer turns.Done()
				assert.Zero(t, time.Since(sent), "the woken actor has waited")
				return nil
			})))
		}
		assert.NoError(t, operation(&blockedTurn{a, ctx, db, shared, nap, wake}))
		assert.Positive(t, time.Since(woken), "the operation has not blocked")
		return nil
	})
	if isOneWay {
		require.NoError(t, txtest.AccountOf(n, 0).SendRun(script))
	} else {
		require.NoError(t, txtest.AccountOf(n, 0).Run(t.Context(), script))
	}
	turns.Wait()
}

// waker wakes the waker 1, and then makes a blocking call to the waker 2.
type waker struct {
	troupe.Actor
	waited time.Duration
}

func (w *waker) WakeAndCall(ctx context.Context) error {
	return errors.Join(
		troupe.SendFrom(w, troupe.ID("waker", 1), "Wake", time.Now()),
		troupe.CallFrom(ctx, w, troupe.ID("waker", 2), "Nap", nil))
}

func (w *waker) Wake(_ context.Context, sent time.Time) error {
	w.waited = time.Since(sent)
	return nil
}

func (w *waker) Nap(context.Context) (time.Duration, error) {
	time.Sleep(blockTime)
	return w.waited, nil
}

func TestBlockedReentrantCallerLeavesNoActorToTheTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := troupetest.Start(t, troupetest.Config{Nodes: 1, Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[waker]("waker", troupe.Reentrant())}
		}}).Node(0)
		waited := time.Hour
		for id := range int64(3) {
			require.NoError(t, n.Call(t.Context(), troupe.ID("waker", id), "Wake", nil, time.Now().Add(-waited)))
		}
		require.NoError(t, n.Call(t.Context(), troupe.ID("waker", 0), "WakeAndCall", nil))
		require.NoError(t, n.Call(t.Context(), troupe.ID("waker", 1), "Nap", &waited))
		assert.Zero(t, waited, "the woken actor has waited")
	})
}

// donor makes blocking calls to the donor 0.
type donor struct{ troupe.Actor }

func (*donor) Add(context.Context) error { return nil }

func (d *donor) Donate(ctx context.Context, times int) error {
	for range times {
		if err := troupe.CallFrom(ctx, d, troupe.ID("donor", 0), "Add", nil); err != nil {
			return err
		}
	}
	return nil
}

// The callee often goes idle while a caller queues its message. No handler sleeps, so time passes only for a timer.
func TestCallersOfOneActorWaitForNoTimer(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[donor]("donor")))
		require.NoError(t, n.Start(t.Context()))
		start := time.Now()
		var donors sync.WaitGroup
		for id := range int64(20) {
			donors.Go(func() { assert.NoError(t, n.Call(t.Context(), troupe.ID("donor", 1+id), "Donate", nil, 10_000)) })
		}
		donors.Wait()
		assert.Zero(t, time.Since(start))
		require.NoError(t, n.Stop(t.Context()))
	})
}
