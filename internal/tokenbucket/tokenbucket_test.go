// SPDX-License-Identifier: MIT

package tokenbucket

import (
	"math"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// The model is the time at which the bucket is full again, which is exact.
func TestBucketModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		every := rapid.SampledFrom([]time.Duration{time.Microsecond, 7 * time.Millisecond, time.Minute, 5 * time.Minute, 4 * time.Hour}).Draw(t, "every")
		burst := rapid.IntRange(1, 5).Draw(t, "burst")
		now := rapid.SampledFrom([]time.Duration{0, time.Hour, -30 * 365 * 24 * time.Hour}).Draw(t, "start")
		rate, fullAt := Every(every), now
		var b Bucket
		waitForOne := func() time.Duration { return max(0, fullAt-now-time.Duration(burst-1)*every) }
		t.Repeat(map[string]func(*rapid.T){
			"allow": func(t *rapid.T) {
				available := waitForOne() == 0
				require.Equal(t, available, b.Allow(now, 1, rate, float64(burst)))
				if available {
					fullAt += every
				}
			},
			"take": func(t *rapid.T) {
				require.Equal(t, waitForOne(), b.Take(now, 1, rate, float64(burst)))
				fullAt += every
			},
			"refund": func(*rapid.T) {
				b.Refund(1)
				fullAt = max(now, fullAt-every)
			},
			"sleep": func(t *rapid.T) {
				now += every / 4 * time.Duration(rapid.IntRange(1, 12).Draw(t, "quarters"))
				fullAt = max(now, fullAt)
			},
			"": func(t *rapid.T) {
				require.Equal(t, waitForOne(), b.Wait(now, 1, rate, float64(burst)))
				require.Equal(t, fullAt-now, b.UntilFull(now, rate))
			},
		})
	})
}

func TestExtremeLimits(t *testing.T) {
	for _, limit := range [][2]float64{{0, 1}, {-1, 1}, {1, -1}, {math.Inf(1), 1}, {1, math.Inf(1)}} {
		var b Bucket
		for range 3 {
			require.True(t, b.Allow(0, 10, limit[0], limit[1]), limit)
		}
	}
	var b Bucket
	require.Greater(t, b.Take(0, 2, 1e-20, 1), 100*365*24*time.Hour)
}

func TestBudgetOfBucket(t *testing.T) {
	var b Bucket
	require.EqualValues(t, 16, unsafe.Sizeof(b))
	require.Zero(t, testing.AllocsPerRun(100, func() { b.Allow(Now(), 1, 10, 10) }))
}
