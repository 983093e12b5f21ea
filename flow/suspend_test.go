// SPDX-License-Identifier: MIT

package flow

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestSuspensionsGrowAndExpire(t *testing.T) {
	var s suspensions
	key, now := runKey{chart: "a"}, int64(1e12)
	for _, minutes := range []time.Duration{1, 2, 4, 8, 16, 32, 60, 60} {
		require.Equal(t, minutes*time.Minute, s.add(key, now))
		now = s.until(key, now)
	}
	require.Zero(t, s.until(runKey{chart: "a", version: "next"}, now))
	for id := range int64(100) {
		now += 3 * time.Hour.Milliseconds()
		require.Equal(t, time.Minute, s.add(runKey{actor: troupe.ID("player", id/2)}, now))
	}
	require.LessOrEqual(t, len(s.runs), 2)
}
