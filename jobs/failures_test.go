// SPDX-License-Identifier: MIT

// One test for each row of "Failures" in docs/reference/jobs.md, and the limits.

package jobs_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

func TestBusyActorIsRepeatedAndThenListed(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	simulate(t, options{players: 30, jobs: jobs.Config{Rate: 10}}, func(t *testing.T, w *world) {
		w.put(map[string]string{"player/0": `{"Gold":"damaged"}`})
		release := make(chan struct{})
		w.onStep(func(_ context.Context, p *jobtest.Player) error {
			if p.ID() == 10 {
				<-release
			}
			return nil
		})
		began := time.Now()
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.until("pay", func(s jobs.Status) bool { return s.Done == 29 })
		require.Zero(t, s.Failed, "the others have not waited for the last try")
		s = w.await("pay", jobs.Waiting)
		require.Equal(t, jobs.CauseActors, s.Cause)
		require.Regexp(t, `^player/1?0: .`, s.Error)
		require.Equal(t, []string{"Job pay is waiting."}, w.findings())
		s = w.await("pay", jobs.Incomplete)
		require.Greater(t, time.Since(began), time.Minute)
		require.Len(t, s.Failures, 2)
		require.Contains(t, s.Failures[0].Error, "Gold")
		require.Equal(t, "player/10", s.Failures[1].Actor)

		close(release)
		require.NoError(t, jobs.Retry(t.Context(), w.node(), "pay"))
		w.until("pay", func(s jobs.Status) bool { return s.Done == 30 })
		require.Equal(t, map[int64]int{5: 30}, w.paid())
	})
}

func TestCancelListsUnknownOutcomes(t *testing.T) {
	simulate(t, options{players: 3}, func(t *testing.T, w *world) {
		w.put(map[string]string{"player/0": `{"Gold":"damaged"}`})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		w.until("pay", func(s jobs.Status) bool { return s.Done == 3 })
		require.NoError(t, jobs.Cancel(t.Context(), w.node(), "pay"))
		s := w.until("pay", func(s jobs.Status) bool { return !s.Ended.IsZero() })
		require.Equal(t, []jobs.Failure{{Actor: "player/0", Error: "the job was canceled before the outcome was known"}}, s.Failures)
	})
}

func TestUnreachableNode(t *testing.T) {
	simulate(t, options{players: 100, jobs: jobs.Config{Rate: 50}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(500 * time.Millisecond)
		w.Isolate((w.host() + 1) % 3)
		time.Sleep(10 * time.Second)
		w.Heal()
		require.Equal(t, [4]int64{100, 100, 0, 0}, counts(w.await("pay", jobs.Done)))
		require.Equal(t, map[int64]int{5: 100}, w.paid())
	})
}

func TestErrorsInARowPause(t *testing.T) {
	simulate(t, options{players: 50}, func(t *testing.T, w *world) {
		w.onStep(func(context.Context, *jobtest.Player) error { return errStep })
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.await("pay", jobs.Paused)
		require.Equal(t, jobs.CauseErrors, s.Cause)
		require.Equal(t, [4]int64{50, 0, 0, 10}, counts(s))
		require.Equal(t, []string{"Job pay is paused."}, w.findings())

		w.failFor()
		require.NoError(t, jobs.Resume(t.Context(), w.node(), "pay"))
		require.Equal(t, [4]int64{50, 40, 0, 10}, counts(w.await("pay", jobs.Incomplete)))
		require.ErrorIs(t, jobs.Resume(t.Context(), w.node(), "pay"), jobs.ErrState)
		require.NoError(t, jobs.Retry(t.Context(), w.node(), "pay"))
		w.await("pay", jobs.Done)
		require.Equal(t, map[int64]int{5: 50}, w.paid())
		require.Empty(t, w.findings())
	})
}

func TestRetryPassesActorsThatStillFail(t *testing.T) {
	simulate(t, options{players: 60}, func(t *testing.T, w *world) {
		var even []int64
		for id := int64(2); id <= 60; id += 2 {
			even = append(even, id)
		}
		w.failFor(even...)
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		require.Equal(t, int64(30), w.await("pay", jobs.Incomplete).Failed)
		w.failFor(even[:29]...)
		require.NoError(t, jobs.Retry(t.Context(), w.node(), "pay"))
		require.Equal(t, [4]int64{60, 31, 0, 29}, counts(w.await("pay", jobs.Incomplete)))
	})
}

