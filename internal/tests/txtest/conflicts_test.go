// SPDX-License-Identifier: MIT

// Transactions that wait for each other (X4), and what their callers learn.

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
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport/memory"
)

// guildID places the guild on node 0. Its kind has StepsLast.
const guildID = 0

func (w *world) guild() AccountRef { return AccountAt(w.Node(client), troupe.ID("a-guild", guildID)) }

func (w *world) guildStep(script Script) troupe.Step {
	return w.guild().StepApply(w.shared.Add(script))
}

// inGuild runs a transaction in a handler of the guild, after a pause, and returns the error that the
// handler got.
func (w *world) inGuild(pause time.Duration, steps ...troupe.Step) (result error) {
	err := w.guild().Run(context.Background(), w.shared.Add(func(ctx context.Context, a *Account) error {
		time.Sleep(pause)
		result = troupe.Atomically(ctx, a, steps...)
		return nil
	}))
	return errors.Join(err, result)
}

func (w *world) slowCommits(d time.Duration) {
	w.onCommit(func(_ context.Context, _ []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		time.Sleep(d)
		return apply()
	})
}

// after runs f in the background, after a pause.
func after(pause time.Duration, f func() error) func() error {
	return background(func() error { time.Sleep(pause); return f() })
}

// The caller is no participant, and sorts after the participants. The guild shares its node with
// account 0, but not with account 1.
func TestBystanderLearnsTheOutcome(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for busy := range int64(3) {
		t.Run(fmt.Sprint("participant ", busy, " is busy"), func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				w.requireGold(0, 0, 0)
				done := background(func() error { return w.run(busy, sleep(400*time.Millisecond)) })
				err := w.inGuild(time.Millisecond, w.transfer()...)
				requireNotCommitted(t, err, troupe.ErrConflict)
				require.ErrorContains(t, err, "DeadlockTimeout")
				require.Equal(t, troupe.TransactionStats{NotCommitted: 1, Conflicts: 1}, w.Node(0).Transactions())
				require.NoError(t, done())
				w.requireGold(0, 0, 0)
			})
		})
	}
	t.Run("the commit is slow", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.slowCommits(time.Second)
			require.NoError(t, w.inGuild(0, w.transfer()...))
			require.NoError(t, w.within(9, w.transfer()...))
			w.requireGold(-20, 8, 12)
		})
	})
	t.Run("a participant begins to wait for the caller", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.requireGold(0, 0)
			require.NoError(t, w.within(9)) // activates the caller
			other := after(10*time.Millisecond, func() error { return w.within(1, w.step(1, doomed(-1)), w.step(9, doomed(1))) })
			require.NoError(t, w.within(9, w.step(0, then(add(-5), sleep(20*time.Millisecond))), w.step(1, add(5))))
			requireNotCommitted(t, other(), troupe.ErrConflict)
			w.requireGold(-5, 5)
		})
	})
	t.Run("two callers wait for each other", func(t *testing.T) {
		for _, lead := range []time.Duration{-time.Millisecond, time.Millisecond} {
			simulate(t, options{}, func(t *testing.T, w *world) {
				w.requireGold(0, 0)
				begin := func(caller int64, pause time.Duration) func() error {
					return background(func() error {
						return w.run(caller, then(sleep(pause), func(ctx context.Context, a *Account) error {
							return troupe.Atomically(ctx, a, w.step(1-caller, add(1)))
						}))
					})
				}
				inOrder, outOfOrder := begin(0, 10*time.Millisecond), begin(1, 10*time.Millisecond+lead)
				require.NoError(t, inOrder())
				require.ErrorIs(t, outOfOrder(), troupe.ErrConflict)
				w.requireGold(0, 1)
			})
		}
	})
}

func TestCallerLearnsOfARollbackAtItsDeadline(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.requireGold(0, 0)
		w.onSwap(func(apply func() (orm.Token, error)) (orm.Token, error) {
			time.Sleep(20 * time.Millisecond)
			return apply()
		})
		require.NoError(t, w.account(1).SendRun(w.shared.Add(sleep(6*time.Second))))
		steps := []troupe.Step{w.step(0, doomed(-1)), w.step(1, doomed(1))}
		requireNotCommitted(t, w.atomically(steps...), troupe.ErrTimeout)

		expired, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()
		requireNotCommitted(t, troupe.Atomically(expired, w.Node(client), steps[0]), troupe.ErrTimeout)
		w.requireGold(0, 0)
	})
}

