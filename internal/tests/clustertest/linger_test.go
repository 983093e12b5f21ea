// SPDX-License-Identifier: MIT

package clustertest

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// TestWholeClusterReleasesItsLeases: the voters have nothing to save, and would be gone long before
// the other nodes.
func TestWholeClusterReleasesItsLeases(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, linger := range map[string]time.Duration{"at once": 0, "the others begin later": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const voters, size = 3, 8
				c := troupetest.Start(t, troupetest.Config{
					Nodes: size, Disk: true,
					Node: func(_ int, cfg *troupe.Config) { cfg.Cluster.Linger = linger },
					Kinds: func(i int) []troupe.Kind {
						if i < voters {
							return nil
						}
						return []troupe.Kind{troupe.Virtual[slowToDeactivate]("slow", troupe.PlaceBy(troupe.PlaceLocal))}
					},
				})
				for i := voters; i < size; i++ {
					require.NoError(t, c.Node(i).Call(t.Context(), troupe.ID("slow", int64(i)), "Touch", nil))
				}
				var stops sync.WaitGroup
				var nodes []*troupe.Node
				for i := range size {
					nodes = append(nodes, c.Node(i))
					stops.Go(func() {
						if i >= voters {
							time.Sleep(linger / 2)
						}
						c.Stop(i)
					})
				}
				stops.Wait()
				for _, n := range nodes {
					for _, f := range n.Inspect().Faults() {
						require.NotContains(t, f.Text, "troupe:", n.Name())
					}
				}
				begun := time.Now()
				c.RestartAll()
				require.Less(t, time.Since(begun), 3*time.Second, "no node waits for its old lease")
			})
		})
	}
}

func TestVoterDoesNotLingerWhileTheQuorumLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 4, Node: func(_ int, cfg *troupe.Config) { cfg.Cluster.Linger = 5 * time.Second }})
		begun := time.Now()
		c.Stop(0)
		require.Less(t, time.Since(begun), time.Second)
	})
}
