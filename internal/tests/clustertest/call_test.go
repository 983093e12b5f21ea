// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// diver calls the next diver.
type diver struct{ troupe.Actor }

// Dive returns how deep it came. The last diver is the one numbered bottom.
func (d *diver) Dive(ctx context.Context, bottom int64) (depth int64, err error) {
	if d.ID() == bottom {
		return 1, nil
	}
	err = troupe.CallFrom(ctx, d, troupe.ID("diver", d.ID()+1), "Dive", &depth, bottom)
	return depth + 1, err
}

// An endless recursion over new actors ends with an error that says so, also when each of
// them is on another node than the last.
func TestEndlessRecursion(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, place := range map[string]troupe.Placement{"one node": nil, "two nodes": byID} {
		t.Run(name, func(t *testing.T) {
			cfg := troupetest.Config{Nodes: 2, Kinds: func(int) []troupe.Kind {
				k := troupe.Virtual[diver]("diver", OnNode("n0"))
				if place != nil {
					k = troupe.Virtual[diver]("diver", troupe.PlaceBy(place))
				}
				return []troupe.Kind{k}
			}}
			InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *World) {
				ctx, cancel := context.WithTimeout(bg, 1e12)
				defer cancel()
				var depth int64
				require.NoError(t, c.Node(0).Call(ctx, troupe.ID("diver", 1), "Dive", &depth, int64(500)))
				require.EqualValues(t, 500, depth)
				err := c.Node(0).Call(ctx, troupe.ID("diver", 1), "Dive", nil, int64(-1))
				require.ErrorIs(t, err, troupe.ErrCallCycle)
				require.ErrorContains(t, err, "possible infinite recursion, 1001 actors wait for this call")
				require.ErrorContains(t, err, " -> diver/1001 -> diver/1002")
			})
		})
	}
}
