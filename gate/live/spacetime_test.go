// SPDX-License-Identifier: MIT

package live

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSpaceFramesCarryTheTimeOfTheirTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Space[beast]
		require.NoError(t, s.Open(nil, Grid{Size: 100, Cell: 10}, func(b *beast) (x, y float32) { return b.Pos[0], b.Pos[1] }))
		for _, step := range []struct {
			pause time.Duration
			seq   uint64
		}{{50 * time.Millisecond, 50}, {0, 51}, {time.Second, 1050}} {
			time.Sleep(step.pause)
			s.Tick()
			var h head
			_, err := h.parse(s.cast.front)
			require.NoError(t, err)
			require.Equal(t, step.seq, h.seq)
			require.GreaterOrEqual(t, h.source, uint64(timedSource))
		}
	})
}
