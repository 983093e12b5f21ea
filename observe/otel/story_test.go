// SPDX-License-Identifier: MIT

package otel_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/observe/otel/internal/story"
)

type recording struct {
	*story.World
	t        *testing.T
	recorder *tracetest.SpanRecorder
	// queueDown makes the queue refuse messages.
	queueDown atomic.Bool
}

func record(t *testing.T, opts otel.Options, test func(t *testing.T, r *recording)) {
	synctest.Test(t, func(t *testing.T) {
		r := &recording{t: t, recorder: tracetest.NewSpanRecorder()}
		r.World = story.Start(t, sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(r.recorder)), opts, func(troupe.Ref, []troupe.Letter) error {
			if r.queueDown.Load() {
				return errors.New("the queue is down")
			}
			return nil
		})
		test(t, r)
	})
}

// spans lets d of virtual time pass, and returns the spans since the last call. All must have ended.
func (r *recording) spans(d time.Duration) (spans []story.Span) {
	time.Sleep(d)
	synctest.Wait()
	require.Len(r.t, r.recorder.Ended(), len(r.recorder.Started()))
	for _, s := range r.recorder.Ended() {
		span := story.Span{ID: s.SpanContext().SpanID().String(), Name: s.Name(), Kind: s.SpanKind().String(), Attributes: map[string]string{}}
		if s.Parent().IsValid() {
			span.Parent = s.Parent().SpanID().String()
		}
		for _, link := range s.Links() {
			span.Link = link.SpanContext.SpanID().String()
		}
		for _, a := range s.Attributes() {
			span.Attributes[string(a.Key)] = a.Value.String()
		}
		span.Attributes["status"] = fmt.Sprint(s.Status(), s.Events())
		spans = append(spans, span)
	}
	r.recorder.Reset()
	return spans
}

func (r *recording) tree(d time.Duration) string { return story.Tree(r.spans(d)) }

func TestPurchase(t *testing.T) {
	record(t, otel.Options{Ratio: 1}, func(t *testing.T, r *recording) {
		require.NoError(t, r.Client(1).Buy(t.Context(), story.Succeed))
		spans := r.spans(10 * time.Second)
		require.Equal(t, story.Purchase, story.Tree(spans))
		for _, s := range spans {
			if s.Name == "guild/Join" && s.Kind == "server" {
				require.Equal(t, "guild/7", s.Attributes["troupe.actor.id"])
				require.Equal(t, "player/1", s.Attributes["troupe.sender.id"])
				require.Equal(t, "guild/Join", s.Attributes["rpc.method"])
			}
		}
	})
}

func TestCrashBetweenSaveAndDelivery(t *testing.T) {
	record(t, otel.Options{Ratio: 1}, func(t *testing.T, r *recording) {
		r.queueDown.Store(true)
		require.NoError(t, r.Client(1).Buy(t.Context(), story.Succeed))
		r.Crash(1)
		time.Sleep(10 * time.Second)
		r.Restart(1)
		r.queueDown.Store(false)
		require.Equal(t, story.Purchase, r.tree(time.Minute))
	})
}

func TestOutcomes(t *testing.T) {
	record(t, otel.Options{Ratio: 1, HideIDs: true}, func(t *testing.T, r *recording) {
		player := r.Client(1)
		require.NoError(t, player.Buy(t.Context(), story.Succeed))
		r.spans(10 * time.Second)
		for _, c := range []struct {
			ending                     int32
			request, turn, call, guild string
		}{
			{ending: story.Refuse},
			{story.Fail, " failed: _OTHER", " failed: _OTHER", " failed: _OTHER", " failed: _OTHER"},
			{story.Hang, " failed: _OTHER", " failed: call timed out", " unknown: call timed out", ""},
			{story.Panic, " failed: _OTHER", " failed: handler panicked", " failed: handler panicked", " failed: handler panicked"},
		} {
			require.Error(t, player.Buy(t.Context(), c.ending))
			spans := r.spans(61 * time.Second)
			require.Equal(t, fmt.Sprintf(`player/Buy (server) n0%s
  player/Buy (internal) n0%s
    guild/Join (client) n0%s
      guild/Join (server) n1%s
`, c.request, c.turn, c.call, c.guild), story.Tree(spans), "ending %d", c.ending)
			require.NotRegexp(t, "secret|bug|full|player/1|guild/7", fmt.Sprint(spans))
		}
	})
}

