// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestAppointments: those who are sent away come back one after the other, however many they are.
func TestAppointments(t *testing.T) {
	var a appointments
	second := make(map[time.Duration]int) // how many come in each
	now := time.Minute
	for range 5000 {
		after := a.next(now, 2*time.Second)
		require.GreaterOrEqual(t, after, 2*time.Second)
		require.LessOrEqual(t, after, maxAway)
		second[(now+after).Truncate(time.Second)]++
	}
	for at, n := range second {
		if at < now+maxAway/2 {
			require.LessOrEqual(t, n, 100, "at %v", at)
		} else {
			require.Less(t, n, 400, "at %v: beyond maxAway they share what there is", at)
		}
	}
	require.Equal(t, time.Second, a.next(now+maxAway, time.Second), "nobody else waits")
}
