// SPDX-License-Identifier: MIT

package memlimit

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// burst starts count pieces of work at once, each of which loads a document that takes 1 MiB. It returns the
// time until all have ended, and the most memory that was needed.
func (p *process) burst(t *testing.T, run func(time.Duration), work Work, count int) (took time.Duration, peak int64) {
	began, pacer := time.Now(), p.guard.Pacer()
	admitted := make(chan struct{}, count)
	for range count {
		go func() {
			if pacer.Begin(t.Context(), work) == nil {
				admitted <- struct{}{}
			}
		}()
	}
	for count > 0 {
		run(10 * time.Millisecond)
		synctest.Wait()
		for range len(admitted) {
			<-admitted
			p.idle += mib
			p.allocate(2 * mib)
			peak = max(peak, p.overhead+p.idle+p.online)
			pacer.Loaded(mib / decodedFactor)
			pacer.End(work)
			count--
		}
		require.Less(t, time.Since(began), time.Hour, "the work has stalled")
	}
	return time.Since(began), peak
}

func TestBurstProceedsAsActorsAreUnloaded(t *testing.T) {
	for work, most := range map[Work]int64{Load: budget / 100 * (refuseAbove + 3), Wakeup: budget / 100 * admitBelow} {
		p := new(process)
		inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
			p.burst(t, run, work, 1)
			took, peak := p.burst(t, run, work, 1000)
			require.Less(t, peak, most)
			require.Less(t, took, 20*time.Second)
		})
	}
}

func TestWorkContinuesWhilePlayersFillTheMemory(t *testing.T) {
	for _, work := range []Work{Load, Wakeup} {
		p := &process{online: budget / 100 * (refuseAbove + 3)}
		inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
			p.allocate(p.online)
			run(time.Second)
			p.burst(t, run, work, 1)
			took, peak := p.burst(t, run, work, 100)
			require.Less(t, peak, int64(budget))
			require.Less(t, took, 100*maxGap/2)
		})
	}
}

func TestWorkFarFromTheLimitDoesNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		for _, pacer := range []*Pacer{nil, NewPacer(2<<30, 100*mib)} {
			for range 256 {
				require.NoError(t, pacer.Begin(t.Context(), Wakeup))
				require.NoError(t, pacer.Begin(t.Context(), Load))
			}
		}
		require.Zero(t, time.Since(began))
	})
}

func TestCallsWithoutRoomRunFewAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pacer, began := NewPacer(budget, budget), time.Now()
		for range 1000 {
			require.NoError(t, pacer.Begin(t.Context(), Call))
			pacer.End(Call)
		}
		for range rules[Call].minRunning {
			require.NoError(t, pacer.Begin(t.Context(), Call))
		}
		require.Zero(t, time.Since(began))
		for range 2 { // blocked handlers do not stop the others
			require.NoError(t, pacer.Begin(t.Context(), Call))
		}
		require.Positive(t, time.Since(began))
	})
}

func TestLoadsDoNotWaitForWakeups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pacer := NewPacer(budget, budget/100*66)
		pacer.Loaded(mib / 2)
		require.NoError(t, pacer.Begin(t.Context(), Wakeup))
		ctx, cancel := context.WithCancel(t.Context())
		var waiting sync.WaitGroup
		errs := make([]error, 10)
		for i := range errs {
			waiting.Go(func() { errs[i] = pacer.Begin(ctx, Wakeup) })
		}
		synctest.Wait()
		began := time.Now()
		for range 2 {
			require.NoError(t, pacer.Begin(ctx, Load))
		}
		require.Zero(t, time.Since(began))
		cancel()
		waiting.Wait()
		for _, err := range errs {
			require.ErrorIs(t, err, context.Canceled)
		}
	})
}
