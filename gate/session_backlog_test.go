// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/troupetest"
)

// worldAtLogin pushes the state of the game to each player who logs in.
type worldAtLogin struct {
	*fakeBackend
	g      *Gate
	chunks int
}

func (b *worldAtLogin) SessionChanged(ctx context.Context, e SessionEvent) error {
	if e.Change == Opened {
		for range b.chunks {
			if _, err := b.g.Deliver(Push{Event: 1, Data: make([]byte, 40<<10)}, e.Session.ID); err != nil {
				return err
			}
		}
	}
	return b.fakeBackend.SessionChanged(ctx, e)
}

// TestBurst: far more than the window at once, at the login and later, reaches a client that
// reads.
func TestBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		g.cfg.Backend = &worldAtLogin{w.b, g, 12}
		var events []string
		c := w.client(t, &events, func() string { return "a" })
		synctest.Wait()
		require.Len(t, events, 1+12)
		id := g.List()[0].Session.ID
		for _, p := range []Push{{Data: make([]byte, 3<<20)}, {Data: make([]byte, 600<<10)}, {Data: make([]byte, 200<<10), Volatile: true}} {
			_, err := g.Deliver(p, id)
			require.NoError(t, err)
			synctest.Wait()
		}
		require.Len(t, events, 1+12+3)
		_, err := c.Call(t.Context(), methodEcho, nil)
		require.NoError(t, err)
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
		require.Zero(t, g.behind.Load())
		require.NoError(t, c.Close())
		w.stop(t)
	})
}

// reader takes what the gate sends and acknowledges as much of it as acks says in each
// second; it returns the reason of the goodbye, or zero after limit.
func reader(t *testing.T, conn net.Conn, acks int, limit time.Duration) frame.Reason {
	c := newRaw(t, conn)
	c.r.MaxBytes = 4 << 20
	c.login(player7)
	for begun, seq, unacked := time.Now(), uint64(0), 0; ; {
		_ = c.SetReadDeadline(begun.Add(limit))
		payload, err := c.r.Next()
		if err != nil {
			return 0
		}
		kind, body, err := frame.Split(payload)
		require.NoError(t, err)
		if kind == frame.KindGoodbye {
			bye, err := frame.ParseGoodbye(body)
			require.NoError(t, err)
			return bye.Reason
		}
		seq++
		if unacked += len(body); acks > 0 && unacked >= acks {
			time.Sleep(time.Second) // virtual
			unacked = 0
			c.send((&frame.Ack{Seq: seq}).Append(nil))
		}
	}
}

// TestBurstToSlowClients: one that reads slowly gets all of it, however long that takes, one
// that does not acknowledge is thrown out though nobody pushes any more.
func TestBurstToSlowClients(t *testing.T) {
	for name, test := range map[string]struct {
		acks   int
		policy SlowPolicy
		want   frame.Reason
		within time.Duration
	}{
		"slowly":                 {80 << 10, SlowClose, 0, 45 * time.Second},
		"never":                  {0, SlowClose, frame.ReasonSlow, 12 * time.Second},
		"never, pushes dropped":  {0, SlowDrop, frame.ReasonSlow, 22 * time.Second},
		"slowly, pushes dropped": {80 << 10, SlowDrop, 0, 45 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newPipeWorld(t, "a")
				g := w.gates["a"]
				g.cfg.OnSlow = test.policy
				g.cfg.Backend = &worldAtLogin{w.b, g, 75} // 3 MB
				near, err := w.dial(t.Context(), "a")
				require.NoError(t, err)
				begun := time.Now()
				require.Equal(t, test.want, reader(t, near, test.acks, 45*time.Second))
				require.LessOrEqual(t, time.Since(begun), test.within)
				if test.want == 0 {
					require.Zero(t, g.behind.Load(), "it has caught up")
				}
				_ = near.Close()
				w.stop(t)
				require.Zero(t, g.behind.Load())
			})
		})
	}
}

