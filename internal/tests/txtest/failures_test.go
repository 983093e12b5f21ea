// SPDX-License-Identifier: MIT

// The failures of a transaction, including each row of "Failure behavior" in docs/reference/transactions.md.

package txtest

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// pauseAt returns a script that blocks for two seconds, and a channel that is closed when it begins.
func pauseAt() (Script, <-chan struct{}) {
	reached := make(chan struct{})
	return func(context.Context, *Account) error {
		close(reached)
		time.Sleep(2 * time.Second)
		return nil
	}, reached
}

func TestCallerDies(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		pause, reached := pauseAt()
		caller := w.Node(2)
		result := background(func() error {
			return troupe.Atomically(t.Context(), caller, w.step(0, then(add(-10), pause)), w.step(1, add(10)))
		})
		<-reached
		w.kill(2)
		requireUnknown(t, result())
		w.requireGold(-10, 10)
	})
}

func TestParticipantCannotBeCalled(t *testing.T) {
	t.Run("activation fails", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.setDown(true, 1)
			requireNotCommitted(t, w.atomically(w.step(0, doomed(-10)), w.step(1, doomed(10))), troupe.ErrActivation)
			w.setDown(false, 1)
			require.Zero(t, w.Node(0).Transactions().Resolved)
			w.requireGold(0, 0)
		})
	})
	t.Run("mailbox is full", func(t *testing.T) {
		simulate(t, options{kind: []troupe.Option{troupe.MailboxLimit(1)}}, func(t *testing.T, w *world) {
			pause, reached := pauseAt()
			require.NoError(t, w.account(1).SendRun(w.shared.Add(pause)))
			<-reached
			for AccountOf(w.Node(1), 1).SendRun(w.shared.Add(add(0))) == nil {
			}
			requireNotCommitted(t, w.atomically(w.step(0, doomed(-10)), w.step(1, doomed(10))), troupe.ErrMailboxFull)
			time.Sleep(2 * time.Second)
			w.requireGold(0, 0)
		})
	})
	t.Run("node is unreachable", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.requireGold(0, 0)
			w.Isolate(1)
			err := w.run(0, func(ctx context.Context, a *Account) error {
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				requireNotCommitted(t, troupe.Atomically(ctx, a, w.step(0, doomed(-10)), w.step(1, doomed(10))), troupe.ErrTimeout)
				return nil
			})
			require.NoError(t, err)
			w.Heal()
			w.recovery = 8 * time.Second
			w.requireGold(0, 0)
		})
	})
}

func TestParticipantDiesBeforeForwarding(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		pause, reached := pauseAt()
		result := background(func() error {
			return w.within(0, w.step(0, doomed(-10)), w.step(1, then(doomed(4), pause)), w.step(2, doomed(6)))
		})
		<-reached
		w.kill(1)
		require.ErrorIs(t, result(), troupe.ErrNotCommitted)
		require.EqualValues(t, 1, w.Node(0).Transactions().Resolved)
		w.requireGold(0, 0, 0)
	})
}

func TestStepPanics(t *testing.T) {
	explode := then(doomed(10), func(context.Context, *Account) error { panic("as planned") })
	for name, directive := range map[string]troupe.Directive{"restart": troupe.Restart, "resume": troupe.Resume} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{kind: []troupe.Option{troupe.Supervise(troupe.Supervision{Directive: directive})}}, func(t *testing.T, w *world) {
				requireNotCommitted(t, w.atomically(w.step(0, doomed(-10)), w.step(1, explode)), troupe.ErrPanic)
				requireNotCommitted(t, w.within(0, w.step(0, explode), w.step(1, doomed(-10))), troupe.ErrPanic)
				w.requireGold(0, 0)
				for node := range 2 {
					require.EqualValues(t, 1, w.Node(node).Count("account", troupe.CountPanics))
					require.Equal(t, directive == troupe.Restart, w.Node(node).Count("account", troupe.CountRestarts) == 1)
				}
			})
		})
	}
}

