// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	nodes "github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

func startWithSmallQueues(t *testing.T) *clusterWorld {
	return startClusterOf(t, troupetest.Config{Node: func(_ int, cfg *troupe.Config) {
		inMemory := cfg.Cluster.Transport
		cfg.Cluster.Transport = func(tc nodes.Config) nodes.Config {
			tc.QueueFrames = 8
			return inMemory(tc)
		}
	}})
}

// fill delays the link between two nodes, and sends until the queue refuses. The queue stays full until time passes.
func (w *clusterWorld) fill(from, to string, send func(text string) error) {
	w.c.Network().Set(from, to, memory.Faults{Delay: 10 * time.Millisecond})
	var err error
	for sent := 0; err == nil && sent < 1000; sent++ {
		err = send(strings.Repeat("x", 16<<10))
		synctest.Wait()
	}
	require.ErrorIs(w.t, err, troupe.ErrBackpressure)
}

func (w *clusterWorld) fillWithPushes(from, to string) {
	w.fill(from, to, func(text string) error {
		return SessionRef{Gate: to, ID: 1}.PushVolatile(w.joins[from].node, 1, []byte(text))
	})
}

// watchedClient is clusterWorld.client that also counts the lost pushes.
func (w *clusterWorld) watchedClient(player troupe.Ref, gate string) (c *client.Client, lost *atomic.Uint64) {
	lost = new(atomic.Uint64)
	c, err := client.Dial(w.t.Context(), client.Config{
		Dial: w.dial, OnState: func(e client.Event) { lost.Add(e.Lost) },
		Login: func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: gate, Token: loginToken(player)}, nil
		},
	})
	require.NoError(w.t, err)
	w.t.Cleanup(func() { _ = c.Close() })
	return c, lost
}

func TestOneWayMessagesLeaveSpaceForPushes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWithSmallQueues(t)
		player, offline, n := w.playerOn("n2"), w.playerOn("n0"), w.c.Node(2)
		_, in := w.client(player, "n0")
		w.where(2, offline)
		time.Sleep(time.Second)

		w.fill("n2", "n0", func(text string) error { return n.Send(offline, "Tell", text) })
		require.NoError(t, n.Call(t.Context(), player, "Tell", nil, "news"))
		time.Sleep(time.Second)
		require.Len(t, in.all(), 1)
	})
}

func TestRefusedPushIsReportedToTheHandlerAndTheClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWithSmallQueues(t)
		c, lost := w.watchedClient(w.playerOn("n2"), "n0")
		w.fillWithPushes("n2", "n0")
		_, err := c.Call(t.Context(), 1, encodedText("hi")) // the reply has its own space
		require.Equal(t, &client.StatusError{Code: CodeUnknown, Text: "server overloaded: send queue full; outcome unknown"}, err)
		time.Sleep(5 * time.Second)
		require.EqualValues(t, 1, lost.Load())
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}

func TestOneWayRequestsWaitForTheSendQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWithSmallQueues(t)
		player := w.playerOn("n2")
		other := w.playerFrom(player.ID+1, "n2")
		c, in := w.client(player, "n0")
		w.fill("n0", "n2", func(text string) error { return w.c.Node(0).Send(other, "Tell", text) })
		var want []string
		for i := range 5 {
			require.NoError(t, c.Send(1, encodedText(fmt.Sprint(i))))
			want = append(want, fmt.Sprint("echoed ", i))
		}
		time.Sleep(time.Second)
		require.Equal(t, want, in.all())
	})
}

func TestSessionWaitsOnlyOnceForAQueueThatStaysFull(t *testing.T) {
	withLimits(t, func(*Config) {}, func(t *testing.T, g *limitedGate) {
		g.player(1)
		s, begun := g.snapshot()[0], time.Now()
		full := func() error { return troupe.ErrBackpressure }
		for range 3 {
			require.ErrorIs(t, s.resend(full(), full), troupe.ErrBackpressure)
		}
		require.InDelta(t, g.cfg.Timeouts.Call, time.Since(begun), float64(time.Second))
		require.NoError(t, s.resend(nil, full))
		require.NoError(t, s.resend(full(), func() error { return nil }), "it waits again")
	})
}

func TestKickOutlastsAFullSendQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWithSmallQueues(t)
		c, _ := w.client(w.playerOn("n2"), "n0")
		w.fillWithPushes("n2", "n0")
		require.NoError(t, w.gates["n0"].List()[0].Session.Kick(w.c.Node(2), "banned"))
		time.Sleep(5 * time.Second)
		require.ErrorContains(t, c.Err(), "banned")
	})
}

func TestSessionMovesThroughAFullSendQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWithSmallQueues(t)
		w.client(w.playerOn("n2"), "n0")
		s := w.gates["n0"].List()[0]
		request := ReleaseRequest{Session: s.Session.ID, Serial: 1, Device: s.Identity.Device, To: "n1"}
		peers := nodePeers{w.joins["n1"]}

		w.fillWithPushes("n1", "n0")
		_, err := peers.Release(t.Context(), "n0", request)
		require.ErrorIs(t, err, errBusy, "the client repeats its resume")
		w.c.Network().Set("n1", "n0", memory.Faults{})
		time.Sleep(time.Second)

		w.fillWithPushes("n0", "n1")
		state, err := peers.Release(t.Context(), "n0", request)
		require.NoError(t, err)
		require.Equal(t, request.Session, state.ID)
	})
}

// A full send queue refuses the Alive events of a session.
func TestSessionWithoutEventsIsNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n1")
		w.client(player, "n0")
		backend := w.gates["n0"].cfg.Backend.(*nodeBackend)
		backend.hears.Store(player.Kind, false)
		time.Sleep(noticed)
		require.Equal(t, "n0", w.gateOf(player))
	})
}

// blockedMetrics stops the node's receiver at the first push.
type blockedMetrics struct {
	noMetrics
	release chan struct{}
}

func (m blockedMetrics) Pushed(int32, int) { <-m.release }

func TestPushThatFindsTheReceiverFullIsReported(t *testing.T) {
	testlevel.Landing(t, "it sends 64 MiB")
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		blocked := blockedMetrics{release: make(chan struct{})}
		stopGate(t, w.gates["n0"])
		g, err := w.joins["n0"].NewGate(Config{Keys: testKeys, Logger: quietLog(), Metrics: blocked})
		require.NoError(t, err)
		w.gates["n0"] = g
		_, lost := w.watchedClient(w.playerOn("n2"), "n0")
		session, from, data := g.List()[0].Session, w.c.Node(2), make([]byte, 512<<10)
		require.NoError(t, session.Push(from, 1, nil))
		for range 130 {
			require.NoError(t, SessionRef{Gate: "n0", ID: 1}.PushVolatile(from, 1, data))
			time.Sleep(time.Millisecond)
		}
		require.NoError(t, session.Push(from, 1, data))
		time.Sleep(time.Millisecond)
		close(blocked.release)
		time.Sleep(5 * time.Second)
		require.EqualValues(t, 1, lost.Load())
	})
}
