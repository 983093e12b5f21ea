// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// uploadBackend counts the bytes of requests of any size, and returns no data.
type uploadBackend struct {
	*fakeBackend
	received atomic.Int64
}

func (*uploadBackend) Describe(_ string, method int32) (troupe.MethodInfo, bool) {
	return troupe.MethodInfo{Name: "Upload", Number: method, Access: troupe.AccessClient}, true
}

func (b *uploadBackend) Call(ctx context.Context, target troupe.Ref, method int32, args []byte) ([]byte, error) {
	b.received.Add(int64(len(args)))
	return b.fakeBackend.Call(ctx, target, method, nil)
}

func (b *uploadBackend) Send(_ troupe.Ref, _ int32, args []byte) error {
	b.received.Add(int64(len(args)))
	return nil
}

// A rateWorld is a gate in virtual time, whose connections are metered like those of a listener.
type rateWorld struct {
	t       *testing.T
	g       *Gate
	backend *uploadBackend
	log     *logBuffer
}

func withRates(t *testing.T, cfg Config, test func(*testing.T, *rateWorld)) {
	synctest.Test(t, func(t *testing.T) {
		w := &rateWorld{t: t, backend: &uploadBackend{fakeBackend: newFakeBackend()}, log: new(logBuffer)}
		cfg.Name, cfg.Backend, cfg.Keys, cfg.Logger = "g", w.backend, testKeys, slog.New(slog.NewTextHandler(w.log, nil))
		g, err := New(cfg)
		require.NoError(t, err)
		t.Cleanup(func() { stopGate(t, g) })
		w.g = g
		test(t, w)
	})
}

// pipe returns a connection whose writes block until the gate reads them.
func (w *rateWorld) pipe() net.Conn {
	near, far := net.Pipe()
	go w.g.ServeConn(w.g.meter(far))
	return near
}

// dial connects a client with default timeouts.
func (w *rateWorld) dial() *client.Client {
	return dialClient(w.t, "g", player7, func(c *client.Config) {
		c.SilenceTimeout = 0
		c.Dial = func(context.Context, string) (net.Conn, error) { return newQueuedConn(w.pipe()), nil }
	})
}

func (w *rateWorld) delayLines() []string { return w.log.containing("client delayed") }

func (l *logBuffer) containing(text string) (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(l.b.String()) {
		if strings.Contains(line, text) {
			lines = append(lines, line)
		}
	}
	return lines
}

// A queuedConn never blocks in Write, like the WebSocket of a browser.
type queuedConn struct {
	net.Conn
	queue  chan []byte
	closed chan struct{}
	close  sync.Once
}

func newQueuedConn(conn net.Conn) *queuedConn {
	c := &queuedConn{Conn: conn, queue: make(chan []byte, 1<<14), closed: make(chan struct{})}
	go func() {
		for {
			select {
			case p := <-c.queue:
				_, _ = conn.Write(p)
			case <-c.closed:
				return
			}
		}
	}()
	return c
}

func (c *queuedConn) Write(p []byte) (int, error) {
	c.queue <- bytes.Clone(p)
	return len(p), nil
}

func (c *queuedConn) SetWriteDeadline(time.Time) error { return nil }

