// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestBadNeighbors measures what clients that behave badly do to the latency of good ones. The bar is that of TestSlowConnections.
func TestBadNeighbors(t *testing.T) {
	testlevel.Long(t, "takes seconds")
	g := startChild(t, 0)
	calm50, calm99 := echoLatency(t, g.tcp, 0)
	for name, behave := range map[string]func(ctx context.Context, addr string, player int64) error{
		"repeats a refused call without a pause": func(ctx context.Context, addr string, player int64) error {
			return callWithoutPause(ctx, addr, player, methodSecret)
		},
		"blocks the goroutine that reads": func(ctx context.Context, addr string, player int64) error {
			return callWithoutPause(ctx, addr, player, methodBlock)
		},
		"logs in fifty times a second": func(ctx context.Context, addr string, player int64) error {
			tick := time.NewTicker(20 * time.Millisecond)
			defer tick.Stop()
			for ctx.Err() == nil {
				c, err := badClient(ctx, addr, player%10) // several are one player
				if c == nil || err != nil {
					return err
				}
				<-tick.C
				_ = c.Close()
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			ended := make(chan error)
			const neighbors = 20
			for i := range int64(neighbors) {
				go func() { ended <- behave(ctx, g.tcp, 1000+i) }()
			}
			busy50, busy99 := echoLatency(t, g.tcp, 100)
			cancel()
			for range neighbors {
				require.NoError(t, <-ended)
			}
			t.Logf("echo p50/p99: alone %v/%v, with neighbors %v/%v", calm50, calm99, busy50, busy99)
			require.Less(t, busy99, 10*calm99+50*time.Millisecond)
		})
	}
}

// badClient logs in.
func badClient(ctx context.Context, addr string, player int64) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, ignoreEnd(ctx, err)
	}
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(troupe.ID("player", player))}
	_, err = c.Write(hello.Append(nil))
	return c, ignoreEnd(ctx, err)
}

// callWithoutPause has a hundred calls under way, and answers each answer with another one.
func callWithoutPause(ctx context.Context, addr string, player int64, method uint32) error {
	c, err := badClient(ctx, addr, player)
	if c == nil || err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = c.Close() })
	seq := uint64(0)
	again := func(n int) []byte {
		var b []byte
		for range n {
			seq++
			b = (&frame.Request{Seq: seq, Method: method}).Append(b)
		}
		return b
	}
	_, err = c.Write(again(100))
	for buf := make([]byte, 4096); err == nil; _, err = c.Write(again(1)) {
		if _, err = c.Read(buf); err != nil {
			break
		}
	}
	return ignoreEnd(ctx, err)
}

func ignoreEnd(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}
