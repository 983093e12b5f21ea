// SPDX-License-Identifier: MIT

package transporttest

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"

	"github.com/troupe-go/troupe/transport"
)

func testCloseFlushes(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, flushing("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	send(t, l, transport.Meta{}, []byte("up"))
	rb.WaitFrames(t, 1)
	const n = 1000
	for range n {
		send(t, l, transport.Meta{}, make([]byte, 100))
	}
	_ = a.Close()
	rb.WaitFrames(t, n+1)
	if err := a.Close(); err != nil {
		t.Errorf("second Close: %v", err)
	}
	if _, err := a.Connect(b.Self()); !errors.Is(err, transport.ErrClosed) {
		t.Errorf("Connect after Close: %v", err)
	}
}

func testCloseTells(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, flushing("a", 1), &ra), f.start(t, config("b", 1), &rb)
	send(t, connect(t, a, b.Self()), transport.Meta{}, []byte("up"))
	rb.WaitFrames(t, 1)
	_ = a.Close()
	reason := rb.WaitDown(t)
	var ce *transport.ConnError
	if !errors.Is(reason, transport.ErrClosed) || !errors.As(reason, &ce) || !ce.Remote {
		t.Errorf("reason %v, want ErrClosed from the peer", reason)
	}
}

func testStream(t *testing.T, f Fixture) {
	a, b := f.start(t, config("a", 1), &Recorder{}), f.start(t, config("b", 1), &Recorder{})
	ln, _, err := b.Stream("raft")
	if err != nil {
		t.Fatalf("Stream: %v", err)
	}
	_, dial, err := a.Stream("raft")
	if err != nil {
		t.Fatalf("Stream: %v", err)
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		c, err := ln.Accept()
		if err != nil {
			t.Errorf("Accept: %v", err)
			return
		}
		defer c.Close()
		if p, ok := transport.PeerOf(c); !ok || p.NodeID != "a" {
			t.Errorf("PeerOf = %v, %v, want a", p, ok)
		}
		_, _ = io.Copy(c, c)
	})
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	c, err := dial(ctx, b.Self().Addr)
	if err != nil {
		t.Fatalf("dial: %v", err)
	}
	defer c.Close()
	msg := make([]byte, 100<<10)
	for i := range msg {
		msg[i] = byte(i * 7)
	}
	wg.Go(func() {
		if _, err := c.Write(msg); err != nil {
			t.Errorf("Write: %v", err)
		}
	})
	got := make([]byte, len(msg))
	if _, err := io.ReadFull(c, got); err != nil {
		t.Fatalf("Read: %v", err)
	}
	for i := range got {
		if got[i] != msg[i] {
			t.Fatalf("byte %d is %d, want %d", i, got[i], msg[i])
		}
	}
}

func testStreamRoles(t *testing.T, f Fixture) {
	cfg := config("gate1", 1)
	cfg.Self.Roles = []string{"gate"}
	var ra, rb Recorder
	a, b := f.start(t, cfg, &ra), f.start(t, config("b", 1), &rb)
	ln, _, err := b.Stream("raft")
	if err != nil {
		t.Fatalf("Stream: %v", err)
	}
	_, dial, err := a.Stream("raft")
	if err != nil {
		t.Fatalf("Stream: %v", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if c, err := dial(ctx, b.Self().Addr); !errors.Is(err, transport.ErrRoleForbidden) {
		if c != nil {
			c.Close()
		}
		t.Errorf("dial: got %v, want ErrRoleForbidden", err)
	}
	send(t, connect(t, a, b.Self()), transport.Meta{}, []byte("actor call"))
	rb.WaitFrames(t, 1) // the gate may do that
	_ = b.Close()
	if c, err := ln.Accept(); err == nil {
		c.Close()
		t.Errorf("the refused stream reached the listener")
	}
	if _, _, err := a.Stream("nosuch"); !errors.Is(err, transport.ErrUnknownService) {
		t.Errorf("Stream(nosuch): %v", err)
	}
}
