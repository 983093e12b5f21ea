// SPDX-License-Identifier: MIT

package transporttest

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"testing"

	"github.com/troupe-go/troupe/transport"
)

func testDelivers(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	for _, now := range []bool{true, false} {
		send(t, l, transport.Meta{Lane: transport.LaneMessages, Now: now}, []byte("hello"))
	}
	got := rb.WaitFrames(t, 2)[0]
	if string(got.Data) != "hello" || got.Node != "a" || got.Lane != transport.LaneMessages {
		t.Errorf("got %+v, want hello from a", got)
	}
	if p := l.Peer(); p.Incarnation != 1 || p.NodeID != "b" || !p.HasRole("game") {
		t.Errorf("Peer() = %+v, want b/1 with its roles", p)
	}
}

func testReplyInHandler(t *testing.T, f Fixture) {
	var ra Recorder
	rb := Recorder{OnFrame: func(from transport.Link, lane transport.Lane, frame []byte) {
		if err := from.Send(transport.Meta{Lane: lane}, frame); err != nil {
			t.Errorf("reply: %v", err)
		}
	}}
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	const n = 2000
	for i := range n {
		send(t, l, transport.Meta{Lane: transport.LaneMessages}, binary.BigEndian.AppendUint32(nil, uint32(i)))
	}
	for i, got := range ra.WaitFrames(t, n) {
		if binary.BigEndian.Uint32(got.Data) != uint32(i) {
			t.Fatalf("reply %d is %x", i, got.Data)
		}
	}
}

