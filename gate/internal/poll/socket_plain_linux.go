// SPDX-License-Identifier: MIT

//go:build race || !(amd64 || arm64)

package poll

import "syscall"

// Package syscall tells the race detector that a read from a socket happens
// after the write. The tests of games rely on that ordering, so race builds use
// that package.

func readSocket(fd int, p []byte) (int, error) { return syscall.Read(fd, p) }

func writeSocket(fd int, p []byte) (int, error) { return syscall.Write(fd, p) }