// TestBurstsAreBounded, for one session and for all.
func TestBurstsAreBounded(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.OnSlow = SlowDrop; c.Limits.BurstTotal = 6 << 20 })
	var taken []int
	for range 3 {
		s := newSession(g, newSessionID(), Identity{Player: player7})
		require.NoError(t, g.admit(s))
		n := 0
		for range 100 {
			if _, err := g.Deliver(Push{Data: make([]byte, 100<<10)}, s.id); err == nil {
				n++
			}
		}
		taken = append(taken, n)
	}
	require.Equal(t, []int{43, 23, 3}, taken, "4 MiB, the rest of 6 MiB, nothing; and a window each")
}

// TestMissingPushesAreTold: what the gate cannot keep, and what does not get as far as the
// gate after Push has returned nil, is a "lost" to the client.
func TestMissingPushesAreTold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startClusterOf(t, troupetest.Config{}, Limits{WindowBytes: 10 << 10, BurstBytes: 10 << 10})
		var lost atomic.Uint64
		player := w.playerOn("n1")
		c, err := client.Dial(t.Context(), client.Config{
			Dial: w.dial,
			Login: func(context.Context) (client.Ticket, error) {
				return client.Ticket{Addr: "n0", Token: loginToken(player)}, nil
			},
			OnState: func(e client.Event) { lost.Add(e.Lost) },
		})
		require.NoError(t, err)
		defer c.Close()
		at := w.gates["n0"].List()[0].Session
		from := w.c.Node(1)

		require.ErrorIs(t, at.Push(from, 1, make([]byte, MaxPushBytes+1)), troupe.ErrTooLarge)
		var batch Batch
		batch.Session(from, at, 1, make([]byte, MaxPushBytes+1), false)
		require.ErrorIs(t, batch.Send(from), troupe.ErrTooLarge)
		time.Sleep(time.Second)
		require.Zero(t, lost.Load(), "who pushed was told")

		p := Presence{session: at, settles: time.Now().Add(time.Second)}
		require.NoError(t, p.Push(from, 1, make([]byte, 2<<20)), "it waits, and is larger than the node's messages")
		require.NoError(t, p.Push(from, 1, nil))
		p.settle(from)
		time.Sleep(time.Second)
		require.EqualValues(t, 1, lost.Load())

		require.NoError(t, at.Push(from, 1, make([]byte, 30<<10)))
		time.Sleep(time.Second)
		require.EqualValues(t, 2, lost.Load())
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}

// TestPushesToASessionOnItsWay: there is room for some, and the client is told of the others.
func TestPushesToASessionOnItsWay(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	s := newSession(g, 5, Identity{Player: player7})
	_, err := g.expect(s.id, player7, "")
	require.NoError(t, err)
	for i := range maxArrivalPushes + 3 {
		_, err := g.Deliver(Push{Data: fmt.Append(nil, i)}, s.id)
		require.Equal(t, i >= maxArrivalPushes, err != nil)
	}
	require.NoError(t, g.admit(s))
	g.arrived(s.id, s, "")
	last := s.out.window[len(s.out.window)-1]
	require.Equal(t, frame.KindLost, last.kind)
	require.Equal(t, []byte{3}, last.body)
	require.Len(t, s.out.window, maxArrivalPushes+1)
}

// TestPushOnItsWayIsACopy: a zone writes its next tick where the last one was.
func TestPushOnItsWayIsACopy(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	s := newSession(g, 5, Identity{Player: player7})
	_, err := g.expect(s.id, player7, "")
	require.NoError(t, err)
	data := []byte("first")
	require.NoError(t, g.deliverBatch(&batchArgs{Items: []batchItem{{Sessions: []uint64{s.id}, Event: 1, Data: data}}}))
	copy(data, "later")
	require.NoError(t, g.admit(s))
	g.arrived(s.id, s, "")
	require.Equal(t, "\x01first", string(s.out.window[0].body))
}
