// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

type joinCounter struct{ troupe.Actor }

func (a *joinCounter) Add(context.Context) error {
	count, _ := troupe.Service[*atomic.Int64](a)
	count.Add(1)
	return nil
}

// No message is lost if other nodes learn of a new member before that node does.
func TestShardsMoveToStartingNode(t *testing.T) {
	const shards, messages = 16, 3000
	for phase := time.Duration(0); phase < 250*time.Millisecond; phase += 40 * time.Millisecond { // of the placement's period
		synctest.Test(t, func(t *testing.T) {
			var count atomic.Int64
			c := troupetest.Start(t, troupetest.Config{
				Voters: 1,
				Kinds: func(int) []troupe.Kind {
					return []troupe.Kind{troupe.Stub[joinCounter]("counter", troupe.Shards(shards))}
				},
				Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, &count) },
			})
			c.Network().Set(c.Name(0), "n3", memory.Faults{Delay: 100 * time.Millisecond})
			var sender sync.WaitGroup
			sender.Go(func() {
				for i := range int64(messages) {
					if err := c.Node(1).Send(troupe.ID("counter", i%shards), "Add"); err != nil {
						t.Error(err)
					}
					time.Sleep(time.Millisecond)
				}
			})
			time.Sleep(time.Second + phase)
			added := c.Add()
			sender.Wait()
			time.Sleep(time.Second)
			require.Positive(t, c.Node(added).Active("counter"))
			require.EqualValues(t, messages, count.Load())
		})
	}
}
