// SPDX-License-Identifier: MIT

package cards_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

// A game may count the ticks of its room to measure time.
func TestRoomTicksAtItsRate(t *testing.T) {
	for _, rate := range []int{60, 128} {
		t.Run(fmt.Sprint(rate, " Hz"), func(t *testing.T) {
			var ticks atomic.Int64
			script := cards.Script{Rules: func(*cards.Ring) rules {
				return rules{Every: time.Second / time.Duration(rate), Tick: func() { ticks.Add(1) }}
			}}
			inWorld(t, 1, script, func(t *testing.T, w *world) {
				w.seat(w.attach(1).ref)
				wait(time.Second)
				before := ticks.Load()
				wait(time.Second)
				require.InDelta(t, rate, ticks.Load()-before, 1)
			})
		})
	}
}
