// SPDX-License-Identifier: MIT

package memory_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/transport/transporttest"
)

func TestBatchDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay = 10 * time.Millisecond
		w := &world{net: memory.New(1), rb: &transporttest.Recorder{}}
		b := w.node(t, "b", w.rb)
		defer b.Close()
		a, err := transport.New(w.net.Config("a", transport.Config{
			Self: transport.Peer{NodeID: "a", ClusterID: "c", Incarnation: 1}, BatchDelay: delay, QueueFrames: 20,
		}))
		require.NoError(t, err)
		require.NoError(t, a.Start(&transporttest.Recorder{}))
		link, err := a.Connect(b.Self())
		require.NoError(t, err)
		sent := 0
		send := func(m transport.Meta, size int) {
			require.NoError(t, link.Send(m, make([]byte, size)))
			sent++
			synctest.Wait()
		}
		// waiting returns how many frames have not arrived after d.
		waiting := func(d time.Duration) (n int) {
			time.Sleep(d) // virtual
			synctest.Wait()
			w.rb.Until(t, "a count", func(frames, _ []transporttest.Frame, _ []transport.PeerEvent) bool {
				n = sent - len(frames)
				return true
			})
			return n
		}
		oneWay, call := transport.Meta{Lane: transport.LaneMessages}, transport.Meta{Lane: transport.LaneMessages, Now: true}
		send(oneWay, 1)
		require.Zero(t, waiting(100*time.Millisecond))

		send(oneWay, 1)
		require.Equal(t, 1, waiting(delay/2))
		send(oneWay, 1)
		require.Equal(t, 2, waiting(delay/2-1))
		require.Zero(t, waiting(1), "the delay runs from the first frame")

		send(oneWay, 1)
		send(call, 1)
		require.Zero(t, waiting(1), "a call is not delayed")

		for range 100 {
			send(oneWay, 1) // the delay must not fill the queue
		}
		send(oneWay, 100<<10)
		require.Zero(t, waiting(1), "a full write is not delayed")

		send(oneWay, 1)
		require.NoError(t, a.Close())
		require.Zero(t, waiting(1), "Close flushes")
	})
	for _, bad := range []time.Duration{-1, time.Second} {
		_, err := transport.New(transport.Config{Self: transport.Peer{NodeID: "a", ClusterID: "c", Incarnation: 1}, Dev: true, BatchDelay: bad})
		require.ErrorContains(t, err, "BatchDelay")
	}
}

func TestBandwidth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const bandwidth = 100 << 10
		w := &world{net: memory.New(1), rb: &transporttest.Recorder{}}
		b := w.node(t, "b", w.rb)
		defer b.Close()
		a := w.node(t, "a", &transporttest.Recorder{})
		defer a.Close()
		w.net.Set("a", "b", memory.Faults{Bandwidth: bandwidth})
		link, err := a.Connect(b.Self())
		require.NoError(t, err)
		begin := time.Now()
		require.NoError(t, link.Send(transport.Meta{Lane: transport.LaneMessages}, make([]byte, 4*bandwidth)))
		w.rb.Until(t, "the frame", func(frames, _ []transporttest.Frame, _ []transport.PeerEvent) bool { return len(frames) == 1 })
		require.InDelta(t, 4, time.Since(begin).Seconds(), 0.1)
	})
}
