// SPDX-License-Identifier: MIT

package gate

import (
	"os"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

func TestReadRounds(t *testing.T) {
	epoll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	require.NoError(t, err)
	defer func() { require.NoError(t, syscall.Close(epoll)) }()
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	require.NoError(t, w.Close()) // every poll now finds one event
	require.NoError(t, syscall.EpollCtl(epoll, syscall.EPOLL_CTL_ADD, int(r.Fd()), &syscall.EpollEvent{Events: syscall.EPOLLIN}))

	synctest.Test(t, func(t *testing.T) {
		rounds := readRounds{interval: 10 * time.Millisecond}
		waited := func(capacity int) time.Duration {
			begin := time.Now()
			require.Equal(t, 1, rounds.poll(epoll, make([]syscall.EpollEvent, capacity)))
			return time.Since(begin)
		}
		require.Equal(t, 10*time.Millisecond, waited(2))
		time.Sleep(3 * time.Millisecond)
		require.Equal(t, 7*time.Millisecond, waited(2), "the work of a round is part of the interval")
		require.Equal(t, 10*time.Millisecond, waited(1))
		require.Zero(t, waited(2), "the buffer was full")
		require.Equal(t, 10*time.Millisecond, waited(2))
	})
}

func TestReadInterval(t *testing.T) {
	const interval = 20 * time.Millisecond
	inRounds := func(c *Config) { c.ReadInterval = interval }
	t.Run("sequential calls take a round each", func(t *testing.T) {
		c := logInMany(t, newTestGate(t, newFakeBackend(), inRounds), 1)[0]
		begin := time.Now()
		for i := range uint64(20) {
			c.request(1+i, methodEcho, "next")
			c.expectReply(1 + i)
		}
		require.Greater(t, time.Since(begin), 2*interval)
	})
	t.Run("a blocked handler does not block its round", func(t *testing.T) {
		const clients = 20
		var all sync.WaitGroup
		all.Add(clients)
		b := newFakeBackend()
		b.onCall = func(troupe.Ref, int32, []byte) { all.Done(); all.Wait() }
		conns := logInMany(t, newTestGate(t, b, inRounds), clients)
		for _, c := range conns {
			c.request(1, methodEcho, "together")
		}
		for _, c := range conns {
			require.Equal(t, "together", string(c.expectReply(1).Data))
		}
	})
	t.Run("limits", func(t *testing.T) {
		for _, bad := range []time.Duration{-1, maxReadInterval + 1} {
			cfg := Config{Name: "g", Backend: newFakeBackend(), ReadInterval: bad}
			require.ErrorContains(t, cfg.validate(), "ReadInterval")
		}
	})
}
