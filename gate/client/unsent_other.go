// SPDX-License-Identifier: MIT

//go:build !linux

package client

import "syscall"

// limitUnsent exists on Linux only.
func limitUnsent(_, _ string, _ syscall.RawConn) error { return nil }
