// SPDX-License-Identifier: MIT

//go:build !linux

package gate

import (
	"syscall"
	"time"
)

// setUserTimeout exists on Linux only; elsewhere Timeouts.Write and Idle find
// dead peers.
func setUserTimeout(syscall.RawConn, time.Duration) {}
