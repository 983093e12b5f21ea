// SPDX-License-Identifier: MIT

// Package poll reads many TCP connections with a few goroutines on Linux, and has the gate's other system calls for sockets.
package poll

import (
	"sync"
	"time"
)

// Config configures a Pool.
type Config struct {
	ReadInterval  time.Duration   // see gate.Config.ReadInterval
	CheckInterval time.Duration   // between the calls of Pool.Check
	Open          *sync.WaitGroup // counts the pool while its epoll is open
}

// A Link is the reader of a Socket. Run reads until ErrNothing, and then calls Park.
type Link interface{ Run() }

// A Socket can be read without a blocked goroutine. While it is watched,
// Read returns ErrNothing instead of blocking.
type Socket interface {
	// Watch makes the pool run the link whenever data arrives. It reports false
	// if the link needs a goroutine of its own.
	Watch(l Link) bool
	// Wake makes the pool run the link even without new data.
	Wake()
	// Park ends a run after ErrNothing. It reports false if more data has
	// arrived, and the run must continue.
	Park() bool
	// WasLate reports whether this run began because the read deadline expired.
	WasLate() bool
	// Wait stops the watching, so that Read blocks again.
	Wait()
	// TryWrite returns how many bytes the kernel took at once.
	TryWrite(p []byte) int
}

// ErrNothing is what Read returns instead of waiting.
var ErrNothing error = nothingError{}

// nothingError is a temporary net.Error, because crypto/tls treats any other error as permanent.
type nothingError struct{}

func (nothingError) Error() string   { return "gate: nothing to read" }
func (nothingError) Timeout() bool   { return false }
func (nothingError) Temporary() bool { return true }
