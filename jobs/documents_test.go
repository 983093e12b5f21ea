// SPDX-License-Identifier: MIT

// Actors with several documents.

package jobs_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
)

// visitHero visits a hero as a job does that has read its page earlier.
func (w *world) visitHero(id int64) txn.Outcome {
	visitor, _ := troupe.Service[txn.Visitor[troupe.Ref, troupe.Step]](w.node())
	call, err := visitor.DescribeStep(payStep(w.node(), 0, 5))
	require.NoError(w.t, err)
	visited, err := visitor.Visit(w.t.Context(), heroRef(id), txn.Visit{Method: call.Method, Args: call.Args, Job: 1})
	require.NoError(w.t, err)
	return visited.Outcome
}

func TestTrialSavesTheWholeActivation(t *testing.T) {
	simulate(t, withHeroes(heroHooks{activate: moveGold}), func(t *testing.T, w *world) {
		w.putHeroes(wallets, `{"Realm":7,"Gold":5000}`, 1, 2, 3, 4)
		w.putTombstones(time.Hour, 3, 4)
		require.Len(t, w.tryHeroes(jobs.Over[wallet](orm.Where("Realm", orm.Eq, 7))).Samples, 4)
		time.Sleep(2 * time.Second)
		require.Equal(t, purses{1: 5000, 2: 5000, 3: 5000, 4: 5000}, w.gold())
		require.NotContains(t, fmt.Sprint(w.store.Documents("wallet")), "5000")
	})
}

func TestJobFindsActorsByAnyDocument(t *testing.T) { // J2
	simulate(t, withHeroes(heroHooks{}), func(t *testing.T, w *world) {
		w.putHeroes(wallets, `{"Gold":100}`, 1, 2, 3, 4, 5, 10)
		w.putHeroes(mailboxes, `{}`, 2, 6, 7, 11)
		w.putHeroes(chests, `{"Gold":1000}`, 2, 8, 9)
		w.putTombstones(time.Hour, 3, 4, 12)
		listed := jobs.Only(heroRef(1), heroRef(3), heroRef(8), heroRef(12), heroRef(13))
		require.Equal(t, []string{"hero/12", "hero/13"}, w.tryHeroes(listed).MissingActors)
		require.EqualValues(t, 11, w.tryHeroes(jobs.All()).Count)
		require.Len(t, w.store.Documents("mailbox"), 7, "a trial stores no receipt")

		w.payHeroes("all", 1, jobs.All())
		require.Equal(t, [4]int64{11, 11, 0, 0}, counts(w.await("all", jobs.Done)))
		w.payHeroes("rich", 2, jobs.Over[chest](orm.Where("Gold", orm.Gt, 0)))
		w.payHeroes("listed", 4, listed)
		require.Equal(t, [4]int64{5, 3, 0, 2}, counts(w.await("listed", jobs.Incomplete)))
		require.Equal(t, purses{1: 105, 2: 1103, 3: 105, 4: 101, 5: 101, 6: 101, 7: 101, 8: 1107, 9: 1103, 10: 101, 11: 101}, w.gold())
	})
}

func TestReceiptOutlivesATombstone(t *testing.T) { // J1
	simulate(t, withHeroes(heroHooks{}), func(t *testing.T, w *world) {
		w.putHeroes(wallets, `{}`, 1)
		w.putTombstones(time.Second, 1)
		require.Equal(t, txn.Committed, w.visitHero(1))
		time.Sleep(10 * time.Second)
		require.Equal(t, txn.Repeated, w.visitHero(1))
	})
}

