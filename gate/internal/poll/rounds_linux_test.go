// SPDX-License-Identifier: MIT

package poll

import (
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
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