func TestListWithManyMissingActors(t *testing.T) {
	simulate(t, options{players: 9, jobs: jobs.Config{Rate: -1}}, func(t *testing.T, w *world) {
		ids := []int64{9} // the last in the order of keys
		for id := range int64(jobs.MaxFailures + 1) {
			ids = append(ids, 1000+id)
		}
		require.NoError(t, w.pay("pay", 5, only(ids...)))
		require.Equal(t, jobs.CauseLimit, w.await("pay", jobs.Paused).Cause)
		require.NoError(t, jobs.Resume(t.Context(), w.node(), "pay"))
		require.Equal(t, [4]int64{1002, 1, 1000, 1}, counts(w.await("pay", jobs.Incomplete)))
		require.Equal(t, map[int64]int{0: 8, 5: 1}, w.paid())
	})
}

func TestManyFailuresPause(t *testing.T) {
	simulate(t, options{players: 1300, jobs: jobs.Config{Concurrency: 1, Rate: -1}}, func(t *testing.T, w *world) {
		var n atomic.Int64
		w.onStep(func(context.Context, *jobtest.Player) error {
			if n.Add(1)%10 == 0 {
				return nil
			}
			return fmt.Errorf("%s", strings.Repeat("\x01\"", 1000))
		})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.await("pay", jobs.Paused)
		require.Equal(t, jobs.CauseLimit, s.Cause)
		require.Len(t, s.Failures, jobs.MaxFailures)
		require.ErrorIs(t, jobs.Resume(t.Context(), w.node(), "pay"), jobs.ErrState)
		require.NoError(t, jobs.Cancel(t.Context(), w.node(), "pay"))
		require.Len(t, w.await("pay", jobs.Canceled).Failures, jobs.MaxFailures)
	})
}

func TestPanicPausesAtOnce(t *testing.T) {
	simulate(t, options{players: 50, jobs: jobs.Config{Rate: -1}}, func(t *testing.T, w *world) {
		var runs atomic.Int64
		w.onStep(func(context.Context, *jobtest.Player) error {
			runs.Add(1)
			time.Sleep(100 * time.Millisecond)
			panic("nil map")
		})
		trial, err := jobs.Try(t.Context(), w.node(), w.player(0).StepCompensate(5), jobs.All())
		require.NoError(t, err)
		require.Len(t, trial.Samples, 1)
		require.Contains(t, trial.Samples[0].Error, "nil map")

		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.await("pay", jobs.Paused)
		require.Equal(t, jobs.CausePanic, s.Cause)
		require.Contains(t, s.Failures[0].Error, "nil map")
		require.Equal(t, int64(2), runs.Load())
		require.Equal(t, map[int64]int{0: 50}, w.paid())
	})
}

func TestJobWaitsForTheDatabase(t *testing.T) {
	simulate(t, options{players: 400, jobs: jobs.Config{Rate: 20}, server: func(_ int, cfg *server.Config) { cfg.DB.Writers = 4 }}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, realm(1)))
		release := make(chan struct{})
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			if orm.LockLimit(ctx) == 0 && writesTo("player", groups) { // only ordinary saves are slow
				<-release
			}
			return w.store.Memory.Save(ctx, groups)
		})
		for id := int64(2); id < 40; id += 2 {
			_, err := w.player(id).Play(t.Context())
			require.NoError(t, err)
		}
		s := w.await("pay", jobs.Waiting)
		require.Equal(t, jobs.CauseDatabase, s.Cause)
		require.Equal(t, []string{"Job pay is waiting."}, w.findings())
		time.Sleep(5 * time.Second)
		require.Equal(t, int(s.Done), w.paid()[5])
		close(release)
		w.await("pay", jobs.Done)
		require.Equal(t, map[int64]int{0: 200, 5: 200}, w.paid())
	})
}

func TestDatabaseOutageFailsNoActor(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	simulate(t, options{players: 100, jobs: jobs.Config{Rate: 20}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(1500 * time.Millisecond)
		w.store.down.Store(true)
		time.Sleep(100 * time.Second)
		require.Equal(t, []string{"Job pay is waiting."}, w.findings())
		w.store.down.Store(false)
		require.Equal(t, [4]int64{100, 100, 0, 0}, counts(w.await("pay", jobs.Done)))
		require.Equal(t, map[int64]int{5: 100}, w.paid())
	})
}

// oldPlayer is a player of a version without jobs. Its outbox has no receipts.
type oldPlayer struct {
	troupe.Actor
	doc orm.Doc[oldData]
}

