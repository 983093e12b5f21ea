// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/core/pending"
)

type shopper struct{ Actor }

func (s *shopper) Shop(ctx context.Context, shop int64) error {
	return CallFrom(ctx, s, ID("napper", shop), "Sleep", nil, 50*time.Millisecond)
}

func TestFewCallsAreNoBurstWithAnyKeys(t *testing.T) {
	for name, key := range map[string]func(int64) Ref{
		"numbers":    func(i int64) Ref { return ID("shopper", i) },
		"strings":    func(i int64) Ref { return Name("shopper", fmt.Sprint("name", i)) },
		"snowflakes": func(i int64) Ref { return ID("shopper", (1e9+7*i)<<22|1<<12) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var logs bytes.Buffer
				cfg := Config{Logger: slog.New(slog.NewTextHandler(&logs, nil))}
				n := startNode(t, cfg, Virtual[shopper]("shopper"), Virtual[napper]("napper"))
				for i := range int64(1000) {
					require.NoError(t, n.Send(key(i), "Shop", i))
				}
				synctest.Wait()
				calls := waitingCalls(n)
				require.Len(t, calls, 1000)
				var inShard [pending.Shards]int
				for _, c := range calls {
					inShard[c.Number()>>32%pending.Shards]++
				}
				require.Less(t, slices.Max(inShard[:]), 100, "1,000 calls in 64 shards")
				time.Sleep(time.Second)
				synctest.Wait()
				require.NotContains(t, logs.String(), "overloaded")
			})
		})
	}
}

func TestKeptHandleDoesNotYield(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	n, ref := startNode(t, Config{}, Virtual[doer]("doer")), ID("doer", 1)
	nothing := doArgs{func() error { return nil }}
	_, err := Invoke(bg, HandleOf(n, ref), &doMethod, nothing)
	require.NoError(t, err)
	kept := HandleOf(n, ref)
	kept.opened().to.passivate()
	require.Eventually(t, func() bool { return n.kindOf("doer").find(ref) == nil }, time.Minute, time.Millisecond)

	var yields atomic.Int64
	go func() {
		for t.Context().Err() == nil {
			yields.Add(1)
			runtime.Gosched()
		}
	}()
	for range 400 {
		require.NoError(t, Post(kept, &doMethod, nothing))
	}
	require.Less(t, yields.Load(), int64(200), "each send has yielded")
}
