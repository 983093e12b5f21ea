// SPDX-License-Identifier: MIT

package gate

import (
	"runtime"
	"strings"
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

// waitsQuietly reports whether a goroutine is parked in a quietWaiter.
func waitsQuietly() bool {
	stacks := make([]byte, 1<<20)
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		if strings.Contains(stack, "[IO wait") && strings.Contains(stack, "(*quietWaiter).wait") {
			return true
		}
	}
	return false
}

func TestQuietGateKeepsNoThread(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	c := logInMany(t, g, 1)[0]
	for i := range uint64(3) {
		require.Eventually(t, waitsQuietly, patience, time.Millisecond)
		c.request(1+i, methodEcho, "awake")
		c.expectReply(1 + i)
	}
}
