// SPDX-License-Identifier: MIT

package gate_test

import (
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
)

func TestAttachedHeartbeatsDuringAFailover(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		c := s.loginWithLines(lineFraming())
		s.Crash(s.host())
		time.Sleep(100 * time.Millisecond)
		const requests = 40 // more than Limits.InboxRequests
		for i := range requests {
			c.send(fmt.Sprintf(`%d do "a"`, i+1))
		}
		begun := time.Now()
		c.send("ping")
		c.expect("pong")
		require.Less(t, time.Since(begun), 100*time.Millisecond)
		for i := range requests {
			c.expect(fmt.Sprintf(`%d do "a"`, i+1))
		}
	})
}

func TestAttachedGateSendsHeartbeats(t *testing.T) {
	inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
		framing := lineFraming()
		framing.HeartbeatInterval = 3 * time.Second
		framing.Ping = func(b []byte) []byte { return append(b, "ping\n"...) }
		c := s.loginWithLines(framing)
		begun := time.Now()
		c.expect("ping")
		require.LessOrEqual(t, time.Since(begun), time.Second)
		s.Crash(s.host())
		for range 5 {
			begun = time.Now()
			c.expect("ping")
			require.InDelta(t, 3, time.Since(begun).Seconds(), 0.1)
		}
	})
}

func (s *studio) isOnline() (online bool) {
	require.NoError(s.t, s.Node(0).Call(s.t.Context(), hero1, "Online", &online))
	return online
}

func TestAttachedSilentClientIsOffline(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inEachStudio(t, func(t *testing.T, s *studio) {
		framing := lineFraming()
		framing.HeartbeatInterval = 3 * time.Second
		c := s.loginWithLines(framing)
		for range 10 {
			time.Sleep(5900 * time.Millisecond) // the client misses every other heartbeat
			require.True(t, s.isOnline())
			c.send("ping")
			c.expect("pong")
		}
		for range 9 {
			s.tell("a push is no sign of life")
			c.expect("a push is no sign of life")
			time.Sleep(time.Second)
		}
		require.False(t, s.isOnline())
		time.Sleep(50 * time.Second)
		require.False(t, s.isOnline())
		c.send("ping")
		c.expect("pong")
		time.Sleep(100 * time.Millisecond)
		require.True(t, s.isOnline())
	})
}

func TestAttachedClientWithoutAnIntervalStaysOnline(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		s.loginWithLines(lineFraming())
		time.Sleep(time.Minute)
		require.True(t, s.isOnline())
	})
}

func withRequestTimeout(limit time.Duration) gate.Framing {
	framing := lineFraming()
	framing.RequestTimeout = limit
	return framing
}

func TestAttachedLateRequestNeverRuns(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, delay := range map[string]func(s *studio){
		"failover": func(s *studio) { s.Crash(s.host()) },
		"mailbox": func(s *studio) {
			go s.run(func(*hero) error {
				time.Sleep(1500 * time.Millisecond)
				return nil
			})
		},
		"network": func(s *studio) {
			host := s.Node(s.host()).Name()
			s.Network().Set("n3", host, memory.Faults{Delay: 1200 * time.Millisecond})
			time.AfterFunc(200*time.Millisecond, func() { s.Network().Set("n3", host, memory.Faults{}) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inStudio(t, ownGateway, gate.Config{}, func(t *testing.T, s *studio) {
				c := s.loginWithLines(withRequestTimeout(time.Second))
				c.send(`1 do "first"`)
				c.expect(`1 do "first"`)
				delay(s)
				time.Sleep(100 * time.Millisecond)
				c.send(`2 atomic "late"`, `0 do "notification"`)
				c.expect("2 atomic failed: not done")
				time.Sleep(20 * time.Second)
				c.send(`3 do "next"`)
				c.expect(`3 do "next"`)
				handled := slices.DeleteFunc(s.take(), func(line string) bool { return line == "missed" })
				require.Equal(t, []string{"first", "notification", "next"}, handled)
			})
		})
	}
}

func TestAttachedRequestTimeoutCountsFromTheArrival(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c := s.loginWithLines(withRequestTimeout(3 * time.Second))
		c.send(`1 do "slow"`, `2 do "slow"`, `3 do "late"`)
		c.expect(`1 do "slow"`, `2 do "slow"`, "3 do failed: not done")
		require.Equal(t, []string{"slow", "slow"}, s.take())
	})
}

// A duplexConn has a pipe for each direction, so that one direction can end alone, as in TCP.
type duplexConn struct {
	net.Conn
	in net.Conn
}

func (d duplexConn) Read(p []byte) (int, error)        { return d.in.Read(p) }
func (d duplexConn) SetReadDeadline(t time.Time) error { return d.in.SetReadDeadline(t) }

func TestAttachedHalfClosedClientGetsItsReplies(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		s.router.Store(lineRouter)
		requests, in := memory.Pipe()
		replies, out := memory.Pipe()
		require.NoError(t, s.g.Attach(t.Context(), duplexConn{out, in}, gate.Identity{Player: hero1}, lineFraming()))
		io.WriteString(requests, "1 do \"slow\"\n2 atomic \"last\"\n")
		requests.Close()
		newLineClient(t, replies).expect("hello", "welcome", `1 do "slow"`, `2 atomic "last"`, "EOF")
	})
}
