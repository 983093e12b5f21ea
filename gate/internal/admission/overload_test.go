// SPDX-License-Identifier: MIT

package admission

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestAppointments: those who are sent away come back one after the other, however many they are.
func TestAppointments(t *testing.T) {
	var a RetrySchedule
	second := make(map[time.Duration]int) // how many come in each
	now := time.Minute
	for range 5000 {
		after := a.Next(now, 2*time.Second)
		require.GreaterOrEqual(t, after, 2*time.Second)
		require.LessOrEqual(t, after, maxRetryAfter)
		second[(now+after).Truncate(time.Second)]++
	}
	for at, n := range second {
		if at < now+maxRetryAfter/2 {
			require.LessOrEqual(t, n, 100, "at %v", at)
		} else {
			require.Less(t, n, 400, "at %v: beyond maxAway they share what there is", at)
		}
	}
	require.Equal(t, time.Second, a.Next(now+maxRetryAfter, time.Second), "no other client waits")
}

func TestCeiling(t *testing.T) {
	const none = 100_000
	for _, s := range []struct {
		name     string
		sessions int
		seconds  string // F: full
		most     int
	}{
		{"never full", 1000, "...", none},
		{"full for moments", 1000, "F.F.F", none},
		{"not because of its players", 100, "FFFF", none},
		{"just was full", 1000, "FF", 1005},
		{"keeps up", 1000, "FF........", 1080},
		{"full again on the way up", 1000, "FF........F", 1005},
		{"it is over", 1000, "FF................", none},
	} {
		var c SessionCap
		var now time.Duration
		for _, second := range s.seconds {
			now += time.Second
			c.Note(now, second == 'F', s.sessions)
		}
		most := 0
		for most < none && c.Allows(now, most) {
			most++
		}
		require.Equal(t, s.most, most, s.name)
	}
}
