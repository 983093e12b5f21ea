// SPDX-License-Identifier: MIT

package prom_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/troupetest"
)

func TestHealth(t *testing.T) {
	node, err := troupe.New(troupe.Config{Name: "n1"})
	require.NoError(t, err)
	h := prom.Health(node)
	require.NoError(t, testutil.CollectAndCompare(h, strings.NewReader(`
# HELP troupe_ready 1 if the node accepts messages, holds its lease, has a quorum and has disk space.
# TYPE troupe_ready gauge
troupe_ready{node="n1"} 0
`), "troupe_ready"))
	require.NoError(t, node.Start(t.Context()))
	require.NoError(t, testutil.CollectAndCompare(h, strings.NewReader(`
# HELP troupe_ready 1 if the node accepts messages, holds its lease, has a quorum and has disk space.
# TYPE troupe_ready gauge
troupe_ready{node="n1"} 1
# HELP troupe_disk_state Free space on a voter's disk: 0 ok, 1 low, 2 full.
# TYPE troupe_disk_state gauge
troupe_disk_state{node="n1"} 0
`), "troupe_ready", "troupe_disk_state"))
	require.Equal(t, 6, testutil.CollectAndCount(h))
	require.NoError(t, node.Stop(t.Context()))
}

func TestVoterMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{})
		require.NoError(t, c.Node(2).Stop(t.Context()))
		time.Sleep(time.Second)
		require.NoError(t, testutil.CollectAndCompare(prom.Health(c.Node(0)), strings.NewReader(`
# HELP troupe_spare_voters Voters that the cluster can still lose. Negative if the quorum is lost.
# TYPE troupe_spare_voters gauge
troupe_spare_voters{node="n0"} 0
# HELP troupe_voter_voting 1 if the voter runs and votes, as this node sees it.
# TYPE troupe_voter_voting gauge
troupe_voter_voting{node="n0",voter="n0"} 1
troupe_voter_voting{node="n0",voter="n1"} 1
troupe_voter_voting{node="n0",voter="n2"} 0
`), "troupe_spare_voters", "troupe_voter_voting"))
	})
}
