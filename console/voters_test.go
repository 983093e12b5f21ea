// SPDX-License-Identifier: MIT

package console_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/troupetest"
)

// withVoters runs a test on the voters n0 to n2 and the non-voters n3 and n4. ask queries n3.
func withVoters(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, ask asker)) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 5, Disk: true, Setup: func(_ int, n *troupe.Node) {
			desk, err := admin.Join(n, admin.Config{Allow: allow})
			require.NoError(t, err)
			desk.Mount("", console.Handler(desk, console.Config{}))
		}})
		time.Sleep(10 * time.Second)
		test(t, c, asker{t, admin.Of(c.Node(3))})
	})
}

func TestMissingVoterIsAFindingWhileItLasts(t *testing.T) {
	for name, end := range map[string]func(*troupetest.Cluster, int){"stop": (*troupetest.Cluster).Stop, "crash": (*troupetest.Cluster).Crash} {
		t.Run(name, func(t *testing.T) {
			withVoters(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
				require.Equal(t, 1, ask.cluster().Quorum.Spare)
				end(c, 2)
				time.Sleep(10 * time.Second)
				got := ask.cluster()
				require.Equal(t, []string{"gone"}, headlines(got))
				require.Contains(t, got.Findings[0].What.En, "Voter n2 has been down for")
				require.Contains(t, got.Findings[0].Why.En, "Do not stop another voter")
				require.Zero(t, got.Quorum.Spare)

				require.NoError(t, c.Node(0).RemoveMember(bg, "n2"))
				time.Sleep(3 * time.Second)
				require.Equal(t, []string{"spare"}, headlines(ask.cluster()), "a removed voter must not be restarted")
			})
		})
	}
}

func TestLostQuorumAtTheFirstLook(t *testing.T) {
	for _, after := range []time.Duration{3 * time.Second, 20 * time.Second} {
		withVoters(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
			c.Crash(2)
			time.Sleep(10 * time.Second)
			c.Stop(1)
			time.Sleep(after)
			for _, ask := range []asker{ask, {t, admin.Of(c.Node(0))}} {
				got := ask.cluster()
				require.Equal(t, []string{"quorum", "gone", "gone"}, headlines(got))
				require.Contains(t, got.Findings[0].What.En, "Quorum lost")
				require.NotContains(t, got.Findings[1].Why.En, "replace", "that command needs a quorum")
				require.Equal(t, -1, got.Quorum.Spare)
			}
			c.Restart(1)
			c.Restart(2)
			time.Sleep(20 * time.Second)
			require.Empty(t, ask.cluster().Findings)
		})
	}
}

func TestReplacedNodeIsNoFinding(t *testing.T) {
	withVoters(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		c.Crash(4)
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"gone"}, headlines(ask.cluster()))
		added := c.Add()
		time.Sleep(2 * time.Second)
		require.Empty(t, ask.cluster().Findings)

		time.Sleep(10 * time.Second)
		c.Crash(added)
		c.Add() // before the old lease has expired
		time.Sleep(10 * time.Second)
		require.Empty(t, ask.cluster().Findings)
	})
}
