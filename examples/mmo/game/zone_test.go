// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestZonesTakeTurns: whenever zones begin, their first ticks and all that follow
// share a period evenly.
func TestZonesTakeTurns(t *testing.T) {
	zones := []int64{1, 2, 3, 4, 5, 6}
	begun := time.Unix(1_700_000_000, 0)
	for _, period := range []time.Duration{tickEvery, tickCrowded} {
		seen := map[time.Duration]bool{}
		for i, id := range zones {
			now := begun.Add(time.Duration(i) * 37 * time.Millisecond)
			wait := untilTurn(zones, id, period, now)
			require.Positive(t, wait)
			require.Less(t, wait, 2*period)
			phase := time.Duration(now.Add(wait).UnixNano()) % period
			require.Equal(t, period*time.Duration(i)/6, phase)
			seen[phase] = true
		}
		require.Len(t, seen, len(zones))
	}
}

// placed puts a new player into a zone and waits until the zone knows it.
func (w *world) placed(name string, zone int64, x, y float32) PlayerRef {
	p := PlayerOf(w.node, w.hero(name))
	_, err := p.Join(w.t.Context())
	require.NoError(w.t, err)
	require.NoError(w.t, p.Teleport(w.t.Context(), zone, x, y))
	w.inZone(p, zone)
	return p
}

func (w *world) inZone(p PlayerRef, zone int64) {
	w.t.Helper()
	require.Eventually(w.t, func() bool {
		s, err := ZoneOf(w.node, zone).Status(context.Background())
		return err == nil && s.Players == 1
	}, patience, poll)
	self, err := p.Sheet(w.t.Context())
	require.NoError(w.t, err)
	require.Equal(w.t, zone, self.Zone)
}

// TestCrossingIsOneZone: a client that has not heard yet where it is goes on with
// its old place, which is at the far border of the new zone.
func TestCrossingIsOneZone(t *testing.T) {
	w := newWorld(t)
	p := w.placed("Ann", 1, ZoneSize-30, 600)
	for seq := range int32(20) {
		require.NoError(t, p.Move(t.Context(), (ZoneSize-2)*Scale, 600*Scale, seq))
		_, err := ZoneOf(w.node, 1).Status(t.Context())
		require.NoError(t, err)
	}
	w.inZone(p, 2)
}

// TestNobodyJumpsOverABorder: a player crosses where its zone has it.
func TestNobodyJumpsOverABorder(t *testing.T) {
	w := newWorld(t)
	p := w.placed("Ann", 1, 600, 600)
	require.NoError(t, p.Move(t.Context(), (ZoneSize-2)*Scale, 600*Scale, 1))
	w.inZone(p, 1)
	self, err := p.Sheet(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 600, self.X)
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
