// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
	"pgregory.net/rapid"
)

// What was accepted is kept, or somebody who can act is told.

// TestPushesOfTheFirstMoment: clients are at a gate before the other nodes have heard of it.
func TestPushesOfTheFirstMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startClusterAtOnce(t, troupetest.Config{})
		player := w.playerOn("n2")
		c, in := w.client(player, "n0")
		for _, text := range []string{"1", "2", "3"} {
			_, err := c.Call(t.Context(), 1, encodedText(text))
			require.NoError(t, err)
		}
		time.Sleep(2 * time.Second) // virtual
		require.Equal(t, []string{"echoed 1", "echoed 2", "echoed 3"}, in.all())
	})
}

// TestLastPushAfterAMove: the former gate dies before it can say that it has passed on all
// that it had, and the actor pushes nothing more.
func TestLastPushAfterAMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n2")
		_, in := w.client(player, "n1")
		now := w.gates["n1"].List()[0].Session
		came := func(gate string) {
			e := SessionEvent{Change: Moved, Session: SessionRef{Gate: gate, ID: now.ID}, Identity: Identity{Player: player}}
			require.NoError(t, w.c.Node(2).Call(t.Context(), player, SessionMethod, nil, e))
		}
		w.c.Isolate(0)
		came("n0")
		came("n1")
		require.NoError(t, w.c.Node(2).Call(t.Context(), player, "Tell", nil, "last"))
		time.Sleep(settleTimeout + 100*time.Millisecond) // virtual
		require.Equal(t, []string{"last"}, in.all())
	})
}

// busyActor does not hear of lost pushes the first time, as one whose mailbox is full.
type busyActor struct {
	*fakeBackend
	told atomic.Int32
}

func (b *busyActor) SessionChanged(ctx context.Context, e SessionEvent) error {
	if e.Change == Missed || e.Change == Skipped {
		if b.told.Add(1) == 1 {
			return troupe.ErrMailboxFull
		}
	}
	return b.fakeBackend.SessionChanged(ctx, e)
}

// TestActorHearsOfLostPushes once the client reads again: of volatile ones, too, which the
// client itself does not hear of.
func TestActorHearsOfLostPushes(t *testing.T) {
	for _, want := range []Change{Missed, Skipped} {
		synctest.Test(t, func(t *testing.T) {
			w := newPipeWorld(t, "a")
			g := w.gates["a"]
			b := &busyActor{fakeBackend: w.b}
			g.cfg.Backend, g.cfg.OnSlow = b, SlowDrop
			near, err := w.dial(t.Context(), "a")
			require.NoError(t, err)
			c := newRaw(t, near)
			c.r.MaxBytes = 4 << 20
			c.login(player7)
			id := g.List()[0].Session.ID
			for err == nil {
				_, err = g.Deliver(Push{Data: make([]byte, 60<<10), Volatile: want == Skipped}, id)
			}
			require.ErrorIs(t, err, ErrSlow)
			require.Zero(t, b.told.Load())
			go func() {
				for seq := uint64(1); ; seq++ {
					if _, err := c.r.Next(); err != nil {
						return
					}
					if want == Missed {
						c.send((&frame.Ack{Seq: seq}).Append(nil))
					}
				}
			}()
			time.Sleep(5 * time.Second) // virtual
			require.EqualValues(t, 2, b.told.Load())
			w.b.last(t, want)
			require.True(t, want.Renews())
			_ = near.Close()
			w.stop(t)
		})
	}
}

// TestLargeReply: the client hears that there is one, and its connection goes on.
func TestLargeReply(t *testing.T) {
	b := newFakeBackend()
	g := newTestGate(t, hugeReplies{b}, nil)
	c := dialClient(t, listenTCP(t, g), player7, nil)
	_, err := c.Call(t.Context(), methodFail, nil)
	var status *client.StatusError
	require.ErrorAs(t, err, &status)
	require.Equal(t, CodeUnknown, status.Code)
	require.Contains(t, status.Text, "too large")
	_, err = c.Call(t.Context(), methodEcho, nil)
	require.NoError(t, err)
	require.Equal(t, client.Stats{Connects: 1}, c.Stats())
}

