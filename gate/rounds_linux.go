// SPDX-License-Identifier: MIT

package gate

import (
	"syscall"
	"time"
	"unsafe"
)

// readRounds polls an epoll once per Config.ReadInterval.
type readRounds struct {
	interval time.Duration
	behind   bool // the last poll filled its buffer, so more events may be pending
}

// poll sleeps until the next round, fills events, and returns their number, which may be 0.
func (r *readRounds) poll(epoll int, events []syscall.EpollEvent) int {
	if !r.behind {
		// Rounds begin at multiples of the interval, so the gates of a process share a wake-up.
		now := time.Now()
		time.Sleep(r.interval - now.Sub(now.Truncate(r.interval)))
	}
	// This call cannot block. syscall.EpollWait would wake the Go runtime's monitor thread.
	n, _, errno := syscall.RawSyscall6(syscall.SYS_EPOLL_PWAIT, uintptr(epoll), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), 0, 0, 0)
	if errno != 0 { // EINTR: the caller polls again
		n = 0
	}
	r.behind = int(n) == len(events)
	return int(n)
}
