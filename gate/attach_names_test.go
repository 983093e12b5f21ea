// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// spanNames is a troupe.Tracer that records the methods of the heroes' spans, once it is on.
type spanNames struct {
	journal
	isOn atomic.Bool
}

func (n *spanNames) Sample(info troupe.SpanInfo) bool {
	return n.isOn.Load() && info.Kind == troupe.SpanRequest
}

func (*spanNames) Current(context.Context) (troupe.TraceContext, bool) {
	return troupe.TraceContext{}, false
}

func (n *spanNames) Begin(info troupe.SpanInfo) (context.Context, troupe.TraceContext, func(error)) {
	if info.To != hero1 || info.Kind == troupe.SpanStore {
		return nil, troupe.TraceContext{}, nil
	}
	n.add(info.Method)
	return context.Background(), troupe.TraceContext{TraceID: [16]byte{1}, SpanID: [8]byte{1}, Flags: 1}, func(error) {}
}

type requestNames struct {
	gate.Counters
	journal
}

func (n *requestNames) Request(_, method string, _ uint32, _ time.Duration, _, _ int) { n.add(method) }

func TestAttachedMessagesHaveNames(t *testing.T) {
	for _, roles := range [][]string{oneNode, ownGateway} {
		var metrics requestNames
		inStudio(t, roles, gate.Config{Metrics: &metrics}, func(t *testing.T, s *studio) {
			c := s.loginWithLines(lineFraming())
			tap := s.Node(s.host()).Inspect()
			_, err := tap.Messages(t.Context(), hero1, 0)
			require.NoError(t, err)
			c.send(`1 do "a"`, `2 invented {}`)
			c.expect(`1 do "a"`, "2 invented failed: no route")

			messages, err := tap.Messages(t.Context(), hero1, 0)
			require.NoError(t, err)
			require.Equal(t, []any{"do", "client", `"a"`}, []any{messages[0].Method, messages[0].Via, string(messages[0].Args[0].Value)})
			require.Equal(t, []string{"do", "Frame"}, metrics.take(), "a client cannot create a time series")

			s.spans.isOn.Store(true)
			c.send(`3 atomic "b"`)
			c.expect(`3 atomic "b"`)
			traced := s.spans.take()
			require.GreaterOrEqual(t, len(traced), 2)
			require.Equal(t, []string{"atomic"}, slices.Compact(traced))

			s.router.Store(heroRouter)
			s.login(hero1).echo("a")
			time.Sleep(time.Second)
			require.Equal(t, []string{"atomic", "google.protobuf.StringValue"}, metrics.take())
		})
	}
}
