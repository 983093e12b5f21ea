// SPDX-License-Identifier: MIT

package sched

import (
	"runtime"
	"time"
)

// Worker is a goroutine that runs jobs. Only its running job may call Add and Share.
type Worker[J any] struct {
	sched  *Scheduler[J]
	home   *shard[J]
	runner Runner[J]
	woken  chan struct{} // capacity 1, so that wake never blocks
	lent   func()        // runLent; nil until it is needed

	// While the worker is parked, these fields belong to the goroutine that has taken it. A worker that is woken
	// without a job and without a queue to help ends.
	job     *J
	hasJob  bool
	helps   *queue[J]
	started bool // it has a goroutine; a worker that was only lent has none

	isLent bool  // runLent is running
	streak uint8 // jobs from the slot since the last one from the queue
	slice  timeSlice

	mayBlock atomicBool // see ExpectBlocking

	slot     slot[J]
	listed   atomicInt64 // the check period that it needs; 0 if it is not in shard.watched
	slotSeen uint32      // slot.state at the last check; guarded by shard.mu

	queue  queue[J]
	stolen ring[J] // empty, except during steal
}

// slotStreak is how many jobs in a row may come from the slot while the queue has jobs. Such a job finds its
// data in the CPU cache.
const slotStreak = 8

// Add queues a copy of job behind the running job.
func (w *Worker[J]) Add(job *J) {
	mayPassQueue := w.streak < slotStreak || w.queue.isEmpty()
	if !mayPassQueue || w.mayBlock.Load() || !w.slot.put(job) {
		w.enqueue(job)
		return
	}
	period := CheckPeriod
	if w.isLent {
		period = LentCheckPeriod
	}
	if listed := time.Duration(w.listed.Load()); listed == 0 || listed > period {
		w.sched.watch(w, period)
	}
}

// Share lets other workers take the job in the slot at once. Call it if the running job will block or go on.
func (w *Worker[J]) Share() {
	if w.slot.isFull() {
		w.share()
	}
}

// HandOver is Share for any goroutine. The job goes straight to another worker.
func (w *Worker[J]) HandOver() {
	if !w.slot.isFull() {
		return
	}
	w.home.mu.Lock()
	defer w.home.mu.Unlock()
	w.sched.handOverLocked(w)
}

// ExpectBlocking is HandOver, and also keeps the further jobs of the running job out of the slot. Any goroutine may call it.
func (w *Worker[J]) ExpectBlocking() {
	if !w.mayBlock.Load() {
		w.mayBlock.Store(true)
	}
	w.HandOver()
}

func (w *Worker[J]) share() {
	var job J
	if w.slot.take(&job) {
		w.enqueue(&job)
	}
}

func (w *Worker[J]) enqueue(job *J) {
	if w.queue.push(job) {
		w.sched.wakeHelper(&w.queue)
	}
}

func (w *Worker[J]) start(job *J) {
	*w.job = *job
	w.hasJob = true
	w.wake()
}

func (w *Worker[J]) wake() {
	if w.started {
		w.woken <- struct{}{}
		return
	}
	w.started = true
	go w.work()
}

// work is the worker's goroutine.
func (w *Worker[J]) work() {
	returned := false
	defer func() {
		if !returned {
			w.runner.Exited()
			go w.work()
		}
	}()
	for w.hasJob || w.helps != nil {
		if w.helps != nil {
			w.hasJob = w.steal()
		}
		w.slice.reset()
		for woken := true; w.hasJob; woken = false {
			w.runner.Run(woken)
			w.hasJob = w.next()
			if w.hasJob && w.slice.isOver() {
				w.yield()
			}
		}
		if !w.sched.park(w) {
			break
		}
		<-w.woken
	}
	returned = true
	w.sched.end(w)
}

// next moves the worker's next job to w.job, and reports whether there was one.
func (w *Worker[J]) next() bool {
	if w.mayBlock.Load() {
		w.mayBlock.Store(false)
	}
	if w.slot.take(w.job) {
		w.streak++
		return true
	}
	w.streak = 0
	return !w.queue.isEmpty() && w.queue.pop(w.job)
}

// steal takes jobs from the queue that the worker was woken for, and reports whether it got one.
func (w *Worker[J]) steal() bool {
	from := w.helps
	w.helps = nil
	found, needsHelper := from.steal(w.job, &w.stolen)
	if needsHelper {
		w.sched.wakeHelper(from)
	}
	if w.stolen.length > 0 && w.queue.adopt(&w.stolen) {
		w.sched.wakeHelper(&w.queue)
	}
	return found
}

// yield lets other goroutines and the runtime's timers run. Its helper steals nothing meanwhile, because each
// yield would otherwise add a worker that only competes for the same CPUs.
func (w *Worker[J]) yield() {
	w.queue.ownerYields.Store(true)
	runtime.Gosched()
	w.queue.ownerYields.Store(false)
	if w.queue.claimHelper() { // SC2
		w.sched.wakeHelper(&w.queue)
	}
	w.slice.reset()
}

// LentJobs limits the jobs that run on a borrowed goroutine, because jobs may create each other forever.
const LentJobs = 2

// runLent runs the worker's job on the goroutine that called Lend.
func (w *Worker[J]) runLent() {
	returned := false
	w.isLent = true
	defer func() {
		w.isLent = false
		if !returned {
			w.runner.Exited()
		}
		if w.hasJob || !w.sched.park(w) {
			w.wake()
		}
	}()
	for n := 0; n < LentJobs && w.hasJob; n++ {
		w.runner.Run(false)
		w.hasJob = w.next()
	}
	returned = true
}

// timeSlice tells a worker that runs job after job when to yield. Reading the clock costs as much as a short
// job, so it reads the clock less often while jobs are short.
type timeSlice struct {
	start  time.Time
	stride int // jobs between two readings; 0 before the first
	left   int // jobs until the next reading
	read   time.Duration
}

const (
	sliceLength = time.Millisecond
	firstStride = 4
	lastStride  = 64
)

func (t *timeSlice) reset() {
	t.stride = 0
	t.left = firstStride
}

func (t *timeSlice) isOver() bool {
	t.left--
	return t.left == 0 && t.readClock()
}

func (t *timeSlice) readClock() (isOver bool) {
	if t.stride == 0 {
		*t = timeSlice{start: time.Now(), stride: 1, left: 1}
		return false
	}
	elapsed := time.Since(t.start)
	if jobsAreShort := elapsed-t.read < sliceLength/16; jobsAreShort {
		t.stride = min(2*t.stride, lastStride)
	} else {
		t.stride = 1
	}
	t.left = t.stride
	t.read = elapsed
	return elapsed >= sliceLength
}
