// SPDX-License-Identifier: MIT

// Batches: an actor with StepsLast commits the transactions that wait for it together.

package txtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

const guildKey = "a-guild/0"

// guildBusy is how long atGuild blocks the guild.
const guildBusy = 200 * time.Millisecond

// atGuild blocks the guild while the actions begin, in their order. It returns a function that waits
// for their results.
func (w *world) atGuild(actions ...func() error) func() []error {
	require.NoError(w.t, w.runInGuild(add(0)))
	require.NoError(w.t, w.guild().SendRun(w.shared.Add(sleep(guildBusy))))
	var waits []func() error
	for i, action := range actions {
		waits = append(waits, after(time.Duration(1+i)*guildBusy/time.Duration(2*len(actions)), action))
	}
	return func() (results []error) {
		for _, wait := range waits {
			results = append(results, wait())
		}
		return results
	}
}

func (w *world) runInGuild(script Script) error {
	return w.guild().Run(context.Background(), w.shared.Add(script))
}

// pay is a transaction that an account begins, with a step in the guild.
func (w *world) pay(id int64, own, guild Script) func() error {
	return func() error { return w.within(id, w.step(id, own), w.guildStep(guild)) }
}

// donations returns a transaction for each of the first n accounts, which pays 1 to the guild.
func (w *world) donations(n int64) (actions []func() error) {
	for id := range n {
		require.NoError(w.t, w.run(id, add(0))) // its activation would change the order
		actions = append(actions, w.pay(id, add(-1), add(1)))
	}
	return actions
}

// requireDonations checks that exactly the donations of the accounts other than failed are committed.
func (w *world) requireDonations(results []error, failed ...int) {
	w.t.Helper()
	gold := make([]int64, len(results))
	for id, err := range results {
		if slices.Contains(failed, id) {
			require.ErrorIs(w.t, err, troupe.ErrNotCommitted, "account %d", id)
		} else {
			require.NoError(w.t, err, "account %d", id)
			gold[id] = -1
		}
	}
	w.requireGold(gold...)
	w.requireGuild(int64(len(results) - len(failed)))
}

// requireGuild compares the gold of the guild in memory, in its view and in the database.
func (w *world) requireGuild(gold int64) {
	w.t.Helper()
	require.NoError(w.t, w.runInGuild(add(0))) // the view of a new activation looks after this turn
	synctest.Wait()
	var got []int64
	require.NoError(w.t, w.runInGuild(func(_ context.Context, a *Account) error {
		got = []int64{a.doc.Data.Gold, a.side.Data.Gold, a.view.gold}
		return nil
	}))
	got = append(got, stored[Data](w)[guildKey].Gold, stored[Side](w)[guildKey].Gold)
	require.Equal(w.t, slices.Repeat([]int64{gold}, 5), got)
}

// accountsIn returns the keys of the earlier participants of a group that the guild commits.
func accountsIn(groups []orm.Group) (keys []string, ofGuild bool) {
	for _, group := range groups {
		if !slices.ContainsFunc(group, func(w orm.Write) bool { return w.Key == guildKey }) {
			continue
		}
		for _, write := range group {
			if write.Table.Name == types()[0].Table().Name && write.Key != guildKey {
				keys = append(keys, write.Key)
			}
		}
		return keys, true
	}
	return nil, false
}

// batchLog has the number of accounts in each attempt of the guild to commit.
type batchLog struct {
	mu    sync.Mutex
	sizes []int
}

func (l *batchLog) get() []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.sizes)
}

const commitTime = 4 * time.Millisecond

// logBatches makes commits take commitTime. fail, unless it is nil, returns the error of the database.
func (w *world) logBatches(fail func(accounts []string) error) *batchLog {
	l := new(batchLog)
	w.onCommit(func(_ context.Context, groups []orm.Group, apply func() ([]orm.Outcome, error)) ([]orm.Outcome, error) {
		keys, ok := accountsIn(groups)
		if ok {
			l.mu.Lock()
			l.sizes = append(l.sizes, len(keys))
			l.mu.Unlock()
		}
		time.Sleep(commitTime)
		if fail != nil {
			if err := fail(keys); err != nil {
				return nil, err
			}
		}
		return apply()
	})
	return l
}