type oldData struct {
	Realm      int32     `orm:"index"`
	Seen       time.Time `orm:"index"`
	Name       string    `orm:"index"`
	Gold, Paid int64
	Outbox     struct {
		Due int64 `orm:"index"`
	}
}

func (p *oldPlayer) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *oldPlayer) Overwrite(ctx context.Context) error {
	p.doc.Data = oldData{Name: "saved by an older node", Paid: p.doc.Data.Paid}
	return p.doc.Save(ctx)
}

func older(cfg *server.Config) {
	cfg.Kinds, cfg.Documents, cfg.Parts = []troupe.Kind{troupe.Virtual[oldPlayer]("player")}, []*orm.Type{orm.Document[oldData]("player")}, nil
}

func TestRollbackKeepsReceipts(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	var rolledBack atomic.Bool
	version := func(_ int, cfg *server.Config) {
		if rolledBack.Load() {
			older(cfg)
		}
	}
	simulate(t, options{players: 20, disk: true, jobs: jobs.Config{Rate: 20}, server: version}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(500 * time.Millisecond)
		require.InDelta(t, 10, w.paid()[5], 2, "the job has not saved these")
		rolledBack.Store(true)
		w.RestartAll()
		for id := range int64(20) {
			require.NoError(t, w.node().Call(t.Context(), troupe.ID("player", id+1), "Overwrite", nil))
		}
		rolledBack.Store(false)
		w.RestartAll()
		require.Equal(t, [4]int64{20, 20, 0, 0}, counts(w.await("pay", jobs.Done)))
		require.Equal(t, map[int64]int{5: 20}, w.paid())
	})
}

func TestJobWaitsForAnOlderNode(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	var upgraded atomic.Bool
	version := func(node int, cfg *server.Config) {
		if node == 2 && !upgraded.Load() {
			older(cfg)
		}
	}
	simulate(t, options{players: 30, disk: true, server: version}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(70 * time.Second)
		s := w.await("pay", jobs.Waiting)
		require.Equal(t, jobs.CauseUpgrade, s.Cause)
		require.Zero(t, s.Failed)
		require.Less(t, s.Done, int64(30))
		require.Equal(t, []string{"Job pay is waiting."}, w.findings())
		upgraded.Store(true)
		w.Stop(2)
		w.Restart(2)
		w.await("pay", jobs.Done)
		require.Equal(t, map[int64]int{5: 30}, w.paid())
	})
}

func TestListedActorWithoutDocument(t *testing.T) {
	simulate(t, options{players: 25, jobs: jobs.Config{Rate: 2}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, only(3, 1, 3, 77, 2, 20)))
		s := w.await("pay", jobs.Incomplete)
		require.Equal(t, [4]int64{5, 4, 0, 1}, counts(s))
		require.Equal(t, []jobs.Failure{{Actor: "player/77", Error: "the actor has no stored document"}}, s.Failures)
		_, activated := w.activated.Load(troupe.ID("player", 77))
		require.False(t, activated)
		require.Equal(t, map[int64]int{0: 21, 5: 4}, w.paid())
	})
}

func TestActorDeletedAfterItsPageWasRead(t *testing.T) {
	simulate(t, options{players: 3}, func(t *testing.T, w *world) {
		w.onStep(func(context.Context, *jobtest.Player) error { time.Sleep(3 * time.Second); return nil })
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(time.Second)
		w.delete(3)
		require.Equal(t, [4]int64{3, 2, 1, 0}, counts(w.await("pay", jobs.Done)))
		time.Sleep(3 * time.Second)
		require.Equal(t, map[int64]int{5: 2}, w.paid(), "OnActivate has not created the player again")
	})
}

// delete deletes a player's document, and passivates the player.
func (w *world) delete(id int64) {
	require.NoError(w.t, w.player(id).Delete(w.t.Context()))
	for i := range w.Size() {
		if name, _ := w.Node(i).Inspect().Where(troupe.ID("player", id)); name == w.Name(i) {
			require.NoError(w.t, w.Node(i).Inspect().Passivate(w.t.Context(), troupe.ID("player", id)))
		}
	}
}

func TestDeletionDeletesReceipts(t *testing.T) { // the exception to J1
	simulate(t, options{players: 1}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		w.await("pay", jobs.Done)
		require.Contains(t, w.store.Documents("player")["player/1"], `"Jobs":{"Floor"`)
		w.delete(1)
		time.Sleep(time.Second)
		_, err := w.player(1).Play(t.Context())
		require.NoError(t, err)
		time.Sleep(2 * time.Second)
		require.Contains(t, w.store.Documents("player")["player/1"], `"Deleted":false}`, "the document has no member Jobs")
	})
}

