// SPDX-License-Identifier: MIT

package realms

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestDeployDuringAMerge: each player is renamed and paid once, with the old or the new amount.
func TestDeployDuringAMerge(t *testing.T) {
	for _, amount := range []int64{1, 5000} {
		synctest.Test(t, func(t *testing.T) {
			ctx := t.Context()
			compensation = 1000
			c := troupetest.Start(t, troupetest.Config{Nodes: 1, Disk: true, Store: ormtest.NewMemory(), Server: func(int) server.Config { return Config() }})
			for id := range int64(100) {
				require.NoError(t, PlayerOf(c.Node(0), id).JoinRealm(ctx, 2))
			}
			require.NoError(t, MergeRealms(ctx, c.Node(0), 2, 1))
			time.Sleep(50 * time.Millisecond)
			c.Crash(0)
			synctest.Wait()
			compensation = amount
			c.Restart(0)
			time.Sleep(10 * time.Second)
			require.NoError(t, MergeRealms(ctx, c.Node(0), 2, 1))
			time.Sleep(10 * time.Second)

			paid := map[Profile]bool{}
			for id := range int64(100) {
				profile, err := PlayerOf(c.Node(0), id).Profile(ctx)
				require.NoError(t, err)
				paid[profile] = true
				suffixes, err := PlayerOf(c.Node(0), id).Suffixes(ctx)
				require.NoError(t, err)
				require.Equal(t, ".2", suffixes)
			}
			require.Equal(t, map[Profile]bool{{1, 1000}: true, {1, amount}: true}, paid)
		})
	}
}