func TestVisitLeavesADeletedActorDeleted(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	var panicked atomic.Bool
	for name, hooks := range map[string]heroHooks{
		"defaults":     {},
		"deactivation": {deactivate: func(ctx context.Context, h *hero) error { return addGold(ctx, h, 1) }},
		"save": {activate: func(ctx context.Context, h *hero) error {
			h.mailbox.MarkDirty()
			return errors.Join(addGold(ctx, h, 1), h.wallet.Save(ctx))
		}},
		"messages": {activate: func(_ context.Context, h *hero) error {
			return errors.Join(h.send(9, 0, 1), h.send(h.ID(), time.Hour, 1))
		}},
		"timer": {activate: func(_ context.Context, h *hero) error {
			h.After(time.Second, func(context.Context) { h.wallet.Data.Gold++ })
			return nil
		}},
		"own key": {activate: func(ctx context.Context, h *hero) error {
			h.house.chest = new(orm.Doc[chest])
			err := h.house.chest.LoadKey(ctx, h, fmt.Sprint("chest:", h.ID()))
			h.house.chest.Data.Gold++
			return err
		}},
		"panic": {activate: func(ctx context.Context, h *hero) error {
			err := errors.Join(addGold(ctx, h, 1), h.wallet.Save(ctx))
			if h.ID() == 1 && panicked.CompareAndSwap(false, true) {
				panic("once")
			}
			return err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, withHeroes(hooks), func(t *testing.T, w *world) {
				w.putTombstones(time.Second, 1, 2, 3, 4)
				for id := int64(3); id <= 6; id++ {
					require.Equal(t, txn.Missing, w.visitHero(id))
				}
				w.deliver(7)
				time.Sleep(20 * time.Second)
				requireNoHero(t, w)
			})
		})
	}
}

func TestMessageAfterAVisitMeetsANewActor(t *testing.T) {
	slow := func(context.Context, *hero) error {
		time.Sleep(100 * time.Millisecond)
		return nil
	}
	simulate(t, withHeroes(heroHooks{activate: slow}), func(t *testing.T, w *world) {
		w.putTombstones(time.Hour, 1, 2, 3, 4)
		for id := int64(1); id <= 2; id++ {
			outcome := make(chan txn.Outcome, 1)
			go func() { outcome <- w.visitHero(id) }()
			time.Sleep(50 * time.Millisecond)
			w.call(id, heroEarn, 1) // waits in the mailbox
			require.Equal(t, txn.Missing, <-outcome)
		}
		time.Sleep(time.Second)
		require.EqualValues(t, 2, w.node().Active("hero"))
		for id := int64(3); id <= 4; id++ {
			w.deliver(id, troupe.Arrival{Partitions: 1, Method: "Gift"})
		}
		require.Equal(t, purses{1: 101, 2: 101, 3: 100, 4: 100}, w.gold())
	})
}

func TestCleanupOfOneDeletedDocument(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	fill := func(_ context.Context, h *hero) error {
		h.mailbox.Data.Gold++
		return nil
	}
	for name, c := range map[string]struct {
		activate  heroHook
		gold      int64
		mailboxes int
	}{
		"defaults are dropped": {fill, 50, 0},
		"a move is saved":      {moveGold, 50, 2},
		"Save is honored":      {func(ctx context.Context, h *hero) error { return errors.Join(fill(ctx, h), h.wallet.Save(ctx)) }, 51, 2},
		"a reminder fires":     {func(_ context.Context, h *hero) error { return h.send(h.ID(), time.Second, 7) }, 57, 2},
		"a transaction is saved": {func(ctx context.Context, h *hero) error {
			return errors.Join(fill(ctx, h), troupe.Atomically(ctx, h, payStep(h, h.ID(), 0)))
		}, 51, 2},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, withHeroes(heroHooks{activate: c.activate}), func(t *testing.T, w *world) {
				w.putHeroes(wallets, `{"Gold":50}`, 1, 2)
				w.putTombstones(time.Second, 1, 2)
				time.Sleep(15 * time.Second)
				require.Equal(t, purses{1: c.gold, 2: c.gold}, w.gold())
				require.Len(t, w.store.Documents("mailbox"), c.mailboxes)
			})
		})
	}
}

func TestReminderOfAnActorThatIsCreatedAgain(t *testing.T) {
	simulate(t, withHeroes(heroHooks{}), func(t *testing.T, w *world) {
		w.putTombstones(time.Hour, 1)
		w.call(1, heroRemind, 3)
		time.Sleep(5 * time.Second)
		require.Equal(t, purses{1: 103}, w.gold())
	})
}

