// SPDX-License-Identifier: MIT

package gate

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// TestFenceTableIsBounded pushes from more players than the table holds, with long names.
func TestFenceTableIsBounded(t *testing.T) {
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	player := func(n int) troupe.Ref { return troupe.Name("player", fmt.Sprintf("%0100d", n)) }
	older, newer := Fence{Generation: 1, Epoch: 1}, Fence{Generation: 1, Epoch: 2}
	const players = 3 * fenceTableSize
	var table fenceTable
	before := heap()
	for n := range players {
		if !table.admit(player(n), newer) {
			t.Fatalf("the first push of player %d was refused", n)
		}
	}
	used := heap() - before
	t.Logf("a full table takes %d bytes", used)
	require.Less(t, used, int64(10<<20))

	last := player(players - 1)
	require.False(t, table.admit(last, older))
	require.False(t, table.admit(player(players-fenceTableSize-1), older), "the older generation counts")
	require.True(t, table.admit(troupe.Name("room", last.Name), older), "another actor has its own fence")
	require.Zero(t, testing.AllocsPerRun(10, func() { table.admit(last, newer) }))
}
