// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// In a cluster, the callers' node cannot know that the replies are deferred.
func TestCallersThatWaitAreNoOverload(t *testing.T) {
	for name, gap := range map[string]time.Duration{"at once": 0, "one by one": 100 * time.Microsecond} {
		t.Run(name, func(t *testing.T) {
			onBothStages(t, func(t *testing.T, s *puppetStage) {
				s.ping()
				require.NoError(t, s.home.Call(bg, extra(1), "Work", nil, time.Duration(0)))
				ctx, cancel := context.WithTimeout(bg, time.Minute)
				var callers sync.WaitGroup
				defer callers.Wait()
				defer cancel()
				for i := range 3000 {
					callers.Go(func() {
						time.Sleep(time.Duration(i) * gap)
						assert.ErrorIs(t, s.home.Call(ctx, extra(1), "Keep", nil), troupe.ErrCanceled)
					})
				}
				for range 100 {
					time.Sleep(7 * time.Millisecond)
					require.LessOrEqual(t, s.ping(), 20*time.Millisecond)
				}
				require.NotContains(t, strings.Join(s.log.take(), "\n"), "overloaded")
			})
		})
	}
}

func TestTickDoesNotSleepForASlowReceiver(t *testing.T) {
	const filling = troupe.DefaultMailboxLimit/2 + 1000
	for name, begin := range map[string]func(p *puppet, send func(troupe.Caller)){
		"tick":              func(p *puppet, send func(troupe.Caller)) { tickEvery50(p, func() { send(p) }) },
		"timer as the node": func(p *puppet, send func(troupe.Caller)) { p.After(0, func(context.Context) { send(p.Node()) }) },
		"handler between ticks": func(p *puppet, send func(troupe.Caller)) {
			tickEvery50(p, func() {})
			send(p)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onStandaloneStage(t, func(t *testing.T, s *puppetStage) {
				require.NoError(t, s.home.Send(extra(1), "Work", time.Second))
				var sent atomic.Bool
				send := func(from troupe.Caller) {
					if sent.Swap(true) {
						return
					}
					begun := time.Now()
					for range filling {
						if err := troupe.SendFrom(from, extra(1), "Work", time.Duration(0)); err != nil {
							t.Error(err)
							return
						}
					}
					assert.Zero(t, time.Since(begun))
				}
				s.call(func(_ context.Context, p *puppet) { begin(p, send) })
				time.Sleep(2 * time.Second)
				require.True(t, sent.Load())
			})
		})
	}
}

// spanEnds is a Tracer that reports how the spans of handlers end.
type spanEnds chan spanEnd

type spanEnd struct {
	took time.Duration
	err  error
}

func (spanEnds) Sample(troupe.SpanInfo) bool { return false }

func (spanEnds) Current(context.Context) (troupe.TraceContext, bool) {
	return troupe.TraceContext{}, false
}

func (e spanEnds) Begin(info troupe.SpanInfo) (context.Context, troupe.TraceContext, func(error)) {
	begun := time.Now()
	return bg, someTrace, func(err error) {
		if info.Kind == troupe.SpanTurn {
			e <- spanEnd{time.Since(begun), err}
		}
	}
}

// laterReplier defers its reply, and then calls the test's function.
type laterReplier struct{ troupe.Actor }

type afterDeferral func(*troupe.Actor, troupe.Reply[struct{}]) error

func (r *laterReplier) Defer(_ context.Context, then afterDeferral) error {
	reply, err := troupe.DeferReply[struct{}](r)
	if err != nil {
		return err
	}
	return then(&r.Actor, reply)
}

func (*laterReplier) Activate(context.Context) error { return nil }

func TestSpanHasTheTimeAndOutcomeOfADeferredReply(t *testing.T) {
	errLater := errors.New("later")
	afterSecond := func(f func(*troupe.Actor, troupe.Reply[struct{}])) afterDeferral {
		return func(a *troupe.Actor, r troupe.Reply[struct{}]) error {
			a.After(time.Second, func(context.Context) { f(a, r) })
			return nil
		}
	}
	for name, c := range map[string]struct {
		then afterDeferral
		want spanEnd
	}{
		"Send":          {afterSecond(func(_ *troupe.Actor, r troupe.Reply[struct{}]) { assert.NoError(t, r.Send(struct{}{})) }), spanEnd{time.Second, nil}},
		"Fail":          {afterSecond(func(_ *troupe.Actor, r troupe.Reply[struct{}]) { assert.NoError(t, r.Fail(errLater)) }), spanEnd{time.Second, errLater}},
		"stop":          {afterSecond(func(a *troupe.Actor, _ troupe.Reply[struct{}]) { a.Stop() }), spanEnd{time.Second, troupe.ErrCanceled}},
		"no reply":      {afterSecond(func(*troupe.Actor, troupe.Reply[struct{}]) {}), spanEnd{5 * time.Second, troupe.ErrTimeout}},
		"early Fail":    {func(_ *troupe.Actor, r troupe.Reply[struct{}]) error { return r.Fail(errLater) }, spanEnd{0, errLater}},
		"handler fails": {func(*troupe.Actor, troupe.Reply[struct{}]) error { return errLater }, spanEnd{0, errLater}},
		"panic":         {func(*troupe.Actor, troupe.Reply[struct{}]) error { panic("a bug") }, spanEnd{0, troupe.ErrPanic}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, options := range [][]troupe.Option{nil, {troupe.Inline()}} {
				synctest.Test(t, func(t *testing.T) {
					ends, ref := make(spanEnds, 2), troupe.ID("replier", 1)
					n := startStandalone(t, troupe.Config{Tracer: ends}, troupe.Virtual[laterReplier]("replier", options...))
					require.NoError(t, n.Call(bg, ref, "Activate", nil))
					synctest.Wait()
					require.ErrorIs(t, n.Call(troupe.WithTrace(bg, someTrace), ref, "Defer", nil, c.then), c.want.err)
					time.Sleep(time.Minute)
					require.Len(t, ends, 1)
					end := <-ends
					require.ErrorIs(t, end.err, c.want.err)
					require.InDelta(t, c.want.took, end.took, float64(50*time.Millisecond))
				})
			}
		})
	}
}
