// SPDX-License-Identifier: MIT

package transporttest

import (
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe/transport"
)

// testFlood sends bursts of different lengths, faster than the connection writes them. The end of
// each burst must arrive although no frame follows it.
func testFlood(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	sent := 0
	for i, row := range []int{3000, 1, 700, 5000, 350, 40} {
		for range row {
			frame := binary.LittleEndian.AppendUint64(make([]byte, 0, 100), uint64(sent))
			send(t, l, transport.Meta{Lane: transport.LaneMessages, Now: i == 3 && sent%997 == 0}, frame[:100])
			sent++
		}
		rb.WaitFrames(t, sent)
	}
	for i, got := range rb.WaitFrames(t, sent) {
		if n := binary.LittleEndian.Uint64(got.Data); n != uint64(i) {
			t.Fatalf("frame %d is number %d", i, n)
		}
	}
}

// testOver checks that nothing sent under Over arrives behind a frame that was sent
// after Over was set.
func testOver(t *testing.T, f Fixture) {
	var ra, rb Recorder
	a, b := f.start(t, config("a", 1), &ra), f.start(t, config("b", 1), &rb)
	l := connect(t, a, b.Self())
	const rounds, senders, fullSpeed = 10, 3, 5000
	var accepted atomic.Int64
	for round := range rounds {
		var over atomic.Bool
		var wg sync.WaitGroup
		begun := make(chan struct{}, senders)
		for range senders {
			wg.Go(func() {
				m := transport.Meta{Lane: transport.LaneMessages, Over: &over}
				for i := 0; ; i++ {
					err := l.Send(m, []byte{byte(round)})
					switch {
					case err == nil:
						accepted.Add(1)
					case errors.Is(err, transport.ErrOver):
						return
					case !errors.Is(err, transport.ErrBackpressure):
						t.Errorf("Send: %v", err)
						return
					}
					if i == 0 {
						begun <- struct{}{}
					}
					if i > fullSpeed { // the test's goroutine is delayed, and must not find millions of frames
						time.Sleep(time.Millisecond)
					}
				}
			})
		}
		for range senders {
			<-begun
		}
		over.Store(true)
		send(t, l, transport.Meta{Lane: transport.LaneMessages}, []byte{byte(round), 1})
		wg.Wait()
	}
	last := -1 // the round that is over
	for i, got := range rb.WaitFrames(t, int(accepted.Load())+rounds) {
		if int(got.Data[0]) <= last {
			t.Fatalf("frame %d of round %d came after the last one of round %d", i, got.Data[0], last)
		}
		if len(got.Data) == 2 {
			last = int(got.Data[0])
		}
	}
}
