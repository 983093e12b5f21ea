// SPDX-License-Identifier: MIT

package gate

import (
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// inRush returns both ends of a connection that was accepted in a rush.
func inRush(t *testing.T, g *Gate) (*rawConn, *polledConn) {
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := g.readers.listener(tcp).(*burstListener)
	require.Nil(t, l.take())
	client := dialRaw(t, tcp.Addr().String())
	var c *polledConn
	require.Eventually(t, func() bool { c = l.take(); return c != nil }, 30*time.Second, time.Millisecond)
	t.Cleanup(func() { _ = c.Close() })

	require.NoError(t, tcp.Close())
	l.inBurst = true
	_, err = l.Accept()
	require.ErrorIs(t, err, net.ErrClosed, "the listener's owner can end a rush")
	return client, c
}

func TestRushedConnection(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Timeouts.Idle = 70 * time.Second })
	read := func(c net.Conn) error {
		_, err := c.Read(make([]byte, 8))
		return err
	}
	t.Run("has its address and options", func(t *testing.T) {
		client, c := inRush(t, g)
		require.Equal(t, client.LocalAddr().String(), c.RemoteAddr().String())
		for option, want := range map[int]int{syscall.TCP_NODELAY: 1, tcpUserTimeout: 70_000} {
			got, err := syscall.GetsockoptInt(c.fd, syscall.IPPROTO_TCP, option)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
	})
	t.Run("waits until its deadline", func(t *testing.T) {
		client, c := inRush(t, g)
		client.send([]byte{1})
		require.NoError(t, read(c))
		require.NoError(t, c.SetReadDeadline(time.Now().Add(20*time.Millisecond)))
		require.ErrorIs(t, read(c), os.ErrDeadlineExceeded)
		require.NoError(t, c.CloseWrite())
		require.ErrorIs(t, read(client), io.EOF)
	})
	t.Run("gets no more time by talking", func(t *testing.T) {
		client, c := inRush(t, g)
		client.send([]byte{1})
		require.NoError(t, c.SetReadDeadline(time.Now()))
		require.ErrorIs(t, read(c), os.ErrDeadlineExceeded)
	})
	t.Run("is closed under its reader", func(t *testing.T) {
		client, c := inRush(t, g)
		time.AfterFunc(10*time.Millisecond, func() { _ = c.Close() })
		require.Error(t, read(c))
		require.ErrorIs(t, read(client), io.EOF)
	})
	for name, after := range map[string]time.Duration{"plays after a late hello": 0, "plays after an early hello": 20 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			client, c := inRush(t, g)
			time.AfterFunc(after, func() { g.ServeConn(&meteredConn{Conn: c, g: g}) })
			time.Sleep(10 * time.Millisecond)
			require.True(t, watched(g, client.login(player7).Session))
			client.request(1, methodEcho, "in")
			require.Equal(t, "in", string(client.expectReply(1).Data))
			client.send((&frame.Goodbye{Reason: frame.ReasonBye}).Append(nil))
			client.expectGoodbye(frame.ReasonBye)
		})
	}
}

// TestOneAfterTheOtherIsNoRush: a pause that brought one connection is the last.
func TestOneAfterTheOtherIsNoRush(t *testing.T) {
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer tcp.Close()
	l := newTestGate(t, newFakeBackend(), nil).readers.listener(tcp).(*burstListener)
	l.inBurst, l.taken = true, 1
	require.NoError(t, l.SetDeadline(time.Now()))
	_, err = l.Accept()
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.False(t, l.ended.IsZero())

	require.NoError(t, l.SetDeadline(time.Time{}))
	l.ended = time.Now().Add(time.Hour) // however slow the machine is
	dialRaw(t, tcp.Addr().String())
	c, err := l.Accept()
	require.NoError(t, err)
	require.NoError(t, c.Close())
	require.False(t, l.inBurst, "though the connection was there already")
}
