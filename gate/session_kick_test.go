// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// A kick reaches a session wherever it is, as pushes do.

func TestKickFollowsASession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		c, in := w.client(w.playerOn("n2"), "n0")
		former := w.gates["n0"].List()[0].Session
		require.NoError(t, w.gates["n0"].Drain(t.Context()))
		time.Sleep(time.Second) // virtual
		require.Equal(t, 1, c.Stats().Resumes)
		require.NoError(t, former.Push(w.c.Node(1), 1, []byte("first")))
		require.NoError(t, former.Kick(w.c.Node(1), "banned"))
		time.Sleep(time.Second) // virtual
		require.Equal(t, []string{"first"}, in.all())
		require.ErrorContains(t, c.Err(), "banned")
	})
}

func TestKickOnTheWay(t *testing.T) {
	for _, at := range []string{"a", "b"} {
		t.Run("told to "+at, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newPipeWorld(t, "a", "b")
				near, _ := w.dial(t.Context(), "a")
				c := newRaw(t, near)
				welcome := c.login(player7)
				c.request(1, methodBlock, "slow")
				synctest.Wait()
				near, _ = w.dial(t.Context(), "b")
				c = newRaw(t, near)
				hello := resumeHello(welcome, 0)
				c.send(hello.Append(nil))
				synctest.Wait() // a waits for the request, b for the session
				_, err := w.gates[at].Deliver(Push{Event: 1, Data: []byte("first")}, welcome.Session)
				require.NoError(t, err)
				require.NoError(t, w.gates[at].Kick(welcome.Session, "banned"))
				close(w.b.release)
				c.expect(frame.KindWelcome)
				got := map[frame.Kind]bool{}
				for range 2 {
					kind, _, err := c.next()
					require.NoError(t, err)
					got[kind] = true
				}
				require.Equal(t, map[frame.Kind]bool{frame.KindPush: true, frame.KindReply: true}, got)
				require.Equal(t, "banned", c.expectGoodbye(frame.ReasonKicked).Text)
				require.Equal(t, SessionRef{Gate: "b", ID: welcome.Session}, w.b.last(t, Closed).Session)
				w.stop(t)
			})
		})
	}
}
