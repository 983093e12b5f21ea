// SPDX-License-Identifier: MIT

//go:build unix

package console

import (
	"syscall"
	"time"
)

// processorTime returns what the process has used since it began.
func processorTime() (time.Duration, bool) {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0, false
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), true
}
