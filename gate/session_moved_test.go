// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// farPeers takes its time for what another gate says.
type farPeers struct{ Peers }

func (p farPeers) Release(ctx context.Context, gate string, r ReleaseRequest) (SessionState, error) {
	defer time.Sleep(100 * time.Millisecond) // virtual
	return p.Peers.Release(ctx, gate, r)
}

func (p farPeers) end(gate string, id uint64, bye frame.Goodbye) {
	_ = p.Peers.(*fakePeers).gates[gate].end(id, bye)
}

// hello greets a gate of w with h.
func (w *pipeWorld) hello(t *testing.T, gate string, h frame.Hello) *rawConn {
	near, err := w.dial(t.Context(), gate)
	require.NoError(t, err)
	c := newRaw(t, near)
	c.send(h.Append(nil))
	return c
}

// TestBackWhileMoving: a phone loses its connection while its session is on the way from gate a
// to gate b, and comes back to either of them. The session is there as soon as it has arrived.
func TestBackWhileMoving(t *testing.T) {
	for _, back := range []string{"a", "b"} {
		for when, after := range map[string]time.Duration{"it leaves": time.Millisecond, "it is under way": 50 * time.Millisecond} {
			t.Run("to "+back+" while "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := newPipeWorld(t, "a", "b")
					w.gates["b"].cfg.Peers = farPeers{w.gates["b"].cfg.Peers}
					near, err := w.dial(t.Context(), "a")
					require.NoError(t, err)
					c := newRaw(t, near)
					welcome := c.login(player7)
					c.request(1, methodBlock, "slow") // the session waits for it
					synctest.Wait()
					if when == "it is under way" {
						close(w.b.release)
					}
					moving := w.hello(t, "b", resumeHello(welcome, 0))
					time.Sleep(after) // virtual
					require.NoError(t, moving.Close())

					again := w.hello(t, back, resumeHello(welcome, 0))
					time.Sleep(time.Millisecond) // virtual
					if when == "it leaves" {
						close(w.b.release)
					}
					_, err = frame.ParseWelcome(again.expect(frame.KindWelcome))
					require.NoError(t, err)
					require.Equal(t, "slow", string(again.expectReply(1).Data))
					w.stop(t)
				})
			})
		}
	}
}

// TestAskedForInVain: a connection of long ago asks its gate for a session that lives at another
// one. What comes for the session meanwhile finds it.
func TestAskedForInVain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a", "b")
		near, err := w.dial(t.Context(), "a")
		require.NoError(t, err)
		old := newRaw(t, near).login(player7)
		c := w.hello(t, "b", resumeHello(old, 0))
		c.expect(frame.KindWelcome)
		c.send((&frame.Ping{}).Append(nil)) // the old token is used up
		c.expect(frame.KindPong)

		w.gates["a"].cfg.Peers = farPeers{w.gates["a"].cfg.Peers}
		late := w.hello(t, "a", resumeHello(old, 0))
		time.Sleep(time.Millisecond) // virtual
		taken, err := w.gates["a"].Deliver(Push{Event: 1, Data: []byte("here")}, old.Session)
		require.NoError(t, err)
		require.Equal(t, 1, taken)
		require.NoError(t, w.gates["a"].Kick(old.Session, "enough"))
		late.expectGoodbye(frame.ReasonReload)
		p, err := frame.ParsePush(c.expect(frame.KindPush))
		require.NoError(t, err)
		require.Equal(t, "here", string(p.Data))
		require.Equal(t, "enough", c.expectGoodbye(frame.ReasonKicked).Text)
		w.stop(t)
	})
}
