// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

type slowToDeactivate struct{ troupe.Actor }

func (*slowToDeactivate) Touch(context.Context) error { return nil }

func (*slowToDeactivate) OnDeactivate(context.Context) error {
	time.Sleep(time.Second)
	return nil
}

// TestConcurrentStops: the second call waits for the first without stopping virtual time.
func TestConcurrentStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		require.NoError(t, node.Register(troupe.Virtual[slowToDeactivate]("slow")))
		require.NoError(t, node.Start(t.Context()))
		require.NoError(t, node.Call(t.Context(), troupe.ID("slow", 1), "Touch", nil))
		begin := time.Now()
		var stops sync.WaitGroup
		for range 2 {
			stops.Go(func() {
				assert.NoError(t, node.Stop(t.Context()))
				assert.GreaterOrEqual(t, time.Since(begin), time.Second)
			})
		}
		stops.Wait()
	})
}
