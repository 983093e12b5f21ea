// SPDX-License-Identifier: MIT

package sched

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type task func(w *Worker[task])

type taskRunner struct {
	worker *Worker[task]
	task   task
}

func (r *taskRunner) Job() *task { return &r.task }
func (r *taskRunner) Run(bool)   { r.task(r.worker) }
func (r *taskRunner) Exited()    { r.task = func(*Worker[task]) {} }

func start(t *testing.T, maxParked int) (s *Scheduler[task], workers *atomic.Int64) {
	workers = new(atomic.Int64)
	s = New(maxParked, func(w *Worker[task]) Runner[task] {
		workers.Add(1)
		return &taskRunner{worker: w}
	})
	t.Cleanup(func() {
		s.Close()
		<-s.Quiet()
	})
	return s, workers
}

func withProcs(t *testing.T, test func(t *testing.T)) {
	for _, procs := range []int{1, 2, 32} {
		t.Run(fmt.Sprint(procs, " CPUs"), func(t *testing.T) {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(procs))
			test(t)
		})
	}
}

// program is a random tree of jobs that block, exit and create jobs in every way.
type program struct {
	sched   *Scheduler[task]
	t       *testing.T
	longest time.Duration // that a job may wait

	mu   sync.Mutex
	rand *rand.Rand
	runs []int // by job
	left int
}

func (p *program) intN(n int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rand.IntN(n)
}

// create starts a job, unless there are enough. w is nil outside a job.
func (p *program) create(w *Worker[task]) {
	p.mu.Lock()
	number, isDone := len(p.runs), p.left == 0
	if !isDone {
		p.left--
		p.runs = append(p.runs, 0)
	}
	p.mu.Unlock()
	if isDone {
		return
	}
	created := time.Now()
	job := task(func(w *Worker[task]) {
		assert.LessOrEqual(p.t, time.Since(created), p.longest)
		p.run(w, number)
	})
	switch way := p.intN(10); {
	case way == 0:
		p.sched.Start(&job)
	case way == 1:
		go p.sched.Lend(&job)()
	case way == 2 || w == nil:
		p.sched.Submit(&job)
	default:
		w.Add(&job)
	}
}

func (p *program) run(w *Worker[task], number int) {
	p.mu.Lock()
	p.runs[number]++
	p.mu.Unlock()
	for range p.intN(8) {
		switch p.intN(12) {
		case 0:
			time.Sleep(time.Duration(p.intN(3)) * time.Duration(p.intN(3)) * p.longest / 1e6)
		case 1:
			w.Share()
		case 4:
			go w.ExpectBlocking()
		case 2:
			runtime.Gosched()
		case 3:
			if p.intN(10) == 0 {
				runtime.Goexit()
			}
		default:
			p.create(w)
		}
	}
}

func (p *program) check() {
	for range 20 {
		p.create(nil)
	}
	<-p.sched.Quiet()
	require.Greater(p.t, len(p.runs), 100)
	for number, runs := range p.runs {
		require.Equal(p.t, 1, runs, "job %d", number)
	}
}

// SC1 and SC4, while jobs block for about a check period of the real clock.
func TestEachJobRunsOnce(t *testing.T) {
	withProcs(t, func(t *testing.T) {
		for seed := range uint64(10) {
			s, _ := start(t, 1<<seed)
			(&program{sched: s, t: t, longest: 10 * time.Minute, rand: rand.New(rand.NewPCG(seed, 0)), left: 3000}).check()
		}
	})
}

// SC2 and SC3. Virtual time passes only while no goroutine is runnable.
func TestBlockedJobsDelayNoOther(t *testing.T) {
	withProcs(t, func(t *testing.T) {
		for seed := range uint64(20) {
			synctest.Test(t, func(t *testing.T) {
				s, _ := start(t, 256)
				r := rand.New(rand.NewPCG(seed, 0))
				var mu sync.Mutex
				var ran atomic.Int64
				var create func(w *Worker[task], depth int)
				create = func(w *Worker[task], depth int) {
					mu.Lock()
					children, blocks := 1+r.IntN(6), r.IntN(2) == 0
					mu.Unlock()
					created := time.Now()
					job := task(func(w *Worker[task]) {
						ran.Add(1)
						assert.LessOrEqual(t, time.Since(created), 2*CheckPeriod)
						for range min(children, 6*depth) {
							create(w, depth-1)
						}
						if blocks {
							time.Sleep(time.Second)
						}
					})
					if w == nil {
						s.Submit(&job)
					} else {
						w.Add(&job)
					}
				}
				for range 10 {
					create(nil, 4)
				}
				time.Sleep(time.Minute)
				require.Greater(t, ran.Load(), int64(100))
			})
		}
	})
}

func TestQueuedJobsWaitForNoTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := start(t, 256)
		var begun atomic.Int64
		blocking := task(func(*Worker[task]) {
			begun.Add(1)
			time.Sleep(time.Second)
		})
		fanOut := task(func(w *Worker[task]) {
			for range 5000 {
				w.Add(&blocking)
			}
			w.Share()
			time.Sleep(time.Second)
		})
		s.Start(&fanOut)
		synctest.Wait()
		require.EqualValues(t, 5000, begun.Load())
	})
}

func TestExpectBlockingLastsForOneJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := start(t, 256)
		var begun atomic.Int64
		leaf := task(func(*Worker[task]) { begun.Add(1) })
		begunWhileBlocked := func() int64 {
			time.Sleep(time.Nanosecond)
			return begun.Load()
		}
		counts := make(chan int64, 3)
		first := task(func(w *Worker[task]) {
			w.Add(&leaf)
			go w.ExpectBlocking()
			counts <- begunWhileBlocked()
			w.Add(&leaf)
			counts <- begunWhileBlocked()
			w.next() // as after the job
			w.Add(&leaf)
			counts <- begunWhileBlocked()
		})
		s.Start(&first)
		require.Equal(t, []int64{1, 2, 2}, []int64{<-counts, <-counts, <-counts})
	})
}

// SC5, on one CPU, where no helper runs.
func TestEndlessChainPassesFewJobs(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	s, _ := start(t, 256)
	var hops atomic.Int64
	seen := make(chan int64, 1)
	var chain task
	chain = func(w *Worker[task]) {
		if hops.Add(1) < 1000 {
			w.Add(&chain)
		}
	}
	waiting := task(func(*Worker[task]) { seen <- hops.Load() })
	first := task(func(w *Worker[task]) {
		w.Add(&waiting)
		w.Share()
		w.Add(&chain)
	})
	s.Start(&first)
	require.LessOrEqual(t, <-seen, int64(slotStreak))
}

func TestShortJobsShareWorkers(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	s, workers := start(t, 256)
	const jobs = 200_000
	var done sync.WaitGroup
	done.Add(jobs)
	short := task(func(*Worker[task]) { done.Done() })
	fanOut := task(func(w *Worker[task]) {
		for range jobs {
			w.Add(&short)
		}
	})
	s.Submit(&fanOut)
	done.Wait()
	require.Less(t, workers.Load(), int64(jobs/100))
}

func TestTimerRestsWithoutJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := start(t, 256)
		second := task(func(*Worker[task]) {})
		first := task(func(w *Worker[task]) { w.Add(&second) })
		s.Submit(&first)
		synctest.Wait()
		require.NotZero(t, s.checker.period.Load())
		time.Sleep(3 * CheckPeriod)
		require.Zero(t, s.checker.period.Load())
	})
}

func TestKeepsAtMostMaxParked(t *testing.T) {
	for _, maxParked := range []int{1, 7, 100, 256} {
		synctest.Test(t, func(t *testing.T) {
			s, _ := start(t, maxParked)
			blocking := task(func(*Worker[task]) { time.Sleep(time.Second) })
			for range 3000 {
				go s.Submit(&blocking)
			}
			time.Sleep(time.Minute)
			workers := 0
			for i := range s.shards {
				s.shards[i].mu.Lock()
				workers += s.shards[i].workers
				s.shards[i].mu.Unlock()
			}
			require.LessOrEqual(t, workers, maxParked)
			require.Positive(t, workers)
		})
	}
}

// A timer that has fired just before the end of its node starts a worker after the scheduler has closed.
func TestJobsRunAfterClose(t *testing.T) {
	s, _ := start(t, 256)
	s.Close()
	const jobs = 20_000
	var ran atomic.Int64
	job := task(func(*Worker[task]) { ran.Add(1) })
	go func() {
		for range jobs {
			s.Start(&job)
			runtime.Gosched()
		}
	}()
	for ran.Load() < jobs {
		<-s.Quiet()
		runtime.Gosched()
	}
	<-s.Quiet()
	for i := range s.shards {
		require.Zero(t, s.shards[i].workers)
	}
}

func TestRingMatchesSlice(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	var jobs ring[int]
	var model []int
	for i := range 100_000 {
		if grows := i/1000%2 == 0; len(model) == 0 || (r.IntN(3) > 0) == grows {
			jobs.push(&i)
			model = append(model, i)
			continue
		}
		var got int
		jobs.pop(&got)
		require.Equal(t, model[0], got)
		model = model[1:]
		require.Len(t, model, jobs.length)
	}
}

func TestRingReusesTheBufferOfABurstUntilACollection(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var jobs ring[*int]
	burst := func() (buffer **int) {
		numbers := make([]int, 10*keptItems)
		for i := range numbers {
			job := &numbers[i]
			jobs.push(&job)
		}
		buffer = &jobs.items[0]
		for i := range numbers {
			var job *int
			jobs.pop(&job)
			require.Same(t, &numbers[i], job)
		}
		return buffer
	}
	require.Same(t, burst(), burst())
	require.Equal(t, make([]*int, keptItems), jobs.items)
	runtime.GC()
	require.Nil(t, jobs.spare.Value())
}
