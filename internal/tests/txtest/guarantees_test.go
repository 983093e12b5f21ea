// SPDX-License-Identifier: MIT

package txtest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
)

func TestX1AllOrNothing(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.atomically(w.transfer()...) })
		commit := <-held
		time.Sleep(3 * time.Second) // longer than FlushEvery
		w.requireStored(0, 0, 0)
		w.arrive(commit, orm.Saved)
		w.requireStored(-10, 4, 6)
		commit.reply <- nil
		require.NoError(t, result())

		err := w.atomically(w.step(0, doomed(-10)), w.step(1, doomed(4)), w.step(2, then(doomed(6), refuse)))
		requireNotCommitted(t, err, errRefused)
		require.EqualError(t, err, "call account/2.Apply: troupe: transaction not committed: refused")
		w.requireGold(-10, 4, 6)
		require.Equal(t, troupe.TransactionStats{Committed: 1, NotCommitted: 1}, w.Node(client).Transactions())
	})
}

// A timeout is not an outcome: the commit has arrived, but its reply has not.
func TestX2TimeoutAfterCommit(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		result := background(func() error { return w.within(0, w.transfer()...) })
		w.arrive(<-held, orm.Saved)
		require.NoError(t, result())
		w.requireGold(-10, 4, 6)
		require.EqualValues(t, 1, w.Node(2).Transactions().Resolved)
	})
}

// A commit that arrives after "not committed" was reported must fail.
func TestX2LateCommitIsExcluded(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		held := w.holdCommit()
		err := w.within(0, w.step(0, doomed(-10)), w.step(1, doomed(10)))
		requireNotCommitted(t, err, context.DeadlineExceeded)
		w.arrive(<-held, orm.Fenced)
		w.requireGold(0, 0)
	})
}

// The commit arrives at each possible point between the swaps, and the reply to each swap is lost once.
func TestX2CommitDuringResolve(t *testing.T) {
	for before := range 5 {
		t.Run(fmt.Sprint("after swap ", before), func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				held := w.holdCommit()
				result := background(func() error { return w.atomically(w.step(0, add(1))) })
				commit, swaps, want := <-held, 0, int64(0)
				w.onSwap(func(apply func() (orm.Token, error)) (orm.Token, error) {
					if swaps == before {
						if out, _ := commit.apply(); out[0] == orm.Saved {
							want = 1
						}
					}
					now, err := apply()
					if swaps++; swaps%2 == 1 {
						return orm.Token{}, errNetwork
					}
					return now, err
				})
				commit.reply <- errNetwork
				if err := result(); before < 3 {
					require.NoError(t, err)
				} else {
					requireNotCommitted(t, err, troupe.ErrNotCommitted)
				}
				require.Equal(t, before < 3, want == 1)
				w.requireGold(want)
			})
		})
	}
}

// ErrNotCommitted says nothing about the handler that got it, which may have done other work.
func TestX2NotCommittedIsNotInherited(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		script := w.shared.Add(func(ctx context.Context, a *Account) error {
			return fmt.Errorf("trade: %w", troupe.Atomically(ctx, a, w.step(1, refuse)))
		})
		for _, node := range []int{0, client} {
			err := AccountOf(w.Node(node), 0).Run(t.Context(), script)
			requireUnknown(t, err)
			require.ErrorIs(t, err, errRefused)
		}
	})
}

// The gateway tells a client that its request was rolled back, whatever the cause.
func TestRollbackIsRecognizedBehindHandlers(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		call := func(node int, inner Script) error {
			script := w.shared.Add(inner)
			return AccountOf(w.Node(node), 3).Run(t.Context(), w.shared.Add(func(ctx context.Context, a *Account) error {
				return fmt.Errorf("trade: %w", AccountOf(a, int64(node)+4).Run(ctx, script))
			}))
		}
		for _, node := range []int{0, 2} { // the error crosses nodes before or after the outer handler
			for _, cause := range []error{errNetwork, troupe.ErrConflict, troupe.ErrMailboxFull, context.DeadlineExceeded} {
				step := w.step(8, func(context.Context, *Account) error { return cause })
				rollback := func(ctx context.Context, a *Account) error { return troupe.Atomically(ctx, a, step) }
				err := call(node, rollback)
				requireUnknown(t, err)
				require.True(t, txn.RolledBack(err), "%v", err)
				require.Equal(t, errors.Is(cause, troupe.ErrConflict), errors.Is(err, troupe.ErrConflict))
				require.False(t, txn.RolledBack(call(node, func(context.Context, *Account) error { return cause })))
				require.False(t, txn.RolledBack(call(node, func(ctx context.Context, a *Account) error {
					return errors.Join(rollback(ctx, a), errNetwork)
				})))
			}
		}
	})
}

