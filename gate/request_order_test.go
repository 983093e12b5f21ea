// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// orderStory is a client at the gate n2 whose requests go to an actor on n1. The nodes n2 and
// n3 have only the gate role.
type orderStory struct {
	*clusterWorld
	sender *client.Client
	to     *client.Route // nil: the player's own actor
	ran    *inbox        // what the actor has echoed
	gate   atomic.Value  // the login endpoint's choice
}

func startOrderStory(t *testing.T, routed bool) *orderStory {
	s := &orderStory{clusterWorld: startClusterOf(t, troupetest.Config{Nodes: 4, Voters: 1, Roles: func(i int) []string {
		return []string{[]string{"game", "game", "gate", "gate"}[i]}
	}})}
	for _, g := range s.gates {
		g.cfg.Timeouts.Call = 2 * time.Second
		g.cfg.Routes = map[string]Route{"other": {Kind: "player", Authorize: func(context.Context, Identity, troupe.Ref) error { return nil }}}
	}
	player, own := s.playerOn("n1"), new(inbox)
	s.ran = own
	if routed {
		_, s.ran = s.client(player, "n0")
		s.to = &client.Route{Name: "other", ID: player.ID}
		player = s.playerFrom(player.ID+1, "n0")
	}
	s.gate.Store("n2")
	var err error
	s.sender, err = client.Dial(t.Context(), client.Config{
		Dial:   s.dial,
		OnPush: func(p client.Push) { own.add(string(p.Data)) },
		Login: func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: s.gate.Load().(string), Token: loginToken(player)}, nil
		},
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.sender.Close() })
	require.NoError(t, s.call(0))
	return s
}

func (s *orderStory) call(number int) (err error) {
	if s.to != nil {
		_, err = s.sender.CallRoute(s.t.Context(), *s.to, 1, encodedText(fmt.Sprint(number)))
	} else {
		_, err = s.sender.Call(s.t.Context(), 1, encodedText(fmt.Sprint(number)))
	}
	return err
}

func (s *orderStory) send(number int) {
	if s.to != nil {
		require.NoError(s.t, s.sender.SendRoute(*s.to, 1, encodedText(fmt.Sprint(number))))
	} else {
		require.NoError(s.t, s.sender.Send(1, encodedText(fmt.Sprint(number))))
	}
	synctest.Wait()
}

// move sends the client to the gate n3.
func (s *orderStory) move() {
	s.gate.Store("n3")
	require.True(s.t, s.gates["n2"].snapshot()[0].disconnect(frame.Goodbye{Reason: frame.ReasonMove, Addr: "n3"}))
	synctest.Wait()
}

func (s *orderStory) requireRan(numbers ...int) {
	time.Sleep(10 * time.Second) // virtual
	var want []string
	for _, n := range numbers {
		want = append(want, fmt.Sprint("echoed ", n))
	}
	require.Equal(s.t, want, s.ran.all())
}

// TestOrderAcrossGates: a request that is still between the old gate and the actor when its
// session moves does not run after those through the new gate (GS4).
func TestOrderAcrossGates(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, story := range map[string]func(s *orderStory) (ran []int){
		"slow route": func(s *orderStory) []int {
			s.c.Network().Set("n2", "n1", memory.Faults{Delay: 400 * time.Millisecond})
			s.send(1)
			s.send(2)
			return []int{0, 1, 2, 3, 4}
		},
		"timed-out call": func(s *orderStory) []int {
			s.c.Network().Set("n2", "n1", memory.Faults{Delay: 3 * time.Second})
			require.Error(s.t, s.call(1))
			s.c.Network().Set("n2", "n1", memory.Faults{})
			return []int{0, 1, 3, 4}
		},
		"route blocked beyond the first attempt to move": func(s *orderStory) []int {
			s.c.Network().Cut("n2", "n1")
			time.AfterFunc(3*time.Second, s.c.Network().HealAll)
			s.send(1)
			return []int{0, 1, 3, 4}
		},
		"change to a relay": func(s *orderStory) []int {
			s.c.Network().CutBoth("n2", "n1")
			s.c.Network().Reset("n2", "n1")
			synctest.Wait()
			s.send(1)
			return []int{0, 1, 3, 4}
		},
	} {
		for _, routed := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/routed=%v", name, routed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := startOrderStory(t, routed)
					ran := story(s)
					s.move()
					s.send(3)
					require.NoError(t, s.call(4))
					s.requireRan(ran...)
					require.Equal(t, 1, s.gates["n3"].Sessions())
					require.Zero(t, s.sender.Stats().Reloads)
				})
			})
		}
	}
}

// TestOrderAfterASlowHook: the gate goes on with the next requests when Authorize ignores its
// deadline. The request that waited in the hook must not run after them.
func TestOrderAfterASlowHook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startOrderStory(t, false)
		var hooks atomic.Int32
		s.gates["n2"].cfg.Authorize = func(context.Context, Identity, troupe.Ref, troupe.MethodInfo) error {
			if hooks.Add(1) == 1 {
				time.Sleep(5 * time.Second) // virtual
			}
			return nil
		}
		s.send(1)
		require.NoError(t, s.call(2))
		s.requireRan(0, 2)
	})
}

func TestUnconfirmedRequestsExpire(t *testing.T) {
	var u unconfirmed
	begin := time.Now()
	for i := range int64(10_000) {
		u.addRouted(troupe.ID("guild", i), sentRequest{uint64(i + 1), begin.Add(time.Duration(i) * time.Second)})
	}
	require.Less(t, len(u.routed), 3*int(unconfirmedFor/time.Second))
	require.Contains(t, u.routed, troupe.ID("guild", 10_000-int64(unconfirmedFor/time.Second)))
}
