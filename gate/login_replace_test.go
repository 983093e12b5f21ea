// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// One connection, or one session, takes the place of another.

// stuckClose is a connection whose Close waits, as a WebSocket's does for a read.
type stuckClose struct {
	transport
	release chan struct{}
}

func (c *stuckClose) Close() error {
	<-c.release
	return c.transport.Close()
}

func TestCloseOfTheOldConnectionHoldsNobodyUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		near, far := net.Pipe()
		stuck := &stuckClose{&streamConn{Conn: far}, make(chan struct{})}
		g.wg.Go(func() { g.start(stuck, time.Now()) })
		welcome := newRaw(t, near).login(player7)

		near, _ = w.dial(t.Context(), "a")
		c := newRaw(t, near)
		c.resume(welcome, 0)
		_, err := g.Deliver(Push{Event: 1}, welcome.Session)
		require.NoError(t, err)
		c.expect(frame.KindPush)
		close(stuck.release)
		w.stop(t)
	})
}

// TestActorRefusesTheSecondLogin: the gate asks before it ends the first session.
func TestActorRefusesTheSecondLogin(t *testing.T) {
	_, g, addr := startNode(t, "n1", nil)
	player := troupe.ID("player", strict)
	first := dialClient(t, addr, player, nil)
	for range 2 {
		_, err := client.Dial(t.Context(), client.Config{Login: func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: addr, Token: loginToken(player)}, nil
		}})
		var bye *client.GoodbyeError
		require.ErrorAs(t, err, &bye)
		require.Equal(t, "duplicate", bye.Reason)
	}
	_, err := first.Call(t.Context(), 1, encodedText("x"))
	require.NoError(t, err)
	require.Equal(t, client.Stats{Connects: 1}, first.Stats())
	require.Equal(t, 1, g.Sessions())
}

// openedBackend does something before the answer to Opened.
type openedBackend struct {
	*fakeBackend
	opened func(SessionRef)
}

func (b openedBackend) SessionChanged(ctx context.Context, e SessionEvent) error {
	if e.Change == Opened {
		b.opened(e.Session)
	}
	return b.fakeBackend.SessionChanged(ctx, e)
}

// TestLoginReplacedOnItsWay: the client must not come back and end the winner.
func TestLoginReplacedOnItsWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		near, _ := w.dial(t.Context(), "a")
		winner := newRaw(t, near)
		winner.login(player7)
		g.cfg.Backend = openedBackend{w.b, func(s SessionRef) { require.NoError(t, g.Replace(s.ID)) }}
		near, _ = w.dial(t.Context(), "a")
		late := newRaw(t, near)
		late.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}).Append(nil))
		late.expectGoodbye(frame.ReasonReplaced)
		winner.request(1, methodEcho, "playing")
		winner.expectReply(1)
		w.stop(t)
	})
}

// TestOlderSessionArrivesAfterANewLogin: the end that is ordered for the older one must not
// find the newer one ended by it.
func TestOlderSessionArrivesAfterANewLogin(t *testing.T) {
	for _, told := range []string{"a", "b", "b, later"} {
		t.Run("told to "+told, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newPipeWorld(t, "a", "b")
				near, _ := w.dial(t.Context(), "a")
				older := newRaw(t, near)
				welcome := older.login(player7)
				older.request(1, methodBlock, "slow")
				synctest.Wait()
				near, _ = w.dial(t.Context(), "b")
				older = newRaw(t, near)
				hello := resumeHello(welcome, 0)
				older.send(hello.Append(nil))
				synctest.Wait() // a waits for the request, b for the session
				near, _ = w.dial(t.Context(), "b")
				newer := newRaw(t, near)
				newer.login(player7)
				if g := w.gates[told]; g != nil {
					require.NoError(t, g.Replace(welcome.Session))
				}
				close(w.b.release)
				older.expect(frame.KindWelcome)
				if w.gates[told] == nil {
					require.NoError(t, w.gates["b"].Replace(welcome.Session))
				}
				older.expectGoodbye(frame.ReasonReplaced)
				newer.request(1, methodEcho, "playing")
				newer.expectReply(1)
				w.stop(t)
			})
		})
	}
}

// TestLoginsAtOnce: the answer to the earlier one comes last.
func TestLoginsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		var first SessionRef
		answer := make(chan struct{})
		g.cfg.Backend = openedBackend{w.b, func(s SessionRef) {
			if first.IsZero() {
				first = s
				<-answer
			}
		}}
		near, _ := w.dial(t.Context(), "a")
		older := newRaw(t, near)
		older.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}).Append(nil))
		synctest.Wait()
		near, _ = w.dial(t.Context(), "a")
		newer := newRaw(t, near)
		newer.login(player7)
		close(answer)
		older.expect(frame.KindWelcome)
		require.NoError(t, g.Replace(first.ID)) // as the player's actor does
		older.expectGoodbye(frame.ReasonReplaced)
		newer.request(1, methodEcho, "playing")
		newer.expectReply(1)
		w.stop(t)
	})
}
