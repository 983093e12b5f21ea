// SPDX-License-Identifier: MIT

package pending

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDistantDeadlinesNeedNoSweeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sweeps atomic.Int64
		cfg := config()
		cfg.OnSweep = func(time.Time) time.Duration { sweeps.Add(1); return 0 }
		table := start(t, cfg)
		var l listener
		for i := range uint32(1000) {
			table.Begin(i, 0, &l)
		}
		time.Sleep(cfg.Timeout / 2)
		require.Less(t, sweeps.Load(), int64(10))

		near := table.Begin(0, cfg.Now()+int64(10*period), &l)
		time.Sleep(5 * period)
		s := &table.shards[0]
		s.mu.Lock()
		assert.Equal(t, []*Call{near}, s.watched, "the sweeps read only that call")
		s.mu.Unlock()

		time.Sleep(cfg.Timeout / 2)
		synctest.Wait()
		require.EqualValues(t, 1001, l.ended.Load())
	})
}

// timedListener checks that its call ends at its deadline.
type timedListener struct {
	t     *testing.T
	due   time.Time
	ended *atomic.Int64
}

func (l timedListener) CallEnded() {
	assert.WithinRange(l.t, time.Now(), l.due, l.due.Add(2*period))
	l.ended.Add(1)
}

func TestEachDeadlineIsKeptWhileRecordsAreReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config()
		table, random := start(t, cfg), rand.New(rand.NewPCG(1, 2))
		var ended atomic.Int64
		const calls = 200
		for range calls {
			hash := random.Uint32N(3)
			answered := table.Begin(hash, cfg.Now()+int64(time.Hour), nil)
			time.Sleep(time.Duration(random.Int64N(int64(300 * time.Millisecond))))
			require.True(t, reply(table, answered.Number(), nil))
			<-answered.Ended
			table.Recycle(answered)

			timeout := time.Duration(1 + random.Int64N(int64(5*time.Second)))
			table.Begin(hash, cfg.Now()+int64(timeout), timedListener{t, time.Now().Add(timeout), &ended})
		}
		time.Sleep(6 * time.Second)
		require.EqualValues(t, calls, ended.Load())
	})
}
