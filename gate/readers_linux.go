// SPDX-License-Identifier: MIT

package gate

import (
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A readerPool reads the connections of sessions without a goroutine for each. As a rule one
// worker waits for all of them and runs those that have something to say, one after the other:
// to wake a goroutine, and often a thread, for each message takes longer than what a
// message asks for.
//
// There is another worker while more wait than one can do soon, and when one may be held up:
// who knows that it will wait calls cover before, and check finds the others. After a slow
// turn every turn is covered for a while, since where one handler waits others do.
//
// Invariants: GR1 a connection is run by one goroutine at a time (polledConn.state). GR2 while
// connections are watched, a worker waits for them, is on its way to do so, or runs one; then
// check looks after it. GR3 Stop waits until the epoll is closed, not for workers: one may be in a
// handler, which is the node's affair.
type readerPool struct {
	g *Gate
	// slow is until when turns are covered, since the gate's begin; 0: they are not. Calls that wait
	// for a save say nothing about one-way requests, such as moves.
	slow struct{ calls, oneWay atomic.Int64 }

	// Owned by the one worker that waits.
	ready   [1]metrics.Sample
	yielded time.Time
	rounds  readRounds

	mu      sync.Mutex
	wake    sync.Cond     // for idle workers
	epoll   int           // 0: there is none yet
	conns   []*polledConn // by file descriptor
	links   int           // that were watched and have not ended
	queue   []*polledConn // have something to be read
	next    int           // in queue
	workers int
	waiting int    // workers for whom the kernel looks at the connections
	idle    int    // workers that others may need
	coming  int    // workers that were called and have had no processor yet
	taken   uint64 // connections that were run
	checked uint64 // taken, at the last check
	ended   bool   // there will be no more links
	bell    int    // a descriptor that can be read when the workers may go
}

const (
	// manyWaiting connections are worth another worker.
	manyWaiting = 16
	// manyInRound replaces manyWaiting with Config.ReadInterval, where a long queue is normal.
	manyInRound = 256
	// slowTurn is how long a turn takes that others notice.
	slowTurn = 2 * time.Millisecond
	// After a slow turn others are covered for coveredTimes as long, at most for coveredMost. Not
	// longer, since a turn also looks slow when its thread had to wait for a processor.
	coveredTimes = 50
	coveredMost  = 2 * time.Second
	// yieldEvery is well within the 10 ms after which Go takes a goroutine for one that does not
	// let go: its monitor then looks every 20 us, which costs more than all yielding.
	yieldEvery = 5 * time.Millisecond
)

func (p *readerPool) init(g *Gate) {
	p.g = g
	p.rounds.interval = g.cfg.ReadInterval
	p.wake.L = &p.mu
	p.ready[0].Name = "/sched/goroutines/runnable:goroutines"
}

// watch has c run when something arrives. It reports false when c needs a goroutine.
func (p *readerPool) watch(c *polledConn, fd int) bool {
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

// edge is EPOLLET, which package syscall has as a negative number: each arrival is told once.
const edge = 1 << 31

func (p *readerPool) openLocked() bool {
	epoll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return false
	}
	bell, _, errno := syscall.RawSyscall(syscall.SYS_EVENTFD2, 0, syscall.O_CLOEXEC|syscall.O_NONBLOCK, 0)
	if errno != 0 || syscall.EpollCtl(epoll, syscall.EPOLL_CTL_ADD, int(bell), &syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(bell)}) != nil {
		if errno == 0 {
			_ = syscall.Close(int(bell))
		}
		_ = syscall.Close(epoll)
		return false
	}
	p.epoll, p.bell = epoll, int(bell)
	p.g.wg.Add(1) // GR3
	return true
}

// forget is called before fd is closed.
func (p *readerPool) forget(fd int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[fd] = nil
	_ = syscall.EpollCtl(p.epoll, syscall.EPOLL_CTL_DEL, fd, nil)
}

// run is a worker.
func (p *readerPool) run() {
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
			p.ringLocked()
			return
		case p.waiting == 0:
			p.waitLocked(events)
		case p.idle < runtime.GOMAXPROCS(0):
			p.idle++ // who wakes it counts it out
			p.wake.Wait()
			p.coming--
		default:
			whole = true
			p.workers--
			return
		}
	}
}

// runNextLocked runs one connection of the queue. The lock is given up meanwhile.
func (p *readerPool) runNextLocked() {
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
	c.link.run()
}