// withdraw refuses to overdraw the account.
func withdraw(gold int64) Script {
	return func(ctx context.Context, a *Account) error {
		if a.doc.Data.Gold < gold {
			return errRefused
		}
		return add(-gold)(ctx, a)
	}
}

// cancelled is a donation that its account gives up while the guild is busy. The guild is not told.
func (w *world) cancelled(id int64) func() error {
	return func() (result error) {
		err := w.run(id, func(ctx context.Context, a *Account) error {
			ctx, cancel := context.WithCancel(ctx)
			time.AfterFunc(time.Millisecond, cancel)
			result = troupe.Atomically(ctx, a, w.step(id, doomed(-1)), w.guildStep(doomed(1)))
			return nil
		})
		return errors.Join(err, result)
	}
}

func TestBatchIsOneCommit(t *testing.T) {
	for name, o := range map[string]options{
		"default mailbox":               {},
		"mailbox that drops the oldest": {guild: []troupe.Option{troupe.OnFull(troupe.DropOldest)}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, o, func(t *testing.T, w *world) {
				log, actions := w.logBatches(nil), w.donations(30)
				actions[7] = func() error { return w.atomically(w.step(7, add(-1)), w.guildStep(add(3)), w.guildStep(add(-2))) }
				alone := func() error { return w.atomically(w.guildStep(add(0))) }
				results := w.atGuild(append(actions, alone)...)()
				require.NoError(t, results[30])
				require.Equal(t, []int{30}, log.get())
				require.EqualValues(t, 31, w.Node(0).Transactions().Batched)
				w.requireDonations(results[:30])
			})
		})
	}
}

func TestBatchAfterActivation(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		log := w.logBatches(nil)
		var waits []func() error
		for _, action := range w.donations(30) {
			waits = append(waits, background(action))
			require.NoError(t, w.guild().SendRun(w.shared.Add(add(0))))
		}
		var results []error
		for _, wait := range waits {
			results = append(results, wait())
		}
		require.LessOrEqual(t, len(log.get()), 3)
		w.requireDonations(results)
	})
}

func TestRefusalInABatch(t *testing.T) {
	t.Run("is rolled back alone, and reported after the commit", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			actions, held := w.donations(5), w.holdCommit()
			announce := func(_ context.Context, a *Account) error { return troupe.PublishDurable(a, "paid", a.doc.Data.Gold) }
			actions[1], actions[3] = w.pay(1, add(-1), then(add(1), announce)), w.pay(3, add(-1), then(add(1), announce))
			var answered atomic.Bool
			actions[2] = func() error {
				defer answered.Store(true)
				return w.pay(2, doomed(-1), then(doomed(1), refuse))()
			}
			wait := w.atGuild(actions...)
			commit := <-held
			time.Sleep(time.Second)
			require.False(t, answered.Load(), "X3: a refusal was reported before the steps that it has seen were committed")
			require.Empty(t, w.queue.Events())
			w.arrive(commit, orm.Saved)
			commit.reply <- nil
			results := wait()
			require.ErrorIs(t, results[2], errRefused)
			w.requireDonations(results, 2)
			var events []string
			for _, e := range w.queue.Events() {
				events = append(events, e.JSON)
			}
			require.Equal(t, []string{"2", "3"}, events)
		})
	})
	t.Run("does not count if it has seen a step that is not committed", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.donations(3)
			require.NoError(t, w.atomically(w.guildStep(add(10))))
			w.logBatches(func(accounts []string) error {
				return map[bool]error{true: orm.ErrRefused}[slices.Contains(accounts, "account/0")]
			})
			results := w.atGuild(w.pay(0, doomed(10), withdraw(10)), w.pay(1, add(10), withdraw(10)), w.pay(2, doomed(10), withdraw(10)))()
			requireNotCommitted(t, results[0], orm.ErrRefused)
			require.NoError(t, results[1], "X3")
			requireNotCommitted(t, results[2], errRefused)
			w.requireGold(0, 10, 0)
			w.requireGuild(0)
		})
	})
	t.Run("keeps unsaved changes", func(t *testing.T) { // X5
		simulate(t, options{}, func(t *testing.T, w *world) {
			w.donations(2)
			require.NoError(t, w.runInGuild(add(5)))
			w.logBatches(func([]string) error { return orm.ErrRefused })
			for _, err := range w.atGuild(w.pay(0, doomed(-1), doomed(1)), w.pay(1, doomed(-1), doomed(1)))() {
				require.ErrorIs(t, err, troupe.ErrNotCommitted)
			}
			w.requireGold(0, 0)
			w.requireGuild(5)
		})
	})
	t.Run("restores a document that its step has loaded", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			var chest orm.Doc[Side]
			load := func(ctx context.Context, a *Account) error { return chest.LoadKey(ctx, a, "chest") }
			fill := func(context.Context, *Account) error { chest.Data.Gold += 7; return nil }
			actions := w.donations(3)
			actions[1], actions[2] = w.pay(1, doomed(-1), then(then(load, fill), refuse)), w.pay(2, add(-1), then(add(1), fill))
			w.requireDonations(w.atGuild(actions...)(), 1)
			require.EqualValues(t, 7, stored[Side](w)["chest"].Gold)
		})
	})
}

