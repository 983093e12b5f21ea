// SPDX-License-Identifier: MIT

package backoff

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPauses(t *testing.T) {
	b := Backoff{Min: 3, Max: 13}
	for _, want := range []time.Duration{3, 6, 12, 13, 13} {
		require.Equal(t, want, b.Next())
	}
	b.Reset()
	require.Equal(t, b.Min, b.Next())
	require.Equal(t, b.Min, b.Pause(-1))
	for _, earlier := range []int{22, 63, 64, math.MaxInt} {
		require.Equal(t, time.Duration(math.MaxInt64), Backoff{Min: time.Hour, Max: math.MaxInt64}.Pause(earlier))
		require.Zero(t, Backoff{}.Pause(earlier))
	}
}
