// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// The name of each host is a loopback address on that host, and discovery finds each node's own address.
func TestHealthyClusterLogsNoWarning(t *testing.T) {
	s := newSite(t)
	s.flags = []string{"-discover", "all:7000"}
	s.start()
	s.playFor(25 * time.Second)
	require.Empty(t, s.Grep("level=WARN|level=ERROR", s.Names...))
}

// All nodes restart, and each gets the address that another one had.
func TestNodesRecoverWhenDNSIsRight(t *testing.T) {
	s := newSite(t)
	s.start()
	s.Down(s.Names...)
	s.assign([nodes]int{1, 2, 0})
	for _, name := range s.Names {
		require.NoError(t, s.Launch(name, "-join-timeout", "5m"))
	}
	testbed.Pause(t.Context(), 12*time.Second) // the time for which DNS is outdated
	s.publish(testbed.DatabaseIP())
	s.awaitReady(20 * time.Second)
	s.awaitRewards(patience)
}
