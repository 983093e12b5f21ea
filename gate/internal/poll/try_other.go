// SPDX-License-Identifier: MIT

//go:build !unix

package poll

import "syscall"

// TryWrite writes nothing on this platform, so the caller uses a blocking
// write.
func TryWrite(syscall.RawConn, []byte) int { return 0 }

// TryPeek finds no data on this platform.
func TryPeek(syscall.RawConn, []byte) int { return 0 }
