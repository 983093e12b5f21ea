// SPDX-License-Identifier: MIT

// How the polling worker of a Pool waits while messages are rare.
//
// A thread that blocks in epoll_wait keeps its Go processor. If the wait is long, the runtime takes the
// processor away, and its monitor thread then wakes about 60 times. That costs several times more than a
// message. Waiting in Go's poller avoids it, but needs three more system calls, so a busy gate does not.

package poll

import (
	"io"
	"syscall"
	"time"
	"unsafe"
)

// The gate is busy from busyEvents in one rateWindow on, until a window has fewer than half as many.
const (
	rateWindow = 100 * time.Millisecond
	busyEvents = 200
)

// An eventRate decides whether a gate is busy.
type eventRate struct {
	begun  time.Time // of the window
	events int
	busy   bool
}

// add counts events, and reports whether a window has ended.
func (r *eventRate) add(now time.Time, events int) bool {
	r.events += events
	length := now.Sub(r.begun)
	if length < rateWindow {
		return false
	}
	least := busyEvents
	if r.busy {
		least /= 2
	}
	r.busy = time.Duration(r.events)*rateWindow/time.Duration(least) >= length
	r.begun, r.events = now, 0
	return true
}

// A quietWaiter waits for an epoll in Go's poller. It is open only while the gate is not busy, because Go's
// poller would otherwise also wake up for every message.
type quietWaiter struct {
	file io.Closer // a duplicate of the epoll; nil while closed
	raw  syscall.RawConn

	// try stores the events of the epoll in events[:n], and reports whether there are any.
	try    func(epoll uintptr) bool
	events []syscall.EpollEvent
	n      int
}

// open leaves w closed if the process has no free descriptor.
func (w *quietWaiter) open(epoll int) {
	if w.file != nil || syscall.SetNonblock(epoll, true) != nil { // package os polls only such a descriptor
		return
	}
	fd, err := duplicate(epoll)
	if err != nil {
		return
	}
	file := adopt(fd)
	w.file = file
	w.raw, err = file.SyscallConn()
	if err != nil {
		w.close()
	}
	w.try = func(epoll uintptr) bool {
		w.n = pollNow(int(epoll), w.events)
		return w.n > 0
	}
}

func (w *quietWaiter) close() {
	if w.file != nil {
		_ = w.file.Close() // the epoll stays open
		w.file, w.raw = nil, nil
	}
}

// wait fills events, and returns their number. It returns 0 if the caller must wait by itself.
func (w *quietWaiter) wait(events []syscall.EpollEvent) int {
	if w.file == nil {
		return 0
	}
	w.events = events
	if w.raw.Read(w.try) != nil { // Go's poller has refused the descriptor
		w.close()
		return 0
	}
	return w.n
}

// pollNow fills events without waiting, and returns their number. syscall.EpollWait would wake the Go
// runtime's monitor thread.
func pollNow(epoll int, events []syscall.EpollEvent) int {
	n, _, errno := syscall.RawSyscall6(syscall.SYS_EPOLL_PWAIT, uintptr(epoll), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), 0, 0, 0)
	if errno != 0 { // EINTR is possible only while waiting, and the other errors need an invalid epoll
		return 0
	}
	return int(n)
}
