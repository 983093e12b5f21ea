// SPDX-License-Identifier: MIT

package poll

import (
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// inRush returns both ends of a connection that was accepted in a rush.
func inRush(t *testing.T, p *Pool) (net.Conn, *polledConn) {
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := p.Listener(tcp, 70*time.Second).(*burstListener)
	require.Nil(t, l.take())
	client := dial(t, tcp)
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
	p := newPool(t)
	read := func(c net.Conn) error {
		_, err := c.Read(make([]byte, 8))
		return err
	}
	t.Run("has its address and options", func(t *testing.T) {
		client, c := inRush(t, p)
		require.Equal(t, client.LocalAddr().String(), c.RemoteAddr().String())
		for option, want := range map[int]int{syscall.TCP_NODELAY: 1, tcpUserTimeout: 70_000} {
			got, err := syscall.GetsockoptInt(c.fd, syscall.IPPROTO_TCP, option)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
	})
	t.Run("waits until its deadline", func(t *testing.T) {
		client, c := inRush(t, p)
		client.Write([]byte{1})
		require.NoError(t, read(c))
		require.NoError(t, c.SetReadDeadline(time.Now().Add(20*time.Millisecond)))
		require.ErrorIs(t, read(c), os.ErrDeadlineExceeded)
		require.NoError(t, c.CloseWrite())
		require.ErrorIs(t, read(client), io.EOF)
	})
	t.Run("gets no more time by talking", func(t *testing.T) {
		client, c := inRush(t, p)
		client.Write([]byte{1})
		require.NoError(t, c.SetReadDeadline(time.Now()))
		require.ErrorIs(t, read(c), os.ErrDeadlineExceeded)
	})
	t.Run("is closed under its reader", func(t *testing.T) {
		client, c := inRush(t, p)
		time.AfterFunc(10*time.Millisecond, func() { _ = c.Close() })
		require.Error(t, read(c))
		require.ErrorIs(t, read(client), io.EOF)
	})
	for name, after := range map[string]time.Duration{"plays after a late hello": 0, "plays after an early hello": 20 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			client, c := inRush(t, p)
			time.AfterFunc(10*time.Millisecond, func() { client.Write([]byte{1}) })
			time.Sleep(after)
			require.NoError(t, read(c))
			require.True(t, c.Watch(echoLink{c}))
			requireEcho(t, client)
		})
	}
}

// TestOneAfterTheOtherIsNoRush: a pause that brought one connection is the last.
func TestOneAfterTheOtherIsNoRush(t *testing.T) {
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer tcp.Close()
	l := newPool(t).Listener(tcp, 70*time.Second).(*burstListener)
	l.inBurst, l.taken = true, 1
	require.NoError(t, l.SetDeadline(time.Now()))
	_, err = l.Accept()
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.False(t, l.ended.IsZero())

	require.NoError(t, l.SetDeadline(time.Time{}))
	l.ended = time.Now().Add(time.Hour) // however slow the machine is
	dial(t, tcp)
	c, err := l.Accept()
	require.NoError(t, err)
	require.NoError(t, c.Close())
	require.False(t, l.inBurst, "though the connection was there already")
}
