// SPDX-License-Identifier: MIT

package gate

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	nodes "github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

func TestOneWayMessagesLeaveSpaceForPushes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startClusterOf(t, troupetest.Config{Node: func(_ int, cfg *troupe.Config) {
			inMemory := cfg.Cluster.Transport
			cfg.Cluster.Transport = func(tc nodes.Config) nodes.Config {
				tc.QueueFrames = 8
				return inMemory(tc)
			}
		}})
		player, offline, n := w.playerOn("n2"), w.playerOn("n0"), w.c.Node(2)
		_, in := w.client(player, "n0")
		w.where(2, offline)
		time.Sleep(time.Second)

		w.c.Network().Set("n2", "n0", memory.Faults{Delay: 10 * time.Millisecond})
		var err error
		for sent := 0; err == nil && sent < 1000; sent++ {
			err = n.Send(offline, "Tell", strings.Repeat("x", 16<<10))
			synctest.Wait()
		}
		require.ErrorIs(t, err, troupe.ErrBackpressure)
		require.NoError(t, n.Call(t.Context(), player, "Tell", nil, "news"))
		time.Sleep(time.Second)
		require.Len(t, in.all(), 1)
	})
}
