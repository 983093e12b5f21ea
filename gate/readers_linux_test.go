// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// watched reports whether a session's connection is read by the pool.
func watched(g *Gate, session uint64) bool {
	s := g.find(session)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.link != nil && s.link.watched != nil
}

func sessionOf(t *testing.T, g *Gate, player int64) uint64 {
	g.mu.RLock()
	defer g.mu.RUnlock()
	s := g.players[troupe.ID("player", player)]
	require.NotNil(t, s)
	return s.id
}

// logInMany returns clients that the pool watches.
func logInMany(t *testing.T, g *Gate, n int) []*rawConn {
	addr := listenTCP(t, g)
	clients := make([]*rawConn, n)
	for i := range clients {
		clients[i] = dialRaw(t, addr)
		require.True(t, watched(g, clients[i].login(troupe.ID("player", int64(i))).Session))
	}
	return clients
}

// TestHandlersThatWait: handlers wait for each other, so none ends before all have begun.
func TestHandlersThatWait(t *testing.T) {
	const clients = 60
	b := newFakeBackend()
	var all sync.WaitGroup
	all.Add(clients)
	b.onCall = func(troupe.Ref, int32, []byte) { all.Done(); all.Wait() }
	g := newTestGate(t, b, nil)
	conns := logInMany(t, g, clients)
	for _, c := range conns {
		c.request(1, methodEcho, "together")
	}
	for _, c := range conns {
		require.Equal(t, "together", string(c.expectReply(1).Data))
	}
}

// TestWaitingHandlerCallsAReader, without the delay of the watchdog.
func TestWaitingHandlerCallsAReader(t *testing.T) {
	var p readerPool
	p.init(newTestGate(t, newFakeBackend(), nil))
	p.links, p.idle = 1, 1 // one worker runs the handler, and another is idle
	ctx := &lazyDeadline{Context: t.Context(), at: time.Now().Add(time.Hour), readers: &p}
	defer ctx.end()
	require.NoError(t, ctx.Err())
	require.Zero(t, p.coming)
	require.NotNil(t, ctx.Done())
	require.Equal(t, 1, p.coming)
}

// TestIdleSessionsHaveNoGoroutine, and what they had is given back.
func TestIdleSessionsHaveNoGoroutine(t *testing.T) {
	open := func() int {
		files, err := os.ReadDir("/proc/self/fd")
		require.NoError(t, err)
		return len(files)
	}
	b := newFakeBackend()
	g := newTestGate(t, b, nil)
	before, goroutines := open(), runtime.NumGoroutine()
	const clients = 100
	conns := logInMany(t, g, clients)
	require.Eventually(t, func() bool { return runtime.NumGoroutine() < goroutines+clients/2 }, 30*time.Second, time.Millisecond)
	for i, c := range conns {
		switch i % 4 {
		case 0: // closes
		case 1: // says goodbye
			c.send((&frame.Goodbye{Reason: frame.ReasonBye}).Append(nil))
			c.expectGoodbye(frame.ReasonBye)
		case 2: // nonsense
			c.send([]byte{0, 0, 0, 1, 99})
			c.expectGoodbye(frame.ReasonProtocol)
		case 3: // is thrown out
			require.NoError(t, g.Kick(sessionOf(t, g, int64(i)), "you"))
			c.expectGoodbye(frame.ReasonKicked)
		}
		_ = c.Close() // expectGoodbye has closed some
	}
	stopGate(t, g)
	require.Eventually(t, func() bool { return open() <= before }, 30*time.Second, time.Millisecond)
}

// TestWatchedClientThatDoesNotRead: a reply that the kernel does not take waits for the
// client, while others are served.
func TestWatchedClientThatDoesNotRead(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		l := &c.Limits
		l.WindowBytes, l.QueueBytes, l.MessagesPerSecond, l.BytesPerSecond = 64<<20, 64<<20, -1, -1
	})
	conns := logInMany(t, g, 2)
	const replies, size = 600, 30 << 10 // more than loopback's buffers hold
	text := strings.Repeat("x", size)
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		for i := range uint64(replies) {
			conns[0].request(1+i, methodEcho, text)
		}
	}()
	for i := range uint64(50) {
		conns[1].request(1+i, methodEcho, "quick")
		conns[1].expectReply(1 + i)
	}
	for i := range uint64(replies) {
		require.Len(t, conns[0].expectReply(1+i).Data, size)
	}
	<-sent
}

// TestWatchedDeadlines: who is silent for too long, or in the middle of a frame, is parted with.
func TestWatchedDeadlines(t *testing.T) {
	t.Run("idle", func(t *testing.T) {
		g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle = 200 * time.Millisecond })
		c := dialRaw(t, listenTCP(t, g))
		s := g.find(c.login(player7).Session)
		s.mu.Lock()
		unwatched := s.link != nil && s.link.watched == nil // the timeout may have removed the link already
		s.mu.Unlock()
		require.False(t, unwatched)
		c.expectGoodbye(frame.ReasonTimeout)
	})
	t.Run("frame", func(t *testing.T) {
		g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle, c.Timeouts.Frame = time.Hour, 200*time.Millisecond })
		c := logInMany(t, g, 1)[0]
		c.send([]byte{0, 0}) // half a length
		c.expectGoodbye(frame.ReasonTimeout)
	})
}