func TestReceiptsFromAnotherDatabase(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		receipts := func(at time.Time) string {
			return fmt.Sprintf(`{"Outbox":{"Jobs":{"Floor":%d,"Done":[%[1]d]}}}`, at.UnixMilli())
		}
		w.put(map[string]string{"player/1": receipts(time.Now().Add(-time.Hour)), "player/2": receipts(time.Now().Add(time.Hour))})
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		s := w.await("pay", jobs.Incomplete)
		require.Equal(t, [4]int64{2, 1, 0, 1}, counts(s))
		require.Contains(t, s.Failures[0].Error, "receipt of a later job")
	})
}

func TestRestoredDatabase(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	simulate(t, options{players: 100, jobs: jobs.Config{Rate: 20}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(2500 * time.Millisecond)
		backup := make(map[string]map[string]string)
		types := slices.Concat(jobtest.Documents(), jobs.Documents())
		for _, typ := range types {
			backup[typ.Name()] = w.store.Documents(typ.Name())
		}
		w.await("pay", jobs.Done)

		// A standalone node has another generation than the cluster.
		restored := newStore()
		for _, typ := range types {
			require.NoError(t, jobtest.Put(t.Context(), restored, typ, backup[typ.Name()]))
		}
		s, err := server.New(t.Context(), server.Config{
			Name: "game", Kinds: jobtest.Kinds(), Documents: jobtest.Documents(), Parts: []server.Part{jobs.Part(jobs.Config{})},
			Offline: true, Store: restored, DataDir: t.TempDir(), Node: troupe.Config{Logger: w.node().Logger()},
		})
		require.NoError(t, err)
		require.NoError(t, s.Start(t.Context()))
		defer func() { require.NoError(t, s.Stop(t.Context())) }()
		time.Sleep(time.Minute)
		status, err := jobs.Get(t.Context(), s.Node(), "pay")
		require.NoError(t, err)
		require.Equal(t, []any{jobs.Paused, jobs.CauseRestored, int64(40)}, []any{status.State, status.Cause, status.Done})
		require.NoError(t, jobs.Resume(t.Context(), s.Node(), "pay"))
		time.Sleep(time.Second)
		require.NoError(t, jobtest.Each(t.Context(), s.DB(), func(ref troupe.Ref, d *jobtest.Data) { require.Equal(t, int64(5), d.Paid, ref) }))
	})
}

func TestPauseResumeCancelAndOrder(t *testing.T) {
	simulate(t, options{players: 100, jobs: jobs.Config{Rate: 20}}, func(t *testing.T, w *world) {
		ctx, n := t.Context(), w.node()
		require.NoError(t, w.pay("first", 1, jobs.All()))
		require.NoError(t, w.pay("second", 10, realm(1)))
		time.Sleep(2500 * time.Millisecond)
		s := w.await("first", jobs.Running)
		require.Equal(t, int64(40), s.Done, "the pace")
		require.InDelta(t, 3, s.Remaining.Seconds(), 0.3)
		require.Zero(t, w.await("second", jobs.Queued).Done)

		for range 2 {
			require.NoError(t, jobs.Pause(ctx, n, "first"))
		}
		w.await("second", jobs.Done)
		paused := w.await("first", jobs.Paused).Done
		require.InDelta(t, 50, paused, 2)
		require.NoError(t, jobs.Resume(ctx, n, "first"))
		time.Sleep(500 * time.Millisecond)
		for range 2 {
			require.NoError(t, jobs.Cancel(ctx, n, "first"))
		}
		time.Sleep(10 * time.Second)
		s, paid := w.await("first", jobs.Canceled), w.paid()
		require.InDelta(t, paused+10, s.Done, 2)
		require.Equal(t, int(s.Done), paid[1]+paid[11])
		require.ErrorIs(t, jobs.Resume(ctx, n, "first"), jobs.ErrState)
		require.ErrorIs(t, jobs.Cancel(ctx, n, "second"), jobs.ErrState)
		require.ErrorIs(t, jobs.Pause(ctx, n, "third"), jobs.ErrNotFound)
	})
}

