// SPDX-License-Identifier: MIT

package troupe_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/troupetest"
)

// claimAhead claims actors from a node, and returns those that have an owner a second later.
func claimAhead(n *troupe.Node, refs []troupe.Ref) map[troupe.Ref]string {
	for _, ref := range refs {
		troupe.ClaimAhead(n, ref)
	}
	time.Sleep(time.Second)
	return owners(n, refs)
}

func owners(n *troupe.Node, refs []troupe.Ref) map[troupe.Ref]string {
	found := make(map[troupe.Ref]string)
	for _, ref := range refs {
		if node := troupe.Owner(n, ref); node != "" {
			found[ref] = node
		}
	}
	return found
}

// The sender is a gateway-only node, which has the fewest rights.
func TestClaimAhead(t *testing.T) {
	cfg := troupetest.Config{Nodes: 3, Voters: 1, Roles: func(node int) []string { return map[int][]string{2: {"gate"}}[node] }}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		refs := clustertest.SomeRefs(20)
		claimed := claimAhead(c.Node(2), refs)
		require.Len(t, claimed, len(refs))
		require.Zero(t, c.Node(0).Active("notes")+c.Node(1).Active("notes"))

		used := make(map[troupe.Ref]string)
		for _, ref := range refs[:10] {
			node, err := clustertest.Where(c.Node(0), ref)
			require.NoError(t, err)
			require.Equal(t, claimed[ref], node)
			used[ref] = node
		}
		time.Sleep(11 * time.Second)
		require.Equal(t, used, owners(c.Node(0), refs), "only the unused claims are released")
		require.Equal(t, len(used), c.Node(0).Active("notes")+c.Node(1).Active("notes"))
	})
}

func TestClaimAheadLeavesTheChoiceToPlaceBy(t *testing.T) {
	cfg := troupetest.Config{Nodes: 2, Voters: 1, Kinds: func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[clustertest.Notes]("notes", troupe.PlaceBy(troupe.PlaceLocal))}
	}}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		require.Empty(t, claimAhead(c.Node(0), clustertest.SomeRefs(10)))
	})
}

// Some claims are granted before the node ends, and others are requested afterward.
func TestClaimAheadOnANodeThatEnds(t *testing.T) {
	for name, end := range map[string]func(*troupetest.Cluster, int){"stop": (*troupetest.Cluster).Stop, "crash": (*troupetest.Cluster).Crash} {
		t.Run(name, func(t *testing.T) {
			var deadLetters atomic.Int64
			cfg := troupetest.Config{Nodes: 3, Voters: 1, Node: func(_ int, c *troupe.Config) {
				c.DeadLetter = func(troupe.DeadLetter) { deadLetters.Add(1) }
			}}
			clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
				refs := clustertest.SomeRefs(40)
				claimAhead(c.Node(0), refs[:20])
				end(c, 2)
				claimAhead(c.Node(1), refs[20:])
				for _, ref := range refs {
					clustertest.AwayFor(t, c.Node(0), ref, 2*clustertest.TTL)
				}
				require.Equal(t, len(refs), c.Node(0).Active("notes")+c.Node(1).Active("notes"))
				require.Zero(t, deadLetters.Load())
			})
		})
	}
}

func TestWhenABatchOfClaimsStarts(t *testing.T) {
	for name, test := range map[string]struct {
		waiting, inFlight, lastSize int
		want                        bool
	}{
		"a single claim never waits for more":  {1, 0, 256, true},
		"under light load, two are in flight":  {1, 1, 1, true},
		"the second waits to grow":             {10, 1, 80, false},
		"the second has grown":                 {60, 1, 80, true},
		"a third would only wait in a queue":   {255, 2, 1, false},
		"full batches keep the metastore busy": {256, 3, 256, true},
		"their number is limited":              {10_000, 4, 256, false},
	} {
		require.Equal(t, test.want, troupe.MayClaim(test.waiting, test.inFlight, test.lastSize), name)
	}
}