// testOrderPerKey checks T1 with sizes around and above the chunk size.
func testOrderPerKey(t *testing.T, f Fixture) {
	const senders, perSender = 6, 300
	var ra, rb Recorder
	cfg := config("a", 1)
	cfg.QueueBytes = 5 << 20
	a, b := f.start(t, cfg, &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	sizes := []int{8, 100, 8, 5000, 32 << 10, 8, 32<<10 + 1, 8, 8, 100 << 10, 200, 64 << 10}
	var wg sync.WaitGroup
	for s := range senders {
		wg.Go(func() {
			for i := range perSender {
				frame := make([]byte, sizes[(i*(s+1))%len(sizes)])
				binary.BigEndian.PutUint32(frame, uint32(s))
				binary.BigEndian.PutUint32(frame[4:], uint32(i))
				for j := 8; j < len(frame); j++ {
					frame[j] = byte(s + i)
				}
				send(t, l, transport.Meta{Lane: transport.LaneMessages, Key: uint64(s), Now: i%3 == 0}, frame)
			}
		})
	}
	wg.Wait()
	next := make([]uint32, senders)
	for _, got := range rb.WaitFrames(t, senders*perSender) {
		s, i := binary.BigEndian.Uint32(got.Data), binary.BigEndian.Uint32(got.Data[4:])
		if i != next[s] {
			t.Fatalf("sender %d: got message %d, want %d", s, i, next[s])
		}
		if want := sizes[(int(i)*(int(s)+1))%len(sizes)]; len(got.Data) != want {
			t.Fatalf("sender %d message %d: %d bytes, want %d", s, i, len(got.Data), want)
		}
		for _, c := range got.Data[8:] {
			if c != byte(s+i) {
				t.Fatalf("sender %d message %d is damaged", s, i)
			}
		}
		next[s]++
	}
}

// testLargeDoesNotDelaySmall queues large frames first and small ones of other
// keys after them: the small ones must not come last. The receiver takes nothing
// until all are queued, so that a pause of the sender does not matter.
func testLargeDoesNotDelaySmall(t *testing.T, f Fixture) {
	var ra, rb Recorder
	queued := make(chan struct{})
	rb.OnFrame = func(transport.Link, transport.Lane, []byte) { <-queued }
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	const large, small = 4, 20
	send(t, l, transport.Meta{Lane: transport.LaneMessages, Key: 1000}, []byte("first"))
	for i := range large {
		send(t, l, transport.Meta{Lane: transport.LaneMessages, Key: uint64(i)}, make([]byte, 3<<20))
	}
	for i := range small {
		send(t, l, transport.Meta{Lane: transport.LaneMessages, Key: uint64(100 + i)}, []byte("small"))
	}
	close(queued)
	got := rb.WaitFrames(t, 1+large+small)
	for i := range 1 + small {
		if len(got[i].Data) != 5 {
			t.Fatalf("frame %d has %d bytes: a large frame came before small ones", i, len(got[i].Data))
		}
	}
}

func testLanes(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	lanes := []transport.Lane{transport.LaneControl, transport.LaneMessages, transport.LaneBulk}
	for _, lane := range lanes {
		send(t, l, transport.Meta{Lane: lane}, []byte{byte(lane)})
	}
	seen := map[transport.Lane]bool{}
	for _, got := range rb.WaitFrames(t, len(lanes)) {
		if got.Data[0] != byte(got.Lane) {
			t.Errorf("frame of lane %v came on %v", transport.Lane(got.Data[0]), got.Lane)
		}
		seen[got.Lane] = true
	}
	if len(seen) != len(lanes) {
		t.Errorf("lanes seen: %v", seen)
	}
}

// testBackpressure fills the queue of a peer that does not read.
func testBackpressure(t *testing.T, f Fixture) {
	release := make(chan struct{})
	var ra Recorder
	rb := Recorder{OnFrame: func(transport.Link, transport.Lane, []byte) { <-release }}
	cfg := config("a", 1)
	cfg.QueueBytes, cfg.QueueFrames = 1<<20, 10_000
	a, b := f.start(t, cfg, &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	accepted := 0
	var refused error
	for refused == nil && accepted < 1<<20 {
		if refused = l.Send(transport.Meta{Lane: transport.LaneMessages}, make([]byte, 1000)); refused == nil {
			accepted++
		}
	}
	if !errors.Is(refused, transport.ErrBackpressure) {
		t.Errorf("got %v, want ErrBackpressure", refused)
	}
	var se *transport.SendError
	if !errors.As(refused, &se) || se.Sent() || se.NodeID != "b" {
		t.Errorf("got %#v, want a SendError about b, not sent", refused)
	}
	close(release)
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := l.Wait(ctx, transport.LaneMessages); err != nil {
		t.Errorf("Wait: %v", err)
	}
	send(t, l, transport.Meta{Lane: transport.LaneMessages}, make([]byte, 1000))
	rb.WaitFrames(t, accepted+1)
}

func testTooLarge(t *testing.T, f Fixture) {
	var ra, rb Recorder
	cfg := config("b", 1)
	cfg.MaxFrameBytes = 100 << 10
	a, b := f.start(t, config("a", 1), &ra), f.start(t, cfg, &rb)
	l := connect(t, a, b.Self())
	if err := l.Send(transport.Meta{}, make([]byte, 4<<20+1)); !errors.Is(err, transport.ErrFrameTooLarge) {
		t.Errorf("over our own limit: got %v, want ErrFrameTooLarge", err)
	}
	refused := 0
	over := make([]byte, 200<<10) // the limit of b alone, which a does not know yet
	for _, frame := range [][]byte{over, []byte("between"), make([]byte, 90<<10), over, []byte("last")} {
		err := l.Send(transport.Meta{}, frame)
		if errors.Is(err, transport.ErrFrameTooLarge) && len(frame) == len(over) {
			refused++ // a knows by now
		} else if err != nil {
			t.Errorf("Send of %d bytes: %v", len(frame), err)
		}
	}
	got := rb.WaitFrames(t, 3)
	if string(got[0].Data) != "between" || len(got[1].Data) != 90<<10 || string(got[2].Data) != "last" {
		t.Errorf("what fits did not arrive in order")
	}
	ra.Until(t, "both are refused or dropped", func(_, drops []Frame, _ []transport.PeerEvent) bool {
		for _, d := range drops {
			if !errors.Is(d.Err, transport.ErrFrameTooLarge) || len(d.Data) != len(over) {
				t.Errorf("dropped %d bytes: %v", len(d.Data), d.Err)
			}
		}
		return refused+len(drops) == 2
	})
	if err := l.Send(transport.Meta{}, over); !errors.Is(err, transport.ErrFrameTooLarge) {
		t.Errorf("over the peer's limit: got %v, want ErrFrameTooLarge", err)
	}
}

type appender struct {
	b   []byte
	err error
}

func (a *appender) AppendBinary(b []byte) ([]byte, error) { return append(b, a.b...), a.err }

func testAppendInPlace(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	m := transport.Meta{Lane: transport.LaneMessages, Key: 1}
	sizes := []int{1, 100 << 10, 0, 32 << 10, 5}
	for _, n := range sizes {
		if err := l.SendAppend(m, &appender{b: make([]byte, n)}); err != nil {
			t.Fatalf("SendAppend: %v", err)
		}
		bad := errors.New("bad")
		if err := l.SendAppend(m, &appender{b: make([]byte, 10), err: bad}); !errors.Is(err, bad) {
			t.Fatalf("SendAppend: got %v, want the encoder's error", err)
		}
	}
	if err := l.SendAppend(m, &appender{b: make([]byte, 5<<20)}); !errors.Is(err, transport.ErrFrameTooLarge) {
		t.Errorf("got %v, want ErrFrameTooLarge", err)
	}
	send(t, l, m, []byte("end"))
	got := rb.WaitFrames(t, len(sizes)+1)
	for i, n := range sizes {
		if len(got[i].Data) != n {
			t.Errorf("frame %d has %d bytes, want %d", i, len(got[i].Data), n)
		}
	}
}
