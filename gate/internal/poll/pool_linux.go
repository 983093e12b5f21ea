// SPDX-License-Identifier: MIT

// Reading connections with epoll, so that an idle session needs no goroutine.
//
// Normally one worker waits for all connections, and runs the readable ones in
// turn. Waking a goroutine, and often a thread, for each message would cost
// more than handling the message. The risk is that a worker blocks in a handler
// while no other worker polls.
//
// The pool therefore adds a worker when the queue is long, and when a worker
// may block. Code that is about to block calls Cover first. The watchdog of
// the gate calls Check, which detects the other cases. After a slow handler,
// Cover is called before every handler for a while, because handlers tend to be
// slow together.

package poll

import (
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A Pool reads the connections of a gate with a few workers.
//
// Invariants:
//   - GR1: one goroutine at a time runs a connection (polledConn.state).
//   - GR2: while connections are watched, some worker is polling, is about to
//     poll, or runs a connection and is monitored by Check.
//   - GR3: Gate.Stop waits until the epoll is closed. It does not wait for the
//     workers, because a worker may be in a handler, which the node manages.
type Pool struct {
	cfg   Config
	begun time.Time
	// slow has the times until which CoverTurn calls Cover, measured from
	// begun, or 0. The two are separate because calls that wait for a
	// save say nothing about one-way requests, such as moves.
	slow struct{ calls, oneWay atomic.Int64 }

	// Owned by the worker that polls.
	ready   [1]metrics.Sample
	yielded time.Time
	rounds  readRounds
	rate    eventRate
	quiet   quietWaiter

	mu      sync.Mutex
	wake    sync.Cond     // for idle workers
	epoll   int           // 0: there is none yet
	conns   []*polledConn // by file descriptor
	links   int           // that were watched and have not ended
	queue   []*polledConn // readable connections
	next    int           // in queue
	workers int
	waiting int    // workers in poll
	idle    int    // workers that wait on wake
	coming  int    // workers that were started or woken, and have not run yet
	taken   uint64 // connections that were run
	checked uint64 // taken, at the last check
	ended   bool   // there will be no more links
	wakeFD  int    // an eventfd that wakes the polling worker at shutdown
}

const (
	// manyWaiting is the queue length at which the pool adds a worker.
	manyWaiting = 16
	// manyInRound replaces manyWaiting with Config.ReadInterval, where a long queue is normal.
	manyInRound = 256
	// slowTurn is the duration from which a handler noticeably delays other
	// connections.
	slowTurn = 2 * time.Millisecond
	// After a slow handler, CoverTurn calls Cover for coveredTimes its duration,
	// at most coveredMost. The time is short because a handler also looks slow
	// if its thread has waited for a CPU.
	coveredTimes = 50
	coveredMost  = 2 * time.Second
	// yieldEvery is well below the 10 ms after which the Go runtime preempts a
	// goroutine. After a preemption, the runtime's monitor thread polls every 20
	// µs, which costs more than yielding.
	yieldEvery = 5 * time.Millisecond
)

// Init must be called before any other method.
func (p *Pool) Init(cfg Config) {
	p.cfg, p.begun = cfg, time.Now()
	p.rounds.interval = cfg.ReadInterval
	p.wake.L = &p.mu
	p.ready[0].Name = "/sched/goroutines/runnable:goroutines"
}

// watch registers c with the epoll. It reports false if c needs a goroutine of
// its own.
func (p *Pool) watch(c *polledConn, fd int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended || p.epoll == 0 && !p.openLocked() {
		return false
	}
	for fd >= len(p.conns) {
		p.conns = append(p.conns, make([]*polledConn, max(64, len(p.conns)))...)
	}
	p.conns[fd] = c
	if syscall.EpollCtl(p.epoll, syscall.EPOLL_CTL_ADD, fd, &syscall.EpollEvent{Events: syscall.EPOLLIN | syscall.EPOLLRDHUP | edge, Fd: int32(fd)}) != nil {
		p.conns[fd] = nil
		return false
	}
	p.links++
	if p.workers == 0 {
		p.helpLocked()
	}
	return true
}

// edge is EPOLLET (edge-triggered), which package syscall defines as a negative
// number.
const edge = 1 << 31

func (p *Pool) openLocked() bool {
	epoll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return false
	}
	wakeFD, _, errno := syscall.RawSyscall(syscall.SYS_EVENTFD2, 0, syscall.O_CLOEXEC|syscall.O_NONBLOCK, 0)
	if errno != 0 || syscall.EpollCtl(epoll, syscall.EPOLL_CTL_ADD, int(wakeFD), &syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(wakeFD)}) != nil {
		if errno == 0 {
			_ = syscall.Close(int(wakeFD))
		}
		_ = syscall.Close(epoll)
		return false
	}
	p.epoll, p.wakeFD = epoll, int(wakeFD)
	p.quiet.open(epoll)
	p.cfg.Open.Add(1) // GR3
	return true
}