func (c *queuedConn) Close() error {
	c.close.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

func uploadFrame(seq uint64, size int) []byte {
	return (&frame.Request{Seq: seq, Flags: frame.FlagOneWay, Method: methodMove, Args: make([]byte, size)}).Append(nil)
}

func TestUploadsWithDefaultRates(t *testing.T) {
	for name, tc := range map[string]struct {
		frameBytes, parts, size int
		every                   time.Duration
	}{
		"eight levels at once": {parts: 190, size: 60_000},
		"voice":                {parts: 1000, size: 3840, every: 40 * time.Millisecond},
		"all that fits":        {parts: 500, size: 65_000, every: 25 * time.Millisecond},
		"large frames":         {frameBytes: 4 << 20, parts: 10, size: 3_000_000},
	} {
		t.Run(name, func(t *testing.T) {
			withRates(t, Config{Limits: Limits{FrameBytes: tc.frameBytes}}, func(t *testing.T, w *rateWorld) {
				c, part := w.dial(), make([]byte, tc.size)
				var calls sync.WaitGroup
				for range tc.parts {
					calls.Go(func() {
						_, err := c.Call(t.Context(), methodEcho, part)
						assert.NoError(t, err)
					})
					time.Sleep(tc.every)
				}
				calls.Wait()
				require.EqualValues(t, tc.parts*tc.size, w.backend.received.Load())
				require.Equal(t, client.Stats{Connects: 1}, c.Stats())
				require.Empty(t, w.delayLines())
			})
		})
	}
}

func TestLargeFrameArrivesAtAnyRate(t *testing.T) {
	for _, rate := range []float64{1, 64 << 10} {
		withRates(t, Config{Limits: Limits{FrameBytes: 4 << 20, BytesPerSecond: rate, ByteBurst: 1}}, func(t *testing.T, w *rateWorld) {
			c := w.dial()
			for _, size := range []int{3_000_000, 3_000_000, 1, 3_000_000, 1} {
				_, err := c.Call(t.Context(), methodEcho, make([]byte, size))
				require.NoError(t, err)
			}
			require.Equal(t, client.Stats{Connects: 1}, c.Stats())
		})
	}
}

func TestLargeFrameOnANarrowLink(t *testing.T) {
	for bytesPerSecond, arrives := range map[int]bool{4096: true, 1024: false} {
		withRates(t, Config{Limits: Limits{FrameBytes: 1 << 20}}, func(t *testing.T, w *rateWorld) {
			c := newRaw(t, w.pipe())
			c.login(player7)
			require.NoError(t, c.SetReadDeadline(time.Time{}))
			go func() { _, _ = io.Copy(io.Discard, c.Conn) }()
			for rest := bytes.NewReader(uploadFrame(1, 500_000)); rest.Len() > 0; time.Sleep(time.Second) {
				_, _ = io.CopyN(c, rest, int64(bytesPerSecond))
			}
			require.Equal(t, arrives, w.backend.received.Load() > 0)
		})
	}
}

// TestDelayedClientStaysConnected: its pings and acknowledgments wait behind its requests for over a minute.
func TestDelayedClientStaysConnected(t *testing.T) {
	const messages, size = 120, 60_000
	for limit, tc := range map[string]struct {
		limits Limits
		flag   string
	}{
		"bytes":    {Limits{BytesPerSecond: 64 << 10}, "-gate-byte-rate"},
		"messages": {Limits{MessagesPerSecond: 1, MessageBurst: 10}, "-gate-message-rate"},
	} {
		t.Run(limit, func(t *testing.T) {
			withRates(t, Config{Limits: tc.limits}, func(t *testing.T, w *rateWorld) {
				c := w.dial()
				for range messages {
					require.NoError(t, c.Send(methodMove, make([]byte, size)))
				}
				synctest.Wait()
				_, err := w.g.Deliver(Push{Event: 1, Data: make([]byte, 400_000)}, w.g.snapshot()[0].id) // more than WindowBytes
				require.NoError(t, err)
				time.Sleep(100 * time.Second)
				require.Less(t, w.backend.received.Load(), int64(messages*size))
				time.Sleep(20 * time.Second)
				require.EqualValues(t, messages*size, w.backend.received.Load())
				require.Equal(t, client.Stats{Connects: 1}, c.Stats())
				lines := w.delayLines()
				require.Len(t, lines, 1)
				require.Contains(t, lines[0], "limit="+limit)
				require.Contains(t, lines[0], tc.flag)
			})
		})
	}
}

// TestPauseBetweenUpkeepsCounts: no upkeep finds the reader paused, but an acknowledgment may still be unread.
func TestPauseBetweenUpkeepsCounts(t *testing.T) {
	withRates(t, Config{Limits: Limits{MessagesPerSecond: 4, MessageBurst: 1}}, func(t *testing.T, w *rateWorld) {
		c := newRaw(t, newQueuedConn(w.pipe()))
		c.login(player7)
		require.NoError(t, c.SetReadDeadline(time.Time{}))
		go func() { _, _ = io.Copy(io.Discard, c.Conn) }()
		_, err := w.g.Deliver(Push{Event: 1, Data: make([]byte, 400_000)}, w.g.snapshot()[0].id) // more than WindowBytes
		require.NoError(t, err)
		time.Sleep(100 * time.Millisecond)

		var seq uint64
		sendForAMinute := func(perSecond int) {
			for range 60 {
				for range perSecond {
					seq++
					_, err := c.Write(uploadFrame(seq, 1))
					require.NoError(t, err)
				}
				time.Sleep(time.Second)
			}
		}
		sendForAMinute(3)
		require.Len(t, w.g.snapshot(), 1)
		sendForAMinute(1)
		require.Empty(t, w.g.snapshot(), "without pauses, the client is slow")
	})
}

// TestGateSpeaksWhileItDoesNotRead checks the longest silence, from the start of the pause on.
func TestGateSpeaksWhileItDoesNotRead(t *testing.T) {
	for name, limits := range map[string]Limits{
		"byte rate":    {BytesPerSecond: 100, ByteBurst: 1},
		"message rate": {MessagesPerSecond: 0.1, MessageBurst: 1},
		"inbox":        {InboxRequests: 1},
	} {
		for _, version := range []uint64{frame.Version, frame.VersionMobile} {
			t.Run(name, func(t *testing.T) {
				withRates(t, Config{Limits: limits, Timeouts: Timeouts{Call: time.Hour}}, func(t *testing.T, w *rateWorld) {
					c := newRaw(t, newQueuedConn(w.pipe()))
					c.hello(frame.Hello{MinVersion: 1, MaxVersion: version, Token: loginToken(player7)})
					time.Sleep(10 * time.Millisecond) // just after an upkeep
					for seq := range uint64(60) {
						c.request(seq+1, methodBlock, strings.Repeat("x", chargeBytes))
					}
					kind, first, later := frame.KindPong, 100*time.Millisecond, time.Second
					if version < frame.VersionMobile {
						kind, first, later = frame.KindReply, 15*time.Second, 15*time.Second
					}
					for _, longest := range []time.Duration{first, later, later, later, later} {
						begun := time.Now()
						c.expect(kind)
						require.LessOrEqual(t, time.Since(begun), longest)
					}
					require.Equal(t, clientAlive, w.g.snapshot()[0].probe(), "the silence is not the client's")
				})
			})
		}
	}
}

// TestByteFlood sends for 20 s, as fast as the gate reads.
func TestByteFlood(t *testing.T) {
	const rate, size = 64 << 10, 60_000
	for name, perConnection := range map[string]int64{
		"one connection":            1 << 40,
		"a login for each frame":    size + 100,
		"frames that are cut short": size - 100,
	} {
		t.Run(name, func(t *testing.T) {
			withRates(t, Config{Limits: Limits{BytesPerSecond: rate}}, func(t *testing.T, w *rateWorld) {
				var sent int64
				for end := time.Now().Add(20 * time.Second); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
					c := newRaw(t, w.pipe())
					c.login(player7)
					require.NoError(t, c.SetWriteDeadline(end))
					var err error
					for seq, left := uint64(1), perConnection; left > 0 && err == nil; seq++ {
						var n int64
						next := uploadFrame(seq, size)
						n, err = io.CopyN(c, bytes.NewReader(next), min(left, int64(len(next))))
						sent, left = sent+n, left-n
					}
					require.NoError(t, c.Close())
				}
				require.InDelta(t, (4+20)*rate, sent, 3*size)
			})
		})
	}
}

