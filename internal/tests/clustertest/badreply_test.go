// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

type oddReplier struct{ troupe.Actor }

func (*oddReplier) Cut(context.Context) (*wrapperspb.StringValue, error) {
	return wrapperspb.String("\xe5"), nil
}

func (*oddReplier) Large(context.Context) (int64, error) { return 1000, nil }

// The handler has run, so the error must not be one that means "not executed".
func TestUnusableReply(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[oddReplier]("odd", OnNode("n1"))} }
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		for method, result := range map[string]any{"Cut": new(any), "Large": new(int8)} {
			err := c.Node(0).Call(bg, troupe.ID("odd", 1), method, result)
			require.ErrorIs(t, err, troupe.ErrEncoding)
			require.NotErrorIs(t, err, troupe.ErrBadArguments)
			var failed *troupe.CallError
			require.ErrorAs(t, err, &failed)
			require.False(t, failed.SafeToRetry())
		}
	})
}
