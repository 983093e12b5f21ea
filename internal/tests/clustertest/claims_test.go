// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterNewIDsAfterCrash: ids that nobody owned when a node died do not wait for
// the end of its lease, although it may be their place.
func TestClusterNewIDsAfterCrash(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for _, ref := range SomeRefs(40) { // all nodes know each other
			for i := range 3 {
				_, err := Where(c.Node(i), ref)
				require.NoError(t, err)
			}
		}
		c.Crash(3)
		time.Sleep(10 * time.Millisecond)
		var slowest time.Duration
		for i := range int64(200) {
			ctx, cancel := context.WithTimeout(bg, 2*TTL)
			begin := time.Now()
			var home string
			err := c.Node(int(i%3)).Call(ctx, troupe.ID("notes", 1000+i), "Where", &home)
			cancel()
			require.NoError(t, err, "after %v", time.Since(begin))
			slowest = max(slowest, time.Since(begin))
		}
		t.Log("slowest", slowest)
		require.Less(t, slowest, TTL/10)
	})
}

// guest is an actor that does nothing.
type guest struct{ troupe.Actor }

// Hello does nothing.
func (g *guest) Hello(context.Context) error { return nil }

// TestClusterIdleClaimsLeave: however many actors leave memory at once, none of their ids
// waits for the lease of the node when that dies later.
func TestClusterIdleClaimsLeave(t *testing.T) {
	const guests = 6000
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[guest]("guest", troupe.PlaceBy(troupe.PlaceLocal), troupe.IdleAfter(10*time.Second))}
	}
	InCluster(t, troupetest.Config{Nodes: 4, Voters: IdleVoters(), Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		var calls sync.WaitGroup
		for g := range 500 {
			calls.Go(func() {
				for i := g; i < guests; i += 500 {
					if err := c.Node(3).Call(bg, troupe.ID("guest", int64(i)), "Hello", nil); err != nil {
						t.Error(err)
					}
				}
			})
		}
		calls.Wait()
		require.Equal(t, guests, c.Node(3).Active("guest"))
		for c.Node(3).Active("guest") > 0 {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(5 * time.Second)
		c.Crash(3)
		for i := range int64(100) {
			begin := time.Now()
			for c.Node(0).Call(bg, troupe.ID("guest", i*guests/100), "Hello", nil) != nil {
				time.Sleep(20 * time.Millisecond)
			}
			require.Less(t, time.Since(begin), TTL/3)
		}
	})
}