// One of 16 transactions cannot commit, as the leader or as a follower. Accounts 1 and 10 are not on
// the guild's node.
func TestBatchCommitsWithoutTheTransactionAtFault(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	small := options{node: func(_ int, cfg *troupe.Config) { cfg.MaxMessageBytes = 10_000 }}
	note := func(bytes int) Script {
		return then(doomed(1), func(_ context.Context, a *Account) error { a.doc.Data.Note = strings.Repeat("x", bytes); return nil })
	}
	plain := func(w *world, id int64) func() error { return w.pay(id, doomed(-1), doomed(1)) }
	for name, c := range map[string]struct {
		action   func(w *world, id int64) func() error
		database error // for each group with the account
		want     error
	}{
		"fenced": {want: troupe.ErrFenced, action: func(w *world, id int64) func() error {
			var fence orm.Fence
			require.NoError(w.t, w.run(id, func(ctx context.Context, a *Account) error {
				fence = a.Fence()
				a.doc.MarkDirty()
				return a.doc.Save(ctx)
			}))
			_, err := w.options.store.LoadFence(w.t.Context(), types()[0].Table(), fmt.Sprint("account/", id), orm.FirstToken(fence, 1000))
			require.NoError(w.t, err)
			return plain(w, id)
		}},
		"resolved": {want: troupe.ErrCanceled, action: (*world).cancelled},
		"late": {want: troupe.ErrTimeout, action: func(w *world, id int64) func() error {
			return func() error {
				ctx, cancel := context.WithTimeout(w.t.Context(), guildBusy/4)
				defer cancel()
				return troupe.Atomically(ctx, w.Node(client), w.step(id, doomed(-1)), w.guildStep(never(w.t)))
			}
		}},
		"refused by the database": {want: orm.ErrRefused, database: orm.ErrRefused, action: plain},
		"too large":               {want: troupe.ErrTooLarge, action: func(w *world, id int64) func() error { return w.pay(id, note(6000), note(6000)) }},
		"cannot be encoded": {want: orm.ErrValue, action: func(w *world, id int64) func() error {
			return w.pay(id, doomed(-1), then(doomed(1), func(_ context.Context, a *Account) error {
				a.doc.Data.Loop = new(Loop)
				a.doc.Data.Loop.Next = a.doc.Data.Loop
				return nil
			}))
		}},
		"not a step": {want: troupe.ErrUnknownMethod, action: func(w *world, id int64) func() error {
			unknown := &troupe.Method[struct{}, struct{}]{Name: "Newer", Step: true}
			step := troupe.StepOf(troupe.HandleOf(w.Node(client), troupe.ID("a-guild", guildID)), unknown, struct{}{})
			return func() error { return w.within(id, w.step(id, doomed(-1)), step) }
		}},
	} {
		for place, bad := range map[string]int64{"leader": 1, "follower": 10} {
			t.Run(name+"/"+place, func(t *testing.T) {
				simulate(t, small, func(t *testing.T, w *world) {
					actions := w.donations(16)
					actions[bad] = c.action(w, bad)
					actions[0], actions[1] = actions[1], actions[0]
					log := w.logBatches(func(accounts []string) error {
						return map[bool]error{true: c.database}[slices.Contains(accounts, fmt.Sprint("account/", bad))]
					})
					wait, began := w.atGuild(actions...), time.Now()
					results := wait()
					results[0], results[1] = results[1], results[0]
					require.Less(t, time.Since(began), 2*guildBusy)
					require.LessOrEqual(t, len(log.get()), 9, "the batch is halved four times: %v", log.get())
					require.ErrorContains(t, results[bad], c.want.Error()) // errors of orm cross nodes as text
					w.onCommit(nil)
					w.requireDonations(results, int(bad))
				})
			})
		}
	}
}

