// SPDX-License-Identifier: MIT

//go:build mpscmodel

// The model test runs the real code in virtual time, and delays each atomic operation and each lock by a random
// time. Any goroutine, and the timer of the slots, can thus run between any two steps of another. Each scenario
// ends with a job that blocks, so that no later activity makes up for a lost wake-up.

package sched

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/internal/tuning"
)

const (
	seeds = 1000
	// settleTime is far above the sum of all delays in a scenario.
	settleTime = time.Minute
)

// world is one scenario in one order.
type world struct {
	sched   *Scheduler[task]
	unblock chan struct{}
	waiting atomic.Int64 // jobs that were created and have not begun
	running atomic.Int64

	mu   sync.Mutex
	rand *rand.Rand
	// One in longOdds delays is up to a few check periods. The others are much shorter.
	longOdds int
}

func (w *world) intN(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rand.IntN(n)
}

func (w *world) sleepUpTo(d time.Duration) { time.Sleep(time.Duration(1 + w.intN(int(d)))) }

func (w *world) delay() {
	if w.intN(w.longOdds) == 0 {
		w.sleepUpTo(4 * CheckPeriod)
		return
	}
	w.sleepUpTo(time.Microsecond << w.intN(6))
}

func (w *world) job(run task) *task {
	w.waiting.Add(1)
	job := task(func(worker *Worker[task]) {
		w.running.Add(1)
		w.waiting.Add(-1)
		run(worker)
		w.running.Add(-1)
	})
	return &job
}

func (w *world) leaf() *task { return w.job(func(*Worker[task]) {}) }

func (w *world) block() { <-w.unblock }

// fillSlotTwice adds its second job while the check may be unlisting the worker, or stopping its timer (SC3).
func (w *world) fillSlotTwice() *task {
	return w.job(func(worker *Worker[task]) {
		worker.Add(w.leaf())
		worker.Share()
		w.sleepUpTo(5 * CheckPeriod)
		worker.Add(w.leaf())
		w.block()
	})
}

// chain makes its worker yield while it has a queue (SC2).
func (w *world) chain(length int) *task {
	return w.job(func(worker *Worker[task]) {
		if length == 0 {
			w.block()
			return
		}
		if length == 1 {
			time.Sleep(sliceLength)
		}
		worker.Add(w.chain(length - 1))
		if length == 1 {
			worker.Add(w.leaf())
		}
	})
}

// awaitQuiet returns the rule that it has seen broken, or "".
func (w *world) awaitQuiet() string {
	select {
	case <-w.sched.Quiet():
	case <-time.After(settleTime):
		return "SC4: Quiet waits for a parked worker"
	}
	if w.waiting.Load()+w.running.Load() > 0 {
		return "SC4: Quiet has not waited for a job"
	}
	return ""
}

// Each scenario starts some jobs. It returns the rule that it has seen broken, or "".
var scenarios = map[string]func(w *world) string{
	"slot": func(w *world) string {
		w.sched.Start(w.fillSlotTwice())
		return ""
	},
	"slots of a lent and another worker": func(w *world) string {
		go w.sched.Lend(w.fillSlotTwice())()
		w.sleepUpTo(3 * LentCheckPeriod)
		w.sched.Submit(w.fillSlotTwice())
		return ""
	},
	"hand-over during Quiet": func(w *world) string {
		w.sched.Start(w.job(func(worker *Worker[task]) {
			worker.Add(w.leaf())
			go worker.HandOver()
		}))
		return w.awaitQuiet()
	},
	"yield": func(w *world) string {
		w.sched.Start(w.chain(firstStride + 1))
		return ""
	},
	"queue of a shard": func(w *world) string {
		for range 3 {
			go w.sched.Submit(w.job(func(*Worker[task]) { w.block() }))
		}
		return ""
	},
	"parking during Quiet": func(w *world) string {
		w.sched.Start(w.leaf())
		w.sleepUpTo(CheckPeriod / 10)
		return w.awaitQuiet()
	},
}

// try runs a scenario with the delays of a seed. It returns the rule that was broken, or "".
func try(scenario func(*world) string, seed uint64) string {
	w := &world{unblock: make(chan struct{}), rand: rand.New(rand.NewPCG(seed, 0)), longOdds: 8 << (seed % 4)}
	w.sched = New(minParked, func(worker *Worker[task]) Runner[task] { return &taskRunner{worker: worker} })
	tuning.Scheduler = w.delay
	broken := scenario(w)
	time.Sleep(settleTime)
	if broken == "" && w.waiting.Load() != 0 {
		broken = "SC1: a job has not run exactly once while another one blocks"
	}
	close(w.unblock)
	time.Sleep(settleTime)
	w.sched.Close()
	time.Sleep(settleTime)
	synctest.Wait()
	tuning.Scheduler = nil
	return broken
}

func TestRandomOrders(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // so that a seed repeats its order
	for name, scenario := range scenarios {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for seed := range uint64(seeds) {
					if broken := try(scenario, seed); broken != "" {
						t.Fatalf("seed %d: %s", seed, broken)
					}
				}
			})
		})
	}
}
