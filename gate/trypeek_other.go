// SPDX-License-Identifier: MIT

//go:build !unix

package gate

import "syscall"

// tryPeek finds no data on this platform.
func tryPeek(syscall.RawConn, []byte) int { return 0 }
