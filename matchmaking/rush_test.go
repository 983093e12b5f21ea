// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
)

// A queue offers matches to at most 2,000 players at a time.
func TestRushSeatsAllPlayersInOrder(t *testing.T) {
	testlevel.Landing(t, "thousands of players")
	const atOnce, later, size = 2000, 200, 20
	var begun atomic.Int64
	var overtaken atomic.Bool
	begin := func(_ context.Context, m match) error {
		isLater := slices.ContainsFunc(m.Players(), func(p matchmaking.Player[ticket]) bool { return p.Ref.ID > atOnce })
		if begun.Add(size) <= atOnce && isLater {
			overtaken.Store(true)
		}
		return nil
	}
	run(t, setup{rule: byRating(matchmaking.RatingRule{Size: size}), begin: begin}, func(t *testing.T, w *world) {
		w.enterRange(1, atOnce)
		time.Sleep(time.Millisecond)
		w.enterRange(atOnce+1, later)
		time.Sleep(settle)
		require.Len(t, w.matches(), (atOnce+later)/size)
		require.False(t, overtaken.Load())
		require.Zero(t, w.waiting())
	})
}
