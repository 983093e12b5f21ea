// SPDX-License-Identifier: MIT

//go:build !linux

package poll

import (
	"net"
	"syscall"
	"time"
)

// A Pool exists on Linux only. Elsewhere each connection has a goroutine that reads it.
type Pool struct{}

func (*Pool) Init(Config)                                           {}
func (*Pool) Listener(l net.Listener, _ time.Duration) net.Listener { return l }
func (*Pool) Pollable(conn net.Conn) net.Conn                       { return conn }
func (*Pool) Cover()                                                {}
func (*Pool) CoverTurn(bool) bool                                   { return false }
func (*Pool) Took(bool, time.Duration)                              {}
func (*Pool) Check()                                                {}
func (*Pool) LinkEnded()                                            {}
func (*Pool) End()                                                  {}

// SetUserTimeout exists on Linux only; elsewhere Timeouts.Write and Idle find
// dead peers.
func SetUserTimeout(syscall.RawConn, time.Duration) {}

// Unsent cannot measure a socket on this platform.
func Unsent(any) int { return 0 }
