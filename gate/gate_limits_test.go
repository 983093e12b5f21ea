// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport/memory"
)

// A limitedGate is a gate in virtual time, with what its operator sees.
type limitedGate struct {
	*Gate
	t        *testing.T
	backend  *fakeBackend
	log      logBuffer
	counters Counters
}

func withLimits(t *testing.T, change func(*Config), test func(t *testing.T, g *limitedGate)) {
	synctest.Test(t, func(t *testing.T) {
		g := &limitedGate{t: t, backend: newFakeBackend()}
		g.Gate = newTestGate(t, g.backend, func(c *Config) {
			c.Logger, c.Metrics = slog.New(slog.NewTextHandler(&g.log, nil)), &g.counters
			change(c)
		})
		test(t, g)
	})
}

func (g *limitedGate) pipe(context.Context, string) (net.Conn, error) {
	near, far := memory.Pipe()
	go g.ServeConn(far)
	return near, nil
}

func (g *limitedGate) dial() *rawConn {
	conn, err := g.pipe(g.t.Context(), "")
	require.NoError(g.t, err)
	return newRaw(g.t, conn)
}

func (g *limitedGate) player(id int64) *rawConn {
	c := g.dial()
	c.login(troupe.ID("player", id))
	return c
}

// requireWarning expects exactly one warning, however often the limit was reached.
func (g *limitedGate) requireWarning(remedy string) {
	g.t.Helper()
	synctest.Wait()
	log := g.log.String()
	require.Equal(g.t, 1, strings.Count(log, `level=WARN msg="gate: limit reached"`), log)
	require.Regexp(g.t, `remedy="[^"]*`+remedy, log)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func TestLimitsOfLoginsNameTheirRemedy(t *testing.T) {
	for remedy, change := range map[string]func(*Config){
		"Limits.Sessions": func(c *Config) { c.Limits.Sessions = 1 },
		"Limits.Pending":  func(c *Config) { c.Limits.Pending = 2 },
	} {
		withLimits(t, change, func(t *testing.T, g *limitedGate) {
			g.player(1)
			g.dial()
			g.dial()
			synctest.Wait()
			for range 3 {
				c := g.dial()
				c.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}).Append(nil))
				require.Equal(t, fullText, c.expectGoodbye(frame.ReasonBusy).Text)
			}
			g.requireWarning(remedy)
			require.EqualValues(t, 3, g.counters.Refusals.Load())
		})
	}
}