// forget is called before fd is closed.
func (p *Pool) forget(fd int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[fd] = nil
	_ = syscall.EpollCtl(p.epoll, syscall.EPOLL_CTL_DEL, fd, nil)
}

// run is a worker.
func (p *Pool) run() {
	whole := false
	defer func() {
		if !whole { // runtime.Goexit in a handler
			p.mu.Lock()
			defer p.mu.Unlock()
			if p.workers--; p.waiting == 0 {
				p.helpLocked()
			}
		}
	}()
	events := make([]syscall.EpollEvent, 512)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.coming--
	for {
		switch {
		case p.next < len(p.queue):
			p.runNextLocked()
		case p.ended && p.links == 0:
			whole = true
			p.workers--
			p.shutDownLocked()
			return
		case p.waiting == 0:
			p.waitLocked(events)
		case p.idle < runtime.GOMAXPROCS(0):
			p.idle++ // the waker decrements it
			p.wake.Wait()
			p.coming--
		default:
			whole = true
			p.workers--
			return
		}
	}
}

// runNextLocked runs the next connection of the queue. It releases the lock
// meanwhile.
func (p *Pool) runNextLocked() {
	c := p.queue[p.next]
	p.queue[p.next] = nil
	p.taken++
	if p.next++; p.next == len(p.queue) {
		p.queue, p.next = p.queue[:0], 0
	} else if len(p.queue)-p.next >= p.shareFrom() {
		p.shareLocked()
	}
	p.mu.Unlock()
	defer p.mu.Lock() // also after runtime.Goexit
	c.link.Run()
}

// waitLocked waits for epoll events, and queues their connections. It releases
// the lock meanwhile.
func (p *Pool) waitLocked(events []syscall.EpollEvent) {
	p.waiting++
	epoll := p.epoll
	p.mu.Unlock()
	n := p.poll(epoll, events)
	p.adapt(epoll, max(n, 0))
	p.mu.Lock()
	p.waiting--
	if p.next > len(p.queue)/2 { // compact; other workers have not emptied the queue
		p.queue, p.next = slices.Delete(p.queue, 0, p.next), 0
	}
	for _, e := range events[:max(n, 0)] {
		if int(e.Fd) >= len(p.conns) {
			continue // wakeFD
		}
		if c := p.conns[e.Fd]; c != nil && c.arrived(e.Events&^syscall.EPOLLIN != 0) {
			p.queue = append(p.queue, c)
		}
	}
}

// adapt counts the events of a poll, and chooses how the next one waits.
func (p *Pool) adapt(epoll, events int) {
	switch {
	case !p.rate.add(time.Now(), events):
	case p.rate.busy:
		p.quiet.close()
	default:
		p.quiet.open(epoll)
	}
}

// poll waits for events and returns their number, which is negative after an interruption.
func (p *Pool) poll(epoll int, events []syscall.EpollEvent) int {
	if p.rounds.interval > 0 {
		if n := p.rounds.poll(epoll, events); n > 0 {
			return n
		}
		// An idle gate needs no timer, and reads its next message at once.
	}
	n := p.quiet.wait(events)
	if n > 0 {
		return n
	}
	if due := time.Since(p.yielded) > yieldEvery; due || p.othersReady() {
		// The runtime takes a while to reassign the processor of a thread that
		// blocks in a system call. Yield first, so that the goroutines that the
		// last turns have made runnable need not wait for that.
		if !due {
			n, _ = syscall.EpollWait(epoll, events, 0)
		}
		if n <= 0 {
			runtime.Gosched()
			p.yielded = time.Now()
		}
	}
	if n <= 0 {
		n, _ = syscall.EpollWait(epoll, events, -1) // EINTR: again
	}
	return n
}

