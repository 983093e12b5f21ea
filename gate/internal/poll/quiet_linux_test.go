// SPDX-License-Identifier: MIT

package poll

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEventRate(t *testing.T) {
	now := time.Unix(1, 0)
	var r eventRate
	for i, step := range []struct {
		after  time.Duration
		events int
		busy   bool
	}{
		{0, 1, false},
		{rateWindow, busyEvents - 1, false},
		{rateWindow / 2, busyEvents, false},
		{rateWindow / 2, 0, true},
		{rateWindow, busyEvents / 2, true},
		{rateWindow / 2, busyEvents, true},
		{time.Minute, 1, false},
	} {
		now = now.Add(step.after)
		r.add(now, step.events)
		require.Equal(t, step.busy, r.busy, "step %d", i)
	}
}
