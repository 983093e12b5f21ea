// SPDX-License-Identifier: MIT

// Package transporttest is the conformance suite for authors of a [transport.Transport]; games do not
// import it. Call [Run] for each implementation:
//
//	func TestConformance(t *testing.T) {
//		transporttest.Run(t, func(t *testing.T) transporttest.Fixture { ... })
//	}
package transporttest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/troupe-go/troupe/transport"
)

// Fixture makes the endpoints of one test.
type Fixture struct {
	// New makes an endpoint that listens, not started. cfg has Self and the
	// limits under test; the fixture adds how to connect.
	New func(t *testing.T, cfg transport.Config) transport.Transport

	// Break breaks every connection between two endpoints, as a failing
	// network would. Nil skips the tests that need it.
	Break func(a, b transport.Transport)
}

// waitTimeout is the timeout of all waits. No test is expected to reach it.
const waitTimeout = time.Minute

// Run runs the suite.
func Run(t *testing.T, fixture func(t *testing.T) Fixture) {
	t.Helper()
	for _, test := range []struct {
		name string
		run  func(*testing.T, Fixture)
	}{
		{"Delivers", testDelivers},
		{"ReplyInHandler", testReplyInHandler},
		{"OrderPerKey", testOrderPerKey},
		{"LargeDoesNotDelaySmall", testLargeDoesNotDelaySmall},
		{"Lanes", testLanes},
		{"Backpressure", testBackpressure},
		{"TooLarge", testTooLarge},
		{"AppendInPlace", testAppendInPlace},
		{"Flood", testFlood},
		{"Over", testOver},
		{"Unreachable", testUnreachable},
		{"SimultaneousDial", testSimultaneousDial},
		{"DuplicateNode", testDuplicateNode},
		{"NewestWins", testNewestWins},
		{"WrongNode", testWrongNode},
		{"WrongCluster", testWrongCluster},
		{"StaleIncarnation", testStaleIncarnation},
		{"Reconnect", testReconnect},
		{"CloseFlushes", testCloseFlushes},
		{"CloseTells", testCloseTells},
		{"Stream", testStream},
		{"StreamRoles", testStreamRoles},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, fixture(t)) })
	}
}

func config(node string, incarnation uint64) transport.Config {
	return transport.Config{
		Self:       transport.Peer{NodeID: node, Incarnation: incarnation, ClusterID: "suite", Roles: []string{"voter", "game"}},
		BackoffMin: 5 * time.Millisecond, BackoffMax: 50 * time.Millisecond,
		UnreachableAfter: waitTimeout, // a slow machine must not drop the queue
	}
}

// flushing is a config for tests that need Close to deliver everything.
func flushing(node string, incarnation uint64) transport.Config {
	cfg := config(node, incarnation)
	cfg.CloseTimeout = waitTimeout
	return cfg
}

// impatient is a config for tests that wait for a peer to be unreachable.
func impatient(node string, incarnation uint64) transport.Config {
	cfg := config(node, incarnation)
	cfg.UnreachableAfter = 300 * time.Millisecond
	return cfg
}

func (f Fixture) start(t *testing.T, cfg transport.Config, h transport.Handler) transport.Transport {
	t.Helper()
	tr := f.New(t, cfg)
	t.Cleanup(func() { _ = tr.Close() })
	if err := tr.Start(h); err != nil {
		t.Fatalf("Start: %v", err)
	}
	return tr
}

func connect(t *testing.T, from transport.Transport, to transport.Peer) transport.Link {
	t.Helper()
	l, err := from.Connect(to)
	if err != nil {
		t.Fatalf("Connect(%v): %v", to, err)
	}
	return l
}

// send retries on back-pressure.
func send(t *testing.T, l transport.Link, m transport.Meta, frame []byte) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	for {
		err := l.Send(m, frame)
		if err == nil {
			return
		}
		if !errors.Is(err, transport.ErrBackpressure) {
			t.Errorf("Send: %v", err)
			return
		}
		if err := l.Wait(ctx, m.Lane); err != nil {
			t.Errorf("Wait: %v", err)
			return
		}
	}
}