// hugeReplies answers methodFail with more than a client takes.
type hugeReplies struct{ *fakeBackend }

func (b hugeReplies) Call(ctx context.Context, target troupe.Ref, method int32, args []byte) ([]byte, error) {
	if method == methodFail {
		return make([]byte, MaxPushBytes+1), nil
	}
	return b.fakeBackend.Call(ctx, target, method, args)
}

// TestLoginRefusedByAnActor: the player reads the game's text, at the login endpoint and at
// the gate, and is not asked to try again for ever.
func TestLoginRefusedByAnActor(t *testing.T) {
	node, _, addr := startNode(t, "n1", nil)
	poor := func(ctx context.Context) (Identity, error) {
		return Identity{}, node.Call(ctx, troupe.ID("player", 1), "Poor", nil)
	}
	h, err := LoginHandler(LoginConfig{
		Keys: testKeys, Logger: quietLog(), Gates: func(context.Context) ([]Info, error) { return []Info{{Name: "n1", TCP: addr}}, nil },
		Authenticate: func(ctx context.Context, r *http.Request) (Identity, error) {
			if r.URL.Path == "/broken" {
				return Identity{}, node.Call(ctx, troupe.ID("player", 1), "Leaky", nil)
			}
			return poor(ctx)
		},
	})
	require.NoError(t, err)
	ask := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, nil))
		return w
	}
	refused := ask("/")
	require.Equal(t, http.StatusForbidden, refused.Code)
	require.Equal(t, "not enough gold", strings.TrimSpace(refused.Body.String()))
	require.Equal(t, http.StatusInternalServerError, ask("/broken").Code)

	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		c.Authenticate = func(ctx context.Context, _ AuthRequest) (Identity, error) { return poor(ctx) }
	})
	at := listenTCP(t, g)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err = client.Dial(ctx, client.Config{Login: func(context.Context) (client.Ticket, error) {
		return client.Ticket{Addr: at, Token: "any"}, nil
	}})
	var bye *client.GoodbyeError
	require.True(t, errors.As(err, &bye), "%v", err)
	require.Equal(t, "not enough gold", bye.Text)
}

// TestViewersWhenTheClockIsSetBack: an actor that was activated again shows its state anew,
// and clients must not take that for older than what they have.
func TestViewersWhenTheClockIsSetBack(t *testing.T) {
	node, _, addr := startNode(t, "n1", nil)
	dialClient(t, addr, player7, nil)
	c, ok := troupe.Service[*Cluster](node)
	require.True(t, ok)
	c.begunAt += time.Hour.Milliseconds() // the clock has been set back since
	var number int64
	require.NoError(t, node.Call(t.Context(), player7, "Viewer", &number))
	require.Greater(t, number, time.Now().Add(30*time.Minute).UnixMilli())
}

// TestPushesLostBetweenNodes: the connection breaks when they are under way. The client hears
// that some are missing, and who was thrown out is.
func TestPushesLostBetweenNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player := w.playerOn("n2")
		var lost atomic.Uint64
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
		require.NoError(t, w.c.Node(2).Call(t.Context(), player, "Tell", nil, "comes"))
		time.Sleep(5 * time.Second) // virtual
		require.Zero(t, lost.Load())

		lose := func(push func()) {
			w.c.Network().Set("n2", "n0", memory.Faults{Drop: 1})
			push()
			time.Sleep(100 * time.Millisecond) // virtual
			w.c.Network().Set("n2", "n0", memory.Faults{})
		}
		lose(func() {
			for range 3 {
				require.NoError(t, w.c.Node(2).Call(t.Context(), player, "Tell", nil, "lost"))
			}
		})
		time.Sleep(5 * time.Second) // virtual
		require.EqualValues(t, 3, lost.Load())
		require.NoError(t, c.Err())

		lose(func() { require.NoError(t, at.Kick(w.c.Node(2), "cheater")) })
		time.Sleep(5 * time.Second) // virtual
		require.ErrorContains(t, c.Err(), "cheater")
	})
}

