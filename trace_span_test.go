// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestTracedSendFencesEarlierActivations is TestFenceKnowsWhoSpokeHere for a message with a trace
// context, which does not use the meta of cell.stamp.
func TestTracedSendFencesEarlierActivations(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, n.Stop(context.Background())) })
	k, ref, cl := n.kindOf("probe"), ID("probe", 1), &cluster{node: n}
	c, err := k.resolve(ref)
	require.NoError(t, err)
	n.cluster, k.clustered = cl, true
	defer func() { n.cluster, k.clustered = nil, false }()
	c.epoch.Store(5)

	h := sending{node: n, from: c, kind: k, ctx: WithTrace(t.Context(), TraceContext{TraceID: [16]byte{1}, SpanID: [8]byte{1}})}
	e := envelope{meta: &meta{trace: h.trace()}}
	h.stamp(&e)
	require.NotNil(t, e.meta.trace)
	require.ErrorIs(t, cl.fences.pass(cl, k, ref, 4, true), ErrFenced)
}