func TestX3UncommittedStateIsInvisible(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var seen atomic.Int64
		read := func(_ context.Context, a *Account) error { seen.Add(1 + a.doc.Data.Gold); return nil }
		require.NoError(t, w.run(0, func(_ context.Context, a *Account) error {
			a.After(time.Second, func(ctx context.Context) { _ = read(ctx, a) })
			return nil
		}))
		held := w.holdCommit()
		result := background(func() error { return w.atomically(w.step(0, doomed(100)), w.step(1, doomed(100))) })
		commit := <-held
		reader := background(func() error { return w.run(1, read) })
		time.Sleep(3 * time.Second)
		require.Zero(t, seen.Load()+w.shared.Doomed.Load(), "a handler, a timer or a view has run")
		require.Empty(t, w.queue.Events())
		commit.reply <- errNetwork
		require.ErrorIs(t, result(), troupe.ErrNotCommitted)
		require.NoError(t, reader())
		w.requireGold(0, 0)
		require.EqualValues(t, 2, seen.Load())
	})
}

func TestDurableMessagesLeaveWithTheCommit(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		send := func(gold int64) Script {
			return func(_ context.Context, a *Account) error {
				return AccountOf(a, 2).DurableDeliver(w.shared.Add(add(gold)))
			}
		}
		reminder := w.shared.Add(add(1000))
		remind := func(_ context.Context, a *Account) error {
			return AccountOf(a, 2).At(time.Now().Add(2 * time.Second)).DurableDeliver(reminder)
		}
		withdraw := func(_ context.Context, a *Account) error { AccountOf(a, 2).WithdrawDeliver(reminder); return nil }
		require.NoError(t, w.run(0, then(send(1), remind)))
		requireNotCommitted(t, w.atomically(w.step(0, then(send(10), withdraw)), w.step(1, refuse)), errRefused)
		require.NoError(t, w.atomically(w.step(0, send(100)), w.step(1, add(0))))
		time.Sleep(100 * time.Millisecond) // less than a flush takes
		w.requireStored(0, 0, 101)
		time.Sleep(2 * time.Second)
		w.requireGold(0, 0, 1101)
	})
}

// The offset of a durable message is in the commit, and a rollback does not save it.
func TestDurableHandlerCommitsOnce(t *testing.T) {
	for name, commits := range map[string]bool{"after a commit": true, "after a rollback": false} {
		t.Run("crash "+name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				var runs atomic.Int64
				blocked, release := make(chan struct{}), make(chan struct{})
				defer close(release)
				handler := w.shared.Add(func(ctx context.Context, a *Account) error {
					err := troupe.Atomically(ctx, a, w.transfer()...)
					if runs.Add(1) == 1 {
						close(blocked)
						<-release
					}
					return err
				})
				held := w.holdCommit()
				require.NoError(t, w.run(1, func(_ context.Context, a *Account) error { return AccountOf(a, 0).DurableDeliver(handler) }))
				commit := <-held
				if commits {
					w.arrive(commit, orm.Saved)
				}
				commit.reply <- errNetwork
				<-blocked
				w.kill(0)
				time.Sleep(15 * time.Second)
				w.requireGold(-10, 4, 6)
			})
		})
	}
}

// A durable handler that fails after its commit is not repeated.
func TestDurableHandlerFailsAfterCommit(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		handler := w.shared.Add(then(func(ctx context.Context, a *Account) error { return troupe.Atomically(ctx, a, w.transfer()...) }, refuse))
		require.NoError(t, w.run(1, func(_ context.Context, a *Account) error { return AccountOf(a, 0).DurableDeliver(handler) }))
		time.Sleep(10 * time.Second)
		w.requireGold(-10, 4, 6)
	})
}

func TestX4OppositeOrdersDoNotDeadlock(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		slow := then(sleep(10*time.Millisecond), add(1))
		one := background(func() error { return w.atomically(w.step(0, slow), w.step(1, slow)) })
		other := background(func() error { return w.atomically(w.step(1, slow), w.step(0, slow)) })
		require.NoError(t, one())
		require.NoError(t, other())
		w.requireGold(2, 2)
	})
}