func TestBatchWaitsForALockOnTheActorsRow(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		actions := w.donations(16)
		released := time.Now().Add(3 * guildBusy)
		w.logBatches(func([]string) error { return map[bool]error{true: orm.ErrLocked}[time.Now().Before(released)] })
		w.requireDonations(w.atGuild(actions...)())
	})
}

// The batch has the transaction that an account has given up, and its next one.
func TestBatchWithOneAccountTwice(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		results := w.atGuild(slices.Insert(w.donations(3), 1, w.cancelled(1))...)()
		requireNotCommitted(t, results[1], context.Canceled)
		w.requireDonations(slices.Delete(results, 1, 2))
	})
}

func TestPanicInABatch(t *testing.T) {
	for name, failed := range map[string][]int{"the batch commits": {2}, "the batch fails": {0, 2}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				var broken atomic.Pointer[Account]
				sound := func(_ context.Context, a *Account) error {
					if a == broken.Load() {
						t.Error("a step has run on the instance that has panicked")
					}
					return nil
				}
				actions := w.donations(5)
				for id := range int64(5) {
					actions[id] = w.pay(id, add(-1), then(sound, add(1)))
				}
				actions[2] = w.pay(2, doomed(-1), then(doomed(1), func(_ context.Context, a *Account) error {
					broken.Store(a)
					panic("as planned")
				}))
				var commits atomic.Int64
				w.logBatches(func([]string) error { return map[bool]error{true: errNetwork}[commits.Add(1) < int64(len(failed))] })
				results := w.atGuild(actions...)()
				require.ErrorIs(t, results[2], troupe.ErrPanic)
				require.EqualValues(t, 1, w.Node(0).Count("a-guild", troupe.CountRestarts))
				w.requireDonations(results, failed...)
			})
		})
	}
}

func TestBatchWithoutAReply(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	t.Run("the database has committed", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			actions, held := w.donations(6), w.holdCommit()
			wait := w.atGuild(actions...)
			commit := <-held
			w.arrive(commit, orm.Saved)
			commit.reply <- errNetwork
			w.requireDonations(wait())
		})
	})
	t.Run("the commit arrives after the batch was repeated", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			actions, held := w.donations(6), w.holdCommit()
			wait := w.atGuild(actions...)
			commit := <-held
			commit.reply <- errNetwork
			results := wait()
			w.arrive(commit, orm.Fenced)
			w.requireDonations(results)
		})
	})
	// Each account resolves on its own. Accounts 0 and 3 would die with the guild's node.
	for name, outcome := range map[string]orm.Outcome{"after": orm.Saved, "before": orm.Fenced} {
		for event, lose := range map[string]func(w *world){
			"dies":               func(w *world) { w.kill(0) },
			"loses the database": func(w *world) { w.setDown(true, 0) },
		} {
			t.Run("the guild's node "+event+" "+name+" the commit", func(t *testing.T) {
				simulate(t, options{}, func(t *testing.T, w *world) {
					actions, held := w.donations(6), w.holdCommit()
					wait := w.atGuild(actions[1], actions[2], w.pay(4, doomed(-1), then(doomed(1), refuse)), actions[5])
					commit, paid := <-held, int64(0)
					if outcome == orm.Saved {
						w.arrive(commit, orm.Saved)
						paid = 1
					}
					lose(w)
					commit.reply <- errNetwork
					for i, err := range wait() {
						if outcome == orm.Saved && i != 2 {
							require.NoError(t, err)
						} else {
							require.ErrorIs(t, err, troupe.ErrNotCommitted)
						}
					}
					if outcome == orm.Fenced {
						w.arrive(commit, orm.Fenced)
					}
					w.recovery = troupe.DefaultUnsavedLimit + 8*time.Second
					w.requireGold(0, -paid, -paid, 0, 0, -paid)
					w.requireGuild(3 * paid)
				})
			})
		}
	}
}