// The transaction fails before any step has run, and the handler's caller has the same deadline.
func TestHandlerReportsARollbackBeforeItsDeadline(t *testing.T) {
	for name, caller := range map[string]int64{"a participant": 3, "no participant": 0} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				steps := []troupe.Step{w.step(3, add(0)), w.step(4, add(0)), w.step(5, add(0))}
				trade := func(ctx context.Context, a *Account) error { return troupe.Atomically(ctx, a, steps...) }
				greet := func(ctx context.Context, a *Account) error { return AccountOf(a, 5).Run(ctx, w.shared.Add(add(0))) }
				require.NoError(t, w.run(caller, then(greet, trade)))
				w.Network().Set(w.Name(0), w.Name(client), memory.Faults{Delay: 10 * time.Millisecond})
				w.Pause(2)
				defer w.Resume(2)
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				err := w.account(caller).Run(ctx, w.shared.Add(trade))
				require.ErrorIs(t, err, troupe.ErrTimeout)
				require.True(t, txn.RolledBack(err), "%v", err)
			})
		})
	}
}

// The guild begins a transaction with accounts whose own transactions wait for the guild.
func TestSharedActorTakesPrecedence(t *testing.T) {
	const pause = 20 * time.Millisecond // of the guild, during which the others begin
	donate := func(w *world, id int64) func() error {
		return after(pause/2, func() error { return w.within(id, w.step(id, doomed(-1)), w.guildStep(doomed(1))) })
	}
	for name, test := range map[string]func(t *testing.T, w *world){
		"over its participants, on its node and on another": func(t *testing.T, w *world) {
			near, far, unrelated := donate(w, 0), donate(w, 1), after(pause/2, func() error {
				return w.within(2, w.step(2, add(-1)), w.guildStep(add(1)))
			})
			require.NoError(t, w.inGuild(pause, w.guildStep(add(-8)), w.step(0, add(3)), w.step(1, add(5))))
			requireNotCommitted(t, near(), troupe.ErrConflict)
			requireNotCommitted(t, far(), troupe.ErrConflict)
			require.NoError(t, unrelated())
			w.requireGold(3, 5, -1)
		},
		"over each queued request of a participant": func(t *testing.T, w *world) {
			donations := []func() error{donate(w, 1), donate(w, 1), donate(w, 1)}
			require.NoError(t, w.inGuild(pause, w.guildStep(add(-5)), w.step(1, add(5))))
			for _, donation := range donations {
				requireNotCommitted(t, donation(), troupe.ErrConflict)
			}
			w.requireGold(0, 5)
		},
		"over an actor that its participant waits for": func(t *testing.T, w *world) {
			donation := donate(w, 2)
			trade := after(pause*3/4, func() error { return w.within(1, w.step(1, add(-2)), w.step(2, add(2))) })
			require.NoError(t, w.inGuild(pause, w.guildStep(add(-5)), w.step(1, add(5))))
			requireNotCommitted(t, donation(), troupe.ErrConflict)
			require.NoError(t, trade())
			w.requireGold(0, 3, 2)
		},
		"without being a participant": func(t *testing.T, w *world) {
			donation := donate(w, 1)
			require.NoError(t, w.inGuild(pause, w.transfer()...))
			requireNotCommitted(t, donation(), troupe.ErrConflict)
			w.requireGold(-10, 4, 6)
		},
		"and a node repeats its transaction": func(t *testing.T, w *world) {
			donation := after(pause/2, func() error { return w.atomically(w.step(0, add(-1)), w.step(1, add(-1)), w.guildStep(add(2))) })
			require.NoError(t, w.inGuild(pause, w.guildStep(add(-5)), w.step(1, add(5))))
			require.NoError(t, donation())
			w.requireGold(-1, 4)
			require.EqualValues(t, -3, stored[Data](w)[fmt.Sprint("a-guild/", guildID)].Gold)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				w.requireGold(0, 0, 0)
				require.NoError(t, w.inGuild(0))
				test(t, w)
			})
		})
	}
}

