// SPDX-License-Identifier: MIT

//go:build unix

package poll

import (
	"sync"
	"syscall"
)

// An attempt is one non-blocking write. Attempts are pooled, because a closure
// that is passed to RawConn.Control would allocate.
type attempt struct {
	data []byte
	n    int
	run  func(fd uintptr)
}

var attempts = sync.Pool{New: func() any {
	a := new(attempt)
	a.run = func(fd uintptr) { a.n, _ = syscall.Write(int(fd), a.data) }
	return a
}}

// TryWrite returns how much of p the kernel took at once, 0 also after an error.
func TryWrite(raw syscall.RawConn, p []byte) int {
	a := attempts.Get().(*attempt)
	a.data, a.n = p, 0
	_ = raw.Control(a.run) // closed: the reader sees it
	n := max(a.n, 0)
	a.data = nil
	attempts.Put(a)
	return n
}

// TryPeek copies the data that has arrived into p without consuming it, and returns its length. It does not block.
func TryPeek(raw syscall.RawConn, p []byte) (n int) {
	_ = raw.Control(func(fd uintptr) { n, _, _ = syscall.Recvfrom(int(fd), p, syscall.MSG_PEEK) }) // closed: the reader sees it
	return max(n, 0)
}
