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
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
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
	p := &newTestGate(t, newFakeBackend(), nil).readers
	ctx := &lazyDeadline{Context: t.Context(), at: time.Now().Add(time.Hour), readers: p}
	defer ctx.end()
	requireCover(t, p, func() { require.NoError(t, ctx.Err()) }, func() { require.NotNil(t, ctx.Done()) })
}

type linkFunc func()

func (f linkFunc) Run() { f() }

// requireCover blocks the only worker of an unused pool. It checks that long calls another worker, and short does not.
func requireCover(t *testing.T, p *poll.Pool, short, long func()) {
	var runs atomic.Int32
	for range 2 {
		_, accepted := arrivedRequest(t, "data")
		conn := p.Pollable(accepted)
		defer conn.Close()
		require.True(t, conn.(poll.Socket).Watch(linkFunc(func() {
			runs.Add(1)
			<-t.Context().Done()
			p.LinkEnded()
		})))
		require.Eventually(t, func() bool { return runs.Load() == 1 }, patience, time.Millisecond)
	}
	covered := func() bool { return runs.Load() == 2 }
	short()
	require.Never(t, covered, 20*time.Millisecond, time.Millisecond)
	long()
	require.Eventually(t, covered, patience, time.Millisecond)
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

// oneWayPlayer does what the test says.
type oneWayPlayer struct {
	troupe.Actor
	do func()
}

func (*oneWayPlayer) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{&troupe.Method[struct{}, struct{}]{
		Name: "Do", Number: 1, Access: troupe.AccessClient,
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
				here := strings.Contains(string(debug.Stack()), "poll.(*Pool)")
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

// waitsIn reports whether a goroutine is parked in Go's poller below a function.
func waitsIn(function string) bool {
	stacks := make([]byte, 1<<20)
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		if strings.Contains(stack, "[IO wait") && strings.Contains(stack, function) {
			return true
		}
	}
	return false
}

func TestQuietGateKeepsNoThread(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	c := logInMany(t, g, 1)[0]
	for i := range uint64(3) {
		require.Eventually(t, func() bool { return waitsIn("(*quietWaiter).wait") }, patience, time.Millisecond)
		c.request(1+i, methodEcho, "awake")
		c.expectReply(1 + i)
	}
}

func TestReadInterval(t *testing.T) {
	const interval = 20 * time.Millisecond
	inRounds := func(c *Config) { c.ReadInterval = interval }
	t.Run("sequential calls take a round each", func(t *testing.T) {
		c := logInMany(t, newTestGate(t, newFakeBackend(), inRounds), 1)[0]
		begin := time.Now()
		for i := range uint64(20) {
			c.request(1+i, methodEcho, "next")
			c.expectReply(1 + i)
		}
		require.Greater(t, time.Since(begin), 2*interval)
	})
	t.Run("a blocked handler does not block its round", func(t *testing.T) {
		const clients = 20
		var all sync.WaitGroup
		all.Add(clients)
		b := newFakeBackend()
		b.onCall = func(troupe.Ref, int32, []byte) { all.Done(); all.Wait() }
		conns := logInMany(t, newTestGate(t, b, inRounds), clients)
		for _, c := range conns {
			c.request(1, methodEcho, "together")
		}
		for _, c := range conns {
			require.Equal(t, "together", string(c.expectReply(1).Data))
		}
	})
	t.Run("limits", func(t *testing.T) {
		for _, bad := range []time.Duration{-1, maxReadInterval + 1} {
			cfg := Config{Name: "g", Backend: newFakeBackend(), ReadInterval: bad}
			require.ErrorContains(t, cfg.validate(), "ReadInterval")
		}
	})
}

// TestBlackholedClients: the kernel gives up a client that acknowledges nothing
// when the gate does, not after its own quarter of an hour, nor as soon as the client
// reads nothing for the time of a write.
func TestBlackholedClients(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle = 7 * time.Second })
	_, accepted := arrivedRequest(t, "data")
	defer g.meter(accepted).Close()
	const tcpUserTimeout = 0x12
	raw, err := accepted.(syscall.Conn).SyscallConn()
	require.NoError(t, err)
	var millis int
	require.NoError(t, raw.Control(func(fd uintptr) {
		millis, err = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout)
	}))
	require.NoError(t, err)
	require.Equal(t, 7000, millis)
}
