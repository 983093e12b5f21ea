// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/serving"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterGateCutOff: a client whose gate has lost the cluster plays on at another one after
// some seconds, and login endpoints on that node name it to nobody until it is back.
func TestClusterGateCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		player, logins := w.playerOn("n2"), 0
		c, err := client.Dial(t.Context(), client.Config{
			Dial: w.dial,
			Login: func(context.Context) (client.Ticket, error) {
				logins++ // each time at another gate; first at n1
				return client.Ticket{Addr: w.c.Name(logins % 3), Token: loginToken(player)}, nil
			},
		})
		require.NoError(t, err)
		defer c.Close()
		open := func() bool {
			gates, err := w.joins["n1"].Gates(t.Context())
			require.NoError(t, err)
			_, ok := LeastLoaded(gates, "")
			return ok
		}
		w.c.Isolate(1) // from the other nodes; its clients reach it
		begun := time.Now()
		for err = context.Canceled; err != nil; {
			time.Sleep(time.Second) // virtual
			require.Less(t, time.Since(begun), 20*time.Second)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			_, err = c.Call(ctx, 1, encodedText("hello"))
			cancel()
		}
		require.False(t, open())
		w.c.Heal()
		time.Sleep(20 * time.Second) // virtual
		require.True(t, open())
	})
}

// TestClusterWithoutAQuorum: all gates are without a lease, and clients wait where they are.
func TestClusterWithoutAQuorum(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		w := startClusterOf(t, troupetest.Config{Nodes: 5, Voters: 3})
		c, _ := w.client(w.playerOn("n4"), "n3")
		for i := range 2 {
			w.c.Isolate(i)
		}
		time.Sleep(time.Minute) // virtual
		require.NotEqual(t, "live", w.c.Node(3).Health().Lease)
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
		w.c.Heal()
		time.Sleep(20 * time.Second) // virtual
		_, err := c.Call(t.Context(), 1, encodedText("hello"))
		require.NoError(t, err)
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
	})
}

func TestGateOfAnUnableNodeGetsNoLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		requireOpen := func(want ...string) {
			t.Helper()
			time.Sleep(serving.DatabasePatience + 2*infoInterval)
			for _, joined := range w.joins {
				gates, err := joined.Gates(t.Context())
				require.NoError(t, err)
				var open []string
				for _, g := range gates {
					if !g.Draining {
						open = append(open, g.Name)
					}
				}
				require.ElementsMatch(t, want, open)
			}
		}
		fail := func(node int) {
			monitor, _ := troupe.Service[*serving.Monitor](w.c.Node(node))
			monitor.Add().End(io.EOF)
		}
		fail(1)
		requireOpen("n0", "n2")
		fail(0)
		fail(2)
		requireOpen("n0", "n1", "n2") // no gate is better than another
	})
}