// Two players pay each other at the same moment, each from its own handler.
func TestX4CrosswisePayments(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.requireGold(0, 0)
		pay := func(from, to, gold int64) func() error {
			script := w.shared.Add(func(ctx context.Context, a *Account) error {
				return troupe.Atomically(ctx, a, w.step(from, then(sleep(time.Millisecond), add(-gold))), w.step(to, add(gold)))
			})
			return background(func() error { return w.account(from).Run(t.Context(), script) })
		}
		begin := time.Now()
		winner, loser := pay(0, 1, 10), pay(1, 0, 3)
		require.NoError(t, winner())
		require.ErrorIs(t, loser(), troupe.ErrConflict)
		require.InDelta(t, troupe.DefaultDeadlockTimeout, time.Since(begin), float64(50*time.Millisecond))
		require.NoError(t, pay(1, 0, 3)())
		w.requireGold(-7, 7)
		require.EqualValues(t, 1, w.Node(1).Transactions().Conflicts)
	})
}

func TestStepsLast(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var mu sync.Mutex
		var order []string
		note := w.shared.Add(func(_ context.Context, a *Account) error {
			mu.Lock()
			order = append(order, a.Ref().String())
			mu.Unlock()
			time.Sleep(2 * troupe.DefaultDeadlockTimeout)
			return nil
		})
		guild := AccountAt(w.Node(client), troupe.ID("a-guild", 1)) // by its name, it would be first
		require.NoError(t, w.within(0, guild.StepApply(note), w.account(2).StepApply(note), w.account(0).StepApply(note)))
		require.NoError(t, w.within(0, guild.StepApply(note), w.account(0).StepApply(note)))
		require.Equal(t, []string{"account/0", "account/2", "a-guild/1", "account/0", "a-guild/1"}, order)
	})
}

func TestX5RollbackKeepsUnsavedChanges(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		for id := range int64(2) {
			require.NoError(t, w.run(id, add(5)))
		}
		w.requireStored(0, 0)
		requireNotCommitted(t, w.atomically(w.step(0, doomed(1)), w.step(1, then(doomed(1), refuse))), errRefused)
		w.requireGold(5, 5)

		require.NoError(t, w.run(0, add(5)))
		held := w.holdCommit()
		result := background(func() error { return w.atomically(w.step(0, doomed(1)), w.step(1, doomed(1))) })
		(<-held).reply <- errNetwork
		require.ErrorIs(t, result(), troupe.ErrNotCommitted)
		w.requireGold(10, 5)
	})
}

func TestTapHidesArgumentsAndDocuments(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.requireGold(0, 0)
		tap := func() []troupe.Message {
			messages, err := w.Node(1).Inspect().Messages(t.Context(), troupe.ID("account", 1), 0)
			require.NoError(t, err)
			return messages
		}
		tap()
		require.NoError(t, w.atomically(w.account(0).StepKeep("secret"), w.account(1).StepKeep("secret")))
		messages := tap()
		require.Len(t, messages, 1)
		require.Equal(t, []troupe.Argument{{Name: "Keep", Value: []byte(`"account/1"`)}}, messages[0].Args)
	})
}

// A change is saved between two slow transactions, also if it was made in one batch of messages with the first.
func TestSaveRunsBetweenSlowTransactions(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		const slow = 2 * time.Second // longer than FlushEvery
		pause := func(d time.Duration, err error) Script {
			return func(context.Context, *Account) error { time.Sleep(d); return err }
		}
		walk := func(_ context.Context, a *Account) error { a.doc.Data.Walked++; return nil }
		require.NoError(t, w.run(0, pause(0, nil)))
		time.Sleep(slow)
		for _, script := range []Script{pause(20*time.Millisecond, nil), pause(0, nil), pause(0, nil), walk} {
			require.NoError(t, w.account(0).SendRun(w.shared.Add(script)))
		}
		results := make(chan error, 2)
		for range cap(results) {
			go func() { results <- w.atomically(w.step(0, pause(slow, errRefused))) }()
		}
		time.Sleep(slow + slow/2)
		require.Equal(t, 1, stored[Data](w)["account/0"].Walked)
		require.ErrorIs(t, <-results, errRefused)
		require.ErrorIs(t, <-results, errRefused)
	})
}
