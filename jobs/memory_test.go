// SPDX-License-Identifier: MIT

package jobs_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/jobs"
)

func TestJobSlowsDownWhileMemoryIsLow(t *testing.T) {
	simulate(t, options{players: 100}, func(t *testing.T, w *world) {
		for i := range w.Size() {
			troupe.Provide(w.Node(i), memlimit.NewPacer(100<<20, 65<<20))
		}
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		status := w.await("pay", jobs.Done)
		require.Empty(t, status.Failures)
		require.Equal(t, map[int64]int{5: 100}, w.paid())
		require.Greater(t, status.Ended.Sub(status.Started), time.Second)
	})
}