// TestWatchedStreams sends frames in pieces of all sizes, each of which may be an arrival.
func TestWatchedStreams(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	c := logInMany(t, g, 1)[0]
	number := uint64(0)
	for piece := 1; piece < 40; piece++ {
		var b []byte
		for i := range 5 {
			number++
			b = (&frame.Request{Seq: number, Method: methodEcho, Args: []byte(fmt.Sprint("request ", i))}).Append(b)
		}
		for len(b) > 0 {
			n := min(piece, len(b))
			c.send(b[:n])
			b = b[n:]
		}
		for i := range uint64(5) {
			require.Equal(t, fmt.Sprint("request ", i), string(c.expectReply(number-4+i).Data))
		}
	}
}

// TestDeadlineDuringATurn: who is busy with a client when its time is over gives it a new time.
func TestDeadlineDuringATurn(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	c := logInMany(t, g, 1)[0]
	s := g.find(sessionOf(t, g, 0))
	conn := s.link.watched.(*polledConn)
	require.True(t, conn.arrived(false), "a run begins")
	require.NoError(t, conn.SetReadDeadline(time.Now()))
	require.Eventually(t, conn.late.Load, 30*time.Second, time.Millisecond)
	require.False(t, conn.wasLate())
	require.False(t, conn.park(), "the deadline was heard")
	_, err := conn.Read(make([]byte, 1))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded, "without a new one it holds")
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = conn.Read(make([]byte, 1))
	require.Equal(t, errNothing, err)
	conn.overdue = true // the deadline moved while its timer ended
	require.True(t, conn.park())
	require.False(t, conn.wasLate())
	c.request(1, methodEcho, "still here")
	require.Equal(t, "still here", string(c.expectReply(1).Data))
}

// TestCoverCallsOneWorker: until that has a processor, further turns call no more.
func TestCoverCallsOneWorker(t *testing.T) {
	p := readerPool{links: 1, workers: 11, idle: 10}
	p.init(&Gate{begun: time.Now()})
	for range 5 {
		p.cover()
		p.check()
	}
	require.Equal(t, 9, p.idle)
}

// oneWayPlayer does what the test says.
type oneWayPlayer struct {
	troupe.Actor
	do func()
}

func (*oneWayPlayer) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{&troupe.Method[struct{}, struct{}]{
		MethodInfo: troupe.MethodInfo{Name: "Do", Number: 1, Access: troupe.AccessClient},
		Invoke: func(_ context.Context, self any, _, _ *struct{}) error {
			self.(*oneWayPlayer).do()
			return nil
		},
	}}
}

// TestOneWayHandlerHoldsNobody: a reader runs the handler, which does not return. That stops
// neither its client, nor others, nor the gate's end.
func TestOneWayHandlerHoldsNobody(t *testing.T) {
	for _, end := range []string{"waits", "exits"} {
		t.Run(end, func(t *testing.T) {
			byReader, goOn := make(chan bool), make(chan struct{})
			defer close(goOn)
			impatient := func(c *Config) { c.Timeouts.Linger = 50 * time.Millisecond } // the clients stay connected during Stop
			node, g, addr := startNode(t, "n1", impatient, troupe.Local[oneWayPlayer]("oneway"))
			do := func() {
				here := strings.Contains(string(debug.Stack()), "readerPool")
				if byReader <- here; here && end == "exits" {
					runtime.Goexit()
				} else if here {
					<-goOn
				}
			}
			ref, err := troupe.Spawn(node, "oneway", func(p *oneWayPlayer) { p.do = do })
			require.NoError(t, err)
			c, other := dialRaw(t, addr), dialRaw(t, addr)
			c.login(ref)
			other.login(player7)
			number := uint64(1)
			for held := false; !held; number++ { // until it is idle, and the machine not slow
				require.Less(t, number, uint64(1000), "no reader has run the handler")
				time.Sleep(10 * time.Millisecond)
				c.send((&frame.Request{Seq: number, Method: 1, Flags: frame.FlagOneWay}).Append(nil))
				held = <-byReader
			}
			c.request(number, 99, "")
			require.Equal(t, CodeDenied, c.expectReply(number).Code)
			other.request(1, 2, "")
			require.Equal(t, "not enough gold", other.expectReply(1).Text)
			stopGate(t, g)
		})
	}
}

// A call that waits for a save must not keep the readers from running one-way requests themselves.
func TestSlowTurnsAreCoveredByKindOfRequest(t *testing.T) {
	for _, oneWay := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var p readerPool
			p.init(&Gate{begun: time.Now()})
			p.took(oneWay, slowTurn)
			require.True(t, p.coverTurn(oneWay))
			require.False(t, p.coverTurn(!oneWay))
			time.Sleep(coveredTimes*slowTurn + time.Millisecond)
			require.False(t, p.coverTurn(oneWay))
		})
	}
}
