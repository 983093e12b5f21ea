// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestAttachedOrder(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		for i := range 100 {
			c.send("push", "quiet", "refuse", fmt.Sprint(i))
		}
		for i := range 100 {
			c.expect("before", "push", "before", "failed fedcba98/8: 7 too dear", fmt.Sprint(i))
		}
		s.tell("0", "1", "2")
		c.expect("0", "1", "2")
		time.Sleep(time.Second)
		stats := s.g.List()[0]
		require.Equal(t, []any{"attached", uint64(400), uint64(100), 0}, []any{stats.Transport, stats.Requests, stats.Failed, stats.WindowBytes})
		c.send("kick")
		c.expect("before", "bye kicked: cheater", "EOF")
	})
}

func TestAttachedAtomicHandler(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		c.Write(frameOf(wrapperspb.Int64(101)))
		c.expect("failed 7f/2: 7 too dear")
		s.store.delay.Store(int64(time.Second))
		begun := time.Now()
		c.Write(frameOf(wrapperspb.Int64(3)))
		c.expect("sold")
		require.GreaterOrEqual(t, time.Since(begun), time.Second)
		c.expect("item", "spent 3")
	})
}

func TestAttachedFailures(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		c.send("broken", "panic", "next")
		c.expect("failed fedcba98/8: 0 outcome unknown", "failed fedcba98/7: 0 outcome unknown", "next")
		require.Equal(t, []string{"broken", "panic", "next"}, s.take())

		s.framing.Failed = nil
		for _, command := range []string{"broken", "panic", "exit", "stuck"} {
			c = s.login(hero1)
			c.send(command, "next")
			require.Regexp(t, "^bye reload: .*outcome unknown$", c.next(), command)
			time.Sleep(15 * time.Second)
			require.Equal(t, []string{command, "interrupted"}, s.take())
		}
	})
}

func TestAttachedRequestHasAtMost63Levels(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		list := new(structpb.ListValue)
		for range 31 { // each adds two levels
			list = &structpb.ListValue{Values: []*structpb.Value{structpb.NewListValue(list)}}
		}
		c := s.login(hero1)
		c.Write(frameOf(list))
		c.expect("list")
		c.Write(frameOf(&structpb.ListValue{Values: []*structpb.Value{structpb.NewListValue(list)}}))
		require.Contains(t, c.next(), "malformed body of message 129")
	})
}

func TestAttachedBadInput(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		other := s.login(troupe.ID("hero", 2))
		for cause, sent := range map[string][]byte{
			"frame of 16777216 bytes is too large": {0, 0, 0, 1},
			"frame is too large":                   make([]byte, 65<<10),
			"invalid frame header":                 {0, 0, 0, 0x80},
			"invalid frame: no ID":                 appendFrame(nil, 0, nil),
			"the server cannot process a frame":    {5, 0, 0, 0, 0},
		} {
			c := s.login(hero1)
			c.Write(append(sent, textFrame("behind")...))
			require.Contains(t, c.next(), "bye protocol: "+cause)
			c.expect("EOF")
			other.echo("unaffected")
			require.NotContains(t, s.take(), "behind")
		}
	})
}

func TestAttachedConnectionOutlivesItsActor(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, fault := range map[string]func(s *studio, host int){
		"move": func(s *studio, host int) {
			require.NoError(s.t, s.Node(host).Inspect().Move(s.t.Context(), hero1, s.Node(3-host).Name()))
		},
		"stop":  func(s *studio, host int) { s.Stop(host) },
		"crash": func(s *studio, host int) { s.Crash(host) },
		"no host": func(s *studio, host int) {
			s.Stop(3 - host)
			s.Stop(host)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
				c := s.login(hero1)
				c.echo("first")
				fault(s, s.host())
				time.Sleep(100 * time.Millisecond)
				c.send("a", "b")
				if name == "no host" {
					time.Sleep(10 * time.Second)
					s.Restart(1)
				}
				c.expect("a", "b")
				time.Sleep(45 * time.Second)
				s.tell("pushed")
				c.expect("pushed")
				want := []string{"first", "a", "b"}
				if name == "crash" {
					want = append(want, "missed")
				}
				require.ElementsMatch(t, want, s.take())
			})
		})
	}
}

