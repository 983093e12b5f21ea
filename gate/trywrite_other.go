// SPDX-License-Identifier: MIT

//go:build !unix

package gate

import "syscall"

// tryWrite leaves everything to those who can wait.
func tryWrite(syscall.RawConn, []byte) int { return 0 }
