// SPDX-License-Identifier: MIT

package clustertest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
)

// With a slow link to the leader, the claims of this burst take more than 10 s.
func TestBurstOfFirstMessagesWaitsForItsClaims(t *testing.T) {
	testlevel.Landing(t, "40,000 activations")
	const actors = 40_000
	inNarrowCluster(t, narrowConfig{}, func(t *testing.T, c *narrowCluster) {
		c.Network().SetAll(memory.Faults{Delay: 100 * time.Millisecond})
		for id := range int64(actors) {
			require.NoError(t, c.Node(1).Send(troupe.ID("near", id), "Note", int64(1), int64(1)))
		}
		time.Sleep(time.Second)
		for node := range 2 {
			err := c.Node(node).Call(bg, troupe.ID("near", int64(actors+node)), "Count", new(int64))
			require.NoError(t, err, "the claim for a call does not wait for the burst")
		}
		time.Sleep(20 * time.Second)
		require.Equal(t, actors, c.Count())
		c.requireHandled(actors)
		require.Equal(t, actors+2, c.Node(1).Active("near"))
	})
}
