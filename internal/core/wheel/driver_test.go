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

// wheelRecorder runs firings on the driver's goroutine and notes when.
type wheelRecorder struct {
	*Driver[func()]
	begin time.Time
}

func startWheelRecorder(tick time.Duration, shards int) *wheelRecorder {
	r := &wheelRecorder{begin: time.Now()}
	r.Driver = NewDriver(tick, shards, func(batch []Firing[func()]) {
		for _, f := range batch {
			for ran := f.Timer.Begin(f.Gen); ran > 0; ran = f.Timer.Begin(f.Gen) {
				for range ran {
					f.Timer.Value()
				}
				if !f.Timer.end(f.Gen, ran) {
					break
				}
			}
		}
	})
	r.Start()
	return r
}

func (r *wheelRecorder) elapsed() time.Duration { return time.Since(r.begin) }

func TestTimerDriverFiresOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startWheelRecorder(0, 4)
		defer r.Stop()
		var got []time.Duration
		note := func() { got = append(got, r.elapsed()) }
		for i, delay := range []time.Duration{time.Hour, -time.Second, 0, 15 * time.Millisecond, 20 * time.Millisecond, time.Second} {
			r.After(uint64(i), &Timer[func()]{Value: note}, delay)
		}
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		const ms = time.Millisecond
		require.Equal(t, []time.Duration{10 * ms, 10 * ms, 20 * ms, 20 * ms, time.Second, time.Hour}, got)
		timers, _ := r.Armed()
		require.Zero(t, timers)
	})
}

func TestTimerDriverWakesForEarlierTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startWheelRecorder(time.Millisecond, 2)
		defer r.Stop()
		time.Sleep(time.Minute) // parked: nothing armed
		var got []time.Duration
		note := func() { got = append(got, r.elapsed()) }
		r.After(0, &Timer[func()]{Value: note}, time.Hour)
		time.Sleep(time.Second) // asleep until then
		r.After(1, &Timer[func()]{Value: note}, 5*time.Millisecond)
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		require.Equal(t, []time.Duration{time.Minute + time.Second + 5*time.Millisecond, time.Minute + time.Hour}, got)
	})
}

func TestTimerDriverPeriodic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startWheelRecorder(0, 1)
		defer r.Stop()
		var got []time.Duration
		tm := &Timer[func()]{}
		tm.Value = func() {
			got = append(got, r.elapsed())
			if len(got) == 4 {
				require.True(t, r.Cancel(tm)) // from inside its own firing
			}
		}
		r.Arm(0, tm, 100*time.Millisecond, 25*time.Millisecond, Skip)
		time.Sleep(time.Hour)
		synctest.Wait()
		const ms = time.Millisecond
		require.Equal(t, []time.Duration{100 * ms, 130 * ms, 150 * ms, 180 * ms}, got)
	})
}

// A firing takes 3.5 periods: what becomes of the three that fall due meanwhile.
func TestTimerDriverCoalesces(t *testing.T) {
	for _, c := range []struct {
		name   string
		policy Policy
		want   []time.Duration
	}{
		{"skip", Skip, []time.Duration{1, 5, 6, 7}},
		{"once", Once, []time.Duration{1, 4, 5, 6, 7}},
		{"catch-up", CatchUp, []time.Duration{1, 4, 4, 4, 5, 6, 7}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mail := make(chan Firing[func()], 1) // the actor's mailbox: one entry is enough
				d := NewDriver(0, 1, func(batch []Firing[func()]) {
					for _, f := range batch {
						mail <- f
					}
				})
				d.Start()
				begin := time.Now()
				var got []time.Duration
				turns := make(chan struct{})
				go func() {
					defer close(turns)
					for f := range mail {
						for more := true; more; {
							ran := f.Timer.Begin(f.Gen)
							for range ran {
								f.Timer.Value()
							}
							more = f.Timer.end(f.Gen, ran)
						}
					}
				}()
				tm := &Timer[func()]{Value: func() {
					got = append(got, time.Since(begin)/time.Second)
					if len(got) == 1 {
						time.Sleep(3500 * time.Millisecond)
					}
				}}
				d.Arm(0, tm, time.Second, time.Second, c.policy)
				time.Sleep(7500 * time.Millisecond)
				d.Stop()
				close(mail)
				<-turns
				require.Equal(t, c.want, got)
			})
		})
	}
}

func TestTimerDriverStop(t *testing.T) {
	defer goleak.VerifyNone(t)
	fired := make(chan struct{})
	d := NewDriver(0, 0, func(batch []Firing[int]) {
		if len(batch) > 0 {
			close(fired)
		}
	})
	tm := &Timer[int]{}
	d.After(0, tm, 0) // before start: fires once started
	d.Start()
	d.Start()
	<-fired
	d.Stop()
	d.Stop()
	d.Start()
	d.After(0, tm, 0)
	require.True(t, d.Cancel(tm))

	idle := NewDriver(0, 0, func([]Firing[int]) {})
	idle.Stop() // never started
}

// TestTimerDriverHammer arms, moves and cancels from many goroutines while the
// driver expires. Every owner knows what its timer may do: a firing after a
// cancel, or a one-shot timer that neither fires nor can be cancelled, fails.
func TestTimerDriverHammer(t *testing.T) {
	defer goleak.VerifyNone(t)
	type owner struct {
		mu    sync.Mutex // the actor's turn
		live  bool
		fired chan struct{}
	}
	var wrong atomic.Int64
	d := NewDriver(time.Millisecond, 4, func(batch []Firing[*owner]) {
		for _, f := range batch {
			o := f.Timer.Value
			o.mu.Lock()
			if ran := f.Timer.Begin(f.Gen); ran > 0 {
				if !o.live || ran != 1 {
					wrong.Add(1)
				}
				f.Timer.end(f.Gen, ran)
				o.live = false
				o.fired <- struct{}{}
			}
			o.mu.Unlock()
		}
	})
	d.Start()
	rounds := 3000
	if !testlevel.IsLong() {
		rounds = 300
	}
	var wg sync.WaitGroup
	for g := range 8 {
		wg.Go(func() {
			rnd := rand.New(rand.NewPCG(uint64(g), 1))
			o := &owner{fired: make(chan struct{}, 1)}
			tm := &Timer[*owner]{Value: o}
			for range rounds {
				o.mu.Lock()
				o.live = true
				d.After(uint64(g), tm, time.Duration(rnd.Int64N(int64(2*time.Millisecond))))
				o.mu.Unlock()
				switch rnd.IntN(8) {
				case 0:
					<-o.fired // must come
				default:
					o.mu.Lock()
					if o.live != d.Cancel(tm) {
						wrong.Add(1)
					}
					if !o.live {
						<-o.fired
					}
					o.live = false
					o.mu.Unlock()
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
