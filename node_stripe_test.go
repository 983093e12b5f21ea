// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCellFillsThreeCacheLines(t *testing.T) {
	require.LessOrEqual(t, unsafe.Sizeof(cell{}), uintptr(192))
}

func TestOrdinaryActorsNeedNoCellExt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[broker]("broker"), Local[broker]("child"))
		var cells []*cell
		for _, ref := range []Ref{ID("broker", 1), Name("broker", "ann")} {
			require.NoError(t, n.Call(bg, ref, "Run", nil, brokerFunc(func(_ context.Context, b *broker) (int64, error) {
				_, err := Spawn(b, "child", func(child *broker) {
					cells = append(cells, b.cell, child.cell)
					child.Stop()
				})
				return 0, err
			})))
		}
		time.Sleep(time.Minute)
		require.Zero(t, n.Active("child"))
		for _, c := range cells {
			require.Nil(t, c.ext.Load(), "%v", c.ref())
			require.False(t, c.hasChildren())
		}
	})
}

func TestStripedIDsAndEpochs(t *testing.T) {
	n := startNode(t, Config{})
	var ids sync.Map
	var all sync.WaitGroup
	for key := range uint64(16) {
		all.Go(func() {
			last := uint64(0)
			for range 1000 {
				id := n.nextLocal(nil)
				_, isRepeated := ids.LoadOrStore(id, true)
				assert.False(t, isRepeated)
				assert.Greater(t, id, n.begin.UnixMicro())
				epoch := n.nextEpoch(key)
				assert.Greater(t, epoch, last)
				last = epoch
			}
		})
	}
	all.Wait()
}

type turnMetrics struct {
	NoMetrics
	calls, turns atomic.Int64
}

func (m *turnMetrics) Add(c Counter, _ string, n int64) {
	m.calls.Add(1)
	if c == CountTurns {
		m.turns.Add(n)
	}
}

func TestGroupsOfActorsShareFewWrites(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(32))
	synctest.Test(t, func(t *testing.T) {
		const groups, calls = 32, 5000
		metrics := new(turnMetrics)
		n := startBrokers(t, Config{Metrics: metrics}, MaxActive(1000))
		for group := range int64(groups) {
			go func() {
				for range calls {
					assert.NoError(t, n.Call(bg, ID("broker", group), "Nothing", nil))
				}
			}()
		}
		time.Sleep(reportPause + 2*DefaultWheelTick)
		synctest.Wait()
		require.EqualValues(t, groups*calls, metrics.turns.Load())
		k := n.kindOf("broker")
		require.LessOrEqual(t, metrics.calls.Load(), int64(len(k.counts)*(directReports+groups+int(numCounters))))
		for i := range k.counts {
			require.Less(t, k.counts[i][CountTurns].Load(), int64(groups*calls/2), "most turns write one counter")
		}
	})
}
