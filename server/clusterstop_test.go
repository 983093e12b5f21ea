// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// deactivationCounter counts its deactivations in a service of its node.
type deactivationCounter struct{ troupe.Actor }

func (*deactivationCounter) Touch(context.Context) error { return nil }

func (d *deactivationCounter) OnDeactivate(context.Context) error {
	count, _ := troupe.Service[*atomic.Int32](d)
	count.Add(1)
	return nil
}

// startWithSlowServer starts three servers. The last one has an actor, and its parts take longer to
// stop than its lease lasts without a quorum.
func startWithSlowServer(t *testing.T) (c *troupetest.Cluster, deactivated *atomic.Int32) {
	const ttl = 3 * time.Second
	deactivated = new(atomic.Int32)
	c = troupetest.Start(t, troupetest.Config{
		Disk: true, TTL: ttl,
		Server: func(node int) server.Config {
			if node != 2 {
				return server.Config{}
			}
			return server.Config{Kinds: []troupe.Kind{troupe.Virtual[deactivationCounter]("counter")}}
		},
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, deactivated) },
	})
	c.Server(2).OnStop(func(context.Context) error {
		time.Sleep(ttl + time.Second)
		return nil
	})
	require.NoError(t, c.Node(2).Call(t.Context(), troupe.ID("counter", 1), "Touch", nil))
	return c, deactivated
}

func TestVotersWaitForSlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, deactivated := startWithSlowServer(t)
		c.RestartAll()
		require.EqualValues(t, 1, deactivated.Load())
	})
}

func TestStopReportsLeaseLostWhilePartsDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, deactivated := startWithSlowServer(t)
		c.Crash(0)
		c.Crash(1)
		err := c.Server(2).Stop(t.Context())
		require.Zero(t, deactivated.Load())
		require.ErrorIs(t, err, troupe.ErrLeaseLost)
		require.ErrorContains(t, err, "1 actors were not saved")
	})
}

func TestStopReportsEarlierLossOfLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, deactivated := startWithSlowServer(t)
		c.Crash(0)
		c.Crash(1)
		time.Sleep(time.Minute)
		require.ErrorIs(t, c.Server(2).Stop(t.Context()), troupe.ErrLeaseLost)
		require.Zero(t, deactivated.Load())
	})
}

func TestStopDoesNotReportLossBeforeNewLease(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c, deactivated := startWithSlowServer(t)
		c.Isolate(2)
		time.Sleep(time.Minute)
		c.Heal()
		// The other nodes can see the new lease before its holder has the reply.
		require.Eventually(t, func() bool { return c.Node(2).Health().Ready }, time.Minute, 10*time.Millisecond)
		require.NoError(t, c.Server(2).Stop(t.Context()))
		require.Zero(t, deactivated.Load())
	})
}

// TestLingerLeavesTimeForOtherServers: a program stops its servers one by one, with one context.
func TestLingerLeavesTimeForOtherServers(t *testing.T) {
	for name, test := range map[string]struct{ linger, limit time.Duration }{
		"default":  {0, 3 * time.Second},
		"disabled": {-1, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := troupetest.Start(t, troupetest.Config{
					Server: func(int) server.Config { return server.Config{} },
					Node:   func(_ int, cfg *troupe.Config) { cfg.Cluster.Linger = test.linger },
				})
				c.Stop(2)
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				begun := time.Now()
				require.NoError(t, c.Server(1).Stop(ctx))
				require.Less(t, time.Since(begun), test.limit)
			})
		})
	}
}
