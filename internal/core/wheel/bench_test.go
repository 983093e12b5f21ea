// SPDX-License-Identifier: MIT

package wheel

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/cputime"
)

// wheelPayload stands for what an actor's timer holds: the actor and a function.
type wheelPayload struct {
	actor *int
	fn    func()
}

const wheelArmed = 1_000_000

// wheelDelayAt spreads delays over 100 s, in an order without pattern.
func wheelDelayAt(i int) time.Duration {
	return time.Second + Spread(uint64(i), 100*time.Second)
}

func newBenchDriver(b *testing.B, armed int) *Driver[wheelPayload] {
	d := NewDriver(0, 0, func([]Firing[wheelPayload]) {})
	d.Start()
	b.Cleanup(d.Stop)
	timers := make([]Timer[wheelPayload], armed)
	for i := range timers {
		d.After(uint64(i), &timers[i], time.Hour+wheelDelayAt(i))
	}
	return d
}

func startStdTimers(b *testing.B, armed int) {
	timers := make([]*time.Timer, armed)
	for i := range timers {
		timers[i] = time.AfterFunc(time.Hour+wheelDelayAt(i), func() {})
	}
	b.Cleanup(func() {
		for _, t := range timers {
			t.Stop()
		}
	})
}

// BenchmarkTimerAdd includes the memory of the timer.
func BenchmarkTimerAdd(b *testing.B) {
	b.Run("wheel", func(b *testing.B) {
		d := newBenchDriver(b, 0)
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			d.Add(uint64(i), wheelPayload{}, wheelDelayAt(i), 0, Skip)
		}
	})
	b.Run("AfterFunc", func(b *testing.B) {
		timers := make([]*time.Timer, b.N)
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			timers[i] = time.AfterFunc(wheelDelayAt(i), func() {})
		}
		b.StopTimer()
		for _, t := range timers {
			t.Stop()
		}
	})
}

// BenchmarkTimerCancel cancels, in another order than they were added, as many
// timers as the run is long.
func BenchmarkTimerCancel(b *testing.B) {
	order := func(i, n int) int { return int(uint64(i) * 7919 % uint64(n)) } // a permutation unless 7919 divides n
	b.Run("wheel", func(b *testing.B) {
		d := newBenchDriver(b, 0)
		timers := make([]*Timer[wheelPayload], b.N)
		for i := range timers {
			timers[i], _ = d.Add(uint64(i), wheelPayload{}, wheelDelayAt(i), 0, Skip)
		}
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			d.CancelLife(timers[order(i, b.N)], 0) // all places are new
		}
	})
	b.Run("AfterFunc", func(b *testing.B) {
		timers := make([]*time.Timer, b.N)
		for i := range timers {
			timers[i] = time.AfterFunc(wheelDelayAt(i), func() {})
		}
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			timers[order(i, b.N)].Stop()
		}
	})
}

// BenchmarkTimerAddCancel is a deadline that is not reached, with 1 M others armed.
func BenchmarkTimerAddCancel(b *testing.B) {
	b.Run("wheel", func(b *testing.B) {
		d := newBenchDriver(b, wheelArmed)
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			d.CancelLife(d.Add(uint64(i), wheelPayload{}, wheelDelayAt(i), 0, Skip))
		}
	})
	b.Run("wheel/parallel", func(b *testing.B) {
		d := newBenchDriver(b, wheelArmed)
		var keys atomic.Uint64
		b.ReportAllocs()
		b.ResetTimer()
		b.RunParallel(func(pb *testing.PB) {
			key := keys.Add(1)
			for i := 0; pb.Next(); i++ {
				d.CancelLife(d.Add(key, wheelPayload{}, wheelDelayAt(i), 0, Skip))
			}
		})
	})
	b.Run("AfterFunc", func(b *testing.B) {
		startStdTimers(b, wheelArmed)
		b.ReportAllocs()
		b.ResetTimer()
		for i := range b.N {
			time.AfterFunc(wheelDelayAt(i), func() {}).Stop()
		}
	})
}

// BenchmarkTimerMemory reports the heap per armed timer, and what is left of it
// when the timer is cancelled but its handle kept by nobody.
func BenchmarkTimerMemory(b *testing.B) {
	const n = 200_000
	heap := func() int64 {
		runtime.GC()
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	measure := func(b *testing.B, run func(handles []any, i int), cancel func(handle any)) {
		for range b.N {
			handles := make([]any, n)
			before := heap()
			for i := range handles {
				run(handles, i)
			}
			armed := heap()
			for i := range handles {
				cancel(handles[i])
				handles[i] = nil
			}
			after := heap()
			b.ReportMetric(float64(armed-before)/n, "B/timer")
			b.ReportMetric(float64(after-before)/n, "B/cancelled")
			runtime.KeepAlive(handles)
		}
	}
	b.Run("wheel", func(b *testing.B) {
		d := newBenchDriver(b, 0)
		measure(b, func(handles []any, i int) {
			handles[i], _ = d.Add(uint64(i), wheelPayload{}, time.Hour+wheelDelayAt(i), 0, Skip)
		}, func(handle any) { d.CancelLife(handle.(*Timer[wheelPayload]), 0) }) // all places are new
	})
	b.Run("AfterFunc", func(b *testing.B) {
		measure(b, func(handles []any, i int) { handles[i] = time.AfterFunc(time.Hour+wheelDelayAt(i), func() {}) },
			func(handle any) { handle.(*time.Timer).Stop() })
	})
}

// BenchmarkTimerPeriodic fires 200,000 timers once a second for 3 s at a time,
// and reports the CPU time per firing of the whole process, garbage collection
// included. One op is 3 s.
func BenchmarkTimerPeriodic(b *testing.B) {
	const n, period, span = 200_000, time.Second, 3 * time.Second
	if cputime.Used() == 0 {
		b.Skip("the CPU time is unknown on this system")
	}
	measure := func(b *testing.B, fired *atomic.Int64) {
		time.Sleep(period) // all have fired once
		start, used := fired.Load(), cputime.Used()
		for range b.N {
			time.Sleep(span)
		}
		count := fired.Load() - start
		b.ReportMetric(float64(cputime.Used()-used)/float64(count), "cpu-ns/fire")
		b.ReportMetric(100*float64(count)/(float64(b.N)*n*float64(span/period)), "fired-%")
	}
	b.Run("wheel", func(b *testing.B) {
		var fired atomic.Int64
		d := NewDriver(0, 0, func(batch []Firing[wheelPayload]) {
			ran := 0
			for _, f := range batch {
				ran += f.Timer.Begin(f.Gen)
				f.Timer.end(f.Gen, 1)
			}
			fired.Add(int64(ran))
		})
		d.Start()
		b.Cleanup(d.Stop)
		timers := make([]*Timer[wheelPayload], n)
		for i := range timers {
			timers[i] = &Timer[wheelPayload]{}
			d.Arm(uint64(i), timers[i], Spread(uint64(i), period), period, Skip)
		}
		measure(b, &fired)
	})
	b.Run("AfterFunc", func(b *testing.B) {
		var fired atomic.Int64
		var stopped atomic.Bool
		timers := make([]*time.Timer, n)
		for i := range timers {
			ready := make(chan struct{})
			timers[i] = time.AfterFunc(Spread(uint64(i), period), func() {
				<-ready
				fired.Add(1)
				if !stopped.Load() {
					timers[i].Reset(period)
				}
			})
			close(ready)
		}
		measure(b, &fired)
		stopped.Store(true)
		for _, t := range timers {
			t.Stop()
		}
	})
}
