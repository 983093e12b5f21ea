// SPDX-License-Identifier: MIT

//go:build !linux

package gate

import (
	"net"
	"time"
)

// A readerPool exists on Linux only. Elsewhere each connection has a goroutine that reads it.
type readerPool struct{}

func (*readerPool) init(*Gate)                           {}
func (*readerPool) listener(l net.Listener) net.Listener { return l }
func (*readerPool) pollable(conn net.Conn) net.Conn      { return conn }
func (*readerPool) cover()                               {}
func (*readerPool) coverTurn(bool) bool                  { return false }
func (*readerPool) took(bool, time.Duration)             {}
func (*readerPool) check()                               {}
func (*readerPool) linkEnded()                           {}
func (*readerPool) end()                                 {}
