// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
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
