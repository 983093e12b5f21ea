// SPDX-License-Identifier: MIT

package due

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

var errDown = errors.New("down")

type row struct {
	At   time.Time `orm:"index"`
	Note int
}

// world is a Scheduler whose actors stay due for ever.
type world struct {
	Scheduler
	t       *testing.T
	index   Index[row]
	began   time.Time
	queries atomic.Int64
	down    atomic.Bool
	act     func(context.Context, troupe.Ref) error

	lock  sync.Mutex
	woken map[troupe.Ref][]time.Duration
}

// store counts the queries, and damages the documents of the kind "damaged".
type store struct {
	*ormtest.Memory
	w *world
}

func (s store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	s.w.queries.Add(1)
	if s.w.down.Load() {
		return nil, errDown
	}
	rows, err := s.Memory.Find(ctx, t, q)
	for i := range rows {
		if strings.HasPrefix(rows[i].Key, "damaged") {
			rows[i].Data = []byte(`{"Note":"text"}`)
		}
	}
	return rows, err
}

func run(t *testing.T, test func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, began: time.Now(), woken: make(map[troupe.Ref][]time.Duration)}
		db, err := orm.Open(t.Context(), store{ormtest.NewMemory(), w}, orm.Config{Types: []*orm.Type{orm.Document[row]("row")}})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
		w.index = Index[row]{DB: db, Field: "At", Time: func(r *row) time.Time { return r.At }, Value: func(t time.Time) any { return t }}
		w.Scheduler = Scheduler{
			Every: 5 * time.Second, Find: w.index.Reached, Wake: w.record, Timeout: 10 * time.Second, AtOnce: 256,
			Retry: backoff.Backoff{Min: 5 * time.Second, Max: time.Hour}, clock: clustertime.New(nil),
		}
		test(t, w)
	})
}

func (w *world) record(ctx context.Context, ref troupe.Ref) error {
	w.lock.Lock()
	w.woken[ref] = append(w.woken[ref], time.Since(w.began))
	w.lock.Unlock()
	if w.act == nil {
		return nil
	}
	return w.act(ctx, ref)
}

func (w *world) start(memory memlimit.Wakeups[troupe.Ref]) {
	var running sync.WaitGroup
	running.Go(func() { w.Run(w.t.Context(), slog.New(slog.DiscardHandler), memory) })
	w.t.Cleanup(running.Wait)
}

func (w *world) insert(ref troupe.Ref, at time.Duration) {
	require.NoError(w.t, private.Of(w.index.DB).Insert(w.t.Context(), ref, &row{At: w.began.Add(at)}))
}

// seconds returns the times of an actor's wakeups, rounded down.
func (w *world) seconds(ref troupe.Ref) (all []int) {
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, at := range w.woken[ref] {
		all = append(all, int(at.Seconds()))
	}
	return all
}

func TestIdleRoundIsOneQuery(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("a", 1)
		w.insert(ref, 62*time.Second)
		w.queries.Store(0)
		w.start(nil)
		time.Sleep(61 * time.Second)
		require.EqualValues(t, 12, w.queries.Load())
		time.Sleep(2 * time.Second)
		require.Equal(t, []int{62}, w.seconds(ref))
	})
}

func TestPagesOfBrokenActorsDelayNoOther(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		first, second := troupe.Name("room", "first"), troupe.Name("room", "second")
		for id := range int64(4 * pageSize) {
			w.insert(troupe.ID("room", id), 0)
		}
		w.insert(troupe.ID("damaged", 1), 0)
		w.insert(first, 0)
		w.insert(second, 21*time.Second) // during the retries
		w.act = func(ctx context.Context, ref troupe.Ref) error {
			if ref.ID%8 != 0 {
				<-ctx.Done()
			}
			return errDown
		}
		w.start(nil)
		time.Sleep(6 * time.Second)
		require.Equal(t, []int{5}, w.seconds(first))
		time.Sleep(16 * time.Second)
		require.Equal(t, []int{21}, w.seconds(second))
	})
}

func TestBacklogIsPacedByItsActors(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		const backlog = 2*maxQueued + 1
		other := troupe.ID("other", 1)
		w.Find = func(_ context.Context, r *Round) error {
			for id := range int64(backlog) {
				r.Wake(troupe.ID("busy", id), w.began)
			}
			r.Wake(other, w.began)
			return nil
		}
		var running, done atomic.Int64
		w.act = func(context.Context, troupe.Ref) error {
			if running.Add(1) > int64(2*w.AtOnce+1) {
				t.Error("too many calls at once")
			}
			time.Sleep(40 * time.Millisecond)
			running.Add(-1)
			done.Add(1)
			return nil
		}
		w.start(nil)
		time.Sleep(8500 * time.Millisecond)
		require.EqualValues(t, backlog+1, done.Load())
		require.Equal(t, []int{5}, w.seconds(other))
	})
}

func TestBacklogOfOneKindIsReadOnce(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		for id := range int64(3) {
			w.insert(troupe.ID("a", id), 0)
		}
		w.OneKind = true
		w.queries.Store(0)
		w.start(scarceMemory{})
		time.Sleep(time.Minute)
		require.EqualValues(t, 2, w.queries.Load())
		time.Sleep(6 * time.Second)
		require.EqualValues(t, 4, w.queries.Load())
	})
}

func TestBackoffEndsAfterAnOutage(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("a", 1)
		w.insert(ref, 0)
		w.start(nil)
		time.Sleep(41 * time.Second)
		w.down.Store(true)
		time.Sleep(5 * time.Second)
		w.down.Store(false)
		time.Sleep(10 * time.Second)
		require.Equal(t, []int{5, 10, 20, 40, 55}, w.seconds(ref))
	})
}

func TestNewDeadlineHasNoBackoff(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("a", 1)
		w.Find = func(_ context.Context, r *Round) error {
			r.Wake(ref, time.Now())
			return nil
		}
		w.start(nil)
		time.Sleep(21 * time.Second)
		require.Equal(t, []int{5, 10, 15, 20}, w.seconds(ref))
	})
}

type scarceMemory struct{}

func (scarceMemory) Admit(ctx context.Context, _ troupe.Ref) (func(), error) {
	sleep.For(ctx, 20*time.Second)
	return func() {}, ctx.Err()
}

func TestWakeupsWaitForMemory(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("a", 1)
		w.insert(ref, 0)
		w.start(scarceMemory{})
		time.Sleep(40 * time.Second)
		require.Equal(t, []int{25}, w.seconds(ref))
	})
}

func TestMisdatedIsFoundWhenTheClockIsSetBack(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("a", 1)
		w.Find = w.index.Misdated
		w.clock.Skew(time.Hour)
		w.insert(ref, time.Hour)
		w.queries.Store(0)
		w.start(nil)
		time.Sleep(21 * time.Second)
		require.EqualValues(t, 1, w.queries.Load())
		w.clock.Skew(0)
		time.Sleep(10 * time.Second)
		require.Equal(t, []int{25, 30}, w.seconds(ref))
	})
}
