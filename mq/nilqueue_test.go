// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/recipes"
)

func TestNilQueueNamesItsCause(t *testing.T) {
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.NoError(t, node.Register(troupe.Virtual[recipes.Player]("player")))
	defer node.Stop(t.Context())

	var q *Queue
	for _, err := range []error{
		Work(q, "audit", "loot", func(context.Context, int) error { return nil }),
		recipes.PlayerOf(node, 1).With(q.As(t.Context(), "shop", "order")).DurableGrant(recipes.Goods{}),
	} {
		require.ErrorIs(t, err, ErrConfig)
		require.ErrorContains(t, err, "no mq.Part")
	}
}
