// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

// TestGroupCostsOneMessagePerGate, whatever the number of its sessions.
func TestGroupCostsOneMessagePerGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		var inboxes []*inbox
		for i := range int64(20) {
			_, in := w.client(troupe.ID("player", i+1), "n0")
			inboxes = append(inboxes, in)
		}
		var room Group
		for _, s := range w.gates["n0"].snapshot() {
			room.Add(s.ref())
		}
		require.Equal(t, len(inboxes), room.Len())
		require.True(t, w.joins["n1"].declare())
		time.Sleep(5 * time.Second) // virtual
		w.frames.take()
		require.NoError(t, room.Push(w.c.Node(1), 1, []byte("all")))
		time.Sleep(time.Second) // virtual
		for i, in := range inboxes {
			require.Equal(t, []string{"all"}, in.all(), "client %d", i)
		}
		require.Equal(t, 1, w.frames.take()[packetMethod.Number])
	})
}
