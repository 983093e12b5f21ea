// SPDX-License-Identifier: MIT

package client

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/transport/memory"
)

// A pingedGate answers the pings of one connection, and refuses a second connection.
type pingedGate struct {
	conn         net.Conn
	client       *Client
	seq          uint64
	delay        atomic.Int64 // of the welcome and of each pong
	muted        atomic.Bool  // pings get no answer
	pings, dials atomic.Int32
}

func withPingedGate(t *testing.T, delay time.Duration, test func(*testing.T, *pingedGate)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		near, far := memory.Pipe()
		g := &pingedGate{conn: far}
		g.delay.Store(int64(delay))
		served := make(chan struct{})
		go func() {
			defer close(served)
			g.serve()
		}()
		c, err := Dial(t.Context(), Config{
			Login: func(context.Context) (Ticket, error) { return Ticket{Addr: "gate", Token: "t"}, nil },
			Dial: func(context.Context, string) (net.Conn, error) {
				if g.dials.Add(1) > 1 {
					return nil, net.ErrClosed
				}
				return near, nil
			},
		})
		require.NoError(t, err)
		defer func() {
			_ = c.Close()
			<-served
		}()
		g.client = c
		test(t, g)
	})
}

func (g *pingedGate) serve() {
	r := frame.Reader{Src: g.conn, MaxBytes: 1 << 10}
	for {
		payload, err := r.Next()
		if err != nil {
			return
		}
		switch frame.Kind(payload[0]) {
		case frame.KindHello:
			g.answer((&frame.Welcome{Version: frame.VersionNewest, Token: "r"}).Append(nil))
		case frame.KindPing:
			g.pings.Add(1)
			ping, _ := frame.ParsePing(payload[1:])
			g.answer((&frame.Pong{Stamp: ping.Stamp, Millis: uint64(time.Now().UnixMilli())}).Append(nil))
		default:
		}
	}
}

func (g *pingedGate) answer(raw []byte) {
	time.Sleep(time.Duration(g.delay.Load()))
	if !g.muted.Load() {
		_, _ = g.conn.Write(raw)
	}
}

// push sends n reliable pushes, each after interval.
func (g *pingedGate) push(n int, interval time.Duration) {
	for range n {
		time.Sleep(interval)
		g.seq++
		_, _ = g.conn.Write(frame.AppendSequenced(nil, frame.KindPush, g.seq, []byte{liveEvent}))
	}
}

func (g *pingedGate) connected() bool { return g.dials.Load() == 1 }

func TestAnIdleClientPingsAndWakesOncePerHeartbeat(t *testing.T) {
	withPingedGate(t, 80*time.Millisecond, func(t *testing.T, g *pingedGate) {
		var wakeups atomic.Int32
		g.client.mu.Lock()
		w := g.client.watch
		w.timer.Stop()
		w.timer = time.AfterFunc(w.heartbeat, func() {
			wakeups.Add(1)
			w.check()
		})
		g.client.mu.Unlock()
		time.Sleep(301 * time.Second)
		for range 60 { // rare changes of two views are no stream
			g.push(1, 5*time.Second)
			g.push(1, 0)
		}
		require.EqualValues(t, 1+40, g.pings.Load())
		require.EqualValues(t, 40, wakeups.Load())
	})
}

func TestAStreamCostsOnePingWhenItStops(t *testing.T) {
	for _, interval := range []time.Duration{time.Second / 60, time.Second / 20, time.Second, 1200 * time.Millisecond} {
		withPingedGate(t, 80*time.Millisecond, func(t *testing.T, g *pingedGate) {
			g.push(int(10*time.Second/interval), interval)
			require.EqualValues(t, 1, g.pings.Load(), "after the welcome")
			time.Sleep(2 * time.Second)
			require.EqualValues(t, 2, g.pings.Load())
			time.Sleep(150 * time.Second)
			require.EqualValues(t, 2+10, g.pings.Load())
			require.True(t, g.connected())
		})
	}
}

func TestTheHandshakeIsTheFirstRoundTrip(t *testing.T) {
	withPingedGate(t, 3*time.Second, func(t *testing.T, g *pingedGate) {
		g.push(2, 50*time.Millisecond)
		time.Sleep(time.Minute)
		require.True(t, g.connected())
	})
}

func TestAHeartbeatWaitsForASlowDownload(t *testing.T) {
	withPingedGate(t, 0, func(t *testing.T, g *pingedGate) {
		g.muted.Store(true) // the pongs are behind the download
		g.push(20, 7*time.Second)
		time.Sleep(14 * time.Second)
		require.True(t, g.connected())
		time.Sleep(4 * time.Second)
		require.False(t, g.connected())
	})
}

func TestAHeartbeatWaitsForARadioThatWakesUp(t *testing.T) {
	withPingedGate(t, 80*time.Millisecond, func(t *testing.T, g *pingedGate) {
		for _, delay := range []time.Duration{1500 * time.Millisecond, 2500 * time.Millisecond} {
			time.Sleep(time.Second)
			g.delay.Store(int64(delay))
			time.Sleep(30 * time.Second)
		}
		require.True(t, g.connected())
	})
}
