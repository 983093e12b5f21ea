// SPDX-License-Identifier: MIT

// One test or more for each of J1 to J6. internal/tests/txtest has those of a single visit.

package jobs_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
)

func TestCrashRepeatsRoundButNoStep(t *testing.T) { // J1, J2
	simulate(t, options{players: 300, jobs: jobs.Config{Rate: 100}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.until("pay", func(s jobs.Status) bool { return s.Done > 0 })
		time.Sleep(500 * time.Millisecond)
		w.Crash(w.host())
		require.Greater(t, int64(w.paid()[5]), s.Done+20, "the job has not saved its progress")
		require.Equal(t, [4]int64{300, 300, 0, 0}, counts(w.await("pay", jobs.Done)))
		require.Equal(t, map[int64]int{5: 300}, w.paid())
	})
}

func TestLostCommitsAndReplies(t *testing.T) { // J1
	simulate(t, options{players: 200}, func(t *testing.T, w *world) {
		var n atomic.Int64
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			fault := n.Add(1) % 7
			if fault == 0 {
				return nil, errNetwork
			}
			outcomes, err := w.store.Memory.Save(ctx, groups)
			if fault == 3 {
				return nil, errNetwork
			}
			return outcomes, err
		})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		require.Equal(t, [4]int64{200, 200, 0, 0}, counts(w.await("pay", jobs.Done)))
		require.Equal(t, map[int64]int{5: 200}, w.paid())
	})
}

func TestEveryMatchIsAccountedFor(t *testing.T) { // J2
	simulate(t, options{players: 100, jobs: jobs.Config{Rate: 10}}, func(t *testing.T, w *world) {
		w.put(map[string]string{
			"player/-5": `{"Realm":1}`, "player/@ann": `{"Realm":1}`, "player/200": `{"Realm":1,"Banned":true}`,
			"player/300": `{"Outbox":{"Deleted":true,"Due":1}}`, "player/301/extra": `{"Realm":1}`, "npc/1": `{"Realm":1}`, "playerx/1": `{"Realm":1}`,
		})
		w.failFor(7)
		require.NoError(t, w.pay("odd", 5, realm(1)))
		require.Equal(t, int64(53), w.until("odd", func(s jobs.Status) bool { return s.Total > 0 }).Total)
		s := w.await("odd", jobs.Incomplete)
		require.Equal(t, [4]int64{53, 51, 1, 1}, counts(s))
		require.Equal(t, []jobs.Failure{{Actor: "player/7", Error: "bag is full"}}, s.Failures)
		require.Equal(t, 51, w.paid()[5])

		require.NoError(t, w.pay("even", 100, realm(0)))
		require.Equal(t, [4]int64{50, 50, 0, 0}, counts(w.await("even", jobs.Done)), "the deleted player is left out")

		w.failFor()
		require.NoError(t, jobs.Retry(t.Context(), w.node(), "odd"))
		require.Equal(t, [4]int64{53, 52, 1, 0}, counts(w.await("odd", jobs.Done)), "a later job has not closed the open one")
		require.Equal(t, map[int64]int{0: 4, 5: 52, 100: 50}, w.paid())
	})
}

func TestStepChangesTheFilteredField(t *testing.T) { // J2
	simulate(t, options{players: 400, jobs: jobs.Config{Rate: 50}}, func(t *testing.T, w *world) {
		require.NoError(t, jobs.Start(t.Context(), w.node(), "merge", w.player(0).StepMove(0), realm(1)))
		time.Sleep(1500 * time.Millisecond)
		w.Crash(w.host())
		require.Equal(t, [4]int64{200, 200, 0, 0}, counts(w.await("merge", jobs.Done)))
		trial, err := jobs.Try(t.Context(), w.node(), w.player(0).StepMove(0), realm(0))
		require.NoError(t, err)
		require.Equal(t, int64(400), trial.Count)
	})
}

func TestFailedStepChangesAndDelaysNothing(t *testing.T) { // J3
	simulate(t, options{players: 3}, func(t *testing.T, w *world) {
		_, err := w.player(2).Play(t.Context())
		require.NoError(t, err)
		var runs atomic.Int64
		w.onStep(func(_ context.Context, p *jobtest.Player) error {
			if p.ID() != 2 {
				return nil
			}
			runs.Add(1)
			require.NoError(t, troupe.PublishDurable(p, "paid", 5))
			return errStep
		})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		w.await("pay", jobs.Incomplete)
		began := time.Now()
		paid, err := w.player(2).Play(t.Context())
		require.NoError(t, err)
		require.Zero(t, paid)
		require.Less(t, time.Since(began), 10*time.Millisecond)
		time.Sleep(5 * time.Second)
		require.Equal(t, map[int64]int{0: 1, 5: 2}, w.paid())
		require.Empty(t, w.Queue().Events())
		require.Equal(t, int64(1), runs.Load())
		require.Equal(t, []string{"Job pay has failures."}, w.findings())
	})
}

