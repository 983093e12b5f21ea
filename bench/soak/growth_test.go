// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/bench/soak/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

var growthLogins = flag.Int("logins", 120_000, "new players in TestHeapGrowth")

// TestHeapGrowth logs new players in to three voters in virtual time. The voters' recent log entries
// reach their limit in the first half. After that, only the gateways' tables of fencing tokens grow,
// up to their own limit, which needs -logins 400000.
func TestHeapGrowth(t *testing.T) {
	testlevel.Long(t, "takes about a minute")
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Server: func(int) server.Config { return assembly() }, Disk: true})
		const rounds, clients = 10, 25
		perRound := *growthLogins / rounds
		var heap []int64
		for round := range rounds {
			var playing sync.WaitGroup
			for i := range clients {
				playing.Go(func() {
					for n := i; n < perRound && !t.Failed(); n += clients {
						assert.NoError(t, visitInMemory(t.Context(), c, fmt.Sprint(round, "/", n)))
						time.Sleep(100 * time.Millisecond)
					}
				})
			}
			playing.Wait()
			require.False(t, t.Failed())
			time.Sleep(idleAfter + defaultRest)
			u, err := testbed.OwnUsage()
			require.NoError(t, err)
			heap = append(heap, u.HeapBytes)
			t.Logf("%d logins: %+v", (round+1)*perRound, u)
		}
		perLogin := (heap[rounds-1] - heap[rounds/2-1]) / int64(perRound*rounds/2)
		require.Less(t, perLogin, int64(100), "bytes per login in the second half")
	})
}

// visitInMemory does not use Cluster.Dial, which keeps each client until the test ends.
func visitInMemory(ctx context.Context, c *gatetest.Cluster, secret string) error {
	session, err := client.Dial(ctx, client.Config{
		Login: c.PostLogin(secret),
		Dial: func(_ context.Context, name string) (net.Conn, error) {
			near, far := memory.Pipe()
			for i := range c.Size() {
				if c.Name(i) == name {
					go c.Gate(i).ServeConn(far)
				}
			}
			return near, nil
		},
	})
	if err != nil {
		return err
	}
	defer session.Close()
	return bots.NewPlayerClient(session).Buy(ctx, 1)
}
