// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/gate/gatetest/internal/counting"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func kinds(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[counting.Player]("player")} }

var ann = troupe.ID("player", 7)

// TestCallsAndPushes is in real time. Its lease is long, so that a stall does not end it.
func TestCallsAndPushes(t *testing.T) {
	c := gatetest.Start(t, troupetest.Config{Nodes: 1, TTL: time.Minute, Kinds: kinds})
	sums := make(chan bots.Sum, 2)
	player := bots.NewPlayerClient(c.Dial(ann, client.Config{OnPush: func(p client.Push) {
		var sum bots.Sum
		if p.Event == counting.EventSum && sum.ParseWire(p.Data) == nil {
			sums <- sum
		}
	}}))
	require.NoError(t, player.SendAdd(3))
	total, err := player.Add(t.Context(), 4)
	require.NoError(t, err)
	require.EqualValues(t, 7, total)
	require.Equal(t, bots.Sum{Total: 3, Node: "n0"}, <-sums)
	require.Equal(t, bots.Sum{Total: 7, Node: "n0"}, <-sums)

	var refused *client.StatusError
	require.ErrorAs(t, player.Forget(t.Context()), &refused)
	master := bots.NewPlayerClient(c.Dial(ann, client.Config{Login: c.Login(gate.Claims{Player: ann, Level: 3})}))
	require.NoError(t, master.Forget(t.Context()))
}

// TestRoutes calls another player's actor, with and without waiting.
func TestRoutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: kinds}, func(_ int, g *gate.Config) {
			g.Routes = map[string]gate.Route{"friend": {Kind: "player", Authorize: func(context.Context, gate.Identity, troupe.Ref) error { return nil }}}
		})
		session := c.Dial(ann, client.Config{})
		friend := bots.NewPlayerClientAt(session, client.Route{Name: "friend", ID: 8})
		require.NoError(t, friend.SendAdd(2))
		total, err := friend.Add(t.Context(), 3)
		require.NoError(t, err)
		require.EqualValues(t, 5, total)
		total, err = bots.NewPlayerClient(session).Add(t.Context(), 1)
		require.NoError(t, err)
		require.EqualValues(t, 1, total)
	})
}

// TestNodesEnd: the client goes on at another gate when its node is stopped, and when
// its node dies, within seconds of virtual time.
func TestNodesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 4, Kinds: kinds})
		time.Sleep(3 * time.Second) // virtual: the gates hear of each other
		session := c.Dial(ann, client.Config{Login: c.Login(gate.Claims{Player: ann, Gate: "n3"})})
		player := bots.NewPlayerClient(session)
		_, err := player.Add(t.Context(), 1)
		require.NoError(t, err)
		c.Stop(3)
		require.Nil(t, c.Gate(3))
		_, err = player.Add(t.Context(), 1)
		require.NoError(t, err)
		require.Equal(t, client.Stats{Connects: 2, Resumes: 1}, session.Stats())
	})
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Kinds: kinds})
		session := c.Dial(ann, client.Config{})
		player := bots.NewPlayerClient(session)
		for i := range 3 { // the gate with the client is one of them
			if c.Gate(i).Sessions() > 0 {
				c.Crash(i)
				break
			}
		}
		begun := time.Now()
		for {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := player.Add(ctx, 1)
			cancel()
			if err == nil {
				break
			}
			require.NotErrorIs(t, err, client.ErrClosed)
			require.Less(t, time.Since(begun), 20*time.Second)
			time.Sleep(10 * time.Millisecond) // virtual
		}
		require.Equal(t, 1, session.Stats().Reloads)
	})
}

// TestNoGate: a client hears that there is none.
func TestNoGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 1, Kinds: kinds})
		_, err := c.Login(gate.Claims{Player: ann, Gate: "n5"})(t.Context())
		require.ErrorContains(t, err, "no gate accepts clients")
		require.False(t, errors.Is(err, client.ErrRefused))
	})
}
