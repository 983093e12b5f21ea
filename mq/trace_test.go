// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var sampleTrace = troupe.TraceContext{TraceID: [16]byte{0xab}, SpanID: [8]byte{0xcd}, Flags: 1}

// TestTraceContext: the trace context of a sender reaches handlers and consumer groups, also after the
// message was parked and the node has crashed.
func TestTraceContext(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{Keep: time.Minute}).start()
		w.stream() // waits for the server
		ctx := troupe.WithTrace(t.Context(), sampleTrace)
		send := func(e entry) {
			_, err := troupe.Invoke(ctx, troupe.HandleOf(w.node, troupe.Name(w.kind, "a")), ledgerSend, e)
			require.NoError(t, err)
		}
		var c calls
		var consumed troupe.TraceContext
		c.work(w, "group", "group", "tick", func(ctx context.Context) error {
			consumed, _ = troupe.TraceOf(ctx)
			return nil
		})
		send(entry{To: "tick", Event: true})
		w.faults.Store("parked", cannotActivate)
		send(entry{To: "parked", Text: "trace"})
		send(entry{To: "actor", Text: "trace"})
		w.send("a", "untraced", "trace")
		as := troupe.HandleOf(w.node, troupe.Name(w.kind, "as")).With(w.queue.As(ctx, "shop", "1"))
		require.NoError(t, troupe.PostDurable(as, ledgerRecord, time.Time{}, entry{Text: "trace"}))
		time.Sleep(5 * time.Minute)
		require.EqualValues(t, 1, w.messagesIn(parkedSuffix))
		w.crash()
		w.faults.Delete("parked")
		w.start()
		time.Sleep(5 * time.Minute)

		want := []string{"trace" + sampleTrace.Traceparent()}
		saved := w.saved()
		delete(saved, "a")
		require.Equal(t, map[string][]string{"parked": want, "actor": want, "as": want, "untraced": {"trace"}}, saved)
		require.Equal(t, sampleTrace, consumed)
	})
}

func TestTraceHeaders(t *testing.T) {
	flagged, header := sampleTrace, nats.Header{}
	flagged.Flags |= 0xc0
	setTrace(header, flagged.Traceparent())
	require.Equal(t, sampleTrace.Traceparent(), header.Get("traceparent"), "other programs get standard flags")
	require.Equal(t, flagged, traceOf(header))

	require.Equal(t, sampleTrace, traceOf(nats.Header{"Traceparent": {" " + flagged.Traceparent()}}))
	require.Zero(t, traceOf(nats.Header{"traceparent": {"00-cut"}, headerTraceFlags: {"193"}}))
}
