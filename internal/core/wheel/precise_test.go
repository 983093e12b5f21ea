// SPDX-License-Identifier: MIT

package wheel

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// usage is what a driver has done in the observed time.
type usage struct {
	wakeups, firings uint64
	latest           time.Duration // the greatest lateness
}

// A schedule is the value of a periodic timer.
type schedule struct {
	due    time.Time
	period time.Duration
}

// observe runs a driver for a span of virtual time, with the timers that arm adds.
func observe(t *testing.T, tick, span time.Duration, arm func(d *Driver[*schedule])) (used usage) {
	synctest.Test(t, func(*testing.T) {
		var d *Driver[*schedule]
		d = NewDriver(tick, 4, func(batch []Firing[*schedule]) {
			for _, f := range batch {
				used.firings++
				used.latest = max(used.latest, time.Since(f.Value.due))
				f.Value.due = f.Value.due.Add(f.Value.period)
				d.End(f, 1)
			}
		})
		arm(d)
		d.Start()
		defer d.Stop()
		synctest.Wait()
		before := d.Wakeups()
		time.Sleep(span)
		synctest.Wait()
		used.wakeups = d.Wakeups() - before
	})
	return used
}

type addFunc func(key uint64, value *schedule, delay, period time.Duration, c Policy) (*Timer[*schedule], uint32)

func addSpread(add addFunc, count int, period time.Duration) {
	for key := range uint64(count) {
		first := Spread(key, period)
		add(key, &schedule{time.Now().Add(first), period}, first, period, Skip)
	}
}

func TestSlowTimersIgnoreThePreciseWheels(t *testing.T) {
	timers := 200_000
	if testing.Short() {
		timers = 5000
	}
	arm := func(d *Driver[*schedule]) { addSpread(d.Add, timers, time.Second) }
	used := observe(t, 0, 2*time.Second, arm)
	require.Equal(t, observe(t, defaultWheelTick, 2*time.Second, arm), used)
	require.EqualValues(t, 200, used.wakeups)
	require.EqualValues(t, 2*timers, used.firings)
}

func TestDriverSleepsAfterItsLastPreciseTimer(t *testing.T) {
	used := observe(t, 0, time.Hour, func(d *Driver[*schedule]) {
		d.AddPrecise(0, &schedule{due: time.Now().Add(3 * time.Millisecond)}, 3*time.Millisecond, 0, Skip)
		d.CancelLife(d.AddPrecise(1, nil, time.Millisecond, time.Millisecond, Skip))
	})
	require.Equal(t, usage{wakeups: 1, firings: 1}, used)
}

func TestPreciseTimersShareWakeups(t *testing.T) {
	const timers, rate = 1000, 60
	used := observe(t, 0, time.Second+time.Millisecond, func(d *Driver[*schedule]) {
		addSpread(d.AddPrecise, timers, time.Second/rate)
	})
	require.LessOrEqual(t, used.wakeups, uint64(1001))
	require.GreaterOrEqual(t, used.firings, uint64(timers*rate))
	require.Less(t, used.latest, time.Millisecond)
}

// A timer that is armed while the precise wheels rest must neither end the rest nor be forgotten.
func TestPreciseTimerArmedDuringTheRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startWheelRecorder(0, 2)
		defer r.Stop()
		fired := make(chan time.Duration, 1)
		for _, want := range []time.Duration{preciseTick, preciseTick + minWheelTick, preciseTick + 2*minWheelTick} {
			synctest.Wait()
			r.AddPrecise(1, func() { fired <- r.elapsed() }, 0, 0, Skip)
			require.Equal(t, want, <-fired)
		}
	})
}

// The blocked callback stands for a pause of the process, after which all timers are overdue.
func TestSlowTimerDoesNotOvertakeAfterAPause(t *testing.T) {
	const key, fastTimers = 1, 3 * wheelBatch
	synctest.Test(t, func(t *testing.T) {
		r := startWheelRecorder(0, 2)
		defer r.Stop()
		fired, firedEarlier := 0, make(chan int, 1)
		r.Add(key, func() { time.Sleep(200 * time.Millisecond) }, 0, 0, Skip)
		for range fastTimers {
			r.AddPrecise(key, func() { fired++ }, 100*time.Millisecond, 0, Skip)
		}
		r.Add(key, func() { firedEarlier <- fired }, 110*time.Millisecond, 0, Skip)
		require.Equal(t, fastTimers, <-firedEarlier)
	})
}
