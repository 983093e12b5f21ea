// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/core/wheel"
	"github.com/troupe-go/troupe/internal/cputime"
)

var tickRates = []int{10, 20, 30, 60, 64, 128}

// A loopStyle calls tick once per period, beginning one period from now.
type loopStyle func(a *Actor, period time.Duration, tick func()) error

func loopWithEvery(a *Actor, period time.Duration, tick func()) error {
	_, err := a.Every(period, func(context.Context) { tick() })
	return err
}

func loopWithAfter(a *Actor, period time.Duration, tick func()) error {
	due := time.Now().Add(period)
	var step func(context.Context)
	step = func(context.Context) {
		tick()
		due = due.Add(period)
		a.After(time.Until(due), step)
	}
	a.After(period, step)
	return nil
}

// A tickLog records how late the ticks of one loop are.
type tickLog struct {
	mu   sync.Mutex
	late []time.Duration
}

func startLoop(t *testing.T, n *Node, id int, loop loopStyle, period time.Duration) *tickLog {
	log := new(tickLog)
	require.NoError(t, do(t, n, ID("probe", int64(id)), func(_ context.Context, p *probe) error {
		due := time.Now()
		return loop(&p.Actor, period, func() {
			log.mu.Lock()
			defer log.mu.Unlock()
			due = due.Add(period)
			log.late = append(log.late, time.Since(due))
		})
	}))
	return log
}

func (l *tickLog) lateness() []time.Duration {
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.late)
}

// The loops share one node and begin at odd times, so the ticks of one loop fall into the rest after another's.
func TestTicksAreEven(t *testing.T) {
	for name, loop := range map[string]loopStyle{"Every": loopWithEvery, "After": loopWithAfter} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[probe]("probe"))
				logs := make(map[int]*tickLog)
				for _, rate := range tickRates {
					time.Sleep(1234 * time.Microsecond)
					logs[rate] = startLoop(t, n, rate, loop, time.Second/time.Duration(rate))
				}
				time.Sleep(2*time.Second + DefaultWheelTick)
				for rate, log := range logs {
					late := log.lateness()
					require.GreaterOrEqual(t, len(late), 2*rate, "%d Hz", rate)
					require.GreaterOrEqual(t, slices.Min(late), time.Duration(0), "%d Hz", rate)
					require.Less(t, slices.Max(late)-slices.Min(late), time.Millisecond, "%d Hz", rate)
					resolution := time.Millisecond
					if name == "Every" && rate <= 20 { // the period is a multiple of the tick
						resolution = DefaultWheelTick
					}
					require.Less(t, slices.Max(late), resolution, "%d Hz", rate)
				}
			})
		})
	}
}

func TestTimerResolution(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		wheelTick, period time.Duration
		want              []time.Duration // the first firings
	}{
		{0, time.Nanosecond, []time.Duration{ms / 4, ms + ms/4, 2*ms + ms/4}},
		{0, 25 * ms, []time.Duration{25 * ms, 50 * ms, 75 * ms}},
		{0, 101 * ms, []time.Duration{110 * ms, 210 * ms, 310 * ms}},
		{ms, 101 * ms, []time.Duration{101 * ms, 202 * ms, 303 * ms}},
		{DefaultWheelTick, 25 * ms, []time.Duration{30 * ms, 50 * ms, 80 * ms}},
		{DefaultWheelTick, ms, []time.Duration{10 * ms, 20 * ms, 30 * ms}},
	} {
		t.Run(fmt.Sprint("tick ", c.wheelTick, ", period ", c.period), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began, fired := time.Now(), make(chan time.Duration, len(c.want))
				n := startNode(t, Config{WheelTick: c.wheelTick}, Virtual[probe]("probe"))
				require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
					return loopWithEvery(&p.Actor, c.period, func() { fired <- time.Since(began) })
				}))
				for _, want := range c.want {
					require.Equal(t, want, <-fired)
				}
			})
		})
	}
}

// timerWakeups counts the wake-ups of the timer goroutine during span, on a node with timers of that period at all phases.
func timerWakeups(t *testing.T, cfg Config, timers int, period, span time.Duration) (count uint64) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, cfg, Virtual[probe]("probe"))
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			for i := range timers {
				if _, err := p.Every(period, func(context.Context) {}, StartAfter(wheel.Spread(uint64(i), period))); err != nil {
					return err
				}
			}
			return nil
		}))
		synctest.Wait()
		before := driverOf(n.timers).Wakeups()
		time.Sleep(span)
		synctest.Wait()
		count = driverOf(n.timers).Wakeups() - before
	})
	return count
}