func TestSameNameStartsOnce(t *testing.T) { // J4
	testlevel.Landing(t, "a simulation")
	simulate(t, options{players: 10, disk: true}, func(t *testing.T, w *world) {
		var clicks sync.WaitGroup
		for i := range 6 {
			clicks.Go(func() {
				n := w.Node(i % 3)
				require.NoError(t, jobs.Start(t.Context(), n, "outage-1", jobtest.PlayerOf(n, int64(i)).StepCompensate(5), realm(1)))
			})
		}
		clicks.Wait()
		w.await("outage-1", jobs.Done)
		for i := range 51 { // more than List keeps
			require.NoError(t, w.pay(fmt.Sprint("other-", i), 0, only(1)))
			w.await(fmt.Sprint("other-", i), jobs.Done)
		}
		w.RestartAll()
		w.await("outage-1", jobs.Done)
		for _, name := range []string{"outage-1", " Outage-1\n", "ｏｕｔａｇｅ－１"} {
			require.NoError(t, w.pay(name, 5, realm(1)))
		}
		for _, err := range []error{
			w.pay("outage-1", 6, realm(1)), w.pay("outage-1", 5, realm(0)), w.pay("outage-1", 5, jobs.All()), w.pay("other-1", 0, only(2)),
			jobs.Start(t.Context(), w.node(), "outage-1", w.player(0).StepAdd(5), realm(1)),
		} {
			require.ErrorIs(t, err, jobs.ErrExists)
		}
		time.Sleep(2 * time.Second)
		require.Equal(t, map[int64]int{0: 5, 5: 5}, w.paid())
		all, err := jobs.List(t.Context(), w.node())
		require.NoError(t, err)
		require.Len(t, all, 50)
		require.Equal(t, "other-50", all[0].Name)
		require.Empty(t, w.store.Documents("troupe_job_list"), "lists end with their jobs")
	})
}

func TestUnsavedJobDoesNotRun(t *testing.T) { // J4
	simulate(t, options{players: 10}, func(t *testing.T, w *world) {
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			if writesTo("troupe_job", groups) {
				return nil, orm.ErrRefused
			}
			return w.store.Memory.Save(ctx, groups)
		})
		require.ErrorContains(t, w.pay("pay", 5, jobs.All()), "repeat it")
		require.Equal(t, jobs.CauseDatabase, w.await("pay", jobs.Waiting).Cause)
		time.Sleep(3 * time.Second)
		require.Equal(t, map[int64]int{0: 10}, w.paid())
		w.Crash(w.host())
		w.store.save.Store(nil)
		time.Sleep(10 * time.Second)
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		w.await("pay", jobs.Done)
		require.Equal(t, map[int64]int{5: 10}, w.paid())
	})
}

func TestTrialChangesNothing(t *testing.T) { // J5
	simulate(t, options{players: 60}, func(t *testing.T, w *world) {
		w.put(map[string]string{"player/0": `{"Realm":1,"Banned":true}`})
		before := w.store.Documents("player")
		w.failFor(11)
		trial, err := jobs.Try(t.Context(), w.node(), w.player(0).StepCompensate(5), realm(1))
		require.NoError(t, err)
		require.Equal(t, []int{31, 1, 20}, []int{int(trial.Count), trial.Skipped, len(trial.Samples)})
		require.Equal(t, []jobs.Sample{
			{Actor: "player/1", Changes: []jobs.Change{{Path: "player.Gold", Before: "0", After: "5"}, {Path: "player.Paid", Before: "0", After: "5"}}},
			{Actor: "player/11", Error: "bag is full"},
		}, trial.Samples[:2])

		trial, err = jobs.Try(t.Context(), w.node(), w.player(0).StepReset("hunter2"), only(1, 999))
		require.NoError(t, err)
		require.Equal(t, jobs.Trial{Count: 1, Missing: 1, MissingActors: []string{"player/999"}, Samples: []jobs.Sample{{Actor: "player/1"}}}, trial)

		time.Sleep(3 * time.Second)
		require.Equal(t, before, w.store.Documents("player"))
		all, err := jobs.List(t.Context(), w.node())
		require.NoError(t, err)
		require.Empty(t, all)
	})
}

func TestVisitedActorsLeaveMemory(t *testing.T) { // J6
	simulate(t, options{players: 100}, func(t *testing.T, w *world) {
		_, err := w.player(1).Play(t.Context())
		require.NoError(t, err)
		var login sync.WaitGroup
		w.onStep(func(_ context.Context, p *jobtest.Player) error {
			if p.ID() == 2 {
				login.Go(func() {
					_, err := w.player(2).Play(t.Context())
					require.NoError(t, err)
				})
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		w.await("pay", jobs.Done)
		login.Wait()
		time.Sleep(2 * time.Second)
		var active []int64
		for id := range int64(101) {
			if _, ok := w.node().Inspect().Where(troupe.ID("player", id)); ok {
				active = append(active, id)
			}
		}
		require.True(t, slices.Equal([]int64{1, 2}, active), "%v", active)
	})
}