// TestArrivals: whatever comes, in any order, the gate knows what has not.
func TestArrivals(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		base := rapid.Uint64Range(1, 1000).Draw(t, "base")
		came := rapid.SliceOfN(rapid.Bool(), 1, 60).Draw(t, "came")
		var order []uint64
		for i, ok := range came {
			if ok {
				order = append(order, base+uint64(i))
			}
		}
		a := new(arrivals)
		for _, n := range rapid.Permutation(order).Draw(t, "order") {
			a.arrived(n)
		}
		first := base + rapid.Uint64Range(0, uint64(len(came))).Draw(t, "first")
		upTo := rapid.Uint64Range(first, base+uint64(len(came))).Draw(t, "upTo")
		var want []uint64
		for n := first; n < upTo; n++ {
			if !came[n-base] {
				want = append(want, n)
			}
		}
		for range 2 { // the first answer may get lost
			got, until := a.missing(first, upTo)
			if until != upTo || !slices.Equal(got, want) {
				t.Fatalf("missing(%d, %d): got %v up to %d, want %v", first, upTo, got, until, want)
			}
		}
	})
}

// TestLoginsWhileTheNodeIsLate: those who play come first, and the others hear when to try
// again, at the gate and at the login endpoint.
func TestLoginsWhileTheNodeIsLate(t *testing.T) {
	var overloaded atomic.Bool
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.overloaded = overloaded.Load })
	addr := listenTCP(t, g)
	w := dialRaw(t, addr)
	welcome := w.login(player7)
	overloaded.Store(true)
	g.loginQueue.PauseSince(time.Now().Add(-admission.MaxWait))
	c := dialRaw(t, addr)
	c.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(troupe.ID("player", 8))}).Append(nil))
	bye := c.expectGoodbye(frame.ReasonBusy)
	require.GreaterOrEqual(t, bye.RetryMillis, uint64(1000))
	_ = w.Close()
	dialRaw(t, addr).resume(welcome, 0)
	refusal := httptest.NewRecorder()
	require.False(t, g.queueLogin(refusal, httptest.NewRequest(http.MethodPost, "/login", nil)))
	require.Equal(t, http.StatusServiceUnavailable, refusal.Code)
	require.Equal(t, "close", refusal.Header().Get("Connection"))
	require.NotEmpty(t, refusal.Header().Get("Retry-After"))

	busy := &troupe.CallError{Err: troupe.ErrBusy, After: 2500 * time.Millisecond}
	answer := httptest.NewRecorder()
	(&loginHandler{cfg: LoginConfig{Logger: quietLog()}}).refuse(answer, httptest.NewRequest(http.MethodPost, "/", nil), busy)
	require.Equal(t, http.StatusServiceUnavailable, answer.Code)
	require.Equal(t, "3", answer.Header().Get("Retry-After"))
	require.Equal(t, error(errBusy), clientError(busy))
	require.ErrorContains(t, loginError(busy), "busy")
}

// TestDrainTheOnlyGate: nobody can go anywhere, so the time is left to those who save.
func TestDrainTheOnlyGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		near, err := w.dial(t.Context(), "a")
		require.NoError(t, err)
		newRaw(t, near).login(player7)
		begun := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		require.NoError(t, w.gates["a"].Drain(ctx))
		require.Less(t, time.Since(begun), 2*drainAlone)
		require.Equal(t, 1, w.gates["a"].Sessions())
		_ = near.Close()
		w.stop(t)
	})
}
