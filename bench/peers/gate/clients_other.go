//go:build !linux

// SPDX-License-Identifier: MIT

package main

import (
	"crypto/tls"
	"errors"
	"time"
)

// conn is one client.
type conn struct {
	player   int
	seq, ack uint64
	token    []byte
}

// clients are there on Linux only.
type clients struct {
	*protocol
	tls    *tls.Config
	state  stateBytes
	delays []time.Duration
	heard  int
}

func newClients(*protocol, bool, string) (*clients, error) {
	return nil, errors.New("this needs Linux")
}

func (*clients) close() {}

func (*clients) expect(int) {}

func (*clients) logIn(int, float64) error { return nil }

func (*clients) play(int, float64, func([]byte, *conn) []byte) error { return nil }
