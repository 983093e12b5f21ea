// SPDX-License-Identifier: MIT

package pending

import (
	"errors"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const period = 10 * time.Millisecond

var (
	errTimeout = errors.New("timeout")
	errShed    = errors.New("shed")
	errEnded   = errors.New("ended")
)

func config() Config {
	start := time.Now()
	return Config{
		Now: func() int64 { return int64(time.Since(start)) }, Timeout: time.Minute, SweepPeriod: period,
		NewCall: func() *Call { return new(Call) }, ErrTimeout: errTimeout, ErrShed: errShed,
	}
}

func start(t *testing.T, cfg Config) *Table {
	table := NewTable(cfg)
	table.Start()
	t.Cleanup(table.Stop)
	return table
}

// reply completes the call with that number, as a reply from another node does.
func reply(table *Table, number uint64, err error) bool {
	c := table.Find(number)
	if c == nil || !c.Move(uint32(number), Waiting, Done) {
		return false
	}
	c.Settle(err)
	return true
}

// C1 to C4: replies, duplicates of them, End and the caller race for each call.
func TestEachCallEndsOnceWithItsOwnReply(t *testing.T) {
	table := start(t, config())
	var used sync.Map
	var all sync.WaitGroup
	for caller := range uint32(8) {
		all.Go(func() {
			for range 1000 {
				c := table.Begin(caller%2, 0, nil)
				number, own := c.Number(), errors.New("the reply")
				_, isRepeated := used.LoadOrStore(number, true)
				assert.False(t, isRepeated)
				for range 2 {
					all.Go(func() { reply(table, number, own) })
				}
				switch rand.IntN(20) {
				case 0:
					table.End(func(*Call, Phase) error { return errEnded })
				case 1:
					runtime.Gosched()
					if table.Abandon(c) {
						continue
					}
				}
				<-c.Ended
				if c.Phase() == Abandoned {
					assert.Same(t, errEnded, c.Err)
					continue
				}
				assert.Same(t, own, c.Err)
				table.Recycle(c)
			}
		})
	}
	all.Wait()
	require.Zero(t, table.sweep())
}

type listener struct{ ended atomic.Int64 }

func (l *listener) CallEnded() { l.ended.Add(1) }

func TestDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, begun := start(t, config()), time.Now()
		var l listener
		timed, shed := table.Begin(0, int64(time.Second), nil), table.Begin(0, int64(time.Second), &l)
		plain, first := table.Begin(0, 0, nil), shed.Number()
		require.True(t, shed.Again(shed.Serial(), Shed))
		require.False(t, reply(table, first, nil), "a reply to the earlier attempt")

		<-timed.Ended
		require.Equal(t, time.Second, time.Since(begun))
		require.Same(t, errTimeout, timed.Err)
		synctest.Wait()
		require.EqualValues(t, 1, l.ended.Load())
		require.Same(t, errShed, shed.Err)

		<-plain.Ended
		require.Equal(t, time.Minute+period, time.Since(begun))
	})
}

func TestTableShrinksAndDetectsEachBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, bursts := config(), 0
		cfg.OnBurst = func() { bursts++ }
		table := start(t, cfg)
		used := make(map[uint64]bool)
		for round := 1; round <= 3; round++ {
			var calls []*Call
			for i := range uint32(2 * BurstCalls) {
				c := table.Begin(i, 0, nil)
				require.False(t, used[c.Number()], "a late reply would complete another call")
				used[c.Number()] = true
				calls = append(calls, c)
			}
			for _, c := range calls {
				require.True(t, reply(table, c.Number(), nil))
				<-c.Ended
				table.Recycle(c)
			}
			require.Equal(t, round, bursts)

			time.Sleep(3 * releasePeriod)
			synctest.Wait()
			for i := range table.shards {
				require.LessOrEqual(t, len(table.shards[i].all), 1+keptCalls)
			}
		}
	})
}

func TestSweeperSleepsUntilTheNextSample(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, begun := config(), time.Now()
		var samples []time.Duration
		pauses := []time.Duration{period, time.Minute, 0}
		cfg.OnSweep = func(time.Time) time.Duration {
			samples = append(samples, time.Since(begun))
			return pauses[min(len(samples), len(pauses))-1]
		}
		table := NewTable(cfg)
		table.Start()
		time.Sleep(time.Hour)
		table.Stop()
		require.Equal(t, []time.Duration{period, 2 * period, time.Minute + 3*period}, samples)
	})
}

func TestAbandonedNumberIsNotReused(t *testing.T) {
	table := NewTable(config())
	var abandoned []uint64
	for range 5 {
		c := table.Begin(0, 0, nil)
		require.NotContains(t, abandoned, c.Number())
		abandoned = append(abandoned, c.Number())
		require.True(t, table.Abandon(c))
	}
}
