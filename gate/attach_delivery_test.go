// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// atomically makes the client's hero run script in a handler of HandleAtomic.
func (s *studio) atomically(c shippedClient, script func(*hero) error) {
	s.script.Store(&script)
	c.Write(frameOf(new(scriptMessage)))
}

// run makes hero1 run script in an ordinary handler.
func (s *studio) run(script func(*hero) error) {
	s.script.Store(&script)
	require.NoError(s.t, s.Node(0).Call(s.t.Context(), hero1, "Run", nil))
}

func TestAttachedRequestGetsOneResponse(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inStudio(t, ownGateway, gate.Config{}, func(_ *testing.T, s *studio) {
		c := s.login(hero1)
		c.send("stuck")
		c.expect("failed fedcba98/7: 0 server overloaded: timed out; outcome unknown")
		c.echo("next")
		s.atomically(c, func(*hero) error {
			time.Sleep(35 * time.Second)
			return errTooDear
		})
		c.expect("failed 80/0: 0 server overloaded: timed out; outcome unknown")
		c.echo("next")
	})
}

func TestAttachedRefusalFollowsEarlierReply(t *testing.T) {
	var requests atomic.Int32
	refuseEverySecond := func(context.Context, gate.Identity, troupe.Ref, troupe.MethodInfo) error {
		if requests.Add(1)%2 == 0 {
			return errTooDear
		}
		return nil
	}
	inStudio(t, ownGateway, gate.Config{Authorize: refuseEverySecond}, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		for range 20 {
			c.send("allowed", "refused")
			c.expect("allowed")
			require.Contains(t, c.next(), "failed")
		}
	})
}

func TestAttachedHeldPushKeepsItsRecipients(t *testing.T) {
	inEachStudio(t, func(_ *testing.T, s *studio) {
		c := s.login(hero1)
		s.atomically(c, func(h *hero) error {
			var group gate.Group
			session := h.link.Session()
			testIDs.Push(h, &group, wrapperspb.String("before the join"))
			group.Add(session)
			group.Add(gate.SessionRef{Gate: session.Gate, ID: 1})
			testIDs.Push(h, &group, wrapperspb.String("member"))
			group.Remove(session)
			testIDs.Push(h, &session, wrapperspb.String("session"))
			session = gate.SessionRef{}
			return nil
		})
		c.expect("member", "session", "done")
	})
}

func TestAttachedKickFollowsPushes(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		for _, result := range []error{nil, errTooDear} {
			c := s.login(hero1)
			s.atomically(c, func(h *hero) error {
				h.say("before")
				h.link.Session().Kick(h, "cheater")
				h.say("after")
				return result
			})
			if result == nil {
				c.expect("before", "after", "done")
			} else {
				c.expect("failed 80/0: 7 too dear")
			}
			c.expect("bye kicked: cheater", "EOF")
		}
		c, _ := s.attach(s.g, gate.Identity{Player: hero1, Device: fmt.Sprint("kick at ", gate.Opened)})
		c.expect("before", "bye kicked: cheater", "EOF")

		c, _ = s.attach(s.g, gate.Identity{Player: hero1, Device: fmt.Sprint("kick at ", gate.Alive)})
		require.NoError(t, s.Node(s.host()).Inspect().Passivate(t.Context(), hero1))
		c.expect("welcome", "before", "bye kicked: cheater", "EOF")
	})
}

func TestAttachedHeldPushIsTooLarge(t *testing.T) {
	large := wrapperspb.String(strings.Repeat("x", 2*troupe.DefaultMaxMessageBytes))
	inStudio(t, ownGateway, gate.Config{}, func(_ *testing.T, s *studio) {
		other := s.login(troupe.ID("hero", 2))
		otherSession := s.g.List()[0].Session
		c := s.login(hero1)
		s.atomically(c, func(h *hero) error {
			h.say("before")
			testIDs.Push(h, &h.link, large)
			h.say("behind the gap")
			return testIDs.Push(h, otherSession, wrapperspb.String("unaffected"))
		})
		c.expect("before", "bye reload: a message to the client was lost", "EOF")
		other.expect("unaffected")

		c = s.login(hero1)
		s.atomically(c, func(h *hero) error { return testIDs.Push(h, otherSession, large) })
		c.expect("done")
		other.expect("bye reload: a message to the client was lost", "EOF")
	})
}

// A lastChange is an attachment that changes its state during the deactivation.
type lastChange struct {
	Gold int64 `live:"owner"`
}

func (*lastChange) TurnEnd() {}

func (c *lastChange) Deactivate(context.Context) error {
	c.Gold++
	return nil
}

func TestAttachedPushOfAShortActivation(t *testing.T) {
	inEachStudio(t, func(_ *testing.T, s *studio) {
		c := s.login(hero1)
		for i := range 4 {
			s.run(func(h *hero) error {
				h.Passivate()
				return nil
			})
			time.Sleep(100 * time.Millisecond)
			text := fmt.Sprint(i)
			s.run(func(h *hero) error {
				h.Passivate()
				if i%2 == 0 {
					h.say(text)
					return nil
				}
				state := new(lastChange)
				h.Attach(state)
				return new(live.Tracker).Track(h, state, func([]live.Update) { h.say(text) })
			})
			c.expect(text)
			time.Sleep(time.Second)
		}
		c.echo("still open")
	})
}

type unwritableConn struct{ net.Conn }

func (unwritableConn) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestAttachedRequestsAfterAFailedWrite(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		near, far := memory.Pipe()
		defer near.Close()
		require.NoError(t, s.g.Attach(t.Context(), unwritableConn{far}, gate.Identity{Player: hero1}, s.framing))
		shippedClient{near, t}.send("a", "b")
		time.Sleep(6 * time.Second)
		require.Equal(t, []string{"a", "b", "ended"}, s.take())
	})
}

func TestAttachedLoginWaitsInTheQueue(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		var overloaded atomic.Bool
		g, err := gate.WithOverload(s.g, overloaded.Load)
		require.NoError(t, err)
		defer func() { require.NoError(t, g.Stop(t.Context())) }()
		overloaded.Store(true)
		time.AfterFunc(2*time.Second, func() { overloaded.Store(false) })
		begun := time.Now()
		_, err = s.attach(g, gate.Identity{Player: hero1})
		require.NoError(t, err)
		require.GreaterOrEqual(t, time.Since(begun), 2*time.Second)

		overloaded.Store(true)
		c, err := s.attach(g, gate.Identity{Player: troupe.ID("hero", 2)})
		var bye *gate.Goodbye
		require.ErrorAs(t, err, &bye)
		require.Positive(t, bye.RetryAfter)
		c.expect("bye busy: the server is full, please wait", "EOF")
		require.Equal(t, 1, g.Sessions())
	})
}

func TestAttachedKickAwaitsMessagesInTransit(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		var session gate.SessionRef
		s.run(func(h *hero) error {
			session = h.link.Session()
			h.After(50*time.Millisecond, func(context.Context) { h.say("before") }) // like the next update of a room
			return nil
		})
		require.NoError(t, session.Kick(s.Node(s.Size()-1), "banned")) // as package account does
		c.send("after")
		c.expect("before", "bye kicked: banned", "EOF")
		require.NotContains(t, s.take(), "after")
	})
}
