// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

// packetCounter hears what its node is told for its gate, and counts what is for clients.
type packetCounter struct{ troupe.Actor }

type packetCount struct{ pushes atomic.Int64 }

func (a *packetCounter) OnActivate(context.Context) error {
	c, _ := troupe.Service[*Cluster](a)
	count, _ := troupe.Service[*packetCount](a)
	_, err := troupe.Subscribe(a, topicOf(a.Node().Name()), func(_ context.Context, p packet) {
		var m gateMessage
		if err := c.codec.Parse(p.Body, reflect.ValueOf(&m).Elem()); err == nil && (m.Deliver != nil || m.Batch != nil) {
			count.pushes.Add(1)
		}
	})
	return err
}

func (a *packetCounter) Begin(context.Context) error { return nil }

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
		count := new(packetCount)
		troupe.Provide(w.c.Node(0), count)
		require.NoError(t, w.c.Node(0).Call(t.Context(), troupe.Ref{Kind: "counter", Node: "n0"}, "Begin", nil))
		time.Sleep(time.Second) // virtual: the others hear of the subscriber
		require.NoError(t, room.Push(w.c.Node(1), 1, []byte("all")))
		time.Sleep(time.Second) // virtual
		for i, in := range inboxes {
			require.Equal(t, []string{"all"}, in.all(), "client %d", i)
		}
		require.EqualValues(t, 1, count.pushes.Load())
	})
}