// The guild is fenced, so it cannot tell the outcome. The accounts must not take that for a rollback (X2).
func TestBatchOfAFencedActor(t *testing.T) {
	for name, failed := range map[string][]int{"before the commit": {0, 1, 2, 3}, "after the commit": nil} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				actions, held := w.donations(4), w.holdCommit()
				var fence orm.Fence
				require.NoError(t, w.runInGuild(func(_ context.Context, a *Account) error { fence = a.Fence(); return nil }))
				wait := w.atGuild(actions...)
				commit := <-held
				if failed == nil {
					w.arrive(commit, orm.Saved)
				}
				_, err := w.options.store.LoadFence(t.Context(), types()[0].Table(), guildKey, orm.FirstToken(fence, 1000))
				require.NoError(t, err)
				w.arrive(commit, orm.Fenced)
				commit.reply <- errNetwork
				w.requireDonations(wait(), failed...)
				require.EqualValues(t, 1, w.Node(0).Transactions().Abandoned)
			})
		})
	}
}

// tenRows limits a batch to four donations: each account and the guild have two documents.
var tenRows = options{db: func(_ int, cfg *orm.Config) orm.Store { cfg.MaxBatchDocs = 10; return nil }}

func TestMessagesWaitForOneBatchAtMost(t *testing.T) {
	simulate(t, tenRows, func(t *testing.T, w *world) {
		log := w.logBatches(nil)
		var order []int
		var longest time.Duration
		send := func(n int) error {
			sent := time.Now()
			return w.guild().SendRun(w.shared.Add(func(context.Context, *Account) error {
				if order = append(order, n); n >= 40 {
					longest = max(longest, time.Since(sent))
				} else if commits := len(log.get()); commits > 0 {
					t.Errorf("message %d has waited for %d batches", n, commits)
				}
				return nil
			}))
		}
		var actions []func() error
		for i, donation := range w.donations(40) {
			actions = append(actions, func() error { return errors.Join(send(i), donation()) })
		}
		wait := w.atGuild(actions...)
		time.Sleep(guildBusy)
		for n := 40; n < 80; n++ { // while ten batches commit
			time.Sleep(commitTime / 4)
			require.NoError(t, send(n))
		}
		w.requireDonations(wait())
		require.Equal(t, slices.Repeat([]int{4}, 10), log.get())
		require.Len(t, order, 80)
		require.IsIncreasing(t, order)
		require.Positive(t, longest)
		require.LessOrEqual(t, longest, commitTime)
	})
}

func TestMessagesDoNotStarveABatch(t *testing.T) {
	simulate(t, tenRows, func(t *testing.T, w *world) {
		var stop atomic.Bool
		var endless int64
		endless = w.shared.Add(func(_ context.Context, a *Account) error {
			if time.Sleep(time.Millisecond); stop.Load() {
				return nil
			}
			return AccountAt(a, a.Ref()).SendRun(endless)
		})
		flood := func() error { return w.guild().SendRun(endless) }
		results := w.atGuild(append(w.donations(9), flood, flood)...)()
		stop.Store(true)
		w.requireDonations(results[:9])
	})
}

func TestP1InABatch(t *testing.T) {
	t.Run("a step does not overtake a message", func(t *testing.T) {
		simulate(t, options{}, func(t *testing.T, w *world) {
			grantAndTake := func() error {
				return errors.Join(w.guild().SendRun(w.shared.Add(add(5))), w.atomically(w.step(1, add(5)), w.guildStep(withdraw(5))))
			}
			require.NoError(t, errors.Join(w.atGuild(w.donations(1)[0], grantAndTake)()...))
			w.requireGold(-1, 5)
			w.requireGuild(1)
		})
	})
	// The caller gives up. Its transaction has no other participant that could exclude the commit.
	for caller, want := range map[int]int64{client: 6, 0: 1} {
		t.Run(fmt.Sprint("a transaction does not commit after the next message of node ", caller), func(t *testing.T) {
			simulate(t, options{}, func(t *testing.T, w *world) {
				var seen int64
				giveUpAndRead := func() error {
					ctx, cancel := context.WithCancel(t.Context())
					time.AfterFunc(time.Millisecond, cancel)
					requireUnknown(t, troupe.Atomically(ctx, w.Node(caller), w.guildStep(add(5))))
					return AccountAt(w.Node(caller), troupe.ID("a-guild", guildID)).Run(t.Context(), w.shared.Add(func(_ context.Context, a *Account) error {
						seen = a.doc.Data.Gold
						return nil
					}))
				}
				require.NoError(t, errors.Join(w.atGuild(w.donations(1)[0], giveUpAndRead)()...))
				require.Equal(t, want >= 5, seen >= 5)
				w.requireGuild(want)
			})
		})
	}
}

