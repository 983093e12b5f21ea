// SPDX-License-Identifier: MIT

package wheel

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// WP1: what is left of a timer does not touch the one that has its place now.
// The test advances the wheel by hand, so the driver's clock must stand still.
func TestTimerPlaceIsUsedAgain(t *testing.T) { synctest.Test(t, timerPlaceIsUsedAgain) }

func timerPlaceIsUsedAgain(t *testing.T) {
	var fired []Firing[string]
	d := NewDriver(0, 1, func(batch []Firing[string]) { fired = append(fired, batch...) })
	add := func(name string) (*Timer[string], uint32) { return d.Add(0, name, 0, 0, Skip) }
	expire := func() {
		batch, _ := d.shards[0].wheel.advance(time.Duration(d.shards[0].wheel.cur+1)*defaultWheelTick, make([]Firing[string], 0, 4))
		fired = append(fired, batch...)
	}

	place, first := add("cancelled")
	require.True(t, d.CancelLife(place, first))
	require.Empty(t, place.Value, "WP2")
	again, second := add("expired and cancelled")
	require.Same(t, place, again)
	require.False(t, d.CancelLife(place, first))

	expire()
	require.True(t, d.CancelLife(place, second), "its firing waits")
	again, third := add("fires")
	require.Same(t, place, again)
	require.Zero(t, fired[0].Timer.Begin(fired[0].Gen))
	require.False(t, d.End(fired[0], 1))

	expire()
	require.Equal(t, "fires", fired[1].Value)
	require.Equal(t, 1, fired[1].Timer.Begin(fired[1].Gen))
	require.False(t, d.End(fired[1], 1))
	require.False(t, d.CancelLife(place, third))
	require.Empty(t, place.Value, "WP2")
	require.Len(t, d.shards[0].pool.free, 1)
}

func TestTimerPlaceWearsOut(t *testing.T) {
	d := NewDriver(0, 1, func([]Firing[int]) {})
	place, gen := d.Add(0, 1, time.Hour, 0, Skip)
	for range wheelLastGen {
		require.True(t, d.CancelLife(place, gen))
		var now *Timer[int]
		if now, gen = d.Add(0, 1, time.Hour, 0, Skip); now != place {
			require.EqualValues(t, wheelLastGen, place.Generation(), "given up too early")
			return
		}
	}
	t.Fatal("a generation was used twice")
}

// TestTimerPlacesHammer has many goroutines that arm timers in shared places and
// cancel them, also long after they are gone, while the driver expires.
func TestTimerPlacesHammer(t *testing.T) {
	defer goleak.VerifyNone(t)
	type life struct {
		turn             *sync.Mutex // of its actor
		fired, cancelled bool
		done             chan struct{} // closed when it fires
	}
	type handle struct {
		place *Timer[*life]
		gen   uint32
		*life
	}
	var wrong atomic.Int64
	var d *Driver[*life]
	d = NewDriver(time.Millisecond, 2, func(batch []Firing[*life]) {
		for _, f := range batch {
			f.Value.turn.Lock()
			if f.Timer.Begin(f.Gen) > 0 {
				if f.Value.cancelled || f.Value.fired {
					wrong.Add(1)
				}
				f.Value.fired = true
				close(f.Value.done)
				d.End(f, 1)
			}
			f.Value.turn.Unlock()
		}
	})
	d.Start()
	cancel := func(h handle) {
		h.turn.Lock()
		defer h.turn.Unlock()
		live := !h.fired && !h.cancelled
		if d.CancelLife(h.place, h.gen) != live {
			wrong.Add(1)
		}
		h.cancelled = h.cancelled || live
	}
	rounds := 20_000
	if !testlevel.IsLong() {
		rounds = 2_000
	}
	var wg sync.WaitGroup
	for g := range 8 {
		wg.Go(func() {
			rnd := rand.New(rand.NewPCG(uint64(g), 1))
			turn := &sync.Mutex{}
			held := make([]handle, 16)
			for i := range rounds {
				old := &held[rnd.IntN(len(held))]
				if old.life != nil {
					cancel(*old)
				}
				if rnd.IntN(4) > 0 {
					l := &life{turn: turn, done: make(chan struct{})}
					place, gen := d.Add(uint64(g), l, time.Duration(rnd.Int64N(int64(2*time.Millisecond))), 0, Skip)
					*old = handle{place, gen, l}
					if i%64 == 0 {
						<-l.done // must come
					}
				}
			}
			for _, h := range held {
				if h.life != nil {
					cancel(h)
				}
			}
		})
	}
	wg.Wait()
	d.Stop()
	timers, _ := d.Armed()
	require.Zero(t, timers)
	require.Zero(t, wrong.Load())
}