func TestAttachedStreamThroughMoves(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		for i := range 400 {
			c.send(fmt.Sprint(i))
		}
		for range 8 {
			host := s.host()
			require.NoError(t, s.Node(host).Inspect().Move(t.Context(), hero1, s.Node(3-host).Name()))
			time.Sleep(150 * time.Millisecond)
		}
		s.Stop(s.host())
		for i := range 400 {
			c.expect(fmt.Sprint(i))
		}
		require.Len(t, s.take(), 400)
	})
}

func TestAttachedRequestInACrash(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		host := s.host()
		c.send("slow")
		time.Sleep(time.Second)
		s.Crash(host)
		c.expect("failed fedcba98/6: 0 server unavailable: node unreachable; outcome unknown")
		time.Sleep(time.Second)
		c.echo("next")
		require.NotContains(t, s.take()[1:], "slow")

		s.Stop(3 - host)
		c.send("a")
		c.expect("failed fedcba98/3: 0 server unavailable: no node for this request; busy, try again")
	})
}

func TestAttachedClientSeesNoGap(t *testing.T) {
	for _, behind := range [][]string{nil, {"behind the gap"}} {
		inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
			c := s.login(hero1)
			host := s.Node(s.host()).Name()
			s.Network().Set(host, "n3", memory.Faults{Delay: time.Second})
			s.tell("lost")
			s.Network().Set(host, "n3", memory.Faults{})
			s.Network().Reset(host, "n3")
			time.Sleep(300 * time.Millisecond)
			s.tell(behind...)
			c.expect("bye reload: a message to the client was lost", "EOF")
		})
	}
}

func TestAttachedSecondLogin(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		first := s.login(hero1)
		stale := gate.Frame{Session: s.g.List()[0].Session.ID, ID: idText}
		otherGate, _ := server.Shared[*gate.Gate](s.Server(0))
		second, err := s.attach(otherGate, gate.Identity{Player: hero1})
		require.NoError(t, err)
		first.send("late")
		require.Error(t, s.Node(3).Call(t.Context(), hero1, "Frame", nil, stale), "a frame that was in transit")
		s.tell("new")
		first.expect("bye replaced: ", "EOF")
		second.expect("welcome", "new")

		var pushes journal
		native, err := client.Dial(t.Context(), client.Config{
			Login: s.Login(gate.Claims{Player: hero1}), Dial: s.Connect, OnPush: func(p client.Push) { pushes.add(string(p.Data)) },
		})
		require.NoError(t, err)
		defer native.Close()
		s.tell("native")
		second.expect("bye replaced: ", "EOF")
		require.Equal(t, []string{"native"}, pushes.take())
		require.Empty(t, s.take())
	})
}

func TestAttachedEndings(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.login(hero1)
		c.send("slow", "last")
		c.Close()
		time.Sleep(3 * time.Second)
		require.Equal(t, []string{"slow", "last", "ended"}, s.take())

		s.login(hero1).expect("bye timeout: ", "EOF")
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"ended"}, s.take())

		c = s.login(hero1)
		c.send("slow", "accepted")
		time.Sleep(time.Second)
		time.AfterFunc(time.Millisecond, func() { c.send("late") })
		require.NoError(t, s.g.Drain(t.Context()))
		require.Zero(t, s.g.Sessions())
		c.expect("slow", "accepted", "bye shutdown: ", "EOF")
		c, _ = s.attach(s.g, gate.Identity{Player: hero1})
		c.expect("bye busy: ", "EOF")
		require.Equal(t, []string{"slow", "accepted", "interrupted"}, s.take())
	})
}

