// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const maxBody = 128

var (
	// largestText has a body of maxBody bytes, in protobuf and in JSON.
	largestText = strings.Repeat("x", maxBody-2)
	largeText   = largestText + "x"
)

// An operator has the log and the counters of the gates.
type operator struct {
	log gate.LogBuffer
	gate.Counters
}

func (o *operator) config() gate.Config {
	return gate.Config{Logger: slog.New(slog.NewTextHandler(&o.log, nil)), Metrics: &o.Counters}
}

// count returns how often a text is in the log.
func (o *operator) count(text string) int {
	synctest.Wait()
	return strings.Count(o.log.String(), text)
}

func withMaxBody(t *testing.T, test func(*testing.T, *studio, *operator)) {
	for name, roles := range map[string][]string{"one node": oneNode, "own gateway": ownGateway} {
		t.Run(name, func(t *testing.T) {
			o := new(operator)
			inStudio(t, roles, o.config(), func(t *testing.T, s *studio) {
				s.framing.MaxBodyBytes = maxBody
				test(t, s, o)
			})
		})
	}
}

func smallLines() gate.Framing {
	framing := lineFraming()
	framing.MaxBodyBytes = maxBody
	return framing
}

func TestAttachedReplyOverMaxBodyFails(t *testing.T) {
	withMaxBody(t, func(t *testing.T, s *studio, o *operator) {
		c := s.loginWithLines(smallLines())
		for _, route := range []string{"do", "atomic"} {
			c.send(fmt.Sprintf("5 %s %q", route, largeText), fmt.Sprintf("6 %s %q", route, largestText))
			c.expect("5 "+route+" failed: unknown", fmt.Sprintf("6 %s %q", route, largestText))
		}
		require.Equal(t, 2, o.count("reply=true bytes=129 limit=128"))
		require.EqualValues(t, 2, o.PushesDropped.Load())

		framing := smallLines()
		framing.Failed = nil
		c = s.loginWithLines(framing)
		c.send(fmt.Sprintf("7 do %q", largeText))
		c.expect("bye reload", "EOF")
		require.Equal(t, 1, o.count("the reply is too large"))
	})
}

func TestAttachedReplyOverMaxBodyNamesItsRequest(t *testing.T) {
	withMaxBody(t, func(t *testing.T, s *studio, _ *operator) {
		s.router.Store(gate.NewRouter(testIDs, gate.Handle((*hero).command), gate.Handle((*hero).repeat)))
		c := s.login(hero1)
		_, err := c.Write(append(frameOf(wrapperspb.Int64(maxBody)), textFrame("next")...))
		require.NoError(t, err)
		c.expect(fmt.Sprintf("failed %x/0: 0 the reply is too", idBuy), "next")
	})
}

func (*hero) repeat(_ context.Context, count *buyMessage) (*textMessage, error) {
	return wrapperspb.String(strings.Repeat("x", int(count.Value))), nil
}

func TestAttachedPushOverMaxBodyIsDropped(t *testing.T) {
	withMaxBody(t, func(t *testing.T, s *studio, o *operator) {
		large := wrapperspb.String(largeText)
		script := func(h *hero) error {
			var group gate.Group
			group.Add(h.link.Session())
			err := errors.Join(testIDs.Push(h, &h.link, large), testIDs.Push(h, &group, large), testIDs.Push(h, h.link.Session(), large))
			h.say(largestText)
			return err
		}
		s.script.Store(&script)
		c := s.login(hero1)

		require.NoError(t, s.Node(0).Call(t.Context(), hero1, "Run", nil))
		c.expect(largestText)
		_, err := c.Write(frameOf(new(scriptMessage))) // holds the pushes until its commit
		require.NoError(t, err)
		c.expect(largestText, "done")
		broadcast, err := testIDs.Encode(large)
		require.NoError(t, err)
		for _, broadcast.Volatile = range []bool{false, true} {
			_, err = s.g.Broadcast(broadcast)
			require.NoError(t, err)
		}
		time.Sleep(time.Minute / 2) // for a report of a loss
		c.echo("still open")

		require.Equal(t, loglimit.Burst, o.count("reply=false bytes=129 limit=128"))
		require.EqualValues(t, 8, o.PushesDropped.Load())
		require.NotContains(t, s.take(), "missed")
	})
}

func TestAttachedTextsFitMaxBody(t *testing.T) {
	withMaxBody(t, func(t *testing.T, s *studio, _ *operator) {
		text := "x" + strings.Repeat("ä", maxBody)
		shown := "x" + strings.Repeat("ä", 7)
		refuse := func(*hero) error { return &troupe.UserError{Code: 7, Text: text} }
		s.script.Store(&refuse)
		c := s.login(hero1)
		_, err := c.Write(frameOf(new(scriptMessage)))
		require.NoError(t, err)
		c.expect(fmt.Sprintf("failed %x/0: 7 %s", idScript, shown))

		kick := func(h *hero) error { return h.link.Session().Kick(h, text) }
		s.script.Store(&kick)
		require.NoError(t, s.Node(0).Call(t.Context(), hero1, "Run", nil))
		c.expect("bye kicked: "+shown, "EOF")
	})
}

func TestAttachedFrameOverMaxBodyIsNeverWritten(t *testing.T) {
	large := func(b []byte) []byte { return fmt.Appendln(b, largeText, "x") }
	for function, c := range map[string]struct {
		change   func(*gate.Framing)
		device   string
		sent     string
		received []string
	}{
		"Welcome": {change: func(f *gate.Framing) { f.Welcome = large }},
		"Ping": {
			change:   func(f *gate.Framing) { f.Ping, f.HeartbeatInterval = large, time.Minute },
			received: []string{"hello", "welcome"},
		},
		"Pong": {
			change: func(f *gate.Framing) { f.Pong = func(b []byte, _ gate.Frame) []byte { return large(b) } },
			sent:   "ping", received: []string{"hello", "welcome"},
		},
		"Failed": {
			change: func(*gate.Framing) {}, // it repeats the route
			sent:   "1 " + largeText + " {}", received: []string{"hello", "welcome"},
		},
		"Goodbye": {
			change: func(f *gate.Framing) { f.Goodbye = func(b []byte, _ *gate.Goodbye) []byte { return large(b) } },
			device: "banned",
		},
	} {
		t.Run(function, func(t *testing.T) {
			o := new(operator)
			inStudio(t, oneNode, o.config(), func(t *testing.T, s *studio) {
				s.router.Store(lineRouter)
				framing := smallLines()
				c.change(&framing)
				near, far := memory.Pipe()
				client := newLineClient(t, near)
				err := s.g.Attach(t.Context(), far, gate.Identity{Player: hero1, Device: c.device}, framing)
				require.Equal(t, c.device == "banned", err != nil, err)
				client.expect(c.received...)
				if c.sent != "" {
					client.send(c.sent)
				}
				client.expect("EOF")
				require.Equal(t, 1, o.count("function="+function))
			})
		})
	}
}

func TestAttachedNegativeMaxBodyIsRefused(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		s.framing.MaxBodyBytes = -1
		_, err := s.attach(s.g, gate.Identity{Player: hero1})
		require.ErrorIs(t, err, gate.ErrConfig)
		require.ErrorContains(t, err, "MaxBodyBytes")
	})
}
