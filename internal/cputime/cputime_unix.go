// SPDX-License-Identifier: MIT

//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Used returns the CPU time of all threads since the process began, or 0 if it is unknown.
func Used() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