// Sends, topics and off-turn work continue the trace. A timer and a reminder each start one linked
// trace, although they set themselves again forever.
func TestWorkWithoutWaiting(t *testing.T) {
	record(t, otel.Options{Ratio: 1}, func(t *testing.T, r *recording) {
		player := r.Client(1)
		require.NoError(t, player.Buy(t.Context(), story.Succeed))
		r.spans(10 * time.Second)
		require.NoError(t, player.Shout(t.Context()))
		require.Equal(t, `player/Shout (server) n0
  player/Shout (internal) n0
    bank/Note (consumer) n2
    guild/Hear (consumer) n1
      send guild/Expire (producer) n1
        ~ process guild/Expire (consumer) n1
          send guild/Expire (producer) n1
    publish (producer) n0
      bank/Count (client) n1
        bank/Count (server) n2
    web request (internal)
      bank/Count (client) n0
        bank/Count (server) n2
    ~ timer player (internal) n0
      bank/Note (consumer) n2
`, r.tree(30*time.Second))
	})
}

func TestTransaction(t *testing.T) {
	record(t, otel.Options{Ratio: 1}, func(t *testing.T, r *recording) {
		player := r.Client(1)
		require.NoError(t, player.Trade(t.Context(), false))
		r.spans(time.Second) // with the activations
		for refuse, outcome := range map[bool]string{false: "", true: " not done:"} {
			if err := player.Trade(t.Context(), refuse); refuse {
				var status *client.StatusError
				require.ErrorAs(t, err, &status)
				require.Equal(t, "13 the guild has debts", fmt.Sprint(status.User, " ", status.Text), "the client gets the step's error")
			} else {
				require.NoError(t, err)
			}
			require.Equal(t, `player/Trade (server) n0
  player/Trade (internal) n0
    transaction (internal) n0`+outcome+`
      bank/transaction (client) n0
        bank/transaction (server) n2
          guild/transaction (client) n2
            guild/transaction (server) n1
`, r.tree(time.Second))
		}
	})
}

func TestEndlessExchangeHasAnEnd(t *testing.T) {
	record(t, otel.Options{Ratio: 1, MaxSpans: 50}, func(t *testing.T, r *recording) {
		require.NoError(t, r.Client(1).Chat(t.Context()))
		byNode := make(map[string]int)
		for _, s := range r.spans(time.Second) {
			byNode[s.Attributes["troupe.node"]]++
		}
		require.Equal(t, map[string]int{"n0": 50, "n1": 50}, byNode)
		require.Empty(t, r.spans(time.Second))
	})
}

func TestFollow(t *testing.T) {
	record(t, otel.Options{Ratio: -1}, func(t *testing.T, r *recording) {
		followed, other := r.Client(1), r.Client(2)
		play := func() string {
			require.NoError(t, errors.Join(followed.SendIdle(), other.SendIdle(), other.Idle(t.Context())))
			return r.tree(time.Second)
		}
		require.Empty(t, play())
		stop := r.Tracer.Follow(troupe.ID("player", 1), time.Hour)
		require.Equal(t, "player/Idle (server) n0\n  player/Idle (consumer) n0\n", play())
		stop()
		require.Empty(t, play())
		r.Tracer.Follow(troupe.ID("player", 1), time.Second/2)
		require.NotEmpty(t, play())
		require.Empty(t, play())
	})
}