// waitLocked waits for the kernel to name connections. The lock is given up meanwhile. To wait
// for this epoll in Go's own poller would need no yielding, and cost a sixth more for a call.
func (p *readerPool) waitLocked(events []syscall.EpollEvent) {
	p.waiting++
	epoll := p.epoll
	p.mu.Unlock()
	n := p.poll(epoll, events)
	p.mu.Lock()
	p.waiting--
	if p.next > len(p.queue)/2 { // others are not done with it
		p.queue, p.next = slices.Delete(p.queue, 0, p.next), 0
	}
	for _, e := range events[:max(n, 0)] {
		if int(e.Fd) >= len(p.conns) {
			continue // the bell
		}
		if c := p.conns[e.Fd]; c != nil && c.arrived(e.Events&^syscall.EPOLLIN != 0) {
			p.queue = append(p.queue, c)
		}
	}
}

// poll waits for events and returns their number, which is negative after an interruption.
func (p *readerPool) poll(epoll int, events []syscall.EpollEvent) int {
	if p.rounds.interval > 0 {
		if n := p.rounds.poll(epoll, events); n > 0 {
			return n
		}
		// An idle gate needs no timer, and reads its next message at once.
	}
	n := 0
	if due := time.Since(p.yielded) > yieldEvery; due || p.othersReady() {
		// Go notices only after a while that this thread waits, in which nobody else would use
		// its processor. What the last turns have made ready comes first.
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

// othersReady reports whether goroutines may be waiting for a processor. To yield without
// asking would wake a thread for each message, which then finds nothing to do.
func (p *readerPool) othersReady() bool {
	metrics.Read(p.ready[:])
	count := &p.ready[0].Value
	return count.Kind() != metrics.KindUint64 || count.Uint64() > 0
}

// shareFrom returns the length of the queue that is worth another worker.
func (p *readerPool) shareFrom() int {
	if p.g.cfg.ReadInterval > 0 {
		return manyInRound
	}
	return manyWaiting
}

// shareLocked brings another worker if a processor may be free for it.
func (p *readerPool) shareLocked() {
	if p.workers-p.waiting-p.idle < runtime.GOMAXPROCS(0) {
		p.helpLocked()
	}
}

// helpLocked brings another worker.
func (p *readerPool) helpLocked() {
	p.coming++
	if p.idle > 0 {
		p.idle--
		p.wake.Signal()
		return
	}
	p.workers++
	go p.run()
}

// add has c run, for which arrived has just returned true.
func (p *readerPool) add(c *polledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, c)
	p.helpLocked()
}

// cover is for who may have to wait, on a goroutine that may be a worker.
func (p *readerPool) cover() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.uncoveredLocked() {
		p.helpLocked()
	}
}

// uncoveredLocked reports whether all workers may be held up. One that is on its way is enough:
// on a busy processor every turn looks slow, and a goroutine for each would make it busier.
func (p *readerPool) uncoveredLocked() bool { return p.links > 0 && p.waiting == 0 && p.coming == 0 }

// coverTurn is called before a handler runs. It reports whether such handlers are slow just now.
func (p *readerPool) coverTurn(oneWay bool) (slow bool) {
	mark := p.slowUntil(oneWay)
	until := mark.Load()
	if until == 0 || int64(time.Since(p.g.begun)) > until && mark.CompareAndSwap(until, 0) {
		return false
	}
	p.cover()
	return true
}

// took is told how long a handler ran.
func (p *readerPool) took(oneWay bool, d time.Duration) {
	if d >= slowTurn {
		mark := p.slowUntil(oneWay)
		mark.Store(max(mark.Load(), int64(time.Since(p.g.begun)+min(coveredTimes*d, coveredMost))))
	}
}

func (p *readerPool) slowUntil(oneWay bool) *atomic.Int64 {
	if oneWay {
		return &p.slow.oneWay
	}
	return &p.slow.calls
}

// check finds workers that are held up. It runs now and then while handlers do.
func (p *readerPool) check() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.uncoveredLocked() {
		if p.taken == p.checked {
			p.took(false, 2*reliefAfter)
			p.took(true, 2*reliefAfter)
			p.helpLocked()
		} else if p.next < len(p.queue) {
			p.shareLocked()
		}
	}
	p.checked = p.taken
}

// part is called when a link that was watched has ended.
func (p *readerPool) part() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links--
	p.ringLocked()
}

// end lets the workers go when the last link has ended.
func (p *readerPool) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.ringLocked()
}

// ringLocked lets all workers see that there is nothing more to do, and closes the epoll unless
// one still waits for it.
func (p *readerPool) ringLocked() {
	if !p.ended || p.links > 0 || p.epoll == 0 {
		return
	}
	p.idle, p.coming = 0, p.coming+p.idle
	p.wake.Broadcast()
	if p.waiting > 0 {
		_, _ = syscall.Write(p.bell, []byte{1, 0, 0, 0, 0, 0, 0, 0}) // can fail only when it rings
		return
	}
	_ = syscall.Close(p.epoll)
	_ = syscall.Close(p.bell)
	p.epoll = 0
	p.g.wg.Done()
}