func TestLimitOfOpenJobs(t *testing.T) {
	simulate(t, options{players: 1}, func(t *testing.T, w *world) {
		for i := range jobs.MaxOpen {
			require.NoError(t, w.pay(fmt.Sprint(i), 1, only(1, 2)))
		}
		require.ErrorIs(t, w.pay("more", 1, only(1)), jobs.ErrState)
		require.NoError(t, w.pay("0", 1, only(1, 2)))
		w.await("15", jobs.Incomplete)
		for i := range jobs.MaxOpen {
			require.NoError(t, jobs.Cancel(t.Context(), w.node(), fmt.Sprint(i)))
		}
		require.NoError(t, w.pay("more", 1, only(1)))
		w.await("more", jobs.Done)
		require.NoError(t, jobtest.Each(t.Context(), w.Server(0).DB(), func(_ troupe.Ref, d *jobtest.Data) {
			require.Equal(t, int64(17), d.Paid)
			require.Len(t, d.Outbox.Jobs.Done, 1, "the receipts of ended jobs are dropped")
		}))
	})
}

func TestLongestList(t *testing.T) {
	simulate(t, options{jobs: jobs.Config{Rate: 1}}, func(t *testing.T, w *world) {
		var actors []troupe.Ref
		for i := range jobs.MaxListed {
			actors = append(actors, troupe.Ref{Kind: "player", Name: fmt.Sprintf("%029d", i)})
		}
		for i := range 3 { // one of the nodes is remote
			n := w.Node(i)
			require.NoError(t, jobs.Start(t.Context(), n, "pay", jobtest.PlayerOf(n, 0).StepReset(strings.Repeat("x", 60_000)), jobs.Only(actors...)))
		}
		require.ErrorIs(t, w.pay("more", 1, jobs.Only(append(actors, troupe.ID("player", 1))...)), troupe.ErrTooLarge)
		tooLarge := jobtest.PlayerOf(w.Node(0), 0).StepReset(strings.Repeat("x", jobs.MaxArgumentBytes))
		require.ErrorIs(t, jobs.Start(t.Context(), w.Node(0), "large", tooLarge, jobs.Only(actors[0])), troupe.ErrTooLarge)
	})
}

// plain has a step, but no Outbox.
type plain struct {
	troupe.Actor
	doc orm.Doc[plainData]
}

type plainData struct{ Gold int64 }

var plainStep = &troupe.Method[struct{}, struct{}]{
	Name: "Touch", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, _, _ *struct{}) error {
		self.(*plain).doc.Data.Gold++
		return nil
	},
}

func (*plain) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{plainStep} }

func withPlainKinds(_ int, cfg *server.Config) {
	cfg.Kinds = append(cfg.Kinds, troupe.Virtual[plain]("plain"), troupe.Singleton[plain]("single"))
	cfg.Documents = append(cfg.Documents, orm.Document[plainData]("plain"))
}

func TestStartRefusals(t *testing.T) {
	simulate(t, options{players: 1, server: withPlainKinds}, func(t *testing.T, w *world) {
		start := func(step troupe.Step) error { return jobs.Start(t.Context(), w.node(), "job", step, jobs.All()) }
		touch := func(kind string) troupe.Step {
			return troupe.StepOf(troupe.HandleOf(w.node(), troupe.ID(kind, 0)), plainStep, struct{}{})
		}
		for want, err := range map[string]error{
			"name \"\" is invalid":          w.pay("", 1, jobs.All()),
			"name \"a b\" is invalid":       w.pay("a b", 1, jobs.All()),
			"has no filter":                 w.pay("job", 1, jobs.Over[jobtest.Data]()),
			"no listed actor":               w.pay("job", 1, jobs.Only()),
			"select all explicitly":         w.pay("job", 1, jobs.Target{}),
			`no indexed field "Gold", only`: w.pay("job", 1, jobs.Over[jobtest.Data](orm.Where("Gold", orm.Eq, 1))),
			"only Where options":            w.pay("job", 1, jobs.Over[jobtest.Data](orm.Limit(10))),
			"no field of type orm.Doc[":     w.pay("job", 1, jobs.Over[plainData](orm.Where("Gold", orm.Eq, 1))),
			`is not an actor of kind`:       w.pay("job", 1, jobs.Only(troupe.ID("guild", 1))),
			"has an orm.Outbox":             start(touch("plain")),
			"is not virtual":                start(touch("single")),
			"unknown kind":                  start(troupe.Step{}),
			"the limit of a job is 65536":   start(w.player(0).StepReset(strings.Repeat("x", 70_000))),
			"add jobs.Part":                 jobs.Start(t.Context(), nil, "job", troupe.Step{}, jobs.All()),
		} {
			require.ErrorContains(t, err, want)
		}
		all, err := jobs.List(t.Context(), w.node())
		require.NoError(t, err)
		require.Empty(t, all)
	})
}