// A subscriber is activated again after a move or a panic.
func TestMoveLeavesADeletedActorDeleted(t *testing.T) {
	subscribe := func(_ context.Context, h *hero) (err error) {
		if h.ID() <= 2 {
			_, err = troupe.ActorTopic[amount]("news").Subscribe(h, troupe.ID("player", 1), func(context.Context, amount) {})
		}
		return err
	}
	simulate(t, withHeroes(heroHooks{activate: subscribe}), func(t *testing.T, w *world) {
		w.call(1, heroRemind, 1) // leaves a tombstone
		time.Sleep(3 * time.Second)
		w.call(1, heroErase, 0)
		require.NoError(t, w.Node(0).Inspect().Panic(t.Context(), heroRef(1)))
		for id := int64(2); id <= 3; id++ {
			w.call(id, heroEarn, 1)
			time.Sleep(100 * time.Millisecond)
			require.NoError(t, troupe.Post(troupe.HandleOf(w.Node(1), heroRef(id)), heroErase, amount{}))
			time.Sleep(100 * time.Millisecond)
			require.NoError(t, w.Node(0).Inspect().Move(t.Context(), heroRef(id), w.Name(2)))
		}
		time.Sleep(15 * time.Second)
		require.Empty(t, w.gold())
	})
}

// An earlier version passes the actors without a mailbox, and does not store job.Covered.
func TestResumedJobOfAnEarlierVersion(t *testing.T) {
	o := withHeroes(heroHooks{})
	o.disk = true
	simulate(t, o, func(t *testing.T, w *world) {
		covered := regexp.MustCompile(`,"Covered":{.*?}`)
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			var earlier []orm.Group
			for _, g := range groups {
				g = slices.Clone(g)
				for i := range g {
					g[i].Data = covered.ReplaceAll(g[i].Data, nil)
				}
				earlier = append(earlier, g)
			}
			return w.store.Memory.Save(ctx, earlier)
		})
		w.putHeroes(mailboxes, `{}`, 2, 3, 4, 5, 6, 7, 8, 9)
		w.payHeroes("pay", 1, jobs.All())
		w.until("pay", func(s jobs.Status) bool { return s.Done > 0 })
		require.NoError(t, jobs.Pause(t.Context(), w.node(), "pay"))
		w.putHeroes(wallets, `{"Gold":100}`, 1)
		w.RestartAll()
		w.store.save.Store(nil)

		require.NoError(t, jobs.Resume(t.Context(), w.node(), "pay"))
		require.Equal(t, [4]int64{9, 9, 0, 0}, counts(w.await("pay", jobs.Done)))
		for id, gold := range w.gold() {
			require.EqualValues(t, 101, gold, id)
		}
	})
}

// 4c534c84 has stored some running jobs as paused, so that older versions would not run them.
func TestJobThatWasPausedForEarlierVersionsContinues(t *testing.T) {
	o := withHeroes(heroHooks{})
	o.disk = true
	simulate(t, o, func(t *testing.T, w *world) {
		const paused = `"Paused":"this version may miss actors; the job continues after the upgrade"`
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			var earlier []orm.Group
			for _, g := range groups {
				g = slices.Clone(g)
				for i := range g {
					if g[i].Data != nil {
						g[i].Data = []byte(strings.ReplaceAll(string(g[i].Data), `"Paused":""`, paused))
					}
				}
				earlier = append(earlier, g)
			}
			return w.store.Memory.Save(ctx, earlier)
		})
		w.putHeroes(wallets, `{}`, 1, 2, 3, 4, 5, 6, 7, 8, 9)
		w.payHeroes("all", 1, jobs.All())
		w.until("all", func(s jobs.Status) bool { return s.Done > 0 })
		require.Contains(t, w.store.Documents("troupe_job")["job:all"], paused)
		w.RestartAll()
		require.Equal(t, [4]int64{9, 9, 0, 0}, counts(w.await("all", jobs.Done)))
	})
}

// After a crash, the fence follows the load. The removal of a tombstone must wait for it.
func TestCleanupWaitsForTheFence(t *testing.T) {
	o := withHeroes(heroHooks{})
	o.lateFences = true
	simulate(t, o, func(t *testing.T, w *world) {
		w.putTombstones(-time.Second, 2)
		w.deliver(2)
		require.Empty(t, w.store.Documents("mailbox"))
	})
}
