// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

type news struct{ Text string }

func TestTopics(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	var mu sync.Mutex
	got := map[int64][]string{}
	for id := range int64(3) {
		require.NoError(t, do(t, n, ID("probe", id), func(_ context.Context, p *probe) error {
			_, err := Subscribe(p, "news", func(_ context.Context, m news) {
				mu.Lock()
				got[p.ID()] = append(got[p.ID()], m.Text)
				mu.Unlock()
			})
			_, bad := Subscribe(p, "news", func(context.Context, int) {})
			require.ErrorIs(t, bad, ErrBadArguments)
			return err
		}))
	}
	require.NoError(t, Publish(n, "nobody listens", 1))
	require.ErrorIs(t, Publish(n, "news", 5), ErrBadArguments)
	require.NoError(t, Publish(n, "news", news{"one"}))
	// A restart ends the subscription of the instance.
	require.ErrorIs(t, do(t, n, ID("probe", 2), panics), ErrPanic)
	require.NoError(t, Publish(n, "news", news{"two"}))
	for id := range int64(3) {
		require.NoError(t, n.Call(bg, ID("probe", id), "Log", nil))
	}
	mu.Lock()
	defer mu.Unlock()
	require.Equal(t, map[int64][]string{0: {"one", "two"}, 1: {"one", "two"}, 2: {"one"}}, got)
}

// Subscriptions that have ended are forgotten by their actor.
func TestEndedSubscriptionsAreForgotten(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		for range 100 {
			stop, err := Subscribe(p, "zone", func(context.Context, int) {})
			require.NoError(t, err)
			stop()
		}
		require.Empty(t, p.cell.extra().subscribed)
		return nil
	}))
}

// Messages of a topic that are queued when their subscription ends are not handled.
func TestUnsubscribe(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	heard := 0
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		unsubscribe, err := Subscribe(p, "news", func(context.Context, int) { heard++ })
		require.NoError(t, err)
		require.NoError(t, Publish(n, "news", 1))
		unsubscribe()
		return Publish(n, "news", 2)
	}))
	require.NoError(t, n.Call(bg, ID("probe", 1), "Note", nil, 1))
	require.Zero(t, heard)
}

// TestTopicOfManySubscribers: what a subscription and its end cost does not grow with the
// number of subscribers. Copies of their list would show in the bytes allocated.
func TestTopicOfManySubscribers(t *testing.T) {
	const each = 2 << 10 // bytes; a list of half of the subscribers takes 40 KB or more
	subscribers := 50_000
	if !testlevel.IsLong() {
		subscribers = 10_000
	}
	n := startNode(t, Config{CallTimeout: 5 * time.Minute}, Virtual[probe]("probe"))
	allocated := func() uint64 {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.TotalAlloc
	}
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		begin := allocated()
		ends := make([]func(), subscribers)
		for i := range ends {
			var err error
			ends[i], err = Subscribe(p, "world", func(context.Context, int) {})
			require.NoError(t, err)
		}
		subs, _ := n.topics.subscribers("world")
		require.Len(t, subs, subscribers)
		for _, end := range ends {
			end()
		}
		require.Less(t, allocated()-begin, uint64(subscribers*each))
		require.Empty(t, n.topics.topics)
		return nil
	}))
}

// TestTopicSubscribersLeave: whoever leaves, in whatever order and however often, the
// others stay.
func TestTopicSubscribersLeave(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		var ends []func()
		for range 5 {
			end, err := Subscribe(p, "world", func(context.Context, int) {})
			require.NoError(t, err)
			ends = append(ends, end)
		}
		all, _ := n.topics.subscribers("world")
		for left, i := range []int{1, 4, 0, 3} {
			ends[i]()
			ends[i]()
			subs, _ := n.topics.subscribers("world")
			require.Len(t, subs, 4-left)
			require.Contains(t, subs, all[2])
			require.NotContains(t, subs, all[i])
		}
		return nil
	}))
}

// TestTopicStays: a subscriber that stays hears everything, in each publisher's order,
// while others come and go.
func TestTopicStays(t *testing.T) {
	const publishers, messages = 4, 2000
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	var heard [publishers]int
	all := make(chan struct{})
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		left := publishers * messages
		_, err := Subscribe(p, "world", func(_ context.Context, m [2]int) {
			assert.Equal(t, heard[m[0]], m[1])
			heard[m[0]]++
			if left--; left == 0 {
				close(all)
			}
		})
		return err
	}))
	for i := range publishers {
		go func() {
			for m := range messages {
				_ = Publish(n, "world", [2]int{i, m})
			}
		}()
	}
	for {
		select {
		case <-all:
			return
		default:
		}
		require.NoError(t, do(t, n, ID("probe", 2), func(_ context.Context, p *probe) error {
			end, err := Subscribe(p, "world", func(context.Context, [2]int) {})
			if err == nil {
				end()
			}
			return err
		}))
	}
}
