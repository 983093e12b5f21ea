// SPDX-License-Identifier: MIT

//go:build !unix

package gate

import "syscall"

// tryWrite writes nothing on this platform, so the caller uses a blocking
// write.
func tryWrite(syscall.RawConn, []byte) int { return 0 }
