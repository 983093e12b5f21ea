// SPDX-License-Identifier: MIT

package clustertest

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterBalanceLoad: after a join, active actors of a kind with BalanceLoad
// move to the new node under load, at the rate and without an error, until loads
// are even, and then nothing moves. Those with PlaceLocal stay.
func TestClusterBalanceLoad(t *testing.T) {
	testlevel.Long(t, "virtual minutes of load")
	const actors, rate = 240, 20
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{
			troupe.Virtual[Notes]("notes", troupe.PlaceBy(troupe.PlaceLeastLoaded), troupe.BalanceLoad()),
			troupe.Virtual[Notes]("local", troupe.PlaceBy(troupe.PlaceLocal)),
		}
	}
	slow := func(_ int, cfg *troupe.Config) { cfg.Cluster.RebalanceRate = rate }
	InCluster(t, troupetest.Config{Kinds: kinds, Node: slow}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		keepActive := func() {
			for id := range int64(actors) {
				_, err := Where(c.Node(int(id%3)), troupe.ID("notes", id))
				require.NoError(t, err)
			}
		}
		keepActive()
		for id := range int64(9) {
			_, err := Where(c.Node(0), troupe.ID("local", id))
			require.NoError(t, err)
		}
		moved := func() (n int64) {
			for i := range c.Size() {
				n += c.Node(i).Count("notes", troupe.CountDeactivations)
			}
			return n
		}
		time.Sleep(10 * time.Second)
		before := moved()
		l := StartLoad(c, []int{0, 1, 2}, SomeRefs(20), true)
		c.Add()
		joined := time.Now()
		for time.Since(joined) < 20*time.Second {
			was := moved()
			time.Sleep(time.Second)
			keepActive() // those that moved, too
			require.LessOrEqual(t, moved()-was, int64(2*3*rate), "a second of three nodes, and the edges of two")
		}
		RequireNoErrors(t, l.End())
		l.CheckAll(w)
		w.CheckOrder(true)
		settled := moved()
		require.Greater(t, settled, before)
		for i := range 4 {
			require.InDelta(t, actors/4, c.Node(i).Active("notes"), actors/8, c.Name(i))
		}
		require.Equal(t, 9, c.Node(0).Active("local"))
		require.Zero(t, c.Node(3).Active("local"))
		time.Sleep(time.Minute)
		require.Equal(t, settled, moved(), "nothing moves any more")
	})
}

func TestBalanceLoadNeedsPlaceBy(t *testing.T) {
	n, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.ErrorIs(t, n.Register(troupe.Virtual[Notes]("notes", troupe.BalanceLoad())), troupe.ErrBadConfig)
}

// TestClusterPlacementPanics: a placement that panics costs nobody anything, its ids
// are placed by hash.
func TestClusterPlacementPanics(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[remote]("lost", troupe.PlaceBy(func(troupe.Ref, []troupe.Host, int) int { panic("no map") }))}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		homes := map[string]bool{}
		for id := range int64(20) {
			at, err := Where(c.Node(0), troupe.ID("lost", id))
			require.NoError(t, err)
			homes[at] = true
		}
		require.Len(t, homes, 3)
	})
}

func TestMovedActorOfAHashedKindStays(t *testing.T) {
	InCluster(t, troupetest.Config{Voters: 1}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := troupe.ID("notes", 1)
		where := func() int {
			name, err := Where(c.Node(0), ref)
			require.NoError(t, err)
			return slices.Index([]string{"n0", "n1", "n2", "n3"}, name)
		}
		byHash := where()
		other := 1 + byHash%2
		l := StartLoad(c, []int{0}, []troupe.Ref{ref}, false)
		require.NoError(t, c.Node(byHash).Inspect().Move(bg, ref, c.Name(other)))
		time.Sleep(30 * time.Second)
		require.Equal(t, other, where())
		added := c.Add()
		time.Sleep(5 * time.Second)
		require.Equal(t, other, where(), "after a node has joined")
		requireLossless(t, w, l)

		c.Stop(added)
		require.NoError(t, c.Node(other).Inspect().Passivate(bg, ref))
		time.Sleep(5 * time.Second)
		where()
		time.Sleep(5 * time.Second)
		require.Equal(t, byHash, where(), "after a passivation")
	})
}

// The node still has the claim of a passivated actor while its release is queued, and while it is in flight.
func TestMoveOfAPassivatedActor(t *testing.T) {
	for _, pause := range []time.Duration{0, 10 * time.Millisecond} {
		t.Run(pause.String(), func(t *testing.T) {
			InCluster(t, troupetest.Config{Voters: 1}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
				ref := troupe.ID("notes", 1)
				byHash, err := Where(c.Node(0), ref)
				require.NoError(t, err)
				home := slices.Index([]string{"n0", "n1", "n2"}, byHash)
				other := 1 + home%2
				require.NoError(t, c.Node(home).Inspect().Move(bg, ref, c.Name(other)))
				_, err = Where(c.Node(other), ref) // activates the actor
				require.NoError(t, err)

				c.Network().Set(c.Name(other), "n0", memory.Faults{Delay: 20 * time.Millisecond})
				require.NoError(t, c.Node(other).Inspect().Passivate(bg, ref))
				synctest.Wait() // Passivate only requests the passivation
				time.Sleep(pause)
				require.ErrorIs(t, c.Node(other).Inspect().Move(bg, ref, byHash), troupe.ErrNoActor)
			})
		})
	}
}