func TestShedLoginsAreCountedAndLogged(t *testing.T) {
	withLimits(t, func(c *Config) { c.overloaded = func() bool { return true } }, func(t *testing.T, g *limitedGate) {
		require.False(t, g.queueLogin(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/login", nil)))
		g.requireWarning("add CPUs")
		_, hasTurn := (&signUpTurn{g: g.Gate, header: http.Header{}}).Take(t.Context())
		require.False(t, hasTurn)
		require.EqualValues(t, 2, g.counters.Refusals.Load())
	})
}

func TestInFlightLimitRefusesOnlyCalls(t *testing.T) {
	withLimits(t, func(c *Config) { c.Limits.InFlight = 1 }, func(t *testing.T, g *limitedGate) {
		first, second := g.player(1), g.player(2)
		first.request(1, methodBlock, "block")
		synctest.Wait()
		second.send((&frame.Request{Seq: 1, Method: methodMove, Flags: frame.FlagOneWay, Args: []byte("move")}).Append(nil))
		second.request(2, methodEcho, "echo")
		reply := second.expectReply(2)
		require.Equal(t, CodeBusy, reply.Code)
		require.Contains(t, reply.Text, "overloaded")
		require.Equal(t, []string{"player/1 block", "player/2 move"}, g.backend.log())
		g.requireWarning("Limits.InFlight")
	})
}

func TestFullInboxKeepsRequestsInOrder(t *testing.T) {
	for _, limits := range []Limits{{InboxRequests: 4}, {InboxBytes: 8}} {
		withLimits(t, func(c *Config) { c.Limits = limits }, func(t *testing.T, g *limitedGate) {
			const requests = 50
			c := g.player(1)
			for n := range uint64(requests) {
				c.request(n+1, methodBlock, fmt.Sprintf("%02d", n))
			}
			time.Sleep(time.Second)
			s := g.snapshot()[0]
			s.mu.Lock()
			queued := len(s.inbox)
			s.mu.Unlock()
			require.Equal(t, 4, queued)
			close(g.backend.release)
			for n := range uint64(requests) {
				require.Equal(t, fmt.Sprintf("%02d", n), string(c.expectReply(n+1).Data))
			}
		})
	}
}

func TestRatesThatRefuseNameTheirRemedy(t *testing.T) {
	open := Route{Kind: "guild", Authorize: func(context.Context, Identity, troupe.Ref) error { return nil }}
	withLimits(t, func(c *Config) { c.Routes, c.Limits.RoutedBurst = map[string]Route{"guild": open}, 1 }, func(t *testing.T, g *limitedGate) {
		c := g.player(1)
		for i, want := range []uint32{CodeOK, CodeBusy, CodeBusy} {
			c.send((&frame.Request{Seq: uint64(i + 1), Method: methodEcho, Flags: frame.FlagRouted, Route: "guild"}).Append(nil))
			require.Equal(t, want, c.expectReply(uint64(i+1)).Code)
		}
		g.requireWarning("Limits.RoutedPerSecond")
	})
	withLimits(t, func(c *Config) { c.OnFlood, c.Limits.MessageBurst = FloodClose, 1 }, func(t *testing.T, g *limitedGate) {
		c := g.player(1)
		c.request(1, methodEcho, "")
		c.request(2, methodEcho, "")
		c.expectGoodbye(frame.ReasonFlood)
		g.requireWarning("Limits.MessagesPerSecond")
	})
}

func TestFullClientBufferNamesItsLimit(t *testing.T) {
	for remedy, limits := range map[string]Limits{"Limits.BurstBytes": {BurstBytes: 32 << 10}, "Limits.BurstTotal": {BurstTotal: 32 << 10}} {
		for policy, sessionsEnded := range map[SlowPolicy]int{SlowClose: 1, SlowDrop: 0} {
			withLimits(t, func(c *Config) { c.Limits, c.OnSlow = limits, policy }, func(t *testing.T, g *limitedGate) {
				g.player(1) // it acknowledges nothing
				var err error
				for pushes := 0; err == nil && pushes < 100; pushes++ {
					_, err = g.Broadcast(Push{Data: make([]byte, 16<<10)})
				}
				require.ErrorIs(t, err, ErrSlow)
				g.requireWarning(remedy)
				require.EqualValues(t, 1, g.counters.PushesDropped.Load())
				require.EqualValues(t, sessionsEnded, g.counters.Refusals.Load())
			})
		}
	}
}

func TestTooManyPushesForAnArrivingSessionAreLogged(t *testing.T) {
	withLimits(t, func(*Config) {}, func(t *testing.T, g *limitedGate) {
		_, err := g.expect(5, player7, "")
		require.NoError(t, err)
		for range maxArrivalPushes + 2 {
			_, err = g.Deliver(Push{}, 5)
		}
		require.ErrorIs(t, err, ErrSlow)
		g.requireWarning("push less often")
		require.EqualValues(t, 2, g.counters.PushesDropped.Load())
	})
}

func TestGoClientRefusesRequestsAboveMaxUnanswered(t *testing.T) {
	withLimits(t, func(*Config) {}, func(t *testing.T, g *limitedGate) {
		c, err := client.Dial(t.Context(), client.Config{MaxUnanswered: 3, Dial: g.pipe, Login: func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: "gate", Token: loginToken(player7)}, nil
		}})
		require.NoError(t, err)
		defer c.Close()
		var calls sync.WaitGroup
		errs := make([]error, 4)
		for i := range errs {
			calls.Go(func() { _, errs[i] = c.Call(t.Context(), methodBlock, nil) })
			synctest.Wait()
		}
		close(g.backend.release)
		calls.Wait()
		require.Equal(t, []error{nil, nil, nil, client.ErrTooMany}, errs)
	})
}

func TestSessionForgetsItsOldestSource(t *testing.T) {
	var all sources
	for i := range int64(maxSources + 1) {
		all.note(&sourceArgs{Change: SourceAdded, Actor: troupe.ID("zone", i)}, time.Now())
	}
	require.Len(t, all.list, maxSources)
	require.Equal(t, troupe.ID("zone", 1), all.list[0].Actor)
}

// startLoggedNode starts a standalone node with a database and a gate.
func startLoggedNode(t *testing.T) (*Cluster, *logBuffer) {
	log := new(logBuffer)
	logger := slog.New(slog.NewTextHandler(log, nil))
	node, err := troupe.New(troupe.Config{Name: "n", Logger: logger})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Logger: quietLog()})
	require.NoError(t, err)
	troupe.Provide(node, db)
	c, err := Join(node)
	require.NoError(t, err)
	g, err := c.NewGate(Config{Logger: logger})
	require.NoError(t, err)
	require.NoError(t, node.Start(t.Context()))
	t.Cleanup(func() {
		stopGate(t, g)
		require.NoError(t, node.Stop(context.Background()))
		require.NoError(t, db.Close(context.Background()))
	})
	return c, log
}

func TestTooManyHeldPushesNameTheirCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log := startLoggedNode(t)
		p, data := Presence{asked: time.Now()}, make([]byte, maxWaitingBytes/4)
		for range 4 {
			require.NoError(t, p.Push(c.node, 1, data))
		}
		require.NoError(t, p.Push(c.node, 1, data))
		require.EqualValues(t, 1, p.dropped, "the session is told of the loss")
		require.Contains(t, log.String(), "too many pushes wait for a session")
	})
}

func TestTooManyInterruptedSessionsAreLogged(t *testing.T) {
	testlevel.Landing(t, "it encodes 80,000 sessions")
	synctest.Test(t, func(t *testing.T) {
		c, log := startLoggedNode(t)
		require.NoError(t, c.local().storeAtStop(t.Context(), c, make([]interruptedSession, maxStoredSessions+3)))
		require.Regexp(t, `failed to store the interrupted sessions.* sessions=3 .*one after the other`, log.String())
	})
}
