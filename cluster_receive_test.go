// SPDX-License-Identifier: MIT

package troupe_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tests/clustertest"
	"github.com/troupe-go/troupe/troupetest"
)

// The messages of other senders are checked and delivered, singly and in streaks, while the locks of one sender are held.
func TestUnrelatedSendersShareNoLock(t *testing.T) {
	clustertest.WithLedgers(t, func(t *testing.T, c *troupetest.Cluster) {
		const senders, each = 1000, 4
		h := clustertest.FarLedger(t, c, 1)
		var others []troupe.Ref
		for id := range int64(senders) {
			others = append(others, troupe.ID("ledger", 100+id))
		}
		unrelated, unlock := troupe.LockFences(c.Node(0), troupe.ID("ledger", 77), others)
		defer unlock()
		require.Greater(t, len(unrelated), senders*95/100)
		for _, sender := range unrelated {
			require.NoError(t, troupe.Streak(c.Node(0), "n1", h.Ref(), "Note", sender, 1<<40, each, func() {}))
		}
		got, err := troupe.Invoke(bg, h, &clustertest.LedgerAll, clustertest.CounterNone{})
		require.NoError(t, err)
		require.Len(t, got.List, each*len(unrelated))
	})
}

// hoarder keeps its arguments.
type hoarder struct {
	troupe.Actor
	blobs [][]byte
	texts []string
}

func (h *hoarder) Keep(_ context.Context, blob []byte, text string) error {
	h.blobs, h.texts = append(h.blobs, blob), append(h.texts, text)
	return nil
}

func (h *hoarder) Blob(_ context.Context, i int) ([]byte, error) { return h.blobs[i], nil }

func (h *hoarder) Text(_ context.Context, i int) (string, error) { return h.texts[i], nil }

// The buffers of large messages are reused on both nodes, which changes no argument or result that was kept.
func TestLargeArgumentsStayIntact(t *testing.T) {
	cfg := troupetest.Config{Nodes: 2, Voters: 1, Kinds: func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[hoarder]("hoarder", clustertest.OnNode("n0"))}
	}}
	clustertest.InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, _ *clustertest.World) {
		const count = 12
		n, ref := c.Node(1), troupe.ID("hoarder", 1)
		payload := func(i int) []byte { return bytes.Repeat([]byte{'a' + byte(i)}, []int{40_000, 200_000, 3000}[i%3]) }
		for i := range count {
			require.NoError(t, n.Send(ref, "Keep", payload(i), string(payload(i))))
		}
		blobs, texts := make([][]byte, count), make([]string, count)
		for i := range count {
			require.NoError(t, n.Call(bg, ref, "Blob", &blobs[i], i))
			require.NoError(t, n.Call(bg, ref, "Text", &texts[i], i))
		}
		for i := range count {
			require.True(t, bytes.Equal(payload(i), blobs[i]) && string(payload(i)) == texts[i], "message %d has changed", i)
		}
	})
}
