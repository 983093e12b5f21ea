// SPDX-License-Identifier: MIT

package troupe

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A timer that has fired just before the end of its node starts a worker after the scheduler has closed.
func TestWorkerStartsWhileTheSchedulerWaits(t *testing.T) {
	node, err := New(Config{})
	require.NoError(t, err)
	s := &scheduler{node: node}
	s.close()
	var finished atomic.Bool
	var timers sync.WaitGroup
	timers.Go(func() {
		defer finished.Store(true)
		for range 20_000 {
			s.giveBatch(&batch{timers: node.timers, lateTimer: time.NewTimer(time.Hour)})
			runtime.Gosched()
		}
	})
	for !finished.Load() {
		require.NoError(t, s.wait(t.Context()))
		runtime.Gosched()
	}
	timers.Wait()
	require.NoError(t, s.wait(t.Context()))
	require.Zero(t, s.total)
}
