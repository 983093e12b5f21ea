// SPDX-License-Identifier: MIT

//go:build race || !(amd64 || arm64)

package gate

import "syscall"

// Only from package syscall does the race detector learn that a reply is read after it was
// written, which the tests of games count on.

func readSocket(fd int, p []byte) (int, error) { return syscall.Read(fd, p) }

func writeSocket(fd int, p []byte) (int, error) { return syscall.Write(fd, p) }