// The commit races with the fence of the dead participant's successor.
func TestParticipantDiesAfterForwarding(t *testing.T) {
	for winner, outcome := range map[string]orm.Outcome{"commit": orm.Saved, "successor": orm.Fenced} {
		t.Run(winner+" wins", func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				held := w.holdCommit()
				result := background(func() error { return troupe.Atomically(ctx, w.Node(client), w.transfer()...) })
				commit := <-held
				w.kill(0)
				requireUnknown(t, result())
				if outcome == orm.Saved {
					w.arrive(commit, orm.Saved)
					commit.reply <- nil
					w.requireGold(-10, 4, 6)
					return
				}
				require.NoError(t, w.account(0).Run(ctx, w.shared.Add(sleep(time.Second))))
				require.Empty(t, w.Node(1).Transactions().InDoubt)
				w.arrive(commit, orm.Fenced)
				commit.reply <- errNetwork
				w.requireGold(0, 0, 0)
			})
		})
	}
}

func TestLastParticipantDies(t *testing.T) {
	for _, when := range []string{"before", "during", "after"} {
		t.Run(when+" the commit", func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				held := w.holdCommit()
				result := background(func() error { return w.within(0, w.transfer()...) })
				commit := <-held
				if when == "after" {
					w.arrive(commit, orm.Saved)
				}
				w.kill(2)
				err := result()
				if when == "during" {
					w.arrive(commit, orm.Fenced)
				}
				if when == "after" {
					require.NoError(t, err)
					w.requireGold(-10, 4, 6)
				} else {
					require.ErrorIs(t, err, troupe.ErrNotCommitted)
					w.requireGold(0, 0, 0)
				}
			})
		})
	}
}

// The last participant commits and writes again, while its reply is lost.
func TestReplyIsLost(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.within(0, w.transfer()...) })
		commit := <-held
		last := AccountOf(w.Node(2), 2)
		w.Isolate(2)
		w.arrive(commit, orm.Saved)
		commit.reply <- nil
		require.NoError(t, last.Run(t.Context(), w.shared.Add(then(add(100), func(ctx context.Context, a *Account) error { return a.doc.Save(ctx) }))))
		require.NoError(t, result())
		w.Heal()
		w.recovery = 8 * time.Second
		w.requireGold(-10, 4, 106)
	})
}

func TestDeadlinePasses(t *testing.T) {
	t.Run("in a step", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			err := w.within(0, w.step(0, doomed(-10)), w.step(1, then(doomed(10), sleep(6*time.Second))))
			requireNotCommitted(t, err, troupe.ErrTimeout)
			w.requireGold(0, 0)
			require.Zero(t, w.Node(1).Transactions().Resolved, "it has sent nothing")
		})
	})
	t.Run("in the queue", func(t *testing.T) {
		oneWriter := func(_ int, cfg *orm.Config) orm.Store { cfg.Writers = 1; return nil }
		simulate(t, options{db: oneWriter}, func(t *testing.T, w *world) {
			held := w.holdCommit()
			first := background(func() error { return w.atomically(w.step(3, add(1))) })
			commit := <-held
			require.NoError(t, w.run(0, func(ctx context.Context, a *Account) error {
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				requireNotCommitted(t, troupe.Atomically(ctx, a, w.step(0, doomed(1))), context.DeadlineExceeded)
				return nil
			}))
			w.arrive(commit, orm.Saved)
			commit.reply <- nil
			require.NoError(t, first())
			require.Zero(t, w.Node(0).Transactions().Resolved)
			w.requireGold(0, 0, 0, 1)
		})
	})
	t.Run("less time is left than commits take", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.onCommit(func(_ context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
				time.Sleep(500 * time.Millisecond)
				return apply()
			})
			for range 10 {
				require.NoError(t, w.atomically(w.step(0, add(1))))
			}
			w.onCommit(nil)
			hurried := func() error {
				ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
				defer cancel()
				return troupe.Atomically(ctx, w.Node(client), w.step(0, add(1)))
			}
			requireNotCommitted(t, hurried(), troupe.ErrTimeout)
			time.Sleep(2 * time.Second)
			require.NoError(t, hurried())
			w.requireGold(11)
		})
	})
}

func TestOneSlowCommitRefusesNoTransaction(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		slow := background(func() error { return w.atomically(w.step(0, add(1))) })
		commit := <-held
		time.Sleep(3 * time.Second)
		w.arrive(commit, orm.Saved)
		commit.reply <- nil
		require.NoError(t, slow())
		require.NoError(t, w.within(1, w.step(1, add(-1)), w.step(0, add(1))), "out of order, so it has only DeadlockTimeout")
		w.requireGold(2, -1)
	})
}