func TestAttachedSlowClient(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		near, far := net.Pipe()
		defer near.Close()
		go readFrame(near) // only the welcome
		require.NoError(t, s.g.Attach(t.Context(), far, gate.Identity{Player: hero1}, s.framing))
		begun := time.Now()
		for range 100 {
			s.tell(strings.Repeat("x", 50<<10))
		}
		require.Zero(t, time.Since(begun))
		require.Zero(t, s.g.Sessions())
	})
}

func TestAttachedLimits(t *testing.T) {
	var counters gate.Counters
	cfg := gate.Config{OnFlood: gate.FloodClose, OnDuplicate: gate.RefuseNew, Metrics: &counters}
	cfg.Limits = gate.Limits{Sessions: 1, MessageBurst: 10, BytesPerSecond: 10_000, ByteBurst: 1}
	cfg.Authorize = func(_ context.Context, who gate.Identity, _ troupe.Ref, _ troupe.MethodInfo) error {
		if who.Level < 0 {
			return errors.New("muted")
		}
		return nil
	}
	inStudio(t, oneNode, cfg, func(t *testing.T, s *studio) {
		refused := func(who gate.Identity, want gate.Goodbye) {
			c, err := s.attach(s.g, who)
			require.Equal(t, &want, err)
			c.expect("bye "+want.Reason+": "+want.Text, "EOF")
		}
		refused(gate.Identity{Player: hero1, Device: "banned"}, gate.Goodbye{Reason: "denied", Text: "banned"})
		c := s.login(hero1)
		time.Sleep(10 * time.Second)
		refused(gate.Identity{Player: hero1}, gate.Goodbye{Reason: "duplicate"})
		refused(gate.Identity{Player: troupe.ID("hero", 2)}, gate.Goodbye{Reason: "busy", Text: "the server is full, please wait", RetryAfter: time.Second})

		begun := time.Now()
		c.echo(strings.Repeat("x", 20_000), "delayed")
		require.InDelta(t, 2, time.Since(begun).Seconds(), 0.1)
		c.send(slices.Repeat([]string{"quiet"}, 20)...)
		c.expect("bye flood: ", "EOF")
		c.Close() // ends Timeouts.Linger
		time.Sleep(time.Second)
		require.Equal(t, []int64{4, 0, 11, 3}, []int64{counters.ConnsTotal.Load(), counters.Conns.Load(), counters.Requests.Load(), counters.Refusals.Load()})

		c, _ = s.attach(s.g, gate.Identity{Player: hero1, Level: -1})
		c.send("a")
		c.expect("welcome", "failed fedcba98/3: 0 not allowed")
	})
}

func TestAttachedMistakes(t *testing.T) {
	command := gate.Handle((*hero).command)
	require.Panics(t, func() { gate.NewRouter(testIDs, command, command) })
	require.Panics(t, func() { gate.NewRouter(func(proto.Message) (uint32, bool) { return 0, false }, command) })
	_, err := testIDs.Encode(wrapperspb.Bool(true))
	require.ErrorContains(t, err, "BoolValue has no ID")
	_, err = testIDs.Encode(wrapperspb.String(strings.Repeat("x", gate.MaxPushBytes)))
	require.ErrorIs(t, err, troupe.ErrTooLarge)
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		c, err := s.attach(s.g, gate.Identity{Player: troupe.ID("gate", 1)})
		require.ErrorContains(t, err, "needs the handlers Session and Frame")
		c.expect("EOF")
		s.framing.Encode = func([]byte, gate.Frame) []byte { panic("a bug") }
		c, _ = s.attach(s.g, gate.Identity{Player: hero1})
		c.expect("EOF")
		s.framing.RequestTimeout = 4000
		_, err = s.attach(s.g, gate.Identity{Player: hero1})
		require.ErrorContains(t, err, "RequestTimeout is 4µs")
		s.framing.RequestTimeout, s.framing.Size = 0, nil
		_, err = s.attach(s.g, gate.Identity{Player: hero1})
		require.ErrorIs(t, err, gate.ErrConfig)
	})
}