// The guild's payout passes donations that wait for their batch, and needs their accounts (X4).
func TestPayoutOvertakesABatch(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		payout := func() error { return w.inGuild(0, w.guildStep(add(0)), w.step(0, add(0)), w.step(1, add(0))) }
		results := w.atGuild(append(w.donations(6), payout)...)()
		require.NoError(t, results[6])
		require.ErrorIs(t, results[0], troupe.ErrConflict)
		require.ErrorIs(t, results[1], troupe.ErrConflict)
		w.requireDonations(results[:6], 0, 1)
	})
}

// One batch is being committed, and two more are waiting.
func TestWaitingTransactionsFollowTheActor(t *testing.T) {
	ref := troupe.ID("a-guild", guildID)
	for name, operation := range map[string]func(w *world) error{
		"hand-off":    func(w *world) error { return w.Node(0).Inspect().Move(context.Background(), ref, "n1") },
		"passivation": func(w *world) error { return w.Node(0).Inspect().Passivate(context.Background(), ref) },
		"stop":        func(w *world) error { return w.Node(0).Stop(context.Background()) },
		"restart": func(w *world) error {
			return w.guild().SendRun(w.shared.Add(func(context.Context, *Account) error { panic("as planned") }))
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, tenRows, func(t *testing.T, w *world) {
				var actions []func() error
				gold := make([]int64, 18)
				for id, donation := range w.donations(18) {
					if id%3 != 0 { // node 0 may stop
						actions, gold[id] = append(actions, donation), -1
					}
				}
				held, node := w.holdCommit(), w.Node(0)
				wait := w.atGuild(actions...)
				commit := <-held
				done := background(func() error { return operation(w) })
				time.Sleep(time.Second)
				require.Zero(t, node.Count("a-guild", troupe.CountDeactivations))
				w.arrive(commit, orm.Saved)
				commit.reply <- nil
				require.NoError(t, errors.Join(append(wait(), done())...))
				w.requireGold(gold...)
				require.EqualValues(t, 1, node.Count("a-guild", troupe.CountDeactivations))
				w.requireGuild(12)
			})
		})
	}
}

func TestLimitsOfABatch(t *testing.T) {
	letters := func(_ context.Context, a *Account) (err error) {
		for range orm.MaxLetters / 4 {
			err = errors.Join(err, troupe.PublishDurable(a, "paid", 1))
		}
		return err
	}
	for name, c := range map[string]struct {
		options
		guild Script
	}{
		"slow steps":       {guild: sleep(6 * time.Millisecond)},
		"durable messages": {guild: letters},
		"bytes":            {guild: add(0), options: options{db: func(_ int, cfg *orm.Config) orm.Store { cfg.MaxBatchBytes = 1100; return nil }}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, c.options, func(t *testing.T, w *world) {
				log, actions := w.logBatches(nil), w.donations(3)
				for id := range int64(3) {
					actions[id] = w.pay(id, add(-1), then(add(1), c.guild))
				}
				w.requireDonations(w.atGuild(actions...)())
				require.Equal(t, []int{2, 1}, log.get())
			})
		})
	}
}

