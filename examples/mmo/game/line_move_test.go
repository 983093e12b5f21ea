// SPDX-License-Identifier: MIT

package game

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A client that has not heard of its arrival yet keeps sending its old position, which is at the far border of the new zone.
func TestCrossingIsOneZone(t *testing.T) {
	inWorld(t, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 1, ZoneSize-30, 600)
		for range 40 {
			require.NoError(w.t, ann.SendMove((ZoneSize-2)*Scale, 600*Scale))
			time.Sleep(25 * time.Millisecond)
		}
		require.EqualValues(w.t, 2, ann.view().Map.Zone)
		require.Equal(w.t, [2]float32{arrival, 600}, ann.own().Pos)
	})
}

func TestHeroCannotJumpToABorder(t *testing.T) {
	inWorld(t, func(w *drillWorld) {
		ann := w.enterAt("Ann", 0, 1, 600, 600)
		require.NoError(w.t, ann.Move(w.t.Context(), (ZoneSize-2)*Scale, 600*Scale))
		time.Sleep(time.Second)
		require.EqualValues(w.t, 1, ann.view().Map.Zone)
		require.Equal(w.t, [2]float32{600, 600}, ann.own().Pos)
	})
}

// TestStride: however often a client says so, it is not faster than it may be; one
// whose moves were held up on their way is not put back.
func TestStride(t *testing.T) {
	now := time.Now()
	went, s := float32(0), stride{left: speedSlack, at: now}
	for range 10_000 {
		now = now.Add(time.Millisecond)
		if s.take(40, now) {
			went += 40
		}
	}
	require.InDelta(t, speedSlack+10*topSpeed, went, 40)

	s = stride{left: speedSlack, at: now}
	for range 20 {
		now = now.Add(1500 * time.Millisecond)
		for range 15 {
			require.True(t, s.take(6.2, now))
		}
	}
}
