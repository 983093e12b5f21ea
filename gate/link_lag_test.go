// SPDX-License-Identifier: MIT

// Package live tests the age of a slow client's picture.

package gate

import (
	"context"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
)

// A slowReader is a client's end of a connection that delivers 40 KB/s.
type slowReader struct{ net.Conn }

func (c slowReader) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b[:min(len(b), 1000)])
	time.Sleep(time.Duration(n) * time.Second / 40_000)
	return n, err
}

// A tickedClient gets volatile pushes.
type tickedClient struct {
	*client.Client
	g  *Gate
	id uint64
}

func withTickedClient(t *testing.T, onPush func(client.Push), test func(t *testing.T, c tickedClient)) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		g.cfg.OnFlood, g.cfg.Limits.MessagesPerSecond, g.cfg.Limits.MessageBurst = FloodClose, 0.5, 8
		c, err := client.Dial(t.Context(), client.Config{
			Login: func(context.Context) (client.Ticket, error) {
				return client.Ticket{Addr: "a", Token: loginToken(player7)}, nil
			},
			Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				conn, err := w.dial(ctx, addr)
				return slowReader{conn}, err
			},
			OnPush: onPush,
		})
		require.NoError(t, err)
		defer w.stop(t)
		defer c.Close()
		test(t, tickedClient{c, g, g.List()[0].Session.ID})
	})
}

// tick sends a volatile push every 100 ms, and returns how many the gate has dropped.
func (c tickedClient) tick(ticks, size int) (dropped int) {
	for range ticks {
		taken, _ := c.g.Deliver(Push{Event: 1, Data: make([]byte, size), Volatile: true}, c.id)
		dropped += 1 - taken
		time.Sleep(100 * time.Millisecond)
	}
	return dropped
}

func TestOrdinaryBurstDropsNoVolatilePush(t *testing.T) {
	withTickedClient(t, nil, func(t *testing.T, c tickedClient) {
		for _, quiet := range []time.Duration{0, 30 * time.Second} {
			time.Sleep(quiet)
			for part := range slices.Chunk(make([]byte, 100_000), 16<<10) {
				_, err := c.g.Deliver(Push{Event: 1, Data: part}, c.id)
				require.NoError(t, err)
			}
			require.Zero(t, c.tick(100, 2500), "after %v without pushes", quiet)
		}
	})
}

func TestAnswersToProbesAreNoFlood(t *testing.T) {
	withTickedClient(t, nil, func(t *testing.T, c tickedClient) {
		require.Positive(t, c.tick(300, 6000))
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}

// A browser can freeze a hidden page, and a game can stop for the load of a scene.
func TestPausedClientGetsVolatilePushesAgain(t *testing.T) {
	var pause sync.Once
	onPush := func(client.Push) { pause.Do(func() { time.Sleep(8 * time.Second) }) }
	withTickedClient(t, onPush, func(t *testing.T, c tickedClient) {
		require.Greater(t, c.tick(100, 1000), 50)
		require.Zero(t, c.tick(100, 1000))
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}

func TestClientWithoutALagGetsAProbeEachSecond(t *testing.T) {
	withTickedClient(t, nil, func(t *testing.T, c tickedClient) {
		require.Zero(t, c.tick(300, 2000))
		s := c.g.find(c.id)
		s.mu.Lock()
		defer s.mu.Unlock()
		require.InDelta(t, 30, s.out.next, 3)
	})
}
