// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPushWithoutSessionIsNoError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := startCluster(t).c.Node(0)
		var p Presence
		large := make([]byte, 512<<10)
		for range 2 * maxWaitingBytes / len(large) {
			require.NoError(t, p.Push(node, 1, large), "the gates may still respond")
		}
		time.Sleep(findTimeout + time.Second)
		require.NoError(t, p.Push(node, 1, nil))
		require.NoError(t, p.PushVolatile(node, 1, nil))

		none, ended, ofLostGate := SessionRef{}, SessionRef{Gate: node.Name(), ID: 1}, SessionRef{Gate: "elsewhere", ID: 1}
		for _, s := range []SessionRef{none, ended, ofLostGate} {
			var g Group
			var b Batch
			g.Add(s)
			b.Session(node, s, 1, nil, false)
			require.NoError(t, s.Push(node, 1, nil))
			require.NoError(t, s.PushVolatile(node, 1, nil))
			require.NoError(t, g.Push(node, 1, nil))
			require.NoError(t, b.Send(node))
			require.NoError(t, Multicast(node, []SessionRef{s}, Push{Event: 1}))
			require.ErrorIs(t, s.Kick(node, ""), ErrNoSession)
		}
	})
}