// A group that its first participant has given up waits in the queue with that participant's next.
func TestTwoGroupsWithOneRow(t *testing.T) {
	oneWriter := func(_ int, cfg *orm.Config) orm.Store { cfg.Writers = 1; return nil }
	simulate(t, options{db: oneWriter}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		blocker := background(func() error { return w.atomically(w.step(7, add(0))) })
		commit := <-held
		require.NoError(t, w.run(0, func(ctx context.Context, a *Account) error {
			ctx, cancel := context.WithCancel(ctx) // the next participant does not learn of this
			time.AfterFunc(100*time.Millisecond, cancel)
			requireNotCommitted(t, troupe.Atomically(ctx, a, w.step(0, doomed(-1)), w.step(1, doomed(1))), context.Canceled)
			return nil
		}))
		second := background(func() error { return w.atomically(w.step(0, add(-5)), w.step(4, add(5))) })
		time.Sleep(100 * time.Millisecond)
		w.arrive(commit, orm.Saved)
		commit.reply <- nil
		require.NoError(t, blocker())
		require.NoError(t, second())
		w.requireGold(-5, 0, 0, 0, 5)
	})
}

// A participant is fenced even if its step changes nothing.
func TestStaleActivation(t *testing.T) {
	for stale := range int64(2) {
		t.Run(fmt.Sprint("participant ", stale), func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				w.requireGold(0, 0)
				var fence orm.Fence
				require.NoError(t, w.run(stale, func(_ context.Context, a *Account) error { fence = a.Fence(); return nil }))
				_, err := w.options.store.LoadFence(t.Context(), types()[0].Table(), fmt.Sprint("account/", stale), orm.FirstToken(fence, 1000))
				require.NoError(t, err)
				err = w.within(1-stale, w.step(stale, add(0)), w.step(1-stale, doomed(10)))
				requireNotCommitted(t, err, troupe.ErrFenced)
				require.EqualValues(t, 1, w.Node(int(stale)).Transactions().Abandoned)
				w.requireGold(0, 0)
			})
		})
	}
}

// An actor whose row the database refuses must reload, even if it never saves outside of transactions.
func TestStaleParticipantReloads(t *testing.T) {
	for place, stale := range map[string]int64{"first": 0, "last": 1} {
		for document, typ := range types() {
			t.Run(fmt.Sprint(place, " participant, document ", document), func(t *testing.T) {
				volatile := volatileStore{ormtest.NewMemory()}
				simulate(t, options{store: volatile}, func(t *testing.T, w *world) {
					w.requireGold(0, 0)
					var loaded orm.Token
					require.NoError(t, w.run(stale, func(_ context.Context, a *Account) error {
						loaded = []orm.Token{a.doc.Token(), a.side.Token()}[document]
						return nil
					}))
					_, err := volatile.SwapToken(t.Context(), typ.Table(), fmt.Sprint("account/", stale), loaded, orm.Token{Generation: 1})
					require.NoError(t, err)
					requireNotCommitted(t, w.atomically(w.step(0, doomed(-1)), w.step(1, doomed(1))), troupe.ErrFenced)
					time.Sleep(time.Second)
					require.NoError(t, w.atomically(w.step(0, add(-1)), w.step(1, add(1))))
					require.EqualValues(t, 2, w.Node(int(stale)).Count("account", troupe.CountActivations))
					require.EqualValues(t, 1, w.Node(int(1-stale)).Count("account", troupe.CountActivations))
					w.requireGold(-1, 1)
				})
			})
		}
	}
}

func TestMoveWaitsForTheOutcome(t *testing.T) {
	ref := troupe.ID("account", 0)
	for name, operation := range map[string]func(*troupe.Node) error{
		"hand-off":    func(n *troupe.Node) error { return n.Inspect().Move(context.Background(), ref, "n1") },
		"passivation": func(n *troupe.Node) error { return n.Inspect().Passivate(context.Background(), ref) },
		"stop":        func(n *troupe.Node) error { return n.Stop(context.Background()) },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				held, node := w.holdCommit(), w.Node(0)
				result := background(func() error { return w.atomically(w.transfer()...) })
				commit := <-held
				done := background(func() error { return operation(node) })
				time.Sleep(time.Second)
				require.Zero(t, node.Count("account", troupe.CountDeactivations))
				w.requireStored(0, 0, 0)
				w.arrive(commit, orm.Saved)
				commit.reply <- nil
				require.NoError(t, result())
				require.NoError(t, done())
				time.Sleep(time.Second)
				require.EqualValues(t, 1, node.Count("account", troupe.CountDeactivations))
				w.requireGold(-10, 4, 6)
			})
		})
	}
}

