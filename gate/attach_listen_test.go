// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/transport/memory"
)

var errWrongPassword = errors.New("wrong password")

// lineDialog reads a line of one letter, which selects its behavior.
func lineDialog(_ context.Context, conn net.Conn) (gate.Identity, gate.Framing, error) {
	var line [2]byte
	_, err := io.ReadFull(conn, line[:])
	who := gate.Identity{Player: hero1}
	switch line[0] {
	case 'w':
		io.WriteString(conn, "refused\n")
		err = errWrongPassword
	case 'p':
		panic("a bug")
	case 'b':
		who.Device = "banned"
	}
	return who, lineFraming(), err
}

func (s *studio) dialog(lines ...string) (lineClient, error) {
	s.router.Store(lineRouter)
	near, far := memory.Pipe()
	c := newLineClient(s.t, near)
	if len(lines) > 0 {
		c.send(lines...)
	}
	return c, s.g.AttachConn(s.t.Context(), far, nil, lineDialog)
}

func TestAttachedDialog(t *testing.T) {
	inEachStudio(t, func(t *testing.T, s *studio) {
		c, err := s.dialog("a", `1 do "early"`)
		require.NoError(t, err)
		c.expect("hello", "welcome", `1 do "early"`)

		c, err = s.dialog("w")
		require.ErrorIs(t, err, errWrongPassword)
		c.expect("refused", "EOF")

		c, err = s.dialog("b")
		require.Equal(t, &gate.Goodbye{Reason: "denied", Text: "banned"}, err)
		c.expect("bye denied", "EOF")

		c, err = s.dialog("p")
		require.Error(t, err)
		c.expect("EOF")

		begun := time.Now()
		c, err = s.dialog()
		require.Error(t, err)
		c.expect("EOF")
		require.Less(t, time.Since(begun), time.Minute)
	})
}

func TestFailedDialogsAreLogged(t *testing.T) {
	o := new(operator)
	inStudio(t, oneNode, o.config(), func(t *testing.T, s *studio) {
		failWith := func(err error) {
			near, far := memory.Pipe()
			require.NoError(t, near.Close())
			require.ErrorIs(t, s.g.AttachConn(t.Context(), far, nil, func(context.Context, net.Conn) (gate.Identity, gate.Framing, error) {
				return gate.Identity{}, gate.Framing{}, err
			}), err)
		}
		failWith(io.EOF)
		failWith(&net.OpError{Op: "read", Err: syscall.ECONNRESET})
		require.Zero(t, o.count("login dialog failed"), "a health check")

		for range 100 {
			_, err := strconv.Atoi("hunter2")
			failWith(errors.Join(fmt.Errorf("the login hunter2: %w", err), io.ErrClosedPipe))
		}
		require.Equal(t, loglimit.Burst, o.count("login dialog failed"))
		require.Zero(t, o.count("hunter2"))

		failWith(fmt.Errorf("hunter2: %w", &gate.Goodbye{Reason: "denied", Text: "old version"}))
		require.Equal(t, 1, o.count("denied: old version"), "another cause has its own limit")
		failWith(fmt.Errorf("hunter2: %w", json.Unmarshal([]byte("hunter2"), new(int))))
		require.Equal(t, 1, o.count("*json.SyntaxError"))

		_, err := s.dialog()
		require.Error(t, err)
		require.Equal(t, 1, o.count("no login within Timeouts.Login"))

		time.Sleep(loglimit.Every)
		failWith(&url.Error{Op: "Post", URL: "hunter2", Err: io.EOF}) // of the game's login service
		require.Equal(t, 1, o.count("suppressed=95"))
		require.Zero(t, o.count("hunter2"))
		require.EqualValues(t, 106, o.Refusals.Load())
	})
}

// The handler of a WebSocket calls AttachConn itself, and has no use for its error.
func TestUnusableResultOfDialogIsLogged(t *testing.T) {
	o := new(operator)
	inStudio(t, oneNode, o.config(), func(t *testing.T, s *studio) {
		framing := lineFraming()
		framing.MaxBodyBytes = -1
		for range 100 {
			_, far := memory.Pipe()
			require.ErrorIs(t, s.g.AttachConn(t.Context(), far, nil, func(context.Context, net.Conn) (gate.Identity, gate.Framing, error) {
				return gate.Identity{Player: hero1}, framing, nil
			}), gate.ErrConfig)
		}
		require.Equal(t, loglimit.Burst, o.count("Framing.MaxBodyBytes is -1"))
	})
}

func TestIdleAttachedClientIsLogged(t *testing.T) {
	o := new(operator)
	inStudio(t, oneNode, o.config(), func(t *testing.T, s *studio) {
		s.loginWithLines(lineFraming()).expect("bye timeout", "EOF")
		require.Equal(t, 1, o.count("set Timeouts.Idle to -1"))
	})
}

// A lingeringConn waits for its peer at Close, as a WebSocket does.
type lingeringConn struct{ net.Conn }

func (c lingeringConn) Close() error {
	time.Sleep(5 * time.Second)
	return c.Conn.Close()
}

func TestNoClientDelaysTheSaves(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		silent := func() net.Conn {
			near, far := net.Pipe() // has no buffer, so each write of the gate blocks
			t.Cleanup(func() { near.Close() })
			return far
		}
		reader := s.loginWithLines(lineFraming())
		for id := range int64(10) {
			go s.g.Attach(t.Context(), lingeringConn{silent()}, gate.Identity{Player: troupe.ID("hero", id+2)}, lineFraming())
		}
		go s.g.Attach(t.Context(), silent(), gate.Identity{Player: hero1, Device: "banned"}, lineFraming())
		go s.g.AttachConn(t.Context(), lingeringConn{silent()}, nil, lineDialog)
		go s.g.ServeConn(silent()) // troupe's own client, before its hello
		synctest.Wait()

		node, begun, stopped := s.Node(0), time.Now(), make(chan time.Duration)
		go func() {
			s.Stop(0)
			stopped <- time.Since(begun)
		}()
		time.Sleep(100 * time.Millisecond)
		require.Equal(t, "stopped", node.Health().State)
		require.Len(t, s.take(), 11, "each player has got its interruption")
		reader.expect("bye shutdown")
		require.Greater(t, <-stopped, 2*time.Second, "the last step waits for the clients")
		time.Sleep(10 * time.Second) // the Close calls end
	})
}
