// SPDX-License-Identifier: MIT

package lru

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// object is the model of an entry.
type object struct {
	entry   Entry
	world   *world
	state   uint32
	size    int64
	retryAt time.Duration // 0 if no retry is due
	// failedAt is the time of the last failure, or 0.
	failedAt time.Duration
}

type world struct {
	t       *testing.T
	list    *List
	now     time.Duration
	objects []*object
	evicted []*object
}

func newWorld(t *testing.T, objects, maxCount int, maxSize int64) *world {
	w := &world{t: t, list: New(maxCount, maxSize), now: 1}
	for range objects {
		w.objects = append(w.objects, &object{world: w})
	}
	return w
}

func (o *object) Evict() {
	w := o.world
	hasStayed := o.state == busy || o.state == failed
	require.True(w.t, o.state == listed || hasStayed && o.retryAt == 0, "LR1")
	require.True(w.t, o.failedAt == 0 || w.now-o.failedAt >= FirstStay, "LR2")
	o.state = leaving
	w.evicted = append(w.evicted, o)
}

func (o *object) RetryAfter(d time.Duration) {
	require.Zero(o.world.t, o.retryAt, "a second timer")
	o.retryAt = o.world.now + d
}

func (o *object) use(size int64) {
	w, isNew := o.world, o.state == out
	o.size = size
	if o.entry.state.Load() != failed {
		o.state = listed
	}
	if isNew {
		w.list.Add(&o.entry, o, w.now, size)
	} else {
		w.list.Touch(&o.entry, w.now, size)
	}
}

func (o *object) remove() {
	o.state, o.failedAt = out, 0
	o.world.list.Remove(&o.entry)
}

func (o *object) stay(hasFailed bool) {
	o.state = busy
	if hasFailed {
		o.state, o.failedAt = failed, o.world.now
	}
	o.world.list.Stay(&o.entry, hasFailed)
}

func (w *world) advance(d time.Duration) {
	w.now += d
	for _, o := range w.objects {
		if o.retryAt != 0 && o.retryAt <= w.now {
			o.retryAt = 0
			w.list.Retry(&o.entry)
		}
	}
}

func (w *world) check() {
	var count, size, candidates, asked int64
	for _, o := range w.objects {
		if isCounted(o.state) {
			count++
			size += o.size
		}
		if o.state == leaving {
			asked++
		}
		if o.entry.state.Load() == listed {
			candidates++
		}
	}
	gotCount, gotSize := w.list.Totals()
	require.Equal(w.t, []int64{count, size}, []int64{gotCount, gotSize}, "LR3")
	require.Equal(w.t, asked, w.list.Leaving())
	require.True(w.t, !w.list.isOver() || candidates <= 1, "LR4")
}

func TestListMatchesModel(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		objects := []int{10, 400, 10, 4 * shardSize}[seed%4] // the last list has several shards
		w := newWorld(t, objects, objects/2, int64(objects)*20)
		for range 3000 {
			o := w.objects[r.IntN(objects)]
			switch action := r.IntN(10); {
			case action == 0:
				w.advance(time.Duration(r.IntN(700)) * time.Millisecond)
			case o.state == leaving && action < 4:
				o.stay(action == 1)
			case o.state == leaving && action < 9, action == 1:
				o.remove()
			default:
				o.use(r.Int64N(100))
			}
			w.check()
		}
		require.NotEmpty(t, w.evicted)
	}
}

func TestFewEntriesLeaveInExactOrder(t *testing.T) {
	w, r := newWorld(t, 40, sampleSize-1, 0), rand.New(rand.NewPCG(1, 0))
	var order []*object
	for range 5000 {
		w.advance(time.Microsecond)
		o := w.objects[r.IntN(len(w.objects))]
		order = append(slices.DeleteFunc(order, func(other *object) bool { return other == o }), o)
		w.evicted = nil
		o.use(0)
		if len(order) == sampleSize {
			require.Len(t, w.evicted, 1)
			require.Same(t, order[0], w.evicted[0])
			order[0].remove()
			order = order[1:]
		}
	}
}

func TestOftenUsedEntriesStay(t *testing.T) {
	const bound, hot = 1000, 300
	w, misses := newWorld(t, 20_000, bound, 0), 0
	w.list.shards = make([]shard, maxShards) // as on a large machine
	for i := range len(w.objects) - hot {
		w.now += time.Microsecond
		w.objects[hot+i].use(0)
		o := w.objects[i%hot]
		if o.state == out && i >= hot {
			misses++
		}
		o.use(0)
		for _, left := range w.evicted {
			left.remove()
			left.entry = Entry{} // an actor gets a new cell, which may be in another shard
		}
		w.evicted = nil
	}
	require.Less(t, misses, 200, "random eviction would cause about 5,000")
}

func TestIdleTimeIsALowerBound(t *testing.T) {
	for _, limit := range []time.Duration{time.Millisecond, 10 * time.Minute, 10 * 365 * 24 * time.Hour} {
		unit, r := Unit(limit), rand.New(rand.NewPCG(1, 0))
		var u Use
		require.Zero(t, u.Idle(limit, unit, false))
		u.Mark()
		require.False(t, u.IsTracked())

		u.Begin()
		now := unit<<31 - limit // the stamps wrap around
		if now < 0 {
			now = 0
		}
		seenAt, isUsed := now, true
		for range 100 {
			now += time.Duration(r.Int64N(int64(limit / 8)))
			isBusy := r.IntN(20) == 0
			if isUsed || isBusy {
				seenAt = now
			}
			idle := u.Idle(now, unit, isBusy)
			require.LessOrEqual(t, idle, now-seenAt)
			require.Greater(t, idle, now-seenAt-2*unit)
			if isUsed = r.IntN(10) == 0; isUsed {
				u.Mark()
			}
		}
		u.End()
		require.Zero(t, u.Idle(now+limit, unit, false))
	}
}
