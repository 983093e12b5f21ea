// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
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

func TestAttachedClientCannotDelayAStop(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		for id := range int64(10) {
			near, far := memory.Pipe()
			defer near.Close()
			require.NoError(t, s.g.Attach(t.Context(), lingeringConn{far}, gate.Identity{Player: troupe.ID("hero", id+1)}, lineFraming()))
		}
		near, far := memory.Pipe()
		defer near.Close()
		go s.g.AttachConn(t.Context(), lingeringConn{far}, nil, lineDialog)
		time.Sleep(time.Second)

		begun := time.Now()
		s.Stop(0)
		require.Less(t, time.Since(begun), 2*time.Second)
		time.Sleep(10 * time.Second) // the Close calls end
	})
}
