// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

func TestALaneHidesLossAndBlockedUDPChangesNothing(t *testing.T) {
	cfg := gatetest.LinkConfig{RoundTrip: roundTrip, Loss: 0.05, Lane: true, BlockUDP: true}
	overLink(t, cfg, client.Config{}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		require.InDelta(t, 50, delayed(t, session), 25)
		require.Equal(t, lane.None, session.Link().Lane)
		cfg.BlockUDP = false
		l.Set(cfg)
		for begun := time.Now(); session.Link().Lane != lane.On; call(t, session, 1) {
			require.Less(t, time.Since(begun), 2*time.Minute)
		}
		require.Less(t, delayed(t, session), 15)
		require.InDelta(t, 0.1, session.Link().Loss, 0.0999)
		require.Equal(t, client.Stats{Connects: 1}, session.Stats())
	})
}

// TestLanesEndWithTheirConnections: through cuts, drains and crashes, requests run once and pushes
// arrive once and in order.
func TestLanesEndWithTheirConnections(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	seeds := uint64(10)
	if !testlevel.IsLong() {
		seeds = 1
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			c := gatetest.Start(t, troupetest.Config{Kinds: kinds, Seed: seed, Disk: true})
			l := c.Link(gatetest.LinkConfig{RoundTrip: roundTrip, Loss: 0.1, Bursts: 0.05, Lane: true, Seed: seed})
			var pushed atomic.Int64
			session := l.Dial(ann, client.Config{CallTimeout: time.Minute, OnPush: func(p client.Push) {
				var sum bots.Sum
				if err := sum.ParseWire(p.Data); err != nil || sum.Total != pushed.Add(1) && sum.Total != 1 {
					t.Errorf("push %d has the total %d: %v", pushed.Load(), sum.Total, err)
				}
				pushed.Store(sum.Total) // the total is not stored, so it restarts with the actor
			}})
			player := bots.NewPlayerClient(session)
			gateOf := func() (node int) {
				for c.Gate(node) == nil || c.Gate(node).Sessions() == 0 {
					node++
				}
				return node
			}
			drain := func() { node := gateOf(); c.Stop(node); c.Restart(node) }
			crash := func() { c.Crash(gateOf()); time.Sleep(time.Minute) }
			for _, fault := range []func(){session.Break, l.Cut, session.NetworkChanged, drain, crash} {
				fault()
				before, err := player.Add(t.Context(), 1)
				require.NoError(t, err)
				var states []lane.State
				for range 200 {
					require.NoError(t, player.SendAdd(1))
					time.Sleep(60 * time.Millisecond)
					states = append(states, session.Link().Lane)
				}
				total, err := player.Add(t.Context(), 1)
				require.NoError(t, err)
				require.Equal(t, before+201, total)
				// The last state is random: this link's loss is close to that at which a lane rests.
				require.Contains(t, states, lane.On, "the new connection has a lane that copies")
			}
			require.Equal(t, 1, session.Stats().Reloads)
		})
	}
}

func TestAConnectionBehindItsLaneIsReplaced(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: roundTrip, Loss: 0.05, Lane: true}, client.Config{}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		delayed(t, session)
		l.Set(gatetest.LinkConfig{RoundTrip: roundTrip, Lane: true})
		l.CutConnections()
		begun := time.Now()
		for time.Since(begun) < 2500*time.Millisecond {
			require.Less(t, call(t, session, 100), 2*roundTrip, "the lane carries the calls")
		}
		for session.Stats().Resumes == 0 {
			require.Less(t, time.Since(begun), 5*time.Second)
			call(t, session, 100)
		}
	})
}

// TestRetransmissionsOnASlowLinkAreNoStall: each takes longer than 3 s.
func TestRetransmissionsOnASlowLinkAreNoStall(t *testing.T) {
	overLink(t, gatetest.LinkConfig{RoundTrip: 3 * time.Second, Lane: true}, client.Config{CallTimeout: time.Minute}, func(t *testing.T, _ *gatetest.Cluster, l *gatetest.Link, session *client.Client) {
		time.Sleep(5 * time.Second) // the first pong arrives
		l.Set(gatetest.LinkConfig{RoundTrip: 3 * time.Second, Loss: 0.02, Lane: true})
		for range 1000 {
			require.NoError(t, bots.NewPlayerClient(session).SendAdd(1))
			time.Sleep(100 * time.Millisecond)
		}
		require.Equal(t, lane.On, session.Link().Lane)
		require.Equal(t, client.Stats{Connects: 1}, session.Stats())
	})
}