// The successor fences at once, so a late commit cannot change what it has read.
func TestStopRunsOutOfTime(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		held := w.holdCommit()
		result := background(func() error { return troupe.Atomically(ctx, w.Node(client), w.transfer()...) })
		commit := <-held
		stop, cancelStop := context.WithTimeout(t.Context(), time.Second)
		defer cancelStop()
		w.setDown(true, 0)
		require.ErrorContains(t, w.Node(0).Stop(stop), "the outcome of a transaction is unknown")
		requireUnknown(t, result())
		require.NoError(t, w.account(0).Run(ctx, w.shared.Add(sleep(time.Second))))
		w.arrive(commit, orm.Fenced)
		commit.reply <- errNetwork
		w.requireGold(0, 0, 0)
	})
}

func TestDatabaseIsDown(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.within(0, w.transfer()...) })
		commit := <-held
		w.arrive(commit, orm.Saved)
		w.setDown(true, 0, 1, 2)
		commit.reply <- errNetwork
		since := time.Now()
		time.Sleep(20 * time.Second)
		require.Equal(t, []troupe.InDoubt{{Actor: troupe.ID("account", 2), Since: since}}, w.Node(2).Transactions().InDoubt)
		require.Len(t, w.Node(0).Transactions().InDoubt, 1)
		require.False(t, w.db(2).CannotSaveSince().IsZero())
		w.setDown(false, 0, 1, 2)
		require.NoError(t, result())
		w.requireGold(-10, 4, 6)
		require.Empty(t, w.Node(2).Transactions().InDoubt)
	})
}

func TestNewTransactionsAreRefusedWhileDown(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.requireGold(0, 0, 0, 0)
		require.NoError(t, w.run(3, add(1))) // its flush fails
		w.setDown(true, 0)
		var ran atomic.Bool
		require.NoError(t, w.run(0, func(ctx context.Context, a *Account) error {
			time.Sleep(4 * time.Second)
			err := troupe.Atomically(ctx, a, w.step(0, func(context.Context, *Account) error { ran.Store(true); return nil }))
			requireNotCommitted(t, err, orm.ErrBacklog)
			return nil
		}))
		require.False(t, ran.Load())
		w.setDown(false, 0)
		w.recovery = 8 * time.Second
		w.requireGold(0, 0, 0, 1)
	})
}

// An actor in doubt moves like the others if only its node has lost the database.
func TestInDoubtActorLeavesANodeWithoutDatabase(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.within(0, w.transfer()...) })
		commit := <-held
		w.arrive(commit, orm.Saved)
		w.setDown(true, 2)
		commit.reply <- errNetwork
		require.NoError(t, result())
		time.Sleep(troupe.DefaultUnsavedLimit + 5*time.Second)
		require.EqualValues(t, 1, w.Node(2).Transactions().Abandoned)
		w.requireGold(-10, 4, 6)
	})
}

// A crash of the database forgets the load of a document that the transaction only reads.
func TestDatabaseForgetsALoad(t *testing.T) {
	volatile := volatileStore{ormtest.NewMemory()}
	simulate(t, options{store: volatile}, func(t *testing.T, w *world) {
		var loaded orm.Token
		require.NoError(t, w.run(1, func(_ context.Context, a *Account) error { loaded = a.side.Token(); return nil }))
		_, err := volatile.SwapToken(t.Context(), types()[1].Table(), "account/1", loaded, orm.Token{Generation: 1})
		require.NoError(t, err)
		err = w.atomically(w.step(0, doomed(-10)), w.account(1).StepKeep("read the second document"))
		requireNotCommitted(t, err, troupe.ErrFenced)
		w.requireGold(0)
	})
}

// The batch of a transaction carries the limit that ormtest.RunStopped tests on real servers.
func TestCommitLimitsItsLocks(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var limit time.Duration
		w.onCommit(func(ctx context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
			limit = orm.LockLimit(ctx)
			return apply()
		})
		require.NoError(t, w.atomically(w.transfer()...))
		require.Equal(t, 2*time.Second, limit)
	})
}

// This is outside the guarantees. The test shows what the manual warns of.
func TestDatabaseLosesAConfirmedCommit(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.atomically(w.step(0, add(-10)), w.step(1, add(10))) })
		(<-held).reply <- nil
		require.NoError(t, result())
		require.NoError(t, w.run(1, then(add(1), func(ctx context.Context, a *Account) error { return a.doc.Save(ctx) })))
		w.requireStored(0, 11)
	})
}