func TestBudgetsAreForgotten(t *testing.T) {
	var table budgetTable
	lim, now := Limits{}.withDefaults(), time.Now()
	table.charge(player7, 1<<20, now, &lim)
	require.Len(t, table.buckets, 1)
	table.charge(troupe.ID("player", 8), 0, now.Add(time.Minute), &lim)
	require.Empty(t, table.buckets)
}

// TestOverheadFlood sends empty WebSocket messages for 20 s. The message rate does not count them.
func TestOverheadFlood(t *testing.T) {
	withRates(t, Config{}, func(t *testing.T, w *rateWorld) {
		near, far := net.Pipe()
		defer near.Close()
		go w.g.serveWebSocket(w.g.meter(far))
		require.NoError(t, upgrade(t).Write(near))
		go func() { _, _ = io.Copy(io.Discard, near) }()
		hello := (&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}).Append(nil)
		for _, data := range [][]byte{hello, uploadFrame(1, 60_000), uploadFrame(2, 60_000)} {
			_, err := near.Write(ws(aMessage, string(data)))
			require.NoError(t, err)
		}
		require.NoError(t, near.SetWriteDeadline(time.Now().Add(20*time.Second)))
		sent, _ := near.Write(bytes.Repeat(ws(aMessage, ""), 1<<20))
		require.InEpsilon(t, 256<<10+20*(128<<10), sent, 0.03)
		require.Len(t, w.delayLines(), 1)
		require.Contains(t, w.delayLines()[0], "limit=overhead")
	})
}
