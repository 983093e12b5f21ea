// SPDX-License-Identifier: MIT

package gate

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// inPipeWorld runs a test in virtual time, with a client that has logged in.
func inPipeWorld(t *testing.T, onCall func(args string), test func(t *testing.T, c *rawConn)) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		w.b.onCall = func(_ troupe.Ref, _ int32, args []byte) { onCall(string(args)) }
		near, err := w.dial(t.Context(), "a")
		require.NoError(t, err)
		c := newRaw(t, near)
		c.login(player7)
		test(t, c)
		_ = near.Close()
		w.stop(t)
	})
}

// took returns how long f takes.
func took(f func()) time.Duration {
	begun := time.Now()
	f()
	return time.Since(begun)
}

// TestReaderIsRelieved: a slow handler holds up neither pings nor, in the end, the requests
// after it.
func TestReaderIsRelieved(t *testing.T) {
	inPipeWorld(t, func(args string) {
		if args == "slow" {
			time.Sleep(3 * time.Second)
		}
	}, func(t *testing.T, c *rawConn) {
		c.request(1, methodEcho, "slow")
		for range 3 {
			time.Sleep(100 * time.Millisecond)
			require.LessOrEqual(t, took(func() {
				c.send((&frame.Ping{Stamp: 5}).Append(nil))
				c.expect(frame.KindPong)
			}), 2*replaceReaderAfter)
		}
		c.request(2, methodEcho, "quick")
		require.InDelta(t, 2.7, took(func() { require.Equal(t, "slow", string(c.expectReply(1).Data)) }).Seconds(), 0.01)
		require.Zero(t, took(func() { require.Equal(t, "quick", string(c.expectReply(2).Data)) }))
		require.Zero(t, took(func() { c.request(3, methodEcho, "again"); c.expectReply(3) }), "the reader is back")
	})
}

// TestRequestIsGivenUp: a handler that does not look at its context ends no later for its
// client, who hears of it once.
func TestRequestIsGivenUp(t *testing.T) {
	inPipeWorld(t, func(args string) {
		if args == "for ever" {
			time.Sleep(time.Minute)
		}
	}, func(t *testing.T, c *rawConn) {
		c.request(1, methodEcho, "for ever")
		c.request(2, methodEcho, "quick")
		limit := Timeouts{}.withDefaults().Call
		require.InDelta(t, limit.Seconds(), took(func() { require.Equal(t, CodeUnknown, c.expectReply(1).Code) }).Seconds(), 0.01)
		require.Zero(t, took(func() { require.Equal(t, "quick", string(c.expectReply(2).Data)) }))
		for range 3 {
			time.Sleep(20 * time.Second)
			c.send((&frame.Ping{Stamp: 5}).Append(nil))
			c.expect(frame.KindPong) // and no other reply
		}
	})
}

// TestHandlerEndsTheGoroutine: as t.FailNow does in the handler of a test.
func TestHandlerEndsTheGoroutine(t *testing.T) {
	inPipeWorld(t, func(args string) {
		if args == "exit" {
			runtime.Goexit()
		}
	}, func(t *testing.T, c *rawConn) {
		c.request(1, methodEcho, "exit")
		require.Equal(t, CodeUnknown, c.expectReply(1).Code)
		c.request(2, methodEcho, "quick")
		require.Equal(t, "quick", string(c.expectReply(2).Data))
	})
}
