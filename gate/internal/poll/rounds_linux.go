// SPDX-License-Identifier: MIT

package poll

import (
	"syscall"
	"time"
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
	n := pollNow(epoll, events)
	r.behind = n == len(events)
	return n
}