// TestAttachedSockets uses real connections, and a server that has no listener for players.
func TestAttachedSockets(t *testing.T) {
	cfg := heroServer(new(journal), gate.Config{})
	cfg.DataDir, cfg.HTTP, cfg.AdminHTTP, cfg.Node.Logger = t.TempDir(), server.Off, server.Off, slog.New(slog.DiscardHandler)
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Stop(context.Background())) }()
	require.NoError(t, s.Start(t.Context()))
	g, _ := server.Shared[*gate.Gate](s)

	t.Run("TCP", func(t *testing.T) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer l.Close()
		near, err := net.Dial("tcp", l.Addr().String())
		require.NoError(t, err)
		defer near.Close()
		far, err := l.Accept()
		require.NoError(t, err)
		far.SetDeadline(time.Now()) // of the login dialog
		c := shippedClient{near, t}
		c.send("early")
		require.NoError(t, g.Attach(t.Context(), far, gate.Identity{Player: hero1}, testFraming()))
		for _, b := range textFrame("in pieces") {
			c.Write([]byte{b})
		}
		c.expect("welcome", "early", "in pieces")
		c.echo(strings.Repeat("x", 60<<10))
		c.send("kick")
		c.expect("before", "bye kicked: cheater", "EOF")
	})
	t.Run("WebSocket", func(t *testing.T) {
		ctx, attached := t.Context(), make(chan error, 2)
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			attached <- attachWebSocket(w, r, g, gate.Identity{Player: hero1}, testFraming())
		}))
		defer web.Close()
		ws, _, err := websocket.Dial(ctx, web.URL, nil)
		require.NoError(t, err)
		defer ws.CloseNow()
		require.NoError(t, <-attached)
		ws.Write(ctx, websocket.MessageBinary, textFrame("push"))
		ws.Write(ctx, websocket.MessageBinary, textFrame("kick"))
		for _, want := range []string{"welcome", "before", "push", "before", "bye kicked: cheater"} {
			_, message, err := ws.Read(ctx)
			require.NoError(t, err)
			require.Equal(t, textFrame("%s", want), message)
		}
		ws.CloseNow()

		large, _, err := websocket.Dial(ctx, web.URL, nil)
		require.NoError(t, err)
		defer large.CloseNow()
		require.NoError(t, <-attached)
		err = large.Write(ctx, websocket.MessageBinary, make([]byte, 65<<10))
		for err == nil {
			_, _, err = large.Read(ctx)
		}
		require.Equal(t, websocket.StatusMessageTooBig, websocket.CloseStatus(err))
	})
}

// attachWebSocket is the function of the manual of release c1eded0f.
func attachWebSocket(w http.ResponseWriter, r *http.Request, g *gate.Gate, who gate.Identity, framing gate.Framing) error {
	ws, err := websocket.Accept(w, r, nil)
	if err != nil {
		return err
	}
	ctx := context.WithoutCancel(r.Context()) // the connection outlives the HTTP handler
	conn := websocket.NetConn(ctx, ws, websocket.MessageBinary)
	ws.SetReadLimit(64 << 10) // after NetConn, which removes the limit
	framing.Size = nil
	framing.Receive = func() ([]byte, error) {
		_, message, err := ws.Read(ctx)
		return message, err
	}
	return g.Attach(ctx, conn, who, framing)
}

func TestAttachedFramingMayIgnoreItsBuffer(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		s.framing.Encode = func(_ []byte, m gate.Frame) []byte { return appendFrame(nil, m.ID, m.Body) }
		s.framing.Goodbye = func(b []byte, why *gate.Goodbye) []byte { return append(b[:0], textFrame("%s", why.Reason)...) }
		c := s.login(hero1)
		s.atomically(c, func(h *hero) error {
			for i := range 100 {
				h.say(fmt.Sprint(i))
			}
			return h.link.Session().Kick(h, "")
		})
		for i := range 100 {
			c.expect(fmt.Sprint(i))
		}
		c.expect("done", "kicked", "EOF")
	})
}
