// SPDX-License-Identifier: MIT

//go:build unix

package gate

import "syscall"

// tryPeek copies the data that has arrived into p without consuming it, and returns its length. It does not block.
func tryPeek(raw syscall.RawConn, p []byte) (n int) {
	_ = raw.Control(func(fd uintptr) { n, _, _ = syscall.Recvfrom(int(fd), p, syscall.MSG_PEEK) }) // closed: the reader sees it
	return max(n, 0)
}
