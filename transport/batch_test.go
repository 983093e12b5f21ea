// SPDX-License-Identifier: MIT

package transport

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// batchHandler is a funcHandler that takes frames together.
type batchHandler struct {
	funcHandler
	frames func(frames [][]byte)
}

func (h *batchHandler) HandleFrames(_ Link, _ Lane, frames [][]byte) { h.frames(frames) }

// TestBatches: a BatchHandler gets everything by HandleFrames, large frames
// too, in order and whole.
func TestBatches(t *testing.T) {
	const count = 2_000
	type result struct {
		seen  []uint64
		bad   int
		calls int
	}
	done := make(chan result, 1)
	var r result
	h := &batchHandler{frame: func(Link, Lane, []byte) { t.Error("HandleFrame was called") }}
	h.frames = func(frames [][]byte) {
		r.calls++
		if len(frames) == 0 {
			r.bad++
		}
		for _, f := range frames {
			v := binary.BigEndian.Uint64(f)
			r.seen = append(r.seen, v)
			for _, b := range f[8:] {
				if b != byte(v) {
					r.bad++
					break
				}
			}
		}
		if len(r.seen) == count {
			done <- r
		}
	}
	server := start(t, devConfig("server"), h)
	client := start(t, devConfig("client"), &funcHandler{})
	link := connect(t, client, Peer{NodeID: "server", Addr: server.Self().Addr})
	for i := range uint64(count) {
		frame := make([]byte, 8, 100)
		if i%97 == 0 {
			frame = make([]byte, 3*chunkBytes)
		}
		for k := range frame[:cap(frame)] {
			frame[:cap(frame)][k] = byte(i)
		}
		frame = frame[:max(len(frame), 8+int(i%90))]
		binary.BigEndian.PutUint64(frame, i)
		require.NoError(t, link.Send(Meta{Lane: LaneMessages, Key: 1}, frame))
	}
	select {
	case got := <-done:
		require.Zero(t, got.bad, "frames that are empty, or not what was sent")
		for i, v := range got.seen {
			require.EqualValues(t, i, v)
		}
		require.Less(t, got.calls, count)
	case <-time.After(wait):
		t.Fatal("not all frames arrived")
	}
}

// The reply to a single call is written by its sender, and replies to a batch share writes.
func TestBatchBeginsABurst(t *testing.T) {
	server := start(t, devConfig("server"), &funcHandler{})
	l := connect(t, start(t, devConfig("client"), &funcHandler{}), server.Self()).(*link).lanes[LaneMessages]
	burstAfter := func(frames int) bool {
		l.uncork(nil, frames, 0)
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.burst
	}
	require.False(t, burstAfter(1))
	require.True(t, burstAfter(burstFrames))
}