// Twice as many transactions arrive as the guild can commit, so the oldest are always about to expire.
func TestOverloadFailsNoBatch(t *testing.T) {
	simulate(t, tenRows, func(t *testing.T, w *world) {
		const accounts = 240
		w.donations(accounts)
		require.NoError(t, w.runInGuild(add(0)))
		log := w.logBatches(nil)
		var all sync.WaitGroup
		var committed atomic.Int64
		for id := range int64(accounts) {
			time.Sleep(commitTime / 4)
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), 80*time.Millisecond)
				defer cancel()
				if err := troupe.Atomically(ctx, w.Node(client), w.step(id, add(-1)), w.guildStep(then(add(1), sleep(commitTime/4)))); err == nil {
					committed.Add(1)
				} else if !errors.Is(err, troupe.ErrNotCommitted) || !errors.Is(err, troupe.ErrTimeout) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		synctest.Wait()
		sent := 0
		for _, size := range log.get() {
			sent += size
		}
		require.EqualValues(t, sent, committed.Load(), "a commit has failed")
		require.InDelta(t, accounts*0.6, sent, accounts*0.1)
		w.requireGuild(committed.Load())
	})
}

func TestFullBacklogRefusesOnlyNewTransactions(t *testing.T) {
	simulate(t, options{guild: []troupe.Option{troupe.MailboxLimit(8)}}, func(t *testing.T, w *world) {
		const accounts = 100
		w.donations(accounts)
		require.NoError(t, w.runInGuild(add(0)))
		var all sync.WaitGroup
		var committed atomic.Int64
		for id := range int64(accounts) {
			time.Sleep(commitTime / 4)
			all.Go(func() {
				if err := w.atomically(w.step(id, add(-1)), w.guildStep(then(add(1), sleep(commitTime)))); err == nil {
					committed.Add(1)
				} else if !errors.Is(err, troupe.ErrNotCommitted) || !errors.Is(err, troupe.ErrMailboxFull) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		require.Greater(t, committed.Load(), int64(8))
		require.Less(t, committed.Load(), int64(accounts))
		w.requireGuild(committed.Load())
	})
}

func TestTapShowsABatch(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		log, actions := w.logBatches(nil), w.donations(4)
		require.NoError(t, w.runInGuild(add(0)))
		tap := func() (senders []string) {
			messages, err := w.Node(0).Inspect().Messages(t.Context(), troupe.ID("a-guild", guildID), 0)
			require.NoError(t, err)
			for _, m := range messages {
				if m.Method == "transaction" {
					senders = append(senders, m.From)
				}
			}
			return senders
		}
		tap()
		results := w.atGuild(actions...)()
		require.ElementsMatch(t, []string{"account/0", "account/1", "account/2", "account/3"}, tap())
		require.Equal(t, []int{4}, log.get())
		w.requireDonations(results)
	})
}

// busyGuild has the accounts repeat a transaction with the given step of the guild, until stop is called.
func (w *world) busyGuild(accounts int64, guild Script) (stop func() (committed int64)) {
	w.donations(accounts)
	require.NoError(w.t, w.runInGuild(add(0)))
	var all sync.WaitGroup
	var stopped atomic.Bool
	var committed atomic.Int64
	for id := range accounts {
		all.Go(func() {
			for !stopped.Load() {
				if err := w.pay(id, add(-1), guild)(); err == nil {
					committed.Add(1)
				} else {
					assert.ErrorIs(w.t, err, errRefused)
				}
			}
		})
	}
	time.Sleep(guildBusy)
	return func() int64 {
		stopped.Store(true)
		all.Wait()
		return committed.Load()
	}
}

// The guild handles the messages that wait when the move begins, not one batch for each of them.
func TestMoveOfABusyGuild(t *testing.T) {
	simulate(t, tenRows, func(t *testing.T, w *world) {
		const accounts, perBatch = 80, 4
		w.logBatches(nil)
		node := w.Node(0)
		stop := w.busyGuild(accounts, add(1))
		before := node.Transactions().Batched
		err := node.Inspect().Move(t.Context(), troupe.ID("a-guild", guildID), "n1")
		handled := node.Transactions().Batched - before
		committed := stop()
		require.NoError(t, err)
		require.LessOrEqual(t, handled, int64(accounts+2*perBatch))
		w.requireGuild(committed)
	})
}

// A market that is sold out refuses every transaction, so no commit ends a batch.
func TestMessagesDoNotWaitForAllRefusals(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		stop := w.busyGuild(80, then(sleep(time.Millisecond), refuse))
		var longest time.Duration
		for range 10 {
			sent := time.Now()
			assert.NoError(t, w.runInGuild(add(0)))
			longest = max(longest, time.Since(sent))
		}
		require.Zero(t, stop())
		require.LessOrEqual(t, longest, 15*time.Millisecond)
	})
}
