// SPDX-License-Identifier: MIT

//go:build !unix

package transport

import "net"

// rawWriter is not supported on this system, so the writer goroutine does all writes.
type rawWriter struct{}

func newRawWriter(net.Conn) *rawWriter { return nil }

func (w *rawWriter) tryWrite([]byte) (int, error) { return 0, nil }
