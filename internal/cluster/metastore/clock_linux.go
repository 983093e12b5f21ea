// SPDX-License-Identifier: MIT

package metastore

import (
	"time"

	"golang.org/x/sys/unix"
)

// bootClock returns a clock based on CLOCK_BOOTTIME. Unlike Go's monotonic clock, it keeps running
// while the machine is suspended. A read is a system call (about 250 ns).
func bootClock() func() int64 {
	start := time.Now()
	return func() int64 {
		var ts unix.Timespec
		if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
			return int64(time.Since(start)) // the kernel lacks this clock, so every call takes this path
		}
		return ts.Nano()
	}
}