// An explicit WheelTick has no precise wheels, so it shows what a node would cost without them.
func TestSlowTimersKeepTheirWakeups(t *testing.T) {
	const beforeSweep = 9 * time.Second
	for timers, want := range map[int]uint64{0: 0, 2000: 900} {
		require.Equal(t, want, timerWakeups(t, Config{WheelTick: DefaultWheelTick}, timers, time.Second, beforeSweep), "%d timers", timers)
		require.Equal(t, want, timerWakeups(t, Config{}, timers, time.Second, beforeSweep), "%d timers", timers)
	}
	// The sweep for idle actors starts its next timer. That takes a second wake-up if the goroutine already sleeps again.
	require.LessOrEqual(t, timerWakeups(t, Config{}, 0, time.Second, 10*time.Second), uint64(2))
}

func TestLoopsAt20HzShareTheirWakeups(t *testing.T) {
	require.EqualValues(t, 100, timerWakeups(t, Config{}, 200, 50*time.Millisecond, time.Second))
}

// BenchmarkTickLateness runs one loop on an idle node. time.Ticker shows how much of the lateness is the runtime's.
// One op is one tick.
func BenchmarkTickLateness(b *testing.B) {
	for _, rate := range tickRates {
		period := time.Second / time.Duration(rate)
		measure := func(b *testing.B, due time.Time, ticks <-chan time.Time, seen func(time.Time) time.Time) {
			late := make([]time.Duration, b.N)
			for i := range late {
				due = due.Add(period)
				late[i] = seen(<-ticks).Sub(due)
			}
			slices.Sort(late)
			b.ReportMetric(late[b.N/2].Seconds()*1000, "p50-ms")
			b.ReportMetric(late[b.N*99/100].Seconds()*1000, "p99-ms")
		}
		b.Run(fmt.Sprint(rate, "Hz/Every"), func(b *testing.B) {
			var began time.Time
			ticks := make(chan time.Time, b.N+1)
			startTicking(b, startNode(b, Config{}, Local[ticking]("ticking")), func(a *ticking) error {
				began = time.Now()
				_, err := a.Every(period, func(context.Context) { ticks <- time.Now() }, WithCoalesce(CoalesceCatchUp))
				return err
			})
			measure(b, began, ticks, func(at time.Time) time.Time { return at })
		})
		b.Run(fmt.Sprint(rate, "Hz/Ticker"), func(b *testing.B) {
			began, ticker := time.Now(), time.NewTicker(period)
			defer ticker.Stop()
			measure(b, began, ticker.C, func(time.Time) time.Time { return time.Now() }) // a Ticker sends the due time
		})
	}
}

// startTicking spawns an actor, and waits until setUp has run on its turn.
func startTicking(b *testing.B, n *Node, setUp func(a *ticking) error) {
	var actor *ticking
	_, err := Spawn(n, "ticking", func(a *ticking) { actor = a })
	require.NoError(b, err)
	done := make(chan error)
	require.NoError(b, actor.Do(func(context.Context) { done <- setUp(actor) }))
	require.NoError(b, <-done)
}

// BenchmarkManyLoops reports the CPU time of the process per empty tick, with loops at all phases. One op is 1 s.
func BenchmarkManyLoops(b *testing.B) {
	if cputime.Used() == 0 {
		b.Skip("the CPU time is unknown on this system")
	}
	const loops = 5000
	for _, rate := range []int{20, 60} {
		b.Run(fmt.Sprint(rate, "Hz"), func(b *testing.B) {
			n, period := startNode(b, Config{}, Local[ticking]("ticking")), time.Second/time.Duration(rate)
			for i := range loops {
				startTicking(b, n, func(a *ticking) error {
					_, err := a.Every(period, func(context.Context) { a.fired++ }, StartAfter(wheel.Spread(uint64(i), period)))
					return err
				})
			}
			time.Sleep(500 * time.Millisecond)
			b.ReportAllocs()
			b.ResetTimer()
			fired, used := n.Count("ticking", CountTimers), cputime.Used()
			time.Sleep(time.Duration(b.N) * time.Second)
			fired, used = n.Count("ticking", CountTimers)-fired, cputime.Used()-used
			b.ReportMetric(float64(used)/float64(fired), "cpu-ns/tick")
		})
	}
}
