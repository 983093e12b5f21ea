// SPDX-License-Identifier: MIT

package troupe

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// wakeForSpace ends when more is false, so a cell that is left then would wait forever.
func TestEveryCellThatNeedsSpaceIsTaken(t *testing.T) {
	for _, count := range []int{1, spaceWakes, spaceWakes + 1, 3*spaceWakes + 7} {
		link := &peerLink{needSpace: make(map[*cell]struct{})}
		for range count {
			link.needSpace[new(cell)] = struct{}{}
		}
		taken := make(map[*cell]bool)
		for more := true; more; {
			var cells []*cell
			cells, more = link.takeNeedingSpace()
			require.Equal(t, min(spaceWakes, count-len(taken)), len(cells))
			for _, c := range cells {
				require.False(t, taken[c], "a cell is taken twice")
				taken[c] = true
			}
		}
		require.Equal(t, count, len(taken), "cells that were taken")
		require.Nil(t, link.needSpace, "the next waiting cell must start wakeForSpace again")
	}
}
