// SPDX-License-Identifier: MIT

package clustertest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// shardsAndActors returns shards and virtual actors of the default kinds.
func shardsAndActors() []troupe.Ref {
	refs := SomeRefs(8)
	for shard := range int64(8) {
		refs = append(refs, troupe.ID("shard", shard))
	}
	return refs
}

// requireLossless ends the load, and requires that all of it has run in order.
func requireLossless(t *testing.T, w *World, l *load) {
	t.Helper()
	RequireNoErrors(t, l.End())
	time.Sleep(5 * time.Second)
	require.Empty(t, w.letters())
	w.CheckOrder(true)
	l.CheckAll(w)
}

// TestMessagesToStartingNode: other nodes learn of a new member, and move actors to it, before
// that node has its lease.
func TestMessagesToStartingNode(t *testing.T) {
	for _, calls := range []bool{false, true} {
		t.Run(fmt.Sprint("calls=", calls), func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 2, Voters: 1}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				c.Network().Set("n0", "n2", memory.Faults{Delay: 300 * time.Millisecond})
				l := StartLoad(c, []int{1}, shardsAndActors(), calls)
				watch := c.Node(1).WatchMembers(func(troupe.MemberEvent) {
					for id := range int64(20) { // new actors, some of which are placed on the new node
						if err := c.Node(1).Send(troupe.ID("notes", 100+id), "Where"); err != nil {
							t.Error(err)
						}
					}
				})
				added := c.Add()
				time.Sleep(time.Second)
				watch()
				requireLossless(t, w, l)
				require.Positive(t, c.Node(added).Active("shard"))
				require.Positive(t, c.Node(added).Active("notes"))
			})
		})
	}
}

// TestMessagesThroughStoppingNode: a node that stops gracefully stays until its peers know the
// new owners and have what it forwarded, also if a route is slow.
func TestMessagesThroughStoppingNode(t *testing.T) {
	for name, route := range map[string][2]string{
		"the sender's log is late": {"n0", "n1"},
		"its messages are late":    {"n1", "n3"},
		"forwarding is slow":       {"n3", "n2"},
	} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 4, Voters: 1}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				time.Sleep(time.Second) // the shards are placed
				l := StartLoad(c, []int{1}, shardsAndActors(), false)
				time.Sleep(200 * time.Millisecond)
				c.Network().Set("n0", "n1", memory.Faults{Delay: 20 * time.Millisecond}) // some messages are forwarded
				c.Network().Set(route[0], route[1], memory.Faults{Delay: 400 * time.Millisecond})
				time.Sleep(500 * time.Millisecond)
				c.Stop(3)
				time.Sleep(500 * time.Millisecond)
				requireLossless(t, w, l)
			})
		})
	}
}

// TestStopAfterLatencyHasRisen: a renewal of the lease that waits for a new connection is not taken
// for a lost quorum, which would end the hand-over.
func TestStopAfterLatencyHasRisen(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 3, Voters: 1}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(time.Second) // the shards are placed
		c.Network().Set("n0", "n2", memory.Faults{Delay: 150 * time.Millisecond})
		c.Network().Set("n2", "n0", memory.Faults{Delay: 150 * time.Millisecond})
		time.Sleep(950 * time.Millisecond)
		l := StartLoad(c, []int{1}, shardsAndActors()[4:12], false)
		time.Sleep(time.Second)
		c.Stop(2)
		requireLossless(t, w, l)
	})
}