// A step's own ErrConflict is a refusal, which Atomically does not repeat.
func TestConflictOfAStepIsNotRepeated(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		var runs atomic.Int64
		conflict := func(context.Context, *Account) error { runs.Add(1); return troupe.ErrConflict }
		requireNotCommitted(t, w.atomically(w.step(0, doomed(1)), w.step(1, conflict)), troupe.ErrConflict)
		require.EqualValues(t, 1, runs.Load())
	})
}

func TestX4NodesDisagreeOnStepsLast(t *testing.T) {
	t.Run("they use one order", func(t *testing.T) {
		simulate(t, options{stepsLast: func(node int) bool { return node == 1 }}, func(t *testing.T, w *world) {
			w.slowCommits(2 * time.Millisecond)
			var all sync.WaitGroup
			for i := range 20 {
				all.Go(func() {
					if err := troupe.Atomically(t.Context(), w.Node(i%4), w.step(2, add(-1)), w.guildStep(add(1))); err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
			w.requireGold(0, 0, -20)
			for node := range 3 {
				require.Zero(t, w.Node(node).Transactions().Resolved, "a transaction has yielded")
			}
		})
	})
	t.Run("the order changes while a transaction runs", func(t *testing.T) {
		simulate(t, options{stepsLast: func(node int) bool { return node == 2 }}, func(t *testing.T, w *world) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var runs atomic.Int64
			reached, resume := make(chan struct{}), make(chan struct{})
			gated := func(context.Context, *Account) error {
				if runs.Add(1) == 1 {
					close(reached)
					<-resume
				}
				return nil
			}
			pay := func() error {
				return troupe.Atomically(ctx, w.Node(client), w.step(1, then(add(-1), gated)), w.guildStep(add(1)))
			}
			accountFirst := background(pay)
			<-reached
			w.Stop(2)
			w.WaitMembers(3)
			guildFirst := background(pay)
			time.Sleep(10 * time.Millisecond)
			close(resume)
			begin := time.Now()
			require.NoError(t, errors.Join(accountFirst(), guildFirst()))
			require.Less(t, time.Since(begin), 3*troupe.DefaultDeadlockTimeout)
			require.Greater(t, runs.Load(), int64(2), "there was no deadlock")
			w.requireGold(0, -2)
		})
	})
}

// Node 1 can neither begin a transaction with the guild, nor pass one on to it.
func TestX4NodeLacksAKind(t *testing.T) {
	simulate(t, options{noGuild: []int{1}}, func(t *testing.T, w *world) {
		steps := []troupe.Step{w.step(1, doomed(-1)), w.guildStep(doomed(1))}
		requireNotCommitted(t, w.within(1, steps...), troupe.ErrUnknownKind)
		requireNotCommitted(t, w.atomically(steps...), troupe.ErrUnknownKind)
		require.NoError(t, w.inGuild(0, w.guildStep(add(-5)), w.step(1, add(5))))
		w.requireGold(0, 5)
	})
}

// The link from the caller to the second participant is slower than the way through the first.
func TestP1StepDoesNotOvertakeAMessage(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		w.requireGold(0, 0, 0)
		for _, caller := range []int{0, client} {
			w.Network().Set(w.Name(caller), w.Name(2), memory.Faults{Delay: 50 * time.Millisecond})
		}
		spend := then(func(_ context.Context, a *Account) error {
			if a.doc.Data.Gold < 10 {
				return errRefused
			}
			return nil
		}, add(-10))
		grantAndSpend := func(ctx context.Context, from troupe.Caller, id int64, steps ...troupe.Step) error {
			return errors.Join(AccountOf(from, id).SendRun(w.shared.Add(add(10))),
				troupe.Atomically(ctx, from, append(steps, w.step(1, add(10)), w.step(id, spend))...))
		}
		require.NoError(t, grantAndSpend(t.Context(), w.Node(client), 2))
		require.NoError(t, grantAndSpend(t.Context(), w.Node(client), 5), "the message activates the actor")
		require.NoError(t, w.run(0, func(ctx context.Context, a *Account) error { return grantAndSpend(ctx, a, 2) }))
		require.NoError(t, w.run(0, func(ctx context.Context, a *Account) error { return grantAndSpend(ctx, a, 2, w.step(0, add(0))) }))
		w.requireGold(0, 40, 0)
	})
}
