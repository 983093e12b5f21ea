// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCallerOfADeferredReplyHoldsNoSlot(t *testing.T) {
	inEveryKind(t, func(t *testing.T, n *Node) {
		onBroker(t, n, 1, func(context.Context, *broker) {})
		synctest.Wait()
		n.monitor.Local.Saturate(n.now(), 127) // one slot is free
		begun := time.Now()
		for range 3 {
			reply, responded := deferredCall(t, n, bg)
			synctest.Wait()
			onBroker(t, n, 1, func(context.Context, *broker) { _ = reply.Send(1) }) // responded has the outcome
			require.NoError(t, (<-responded).err)
		}
		require.Zero(t, time.Since(begun))

		_, isFree := n.monitor.Local.TryAcquire()
		require.True(t, isFree)
		_, isFree = n.monitor.Local.TryAcquire()
		require.False(t, isFree, "a slot was released twice")
		n.monitor.Local.Stop()
	})
}