// othersReady reports whether goroutines may be waiting for a processor.
// Yielding unconditionally would wake an idle thread for each message.
func (p *Pool) othersReady() bool {
	metrics.Read(p.ready[:])
	count := &p.ready[0].Value
	return count.Kind() != metrics.KindUint64 || count.Uint64() > 0
}

// shareFrom returns the queue length at which the pool adds a worker.
func (p *Pool) shareFrom() int {
	if p.cfg.ReadInterval > 0 {
		return manyInRound
	}
	return manyWaiting
}

// shareLocked adds a worker if fewer than GOMAXPROCS are busy.
func (p *Pool) shareLocked() {
	if p.workers-p.waiting-p.idle < runtime.GOMAXPROCS(0) {
		p.helpLocked()
	}
}

// helpLocked wakes an idle worker, or starts a new one.
func (p *Pool) helpLocked() {
	p.coming++
	if p.idle > 0 {
		p.idle--
		p.wake.Signal()
		return
	}
	p.workers++
	go p.run()
}

// add schedules c, for which arrived has just returned true.
func (p *Pool) add(c *polledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, c)
	p.helpLocked()
}

// Cover ensures that another worker polls. Call it before blocking on a
// goroutine that may be a worker.
func (p *Pool) Cover() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.uncoveredLocked() {
		p.helpLocked()
	}
}

// uncoveredLocked reports whether no worker is polling or about to. A worker
// that has not run yet counts: on a busy CPU every handler looks slow, and a
// new goroutine for each would add to the load.
func (p *Pool) uncoveredLocked() bool { return p.links > 0 && p.waiting == 0 && p.coming == 0 }

// CoverTurn is called before a handler runs. If handlers of that type were slow
// recently, it calls Cover and reports true.
func (p *Pool) CoverTurn(oneWay bool) (slow bool) {
	mark := p.slowUntil(oneWay)
	until := mark.Load()
	if until == 0 || int64(time.Since(p.begun)) > until && mark.CompareAndSwap(until, 0) {
		return false
	}
	p.Cover()
	return true
}

// Took records the duration of a handler.
func (p *Pool) Took(oneWay bool, d time.Duration) {
	if d >= slowTurn {
		mark := p.slowUntil(oneWay)
		mark.Store(max(mark.Load(), int64(time.Since(p.begun)+min(coveredTimes*d, coveredMost))))
	}
}

func (p *Pool) slowUntil(oneWay bool) *atomic.Int64 {
	if oneWay {
		return &p.slow.oneWay
	}
	return &p.slow.calls
}

// Check adds a worker if the workers have made no progress since the last
// check. The watchdog calls it while handlers run.
func (p *Pool) Check() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.uncoveredLocked() {
		if p.taken == p.checked {
			p.Took(false, 2*p.cfg.CheckInterval)
			p.Took(true, 2*p.cfg.CheckInterval)
			p.helpLocked()
		} else if p.next < len(p.queue) {
			p.shareLocked()
		}
	}
	p.checked = p.taken
}

// LinkEnded is called when a link that was watched has ended.
func (p *Pool) LinkEnded() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links--
	p.shutDownLocked()
}

// End makes the workers exit after the last link has ended.
func (p *Pool) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.shutDownLocked()
}

// shutDownLocked shuts the pool down if it has ended and has no links. It wakes
// all workers. It closes the epoll unless a worker is polling, which then calls
// it again.
func (p *Pool) shutDownLocked() {
	if !p.ended || p.links > 0 || p.epoll == 0 {
		return
	}
	p.idle, p.coming = 0, p.coming+p.idle
	p.wake.Broadcast()
	if p.waiting > 0 {
		_, _ = syscall.Write(p.wakeFD, []byte{1, 0, 0, 0, 0, 0, 0, 0}) // fails only if the eventfd is already signaled
		return
	}
	p.quiet.close()
	_ = syscall.Close(p.epoll)
	_ = syscall.Close(p.wakeFD)
	p.epoll = 0
	p.cfg.Open.Done()
}
