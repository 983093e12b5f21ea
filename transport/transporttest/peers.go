// SPDX-License-Identifier: MIT

package transporttest

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/transport"
)

func testUnreachable(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a := f.start(t, impatient("a", 1), &ra)
	b := f.start(t, config("b", 1), &rb)
	gone := b.Self()
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	l := connect(t, a, gone)
	send(t, l, transport.Meta{}, []byte("lost"))
	ra.Until(t, "the frame is dropped", func(_, drops []Frame, _ []transport.PeerEvent) bool {
		return len(drops) == 1 && string(drops[0].Data) == "lost" && errors.Is(drops[0].Err, transport.ErrPeerUnreachable)
	})
	if err := l.Send(transport.Meta{}, []byte("x")); !errors.Is(err, transport.ErrPeerUnreachable) {
		t.Errorf("got %v, want ErrPeerUnreachable", err)
	}
	l.Close(nil)
	if err := l.Send(transport.Meta{}, []byte("x")); !errors.Is(err, transport.ErrClosed) {
		t.Errorf("after Close: got %v, want ErrClosed", err)
	}
}

// testSimultaneousDial lets both ends dial at once, many times: nothing may be
// lost and nothing may arrive twice.
func testSimultaneousDial(t *testing.T, f Fixture) {
	const rounds = 10
	for round := range rounds {
		var ra, rb Recorder
		a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
		la, lb := connect(t, a, b.Self()), connect(t, b, a.Self())
		const n = 50
		var wg sync.WaitGroup
		for _, l := range []transport.Link{la, lb} {
			wg.Go(func() {
				for i := range n {
					send(t, l, transport.Meta{Now: true}, []byte{byte(i)})
				}
			})
		}
		wg.Wait()
		for _, r := range []*Recorder{&ra, &rb} {
			for i, got := range r.WaitFrames(t, n) {
				if got.Data[0] != byte(i) {
					t.Fatalf("round %d: frame %d is %d", round, i, got.Data[0])
				}
			}
		}
		_ = a.Close()
		_ = b.Close()
	}
}

func testDuplicateNode(t *testing.T, f Fixture) {
	var ra, rb, rc Recorder
	a := f.start(t, config("a", 1), &ra)
	b := f.start(t, config("b", 1), &rb)
	send(t, connect(t, b, a.Self()), transport.Meta{}, []byte("first"))
	ra.WaitFrames(t, 1)
	c := f.start(t, impatient("b", 2), &rc)
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	for n := 1; ; n++ {
		l := connect(t, c, a.Self())
		send(t, l, transport.Meta{}, []byte("second"))
		var reason error
		rc.Until(t, "the second incarnation is refused", func(_, drops []Frame, _ []transport.PeerEvent) bool {
			if len(drops) == n {
				reason = drops[n-1].Err
			}
			return len(drops) == n
		})
		if errors.Is(reason, transport.ErrDuplicateNode) {
			break
		}
		// ErrConnLost means that UnreachableAfter passed before the first handshake ended.
		if !errors.Is(reason, transport.ErrConnLost) || ctx.Err() != nil {
			t.Fatalf("dropped for %v, want ErrDuplicateNode", reason)
		}
		l.Close(nil)
	}
	_ = b.Close() // now the id is free
	l := connect(t, c, a.Self())
	for ctx.Err() == nil && l.Send(transport.Meta{}, []byte("third")) != nil {
		sleep.For(ctx, 10*time.Millisecond)
	}
	if got := ra.WaitFrames(t, 2)[1]; string(got.Data) != "third" {
		t.Errorf("got %q, want third", got.Data)
	}
}

func testNewestWins(t *testing.T, f Fixture) {
	var ra, rb, rc Recorder
	cfg := config("a", 1)
	cfg.Admit = transport.NewestWins
	a := f.start(t, cfg, &ra)
	b := f.start(t, config("b", 1), &rb)
	send(t, connect(t, b, a.Self()), transport.Meta{}, []byte("first"))
	ra.WaitFrames(t, 1)
	c := f.start(t, config("b", 2), &rc)
	send(t, connect(t, c, a.Self()), transport.Meta{}, []byte("second"))
	ra.WaitFrames(t, 2)
	for who, r := range map[string]*Recorder{"a": &ra, "b": &rb} {
		if reason := r.WaitDown(t); !errors.Is(reason, transport.ErrSuperseded) {
			t.Errorf("%s: reason %v, want ErrSuperseded", who, reason)
		}
	}
}

// refusedWith checks that sending to a peer fails for good with want.
func refusedWith(t *testing.T, f Fixture, to func(b transport.Peer) transport.Peer, cfg transport.Config, want error) {
	t.Helper()
	var ra, rb Recorder
	a, b := f.start(t, cfg, &ra), f.start(t, config("b", 5), &rb)
	l := connect(t, a, to(b.Self()))
	send(t, l, transport.Meta{}, []byte("x"))
	ra.Until(t, "the frame is dropped", func(_, drops []Frame, _ []transport.PeerEvent) bool {
		if len(drops) == 1 && !errors.Is(drops[0].Err, want) {
			t.Errorf("dropped for %v, want %v", drops[0].Err, want)
		}
		return len(drops) == 1
	})
	if err := l.Send(transport.Meta{}, []byte("y")); !errors.Is(err, want) {
		t.Errorf("Send: got %v, want %v", err, want)
	}
	rb.mu.Lock()
	defer rb.mu.Unlock()
	if len(rb.frames)+len(rb.events) > 0 {
		t.Errorf("the peer saw %v %v", rb.frames, rb.events)
	}
}

func testWrongNode(t *testing.T, f Fixture) {
	refusedWith(t, f, func(b transport.Peer) transport.Peer { b.NodeID = "c"; return b }, config("a", 1), transport.ErrWrongPeer)
}

func testWrongCluster(t *testing.T, f Fixture) {
	cfg := config("a", 1)
	cfg.Self.ClusterID = "other"
	refusedWith(t, f, func(b transport.Peer) transport.Peer { b.ClusterID = "other"; return b }, cfg, transport.ErrWrongCluster)
}

func testStaleIncarnation(t *testing.T, f Fixture) {
	refusedWith(t, f, func(b transport.Peer) transport.Peer { b.Incarnation = 4; return b }, config("a", 1), transport.ErrSuperseded)
}

// testReconnect breaks the connection under load. Frames may be lost, but the
// link comes back, and what arrives is in order and arrives once.
func testReconnect(t *testing.T, f Fixture) {
	if f.Break == nil {
		t.Skip("the fixture cannot break connections")
	}
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	const n, breaks = 5000, 5
	for i := range n {
		frame := make([]byte, 8, 50<<10)
		if i%100 == 0 {
			frame = frame[:50<<10]
		}
		binary.BigEndian.PutUint64(frame, uint64(i))
		send(t, l, transport.Meta{}, frame)
		if i%(n/breaks) == n/breaks/2 {
			rb.WaitFrames(t, 1)
			f.Break(a, b)
		}
	}
	last := []byte("last")
	send(t, l, transport.Meta{}, last)
	prev := int64(-1)
	rb.Until(t, "the last frame", func(frames, _ []Frame, _ []transport.PeerEvent) bool {
		return len(frames) > 0 && string(frames[len(frames)-1].Data) == "last"
	})
	for _, got := range rb.WaitFrames(t, 1) {
		if len(got.Data) < 8 {
			break
		}
		i := int64(binary.BigEndian.Uint64(got.Data))
		if i <= prev {
			t.Fatalf("got frame %d after %d", i, prev)
		}
		prev = i
	}
	_ = ra.WaitDown(t)
}
