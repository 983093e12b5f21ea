// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestAttachedReplyHasTheTagOfItsRequest(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.loginWithLines(lineFraming())
		c.send(`7 do "push"`, `0 do "a"`, `0 do "refuse"`, `8 do "quiet"`, `18446744073709551615 atomic "b"`, `9 do "refuse"`)
		c.expect("before", `7 do "push"`, "before", `18446744073709551615 atomic "b"`, "before", "9 do failed: refused")
		require.Equal(t, []string{"push", "a", "refuse", "quiet", "b", "refuse"}, s.take())

		s.run(func(h *hero) error { return gate.JSON.Push(h, &h.link, "do", []int{1}) })
		c.expect("0 do [1]")
	})
}

func TestAttachedRouteFailures(t *testing.T) {
	inEachStudio(t, func(_ *testing.T, s *studio) {
		c := s.loginWithLines(lineFraming())
		c.send(`1 nowhere {}`, `0 nowhere {}`, `2 do {`, `3 do "broken"`, `4 atomic "broken"`, `5 do "a"`)
		c.expect("1 nowhere failed: no route", "2 do failed: bad body", "3 do failed: unknown", "4 atomic failed: not done", `5 do "a"`)
		c.send("6 " + strings.Repeat("x", 256) + " {}")
		c.expect("bye protocol", "EOF")
	})
}

// A rollback does not undo what a call of the handler has changed in another actor.
func TestAttachedAtomicRouteWithAnUnknownOutcome(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		failures := []struct {
			err  error
			want string
		}{
			{&troupe.CallError{Err: troupe.ErrUnreachable, Sent: true}, "unknown"},
			{&troupe.CallError{Err: troupe.ErrUnreachable}, "not done"},
			{troupe.ErrTimeout, "unknown"},
			{context.DeadlineExceeded, "unknown"},
			{troupe.ErrNotCommitted, "not done"},
		}
		c := s.loginWithLines(lineFraming())
		s.router.Store(gate.NewCodecRouter(gate.JSON, gate.HandleRouteAtomic("fail", func(_ *hero, _ context.Context, i *int) (*string, error) {
			return nil, fmt.Errorf("pay the guild: %w", failures[*i].err)
		})))
		for i, failure := range failures {
			c.send(fmt.Sprint("1 fail ", i))
			require.Equal(t, "1 fail failed: "+failure.want, c.next(), "%#v", failure.err)
		}
	})
}

func TestAttachedReplyPrecedesAKick(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		for _, route := range []string{"quit", "atomicQuit"} {
			c := s.loginWithLines(lineFraming())
			c.send("1 "+route+" {}", `2 do "behind"`)
			c.expect("1 "+route+` "done"`, "bye kicked", "EOF")
			time.Sleep(5 * time.Second)
			require.Equal(t, []string{"ended"}, s.take())
		}
	})
}

func TestAttachedRouterChecksItsHandlers(t *testing.T) {
	replyWithoutID := func(*hero, context.Context, *textMessage) (*wrapperspb.BoolValue, error) { return nil, nil }
	noReply := func(*hero, context.Context, *textMessage) (*emptypb.Empty, error) { return nil, nil }
	anyReply := func(*hero, context.Context, *buyMessage) (proto.Message, error) { return nil, nil }
	require.NotPanics(t, func() { gate.NewRouter(testIDs, gate.Handle(noReply), gate.Handle(anyReply)) })

	do := (*hero).do
	for cause, build := range map[string]func(){
		"*wrapperspb.BoolValue has no ID": func() { gate.NewRouter(testIDs, gate.Handle(replyWithoutID)) },
		`route "a" already has a handler`: func() { gate.NewCodecRouter(gate.JSON, gate.HandleRoute("a", do), gate.HandleRoute("a", do)) },
		"route 1 already has a handler":   func() { gate.NewCodecRouter(gate.JSON, gate.HandleRoute(1, do), gate.HandleRoute(uint8(1), do)) },
		"1 to 255 bytes":                  func() { gate.NewCodecRouter(gate.JSON, gate.HandleRoute("", do)) },
		"an integer of 32 bits":           func() { gate.NewCodecRouter(gate.JSON, gate.HandleRoute(int64(1)<<32, do)) },
		"must be protobuf messages":       func() { gate.NewCodecRouter(gate.Protobuf, gate.HandleRoute(1, do)) },
		"it has no route":                 func() { gate.NewCodecRouter(gate.Protobuf, gate.Handle(noReply)) },
		"needs Marshal and Unmarshal":     func() { gate.NewCodecRouter[*hero](gate.Codec{}) },
	} {
		func() {
			defer func() { require.Contains(t, recover(), cause) }()
			build()
		}()
	}
}
