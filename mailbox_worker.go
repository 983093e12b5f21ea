// SPDX-License-Identifier: MIT

// The jobs that a node gives to its scheduler (internal/core/sched).

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/troupe-go/troupe/internal/core/sched"
)

// job is a cell that needs a consumer, or a batch of timers.
type job struct {
	// env is the message to handle before the mailbox, if it has a method. For a batch, env.ptr is the *batch.
	env      envelope
	cell     *cell         // nil for a batch
	queuedAt time.Duration // node time; 0 unless the job is sampled
}

// schedulerOf and workerOf return values whose types no field has, because every package that uses a Node
// would compile the scheduler again. See "Compile time" in docs/contributing/tests.md.
func schedulerOf(n *Node) *sched.Scheduler[job] { return (*sched.Scheduler[job])(n.sched) }

func workerOf(t *runner) *sched.Worker[job] { return (*sched.Worker[job])(t.worker) }

func newScheduler(maxParked int) pointer {
	return pointer(sched.New(maxParked, func(w *sched.Worker[job]) sched.Runner[job] {
		return &workerRunner{own: pointer(w)}
	}))
}

// assign makes j the job of c. The caller must be the consumer, and gives up that role with the job.
func (c *cell) assign(j *job) {
	j.cell = c
	j.queuedAt = c.kind.node.sampler.stamp()
}

// schedule passes the cell to a worker. The caller must be the consumer, and gives up that role.
func (c *cell) schedule() { c.start(&job{}, nil) }

// start is schedule with the first message in j.env. from is the sending actor, or nil. The cell then runs on
// the worker of from, unless another CPU is free or from blocks.
func (c *cell) start(j *job, from *cell) {
	c.assign(j)
	if from != nil && from.turn != nil && from.turn.worker != nil {
		workerOf(from.turn).Add(j)
		return
	}
	schedulerOf(c.kind.node).Submit(j)
}

// startCall is start for a sender that blocks at once.
func (c *cell) startCall(j *job) {
	c.assign(j)
	schedulerOf(c.kind.node).Start(j)
}

// handOn lets other workers take the actors that this turn has woken. The turn's goroutine calls it before another turn.
func (t *runner) handOn() {
	if t != nil && t.worker != nil {
		workerOf(t).Share()
	}
}

// No actor waits for the scheduler's timer while the turn that has woken it blocks in the library:
//
//   - A wait that ends with the turn's context, or a context derived from it, has called Done of the turn's context.
//     That calls expectBlocking. It also covers the game's own waits, such as database queries.
//   - All other waits call beforeBlocking: calls, the sender's pause, and the work that has a span, such as a save.

// beforeBlocking passes the actor that the running turn has woken to another worker. Any goroutine may call it, and c may be nil.
func (c *cell) beforeBlocking() {
	if w := c.busyWorker(); w != nil {
		(*sched.Worker[job])(w).HandOver()
	}
}

// expectBlocking is beforeBlocking, and also covers the actors that the turn wakes later.
func (c *cell) expectBlocking() {
	if w := c.busyWorker(); w != nil {
		(*sched.Worker[job])(w).ExpectBlocking()
	}
}

// busyWorker returns the worker whose goroutine runs the actor's turn, or nil.
//
// Other goroutines than the consumer call it without synchronization, because atomic stores would slow down every turn.
// Each read is of one word, so the result is nil or a worker of this node. An outdated result only starts a job earlier.
//
//go:norace
func (c *cell) busyWorker() pointer {
	if c == nil {
		return nil
	}
	t := c.turn
	if t == nil {
		return nil
	}
	if w := t.worker; w != nil {
		return w
	}
	return t.callersWorker
}

// workerRunner is the runner of a worker. It implements sched.Runner.
type workerRunner struct {
	runner
	own   pointer // the *sched.Worker
	batch *batch  // the running batch, or nil
	wakes uint32
}

func (t *workerRunner) Job() *job { return &t.job }

func (t *workerRunner) Run(woken bool) {
	c := t.cell
	if c == nil || t.batch != nil {
		t.runBatch()
		return
	}
	t.worker = t.own
	if woken && t.env.meta != nil {
		t.yieldToCallers(c)
	}
	if t.queuedAt != 0 {
		c.kind.node.sampler.age(&t.job)
	}
	if !c.runOne(&t.runner) {
		c.run(&t.runner)
	}
	t.cell = nil
}

func (t *workerRunner) runBatch() {
	if t.batch == nil {
		t.batch = (*batch)(t.env.ptr)
		t.env.ptr = nil
	}
	t.worker = nil // actors that a timer wakes must not wait for the whole batch
	t.batch.work(&t.runner)
	t.batch, t.cell = nil, nil
}

// When many goroutines call one actor, the first call wakes the worker. The worker would then
// answer the calls one at a time, with two goroutine switches each. It therefore yields first, so
// that the other calls can queue up and are handled in one run.
const (
	contendedRuns   = 8    // wake-ups that yield after a run with several messages
	contentionProbe = 1024 // otherwise one in this many wake-ups yields, to detect contention
)

// yieldToCallers lets other goroutines run, if they are likely to call c.
func (t *workerRunner) yieldToCallers(c *cell) {
	t.wakes++
	if c.contended > 0 {
		c.contended--
	} else if t.wakes%contentionProbe != 0 {
		return
	}
	runtime.Gosched()
}

// Exited continues after a handler has ended its goroutine with runtime.Goexit, as testing.T.FailNow does.
// The message fails as if the handler had panicked.
func (t *workerRunner) Exited() {
	ended := t.runner
	t.runner = runner{cell: ended.cell}
	c, p := ended.cell, ended.exited
	if c == nil || p == nil {
		return
	}
	if ended.meta != nil {
		answer(ended.env.m, ended.meta, nil, p)
	}
	c.pushSystemOwned(func(c *cell) { c.fail(p) })
	if t.batch != nil {
		c.schedule() // the batch goes on without this cell
	}
}

// closeScheduler ends the workers, and waits for them until ctx ends and then for another stopGrace. A worker
// whose handler does not return is abandoned.
func closeScheduler(ctx context.Context, n *Node) error {
	schedulerOf(n).Close()
	ended := schedulerOf(n).Quiet()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
	}
	grace := time.NewTimer(stopGrace)
	defer grace.Stop()
	select {
	case <-ended:
		return nil
	case <-grace.C:
		return fmt.Errorf("stop node %q: a handler does not return: %w", n.name, ctx.Err())
	}
}
