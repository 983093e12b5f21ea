// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRollingRestartWithPartitions(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3")
	f.run("mygame check-restart\nmygame queue partitions 16 -why test\nmygame check-restart")
	f.run("systemctl stop mygame # on n3")
	f.refused("mygame check-restart -wait 0", "the voter n3 is down")
	step := blocks(t, "operate/rolling-upgrade.md", "Rolling upgrades")[0]
	for _, name := range []string{"n3", "n2", "n1"} {
		require.Contains(t, f.run(strings.ReplaceAll(step, "n1", name)), "One node can be stopped")
		f.awaitQueue()
	}
	require.NoError(t, players.settle())
	require.Contains(t, f.run("mygame errors"), "No logged error")
}
