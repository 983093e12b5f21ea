// SPDX-License-Identifier: MIT

package live

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestTimersOfViewsEnd: the timers of an idle actor's views end, so that it can be passivated.
// Looks are slow here, and a database takes a turn of its own after each timer.
func TestTimersOfViewsEnd(t *testing.T) {
	for views := 1; views <= 8; views++ {
		paces, timers := make([]pace, views), make([]time.Time, views)
		now := time.Unix(1, 0).Truncate(restPeriod).Add(restTime)
		turn := func() {
			for i := range paces {
				p := &paces[i]
				if wait := p.wait(now); wait == 0 {
					p.looked(now, time.Duration(i+1)*time.Millisecond, false, 50*time.Millisecond)
				} else if p.arm() {
					timers[i] = now.Add(wait)
				}
			}
		}
		for range 5 {
			turn()
		}
		for begin := now; ; {
			armed := slices.DeleteFunc(slices.Clone(timers), time.Time.IsZero)
			if len(armed) == 0 {
				break
			}
			require.Less(t, now.Sub(begin), 2*restPeriod, "%d views never rest", views)
			now = slices.MinFunc(armed, time.Time.Compare)
			i := slices.IndexFunc(timers, now.Equal)
			timers[i] = time.Time{}
			paces[i].fire()
			turn()
			turn()
		}
	}
}
